package org.lockstep.server.http;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.AdminConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.TlsConfig.ClientAuth;
import org.lockstep.server.http.CommandPages.Failure;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Perms;

/**
 * Keeps the admin port from being a way around the client port. Only an admitted caller gets znodes, their names,
 * backups, the configuration or an action, and ACLs then apply to it as to a client.
 *
 * <p>The server cannot know whether a firewall keeps another host from the client port, so that host needs a credential
 * which the server can check. Any other {@code digest} user is none: every password is accepted for it.
 */
@NullMarked
public final class Admission {
    /** Where a tool finds out, before it sends a password, whether it must use HTTPS. */
    public static final String TRANSPORT_URL = "/transport";

    public static final int HTTPS_REQUIRED = 426;

    private Admission() {}

    /** Answers {@link #TRANSPORT_URL}, also while the server starts. Null if {@code query} is for something else. */
    static @Nullable Answer answer(AdminConfig admin, Query query) {
        if (!query.path().equals(TRANSPORT_URL)) {
            return null;
        }
        Failure refusal = requireHttps(admin, query.from());
        return refusal == null ? Answer.text(200, "ok\n") : Answer.error(refusal.status(), refusal.message());
    }

    private static boolean isLocal(AdminConfig admin, Origin origin) {
        return origin.isOwnHost() || admin.openToOtherHosts();
    }

    private static @Nullable Failure requireHttps(AdminConfig admin, Origin origin) {
        if (!admin.othersNeedHttps() || origin.isEncrypted() || isLocal(admin, origin)) {
            return null;
        }
        return new Failure(
                HTTPS_REQUIRED,
                "this server accepts no plaintext clients from other hosts, so this request needs HTTPS: "
                        + (admin.tls() == null
                                ? "ask on the server's own host, or set admin.portUnification=true"
                                : "use https://"));
    }

    /** Why the caller is not admitted, or null. One whose password is malformed counts as anonymous. */
    static @Nullable Failure refusal(ServerConfig config, Query query) {
        return refusal(config, query.from(), SignedIn.identitiesOf(query, config));
    }

    static @Nullable Failure refusal(ServerConfig config, Origin origin, Identities caller) {
        AdminConfig admin = config.admin();
        Failure inTheClear = requireHttps(admin, origin);
        if (inTheClear != null || caller.ids().contains(DigestAuth.SUPER)) {
            return inTheClear;
        }
        if (!isLocal(admin, origin) && !origin.hasCertificate()) {
            return new Failure(
                    403,
                    "a caller on another host needs the super user's password or a client certificate: sign in as"
                            + " the super user, or ask localhost on the server's own host; see docs/reference/security.md");
        }
        if (!origin.isEncrypted() && !admin.openToOtherHosts() && !isOwnName(config, origin.hostName())) {
            return new Failure(
                    403,
                    "the host name in the URL is not in this server's configuration, so the request may come from a"
                            + " foreign web page: use localhost or an IP address, or sign in as the super user");
        }
        Set<String> required = config.requiredAuthSchemes();
        if (!required.isEmpty() && caller.ids().stream().noneMatch(id -> required.contains(id.scheme()))) {
            String remedy = required.contains(DigestAuth.SCHEME)
                    ? ": sign in"
                    : ", which the admin server does not support: sign in as the super user, or use bin/zkCli.sh";
            return new Failure(
                    403, "this server requires clients to authenticate with " + String.join(" or ", required) + remedy);
        }
        boolean needsCertificate =
                config.clientPort() == ServerConfig.NO_PORT && config.tls().clientAuth() == ClientAuth.NEED;
        return needsCertificate && !origin.hasCertificate()
                ? new Failure(
                        403,
                        "this server requires client certificates: present one over HTTPS, or sign in as the super"
                                + " user; see docs/reference/security.md")
                : null;
    }

    /**
     * The owner of a domain can point it at this host, and so let a web page in a local browser read the answers (DNS
     * rebinding). A lookup would therefore prove nothing. Nobody owns an address, or a name without a dot.
     */
    private static boolean isOwnName(ServerConfig config, String name) {
        if (!name.contains(".") || NetUtil.isValidIpV4Address(name) || NetUtil.isValidIpV6Address(name)) {
            return true;
        }
        Stream<String> ofPorts = Stream.of(config.bindAddress(), config.secureBindAddress())
                .filter(Objects::nonNull)
                .map(InetSocketAddress::getHostString);
        Stream<String> ofServers = config.ensemble().servers().stream()
                .flatMap(server -> Stream.concat(
                        server.addresses().stream().map(EnsembleServer.Address::host),
                        Stream.of(server.clientHost(), server.secureHost())));
        return Stream.of(ofPorts, ofServers, config.admin().addresses().stream())
                .flatMap(names -> names)
                .anyMatch(name::equalsIgnoreCase);
    }

    /** Whether the caller may see the names of the top-level znodes. */
    static boolean mayListRoot(Facts facts, Query query) {
        ServerConfig config = facts.ask(ServerFacts::config);
        if (config == null || refusal(config, query) != null) {
            return false;
        }
        Identities caller = SignedIn.identitiesOf(query, config);
        return Boolean.TRUE.equals(facts.ask(server -> server.rootAllows(Perms.READ, caller)));
    }

    /** Whether those who get past the admin port's TLS handshake are admitted on this host without a password. */
    static boolean admitsAnonymousCallers(ServerConfig config) {
        AdminConfig admin = config.admin();
        boolean hasCertificate =
                admin.tls() != null && admin.tls().clientAuth() == ClientAuth.NEED && !admin.takesPlainText();
        Origin origin = new Origin(NetUtil.LOCALHOST4, true, true, hasCertificate, "");
        return refusal(config, origin, Identities.NONE) == null;
    }
}
