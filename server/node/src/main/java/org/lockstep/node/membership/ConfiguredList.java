package org.lockstep.node.membership;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.ServerList;

/**
 * The server lines of one server's configuration.
 *
 * @param servers in ascending order of their ids; empty for a standalone server
 * @param fileVersion the version in the name of the dynamic configuration file; 0 without one
 */
@NullMarked
record ConfiguredList(List<EnsembleServer> servers, long fileVersion) {
    private static final String VERSION = "version=";

    static ConfiguredList of(EnsembleConfig configured) {
        return configured.standalone()
                ? new ConfiguredList(List.of(), 0)
                : new ConfiguredList(configured.servers(), configured.version());
    }

    static ConfiguredList parse(String text) throws ConfigException {
        String version = text.substring(text.lastIndexOf('\n') + 1);
        if (!version.matches(VERSION + "[0-9a-f]{1,15}")) {
            throw new ConfigException("the server list does not end with a version");
        }
        return new ConfiguredList(ServerList.read(text), Long.parseLong(version.substring(VERSION.length()), 16));
    }

    /** The form of {@code /zookeeper/config}. */
    String text() {
        return ServerList.write(servers) + VERSION + Long.toHexString(fileVersion);
    }

    List<Integer> voterIds() {
        return ServerList.voterIds(servers);
    }

    Optional<EnsembleServer> server(int id) {
        return servers.stream().filter(server -> server.id() == id).findFirst();
    }

    /**
     * Whether both name the same servers, roles and peer addresses. A wildcard host matches any other, and client and
     * election ports do not matter.
     */
    boolean matches(ConfiguredList other) {
        return servers.size() == other.servers.size()
                && IntStream.range(0, servers.size())
                        .allMatch(i -> ServerList.isSameMember(servers.get(i), other.servers.get(i)));
    }

    /** Whether both name the same voters and observers, at whatever addresses. */
    boolean hasSameServers(ConfiguredList other) {
        return voterIds().equals(other.voterIds())
                && servers.size() == other.servers.size()
                && servers.stream().allMatch(server -> other.server(server.id()).isPresent());
    }

    /** This list, with wildcard hosts and missing client ports filled in from the matching lines of other lists. */
    ConfiguredList completedFrom(Collection<ConfiguredList> others) {
        List<EnsembleServer> completed = new ArrayList<>();
        for (EnsembleServer server : servers) {
            List<EnsembleServer> spellings = new ArrayList<>(List.of(server));
            others.stream()
                    .flatMap(other -> other.server(server.id()).stream())
                    .filter(line -> ServerList.isSameMember(server, line))
                    .forEach(spellings::add);
            EnsembleServer peer = spellings.stream()
                    .filter(line -> !ServerList.hasWildcardHost(line))
                    .findFirst()
                    .orElse(server);
            EnsembleServer client = spellings.stream()
                    .filter(line -> line.clientPort() >= 0 || line.securePort() >= 0)
                    .findFirst()
                    .orElse(server);
            completed.add(ServerList.withClientPorts(peer, client));
        }
        return new ConfiguredList(completed, fileVersion);
    }

    /** For log lines. */
    String describe() {
        return servers.stream().map(EnsembleServer::line).toList().toString();
    }
}
