package org.lockstep.cli.status;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerIds;

/**
 * The servers to query. This parser is more lenient than the server's, because the list may be ZooKeeper's, with
 * ensemble sizes that Lockstep does not allow.
 */
@NullMarked
public final class ServerList {
    private static final Pattern KEY = Pattern.compile("server\\.(.+)");
    private static final Pattern HOST = Pattern.compile("(\\[[^]]*]|[^:]*):");
    private static final Set<String> WILDCARDS = Set.of("", "0.0.0.0", "[::]", "[0:0:0:0:0:0:0:0]");

    private final List<Endpoint> endpoints;
    private final int voters;
    private final int minView;

    private ServerList(List<Endpoint> endpoints, int voters, int minView) {
        this.endpoints = List.copyOf(endpoints);
        this.voters = voters;
        this.minView = minView;
    }

    private ServerList(List<Endpoint> endpoints, int voters, Properties settings) {
        this(endpoints, voters, minViewIn(settings));
    }

    private static int minViewIn(Properties settings) {
        String text = settings.getProperty("minView", "");
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    }

    /** The servers that a configuration lists, or the standalone server that it describes. */
    public static ServerList of(Properties settings) throws ConfigException {
        String plainPort = settings.getProperty("clientPort", "");
        String tlsPort = plainPort.isEmpty() ? settings.getProperty("secureClientPort", "") : "";
        boolean tls = !tlsPort.isEmpty();
        String port = tls ? tlsPort : plainPort;
        ServerList listed = listedIn(settings, port, tls);
        if (!listed.endpoints.isEmpty()) {
            return listed.requireDistinct();
        }
        String host = settings.getProperty(tls ? "secureClientPortAddress" : "clientPortAddress", "");
        return new ServerList(List.of(Endpoint.of(null, host.isEmpty() ? "127.0.0.1" : host, port, tls)), 1, settings);
    }

    /** The servers that the first of {@code addresses} to answer {@code conf} lists; otherwise those addresses. */
    public static ServerList discover(List<String> addresses) throws ConfigException {
        List<Endpoint> given = new ArrayList<>();
        for (String address : addresses) {
            int colon = address.lastIndexOf(':');
            given.add(Endpoint.of(
                    null, colon < 0 ? address : address.substring(0, colon), address.substring(colon + 1), false));
        }
        Properties conf = new Properties();
        for (Endpoint endpoint : given) {
            conf = conf(endpoint).join();
            ServerList listed = listedIn(conf, Integer.toString(endpoint.port()), false);
            if (listed.endpoints.isEmpty()) {
                continue;
            }
            // Lines without client ports do not tell servers on one machine apart, but the user may have named them
            // all.
            boolean allGiven = given.size() == listed.voters && listed.endpoints.size() == listed.voters;
            if (allGiven && listed.sharedAddress().isPresent()) {
                break;
            }
            return listed.requireDistinct();
        }
        return new ServerList(given, given.size(), conf).requireDistinct();
    }

    /**
     * Counts the voters as the servers themselves do, if any allows {@code conf}. After a reconfig, a file may list too
     * few, and a restart would look safe that is not.
     */
    public ServerList withVotersInForce(Consumer<String> warnings) throws ConfigException {
        int inForce = 0;
        for (CompletableFuture<Properties> conf :
                endpoints.stream().map(ServerList::conf).toList()) {
            inForce = Math.max(inForce, listedIn(conf.join(), "0", false).voters);
        }
        if (inForce == 0 || inForce == voters) {
            return this;
        }
        warnings.accept("the configuration lists " + voters + " voters, but the ensemble has " + inForce
                + "; update its server.N lines");
        return new ServerList(endpoints, inForce, minView);
    }

    List<Endpoint> endpoints() {
        return endpoints;
    }

    int voters() {
        return voters;
    }

    /** 0 if it is not set. */
    int minView() {
        return minView;
    }

    /** Empty if the server is down or does not allow {@code conf}. */
    private static CompletableFuture<Properties> conf(Endpoint endpoint) {
        return ServerStatus.query(endpoint, "conf", warning -> {}).thenApply(ServerList::parseConf);
    }

    private static Properties parseConf(String response) {
        Properties conf = new Properties();
        for (String line : response.split("\n")) {
            String[] parts = line.split("=", 2);
            if (parts.length == 2) {
                conf.setProperty(parts[0].trim(), parts[1].trim());
            }
        }
        return conf;
    }

    private static ServerList listedIn(Properties settings, String defaultPort, boolean tls) throws ConfigException {
        SortedMap<Long, Endpoint> byId = new TreeMap<>();
        int voters = 0;
        for (String key : settings.stringPropertyNames()) {
            Matcher id = KEY.matcher(key);
            String[] parts = settings.getProperty(key, "").split("\\s*;\\s*");
            Matcher host = HOST.matcher(parts.length == 0 ? "" : parts[0]);
            OptionalLong parsed = id.matches() ? ServerIds.parse(id.group(1)) : OptionalLong.empty();
            if (parsed.isPresent() && host.lookingAt()) {
                long number = parsed.getAsLong();
                byId.put(number, endpoint(number, host.group(1), parts, defaultPort, tls));
                voters += parts[0].toLowerCase(Locale.ROOT).endsWith(":observer") ? 0 : 1;
            }
        }
        return new ServerList(List.copyOf(byId.values()), voters, settings);
    }

    /** {@code parts} are those of {@code host:port:port[:role][;[host:]clientPort[;[host:]securePort]]}. */
    private static Endpoint endpoint(long id, String host, String[] parts, String defaultPort, boolean defaultTls)
            throws ConfigException {
        String plain = parts.length > 1 ? parts[1] : "";
        boolean secure = plain.isEmpty() && parts.length > 2 && (defaultTls || defaultPort.isEmpty());
        String client = secure ? parts[2] : plain;
        int colon = client.lastIndexOf(':');
        String clientHost = client.substring(0, Math.max(0, colon));
        String port = client.isEmpty() ? defaultPort : client.substring(colon + 1);
        boolean tls = secure || (defaultTls && port.equals(defaultPort));
        return Endpoint.of(id, WILDCARDS.contains(clientHost) ? host : clientHost, port, tls);
    }

    private Optional<String> sharedAddress() {
        Set<String> seen = new HashSet<>();
        return endpoints.stream()
                .map(Endpoint::address)
                .filter(address -> !seen.add(address))
                .findFirst();
    }

    private ServerList requireDistinct() throws ConfigException {
        Optional<String> shared = sharedAddress();
        if (shared.isPresent()) {
            throw new ConfigException(
                    "several servers have the client address " + shared.get() + "; end each server.N line with ;PORT");
        }
        return this;
    }
}
