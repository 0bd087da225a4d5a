package org.lockstep.cli.status;

import static org.lockstep.server.config.ServerList.readOne;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleServer;

/**
 * The servers of an ensemble, and where their client ports may be. The lines are parsed one by one, because the list
 * may be ZooKeeper's, with ensemble sizes that Lockstep does not allow.
 *
 * @param servers in ascending order of their ids; empty for a standalone server
 * @param minView 0 if it is not set or not known
 */
@NullMarked
record ServerList(List<Server> servers, int minView) {
    /**
     * One server line.
     *
     * @param stated the client ports that the line gives, in the order in which to try them
     * @param guess the line's host with another server's client port; null if the line has a port of that kind
     */
    record Server(
            long id,
            boolean voter,
            List<Endpoint> stated,
            @Nullable Endpoint guess) {
        List<Endpoint> endpoints() {
            return Stream.concat(stated.stream(), Stream.ofNullable(guess)).toList();
        }
    }

    /** The client port that a zoo.cfg opens on its own machine; null if only its server line has one. */
    static @Nullable Endpoint ownPort(Properties settings, boolean preferTls) throws ConfigException {
        String plain = settings.getProperty("clientPort", "");
        String secure = settings.getProperty("secureClientPort", "");
        boolean tls = !secure.isEmpty() && (preferTls && !secure.equals("0") || plain.isEmpty() || plain.equals("0"));
        String host = settings.getProperty(tls ? "secureClientPortAddress" : "clientPortAddress", "");
        return plain.isEmpty() && !tls
                ? null
                : Endpoint.of(host.isEmpty() ? "127.0.0.1" : host, tls ? secure : plain, tls);
    }

    /** Reads the server lines of a zoo.cfg, or of what the server at {@code source} has reported. */
    static ServerList of(Properties settings, @Nullable Endpoint source) throws ConfigException {
        List<Server> servers = new ArrayList<>();
        for (String key : settings.stringPropertyNames()) {
            if (key.startsWith("server.")) {
                servers.add(server(readOne(key + "=" + settings.getProperty(key)), source));
            }
        }
        servers.sort(Comparator.comparingLong(Server::id));
        String minView = settings.getProperty("minView", "");
        return new ServerList(servers, minView.matches("[0-9]{1,9}") ? Integer.parseInt(minView) : 0);
    }

    private static Server server(EnsembleServer line, @Nullable Endpoint source) {
        // Only a server's own line has a wildcard host.
        String peerHost = line.address().host();
        String host = source != null && Endpoint.isWildcard(peerHost) ? source.host() : peerHost;
        boolean tls = source != null && source.tls();
        List<Endpoint> stated = new ArrayList<>();
        if (line.clientPort() > 0) {
            boolean secure = source != null && tls && source.port() == line.clientPort();
            stated.add(new Endpoint(hostOr(line.clientHost(), host), line.clientPort(), secure));
        }
        if (line.securePort() > 0) {
            stated.add(tls ? 0 : stated.size(), new Endpoint(hostOr(line.secureHost(), host), line.securePort(), true));
        }
        Endpoint guess = source == null || stated.stream().anyMatch(each -> each.tls() == tls)
                ? null
                : new Endpoint(host, source.port(), tls);
        return new Server(line.configuredId(), !line.observer(), stated, guess);
    }

    private static String hostOr(@Nullable String clientHost, String host) {
        return clientHost == null || Endpoint.isWildcard(clientHost) ? host : clientHost;
    }

    int voters() {
        return (int) servers.stream().filter(Server::voter).count();
    }

    /** This list, with what only {@code file} knows: further client ports, and {@code minView}. */
    ServerList completedFrom(ServerList file) {
        List<Server> completed = new ArrayList<>();
        for (Server server : servers) {
            Stream<Endpoint> inFile =
                    file.servers.stream().filter(each -> each.id == server.id).flatMap(each -> each.stated.stream());
            List<Endpoint> stated =
                    Stream.concat(server.stated.stream(), inFile).distinct().toList();
            completed.add(new Server(server.id, server.voter, stated, server.guess));
        }
        return new ServerList(completed, minView > 0 ? minView : file.minView);
    }

    /** The server's endpoints without those that could be another's, as on one machine without client ports. */
    List<Endpoint> unambiguous(Server server) {
        return server.endpoints().stream()
                .filter(endpoint -> servers.stream()
                        .filter(other -> other.id != server.id)
                        .flatMap(other ->
                                (Objects.equals(endpoint, server.guess) ? other.endpoints() : other.stated).stream())
                        .noneMatch(other -> other.key().equals(endpoint.key())))
                .toList();
    }
}
