package org.lockstep.server;

import io.netty.channel.EventLoop;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.frontend.Frontend;
import org.lockstep.node.host.Closer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.PeerSaslConfig;
import org.lockstep.server.config.PeerTlsConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.provider.KeyProvider;
import org.lockstep.server.provider.Providers;
import org.lockstep.server.sasl.PeerSasl;
import org.lockstep.server.sasl.SaslLogin;
import org.lockstep.server.tls.CertificateExpiry;
import org.lockstep.server.tls.PeerTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the logins, providers and keys with which one opening authenticates clients and peers. */
@NullMarked
final class Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(Credentials.class);

    private final ServerConfig config;
    private final Closer closer;
    private final @Nullable SaslLogin sasl;
    private final @Nullable Providers providers;
    private volatile @Nullable PeerTls peerTls;

    /** @param server answers the questions of users' providers */
    Credentials(ServerConfig config, KeyProvider.Server server, Closer closer) throws ConfigException {
        this.config = config;
        this.closer = closer;
        sasl = SaslLogin.open(config.sasl());
        if (sasl != null) {
            closer.add(sasl);
            refuseIfFipsForbids(sasl.usesPasswords(), "clients");
        }
        providers = Providers.open(config.authProviders(), config.authProviderPath(), server);
        if (providers != null) {
            closer.add(providers);
        }
        String scheme = config.certificateRules().pluggedScheme();
        if (scheme != null && (providers == null || providers.of(scheme) == null)) {
            throw new ConfigException("ssl.authProvider=" + scheme
                    + ": no provider offers that scheme; name its class with authProvider.N");
        }
    }

    /** On the main event loop. */
    void offerTo(Frontend frontend, EventLoop loop) {
        if (sasl != null) {
            frontend.offerSasl(sasl, sasl.helpers(), loop);
        }
        if (providers != null) {
            frontend.offerProviders(providers, loop);
        }
    }

    /** Null if the servers neither encrypt nor authenticate their connections, or there is only one. */
    @Nullable
    PeerSecurity openPeerSecurity() throws ConfigException {
        PeerTlsConfig tls = config.peerTls();
        PeerSaslConfig proofs = config.peerSasl();
        peerTls = tls == null ? null : openPeerTls(tls);
        PeerSasl peerSasl = proofs == null ? null : closer.add(new PeerSasl(proofs));
        refuseIfFipsForbids(peerSasl != null && peerSasl.usesPasswords(), "servers");
        return PeerSecurity.of(peerTls, peerSasl);
    }

    private void refuseIfFipsForbids(boolean usesPasswords, String who) throws ConfigException {
        if (usesPasswords && config.fipsMode()) {
            throw new ConfigException("fips-mode=true forbids DIGEST-MD5, but the JAAS file has passwords for " + who
                    + "; replace them with Kerberos or certificates, or set fips-mode=false");
        }
    }

    /** Null if the stores cannot be loaded and only {@code portUnification} needs them, which allows plain text. */
    private @Nullable PeerTls openPeerTls(PeerTlsConfig tls) throws ConfigException {
        try {
            PeerTls opened = closer.add(new PeerTls(tls));
            if (config.ensemble().servers().size() > 1) {
                opened.requireUsable();
            }
            return opened;
        } catch (ConfigException e) {
            if (tls.dials()) {
                throw e;
            }
            LOG.warn("{}. The peer port accepts only plain text", e.getMessage());
            return null;
        }
    }

    List<CertificateExpiry> peerCertificates() {
        PeerTls tls = peerTls;
        return tls == null ? List.of() : tls.certificates();
    }

    /** Loads the keys of the peer port and the client ports again. If any cannot be used, all stay as they are. */
    void renew(ServerConfig next, ClientPorts ports) throws ConfigException {
        PeerTls tls = peerTls;
        if (tls != null) {
            tls.checkRenewal(next.peerTls());
        }
        ports.renew(next);
        if (tls != null) {
            tls.renew(next.peerTls());
        }
    }
}
