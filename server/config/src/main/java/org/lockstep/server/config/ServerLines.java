package org.lockstep.server.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.server.config.EnsembleServer.Address;

/**
 * The {@code server.N=host:quorumPort:electionPort[:role][;[clientHost:]clientPort[;[secureHost:]securePort]]} lines, of zoo.cfg
 * or of the file that {@code dynamicConfigFile} names. A {@code |} separates several addresses of one server.
 *
 * @param servers in ascending order of their ids; empty when there was no line
 * @param whole false when lines were refused, so that {@code servers} lacks some
 */
record ServerLines(List<EnsembleServer> servers, boolean whole) {
    private static final String KEY_PREFIX = "server.";
    /** A view record counts them in one byte. */
    private static final int SERVERS_MAX = 255;
    private static final int PORT_MAX = 65535;
    private static final String FORM = "write host:quorumPort:electionPort[:participant|observer]"
        + "[;[clientHost:]clientPort[;[secureHost:]securePort]]";
    private static final String HOST = "\\[[^;|,=\\\\\\[\\]\\s]{1,255}\\]|[^:;|,=\\\\\\[\\]\\s]{0,255}";
    private static final Pattern ADDRESS =
        Pattern.compile("(?<host>" + HOST + "):(?<quorum>\\+?\\d+):(?<election>\\+?\\d+)(?::\\s*(?<role>\\w+)\\s*)?:*");
    private static final Pattern CLIENT = Pattern.compile("(?:(?:(?<host>" + HOST + "):)?(?<port>\\+?\\d+):*)?"
        + "(?:;(?:(?:(?<secureHost>" + HOST + "):)?(?<securePort>\\d+))?)?;*");

    static boolean isServerKey(String key) {
        return key.startsWith(KEY_PREFIX);
    }

    static ServerLines of(ConfigSource source) {
        TreeMap<Integer, EnsembleServer> byId = new TreeMap<>();
        Map<String, Long> takenBy = new HashMap<>();
        boolean whole = true;
        for (String key : new TreeSet<>(source.file().stringPropertyNames())) {
            if (isServerKey(key)) {
                whole &= source.attempt(() -> add(source, key, byId, takenBy), false);
            }
        }
        List<EnsembleServer> servers = List.copyOf(byId.values());
        if (whole) {
            whole = source.attempt(() -> requireVoters(source, servers), false);
        }
        return new ServerLines(servers, whole);
    }

    private static boolean add(ConfigSource source, String key, Map<Integer, EnsembleServer> byId, Map<String, Long> takenBy)
            throws ConfigException {
        String value = source.file().getProperty(key).trim();
        EnsembleServer server = parse(source, key, value);
        EnsembleServer other = byId.put(server.id(), server);
        if (other != null && other.configuredId() != server.configuredId()) {
            throw new ConfigException(source.name() + ": " + sameAlias(other, server));
        }
        if (other != null) {
            throw source.bad(key, value, "repeats the id " + server.configuredId(), "give each server its own id");
        }
        requireOwnAddresses(source, server, takenBy);
        return true;
    }

    static String sameAlias(EnsembleServer one, EnsembleServer other) {
        return "server." + one.configuredId() + " and server." + other.configuredId() + " would both have the internal id " + one.id()
            + "; give one of them another id";
    }

    private static void requireOwnAddresses(ConfigSource source, EnsembleServer server, Map<String, Long> takenBy)
            throws ConfigException {
        for (Address address : server.addresses()) {
            Long other = takenBy.put(address.host().toLowerCase(Locale.ROOT) + ' ' + address.quorumPort(), server.configuredId());
            if (other != null) {
                throw new ConfigException(source.name() + ": server." + other + " and server." + server.configuredId()
                    + " have the same address " + address.host() + ":" + address.quorumPort() + "; give each its own");
            }
        }
    }

    private static boolean requireVoters(ConfigSource source, List<EnsembleServer> servers) throws ConfigException {
        int voters = ServerList.voterIds(servers).size();
        if (voters > Roster.VOTERS_MAX) {
            throw new ConfigException(source.name() + ": " + voters + " servers are voters, but the maximum is " + Roster.VOTERS_MAX
                + "; add :observer to the others");
        }
        if (servers.size() > SERVERS_MAX) {
            throw new ConfigException(source.name() + ": " + servers.size() + " servers are listed, but the maximum is " + SERVERS_MAX
                + "; remove some observers");
        }
        if (servers.isEmpty() || voters > 0) {
            return true;
        }
        EnsembleServer first = servers.get(0);
        if (servers.size() == 1) {
            throw source.bad(KEY_PREFIX + first.configuredId(), source.file().getProperty(KEY_PREFIX + first.configuredId()),
                "makes the only server an observer", "remove :observer");
        }
        throw new ConfigException(source.name() + ": all server.N lines are observers, so there are no voters; remove "
            + ":observer from at least one of them, preferably three");
    }

    static EnsembleServer parse(ConfigSource source, String key, String value) throws ConfigException {
        long id = ServerIds.parse(key.substring(KEY_PREFIX.length())).orElseThrow(
            () -> source.bad(key, value, "has an invalid server id", "write server.N with a 64-bit integer other than -1 for N"));
        int semicolon = value.indexOf(';');
        List<Address> addresses = new ArrayList<>();
        String role = null;
        for (String one : (semicolon < 0 ? value : value.substring(0, semicolon)).replaceFirst("\\|+$", "").split("\\|", -1)) {
            Matcher matcher = ADDRESS.matcher(one.trim());
            if (!matcher.matches()) {
                throw source.bad(key, value, "is not a valid server line", FORM);
            }
            addresses.add(address(source, key, value, matcher));
            role = matcher.group("role") == null ? role : role(source, key, value, role, matcher.group("role"));
        }
        Matcher client = CLIENT.matcher(semicolon < 0 ? "" : value.substring(semicolon + 1).trim());
        if (!client.matches()) {
            throw source.bad(key, value, "is not a valid server line", FORM);
        }
        int port = source.toInt(key, client.group("port"), -1, 0, PORT_MAX);
        int securePort = source.toInt(key, client.group("securePort"), -1, 1, PORT_MAX);
        return new EnsembleServer(id, addresses, "observer".equals(role), bare(client.group("host")), port,
            bare(client.group("secureHost")), securePort);
    }

    private static Address address(ConfigSource source, String key, String value, Matcher matcher) throws ConfigException {
        int quorumPort = source.toInt(key, matcher.group("quorum"), -1, 1, PORT_MAX);
        int electionPort = source.toInt(key, matcher.group("election"), -1, 0, PORT_MAX);
        if (quorumPort == electionPort) {
            throw source.bad(key, value, "has the same quorum and election port", "use two different ports");
        }
        return new Address(bare(matcher.group("host")), quorumPort, electionPort);
    }

    private static String role(ConfigSource source, String key, String value, String before, String word) throws ConfigException {
        String role = word.toLowerCase(Locale.ROOT);
        if (!role.equals("participant") && !role.equals("observer")) {
            throw source.bad(key, value, "has the unknown role " + word, "write participant or observer, or leave it out");
        }
        if (before != null && !before.equals(role)) {
            throw source.bad(key, value, "has two roles", "give all addresses of a server the same role");
        }
        return role;
    }

    private static String bare(String host) {
        if ("".equals(host)) {
            return "localhost"; // as the JDK resolves it for ZooKeeper
        }
        return host != null && host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }
}
