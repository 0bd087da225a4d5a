package org.lockstep.server.config;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The servers of an ensemble as text, and what a client's reconfig makes of them, by ZooKeeper's rules. */
public final class ServerList {
    private static final String VERSION = "version";

    private ServerList() {}

    /** One line for each, as {@link EnsembleServer#line} has it. */
    public static String write(List<EnsembleServer> servers) {
        return servers.stream().map(server -> server.line() + '\n').collect(Collectors.joining());
    }

    /**
     * The servers of these lines, or parts between commas, in ascending order of their ids. A version is passed over.
     *
     * @throws ConfigException when one of them is no server line, or two have the same id or address, or nobody votes
     */
    public static List<EnsembleServer> read(String text) throws ConfigException {
        Properties lines = new Properties();
        for (String line : text.split("[,\n]")) { // by hand: no escape sequences, which would not be written again
            int equals = line.indexOf('=');
            if (equals >= 0) {
                lines.setProperty(line.substring(0, equals).trim(), line.substring(equals + 1).trim());
            } else if (!line.isBlank()) {
                throw new ConfigException("the server list contains \"" + line.trim() + "\", which is not a server line");
            }
        }
        lines.remove(VERSION);
        for (String key : lines.stringPropertyNames()) {
            if (!ServerLines.isServerKey(key)) {
                throw new ConfigException("the server list contains the key " + key + "; only server.N is allowed");
            }
        }
        ConfigSource source = new ConfigSource("the server list", lines, new Properties());
        List<EnsembleServer> servers = ServerLines.of(source).servers();
        source.requireNothingRefused();
        return servers;
    }

    /** The servers of a list that a reconfig has ordered, which was read before that. */
    public static List<EnsembleServer> readOrdered(byte[] text) {
        try {
            return read(new String(text, StandardCharsets.UTF_8));
        } catch (ConfigException e) {
            throw new IllegalStateException("cannot parse the server list of a committed reconfig", e);
        }
    }

    /**
     * What a reconfig asks for.
     *
     * @param joining server lines that are added, or take the place of those with the same id; null for none
     * @param leaving ids of those that go; null for none
     * @param all server lines instead of both; null to change the ones that there are
     * @param votersMin how many voters must be left
     * @throws ConfigException when it cannot be done, with the reason
     * @throws NumberFormatException when {@code leaving} has something else than ids
     */
    public static List<EnsembleServer> change(List<EnsembleServer> now, String joining, String leaving, String all, int votersMin)
            throws ConfigException {
        List<EnsembleServer> next = read(write(all == null ? change(now, joining, leaving) : read(all))); // as all will read it
        List<Integer> voters = voterIds(next);
        if (voters.size() < votersMin) {
            throw new ConfigException("only " + voters.size() + " voters would remain, but at least " + votersMin + " are required");
        }
        if (Collections.disjoint(voters, voterIds(now))) {
            throw new ConfigException("none of the current voters would remain to hand over the data; make the change in two"
                + " steps");
        }
        return next;
    }

    private static List<EnsembleServer> change(List<EnsembleServer> now, String joining, String leaving) throws ConfigException {
        TreeMap<Integer, EnsembleServer> byId = new TreeMap<>();
        now.forEach(server -> byId.put(server.id(), server));
        for (String id : leaving == null || leaving.isBlank() ? new String[0] : leaving.split(",")) {
            long leaves = Long.parseLong(id.trim());
            byId.values().removeIf(server -> server.configuredId() == leaves || server.id() == leaves);
        }
        for (String line : joining == null || joining.isBlank() ? new String[0] : joining.split(",")) {
            EnsembleServer joins = readOne(line);
            if (joins.clientPort() < 0 && joins.securePort() < 0) {
                throw new ConfigException(line + " has no client port; add one, for example ;2181");
            }
            EnsembleServer replaced = byId.put(joins.id(), joins);
            if (replaced != null && replaced.configuredId() != joins.configuredId()) {
                throw new ConfigException(ServerLines.sameAlias(replaced, joins));
            }
        }
        return List.copyOf(byId.values());
    }

    /** An observer alone is a list that nobody could vote in, and a fine line. */
    public static EnsembleServer readOne(String line) throws ConfigException {
        String[] parts = line.split("=", 2);
        if (parts.length < 2 || !ServerLines.isServerKey(parts[0].trim())) {
            throw new ConfigException("\"" + line + "\" is not a server line");
        }
        Properties one = new Properties();
        one.setProperty(parts[0].trim(), parts[1]);
        return ServerLines.parse(new ConfigSource("the server list", one, new Properties()), parts[0].trim(), parts[1].trim());
    }

    /** A server's own line may say where it listens instead of where the others find it. */
    public static boolean hasWildcardHost(EnsembleServer server) {
        String host = server.address().host();
        return host.equals("0.0.0.0") || host.matches("[0:]*:[0:]*");
    }

    /** Whether both lines have the same id, role and peer address. A wildcard host matches any other. */
    public static boolean isSameMember(EnsembleServer one, EnsembleServer other) {
        return one.id() == other.id() && one.observer() == other.observer() && one.address().quorumPort() == other.address().quorumPort()
            && (one.address().host().equalsIgnoreCase(other.address().host()) || hasWildcardHost(one) || hasWildcardHost(other));
    }

    public static EnsembleServer asVoter(EnsembleServer line) {
        return combined(line, false, line);
    }

    public static EnsembleServer withRoleOf(EnsembleServer line, EnsembleServer other) {
        return combined(line, other.observer(), line);
    }

    /** {@code line} with the client addresses of {@code other}. */
    public static EnsembleServer withClientPorts(EnsembleServer line, EnsembleServer other) {
        return combined(line, line.observer(), other);
    }

    /** {@code line} with the peer addresses of {@code other}. */
    static EnsembleServer withAddresses(EnsembleServer line, EnsembleServer other) {
        return combined(other, line.observer(), line);
    }

    private static EnsembleServer combined(EnsembleServer peer, boolean observer, EnsembleServer client) {
        return new EnsembleServer(peer.configuredId(), peer.addresses(), observer, client.clientHost(), client.clientPort(), client.secureHost(),
            client.securePort());
    }

    /** The ids of those that vote, in the order given. */
    public static List<Integer> voterIds(List<EnsembleServer> servers) {
        return servers.stream().filter(server -> !server.observer()).map(EnsembleServer::id).toList();
    }
}
