package org.lockstep.server.config;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Reads who the servers are, which of them this is ({@code myid}), and how long they wait for each other. */
final class EnsembleReader {
    /** {@link EnsembleConfig#patienceMillis} is half of that, and more than a coordinator is silent between signs of life. */
    private static final int HEARTBEATS_PER_FAILURE_TIMEOUT = 8;

    private final ConfigSource source;
    private final List<EnsembleServer> servers;
    private final boolean linesWhole;
    private final Path myIdFile;
    private EnsembleServer self;
    private TransportConfig transport;
    private final List<String> warnings = new ArrayList<>();

    /** @param dataDir null when that was refused: then nobody knows which server this is */
    EnsembleReader(ConfigSource source, ServerLines lines, Path dataDir) {
        this.source = source;
        this.servers = lines.servers();
        this.linesWhole = lines.whole();
        this.myIdFile = dataDir == null ? null : dataDir.resolve("myid");
    }

    /** Which server this is, once {@link #read} has returned; null when something that was refused leaves it open. */
    EnsembleServer self() {
        return self;
    }

    /** Lines worth a WARN, once {@link #read} has returned. */
    List<String> warnings() {
        return warnings;
    }

    EnsembleConfig read(boolean standaloneEnabled) {
        transport = new TransportReader(source).read();
        source.keep(Setting.SERVERS, servers);
        checkZooKeepersElection();
        if (servers.isEmpty()) {
            EnsembleServer single = new EnsembleServer(ServerConfig.STANDALONE_ID, List.of(), false, null, -1,
                null, -1);
            self = linesWhole ? single : null;
            return ensemble(single, List.of(single), true);
        }
        boolean standalone = servers.size() == 1 && standaloneEnabled;
        if (!standalone) {
            new TlsReader(source).readForServers();
            readSasl();
        }
        for (EnsembleServer server : servers) {
            if (server.id() != server.configuredId()) {
                warnings.add("server." + server.configuredId() + " is outside 0 to " + Integer.MAX_VALUE
                    + ", so logs, views and metrics call it server " + server.id());
            }
        }
        if (servers.size() > 1) {
            warnOfMembership();
        }
        if (linesWhole && myIdFile != null) {
            self = source.attempt(servers.size() == 1 ? this::onlyServer : this::ownServer, null);
        }
        if (self == null) {
            return ensemble(servers.get(0), servers, false); // for what else there is to find
        }
        if (servers.size() > 1) {
            warnOfPeerType();
        }
        return ensemble(self, servers, standalone);
    }

    private EnsembleConfig ensemble(EnsembleServer own, List<EnsembleServer> all, boolean standalone) {
        int voters = (int) all.stream().filter(server -> !server.observer()).count();
        int majority = voters / 2 + 1;
        int minView = (Integer) source.value(Setting.MIN_VIEW, Form.number(1, voters), majority);
        if (minView < majority) {
            warnings.add("minView=" + minView + " is below a majority (" + majority + " of " + voters
                + " voters): an acknowledged write may be stored on only " + minView + " server" + (minView == 1 ? "" : "s"));
        }
        if (all.size() > 1 && linesWhole) {
            new HierarchicalQuorum(source, all).check(Math.max(minView, majority));
        }
        int heartbeat = source.number(Setting.HEARTBEAT_MILLIS);
        int failureTimeout = source.number(Setting.FAILURE_TIMEOUT);
        if (failureTimeout < HEARTBEATS_PER_FAILURE_TIMEOUT * heartbeat) {
            source.refuse(new ConfigException(source.name() + ": failureTimeout=" + failureTimeout + " is less than "
                + HEARTBEATS_PER_FAILURE_TIMEOUT + " times heartbeatMillis=" + heartbeat
                + ", so a late heartbeat would look like a failure, and servers would interrupt each other's elections;"
                + " raise failureTimeout or lower heartbeatMillis"));
        }
        LagConfig.read(source, failureTimeout);
        boolean listenOnAllIps = standalone ? !servers.isEmpty() && isOn(Setting.LISTEN_ON_ALL_IPS)
            : source.flag(Setting.LISTEN_ON_ALL_IPS);
        return new EnsembleConfig(own.id(), all, standalone, version(), listenOnAllIps, ticks(Setting.INIT_LIMIT),
            ticks(Setting.SYNC_LIMIT), heartbeat, failureTimeout, source.number(Setting.SLOW_TIMEOUT),
            source.number(Setting.RESTART_GRACE), minView,
            (Integer) source.value(Setting.BOOTSTRAP_EXPECT, Form.number(majority, voters), voters), transport, own,
            bootstrapWait(standalone), source.path() == null ? null : new MembersFile(source.path(), all));
    }

    /** A standalone server does not load the keys for its peer port, so it must not open a port that is meant to be protected. */
    private int bootstrapWait(boolean standalone) {
        int millis = source.number(Setting.BOOTSTRAP_WAIT);
        return standalone && (servers.isEmpty() || isOn(Setting.QUORUM_TLS) || isOn(Setting.QUORUM_SASL)) ? 0 : millis;
    }

    /** For a key that a standalone server does not check. */
    private boolean isOn(Setting setting) {
        return Boolean.parseBoolean(source.given(setting.key));
    }

    /** Only peeks at the key, so that {@code initLimit} stays among those that are named as being without effect. */
    private int ticks(Setting setting) {
        int absent = Integer.parseInt(setting.absent);
        String text = setting == Setting.SYNC_LIMIT ? source.fileOnly(setting.key) : source.peek(setting.key);
        return source.keep(setting,
            source.attempt(() -> source.toInt(setting.key, text, absent, Integer.MIN_VALUE, Integer.MAX_VALUE), absent));
    }

    /** As in ZooKeeper: the suffix of the dynamic file's name, when that is a hexadecimal number. */
    private long version() {
        String file = (String) source.value(Setting.DYNAMIC_CONFIG_FILE);
        String suffix = file == null ? "" : file.substring(file.lastIndexOf('.') + 1);
        return suffix.matches("[0-7]?[0-9a-fA-F]{1,15}") ? Long.parseLong(suffix, 16) : 0;
    }

    private EnsembleServer onlyServer() throws ConfigException {
        EnsembleServer only = servers.get(0);
        String id = Files.isRegularFile(myIdFile) ? readMyId() : null;
        if (id != null && !ServerIds.parse(id).equals(OptionalLong.of(only.configuredId()))) {
            warnings.add(myIdFile + " contains " + id + ", but the only server line is server." + only.configuredId() + "; using id "
                + only.configuredId());
        }
        return only;
    }

    private EnsembleServer ownServer() throws ConfigException {
        String id = readMyId();
        OptionalLong number = ServerIds.parse(id);
        if (number.isEmpty()) {
            throw new ConfigException(myIdFile + ": \"" + shortened(id) + "\" is not a server id; the file must contain only one of "
                + ids());
        }
        for (EnsembleServer server : servers) {
            if (server.configuredId() == number.getAsLong()) {
                return server;
            }
        }
        throw new ConfigException(myIdFile + ": server " + id + " is not listed in " + source.name() + " (" + ids()
            + "); correct the file, or add a server." + id + " line on every server");
    }

    private String readMyId() throws ConfigException {
        try {
            return readMyId(myIdFile);
        } catch (CharConversionException e) {
            throw new ConfigException(myIdFile + ": " + e.getMessage(), e);
        } catch (NoSuchFileException e) {
            throw new ConfigException(myIdFile + ": no such file; it must contain the id of this server: mount the volume of dataDir if "
                + "it is missing, or write one of " + ids() + " into it", e);
        } catch (IOException e) {
            throw new ConfigException(myIdFile + ": cannot be read (" + e + "); make it a readable file with one of " + ids()
                + " in it", e);
        }
    }

    /** The first line of a myid file that is not blank or a comment, without quotes. */
    static String readMyId(Path file) throws IOException {
        return TextFiles.read(file).lines().map(ConfigSyntax::plain).filter(line -> !line.isEmpty()).findFirst().orElse("");
    }

    private static String shortened(String text) {
        return text.length() <= 40 ? text : text.substring(0, 40) + "...";
    }

    private String ids() {
        return servers.stream().map(server -> Long.toString(server.configuredId())).collect(Collectors.joining(", "));
    }

    /** ZooKeeper refuses these for a single server too. */
    private void checkZooKeepersElection() {
        String algorithm = source.peek("electionAlg");
        if (algorithm != null && !algorithm.matches("\\+?0*3")) {
            source.refuse(source.bad("electionAlg", algorithm, "is no longer supported", "remove the line"));
        }
        String type = source.peek("peerType");
        if (type != null && !type.equalsIgnoreCase("participant") && !type.equalsIgnoreCase("observer")) {
            source.refuse(source.bad("peerType", type, "is neither participant nor observer",
                "remove it, because the server.N lines set the roles"));
        }
    }

    /** Each step needs the one before, on all servers: else some would be turned away. */
    private void readSasl() {
        boolean enabled = source.flag(Setting.QUORUM_SASL);
        boolean dials = source.flag(Setting.QUORUM_SASL_DIALS);
        boolean required = source.flag(Setting.QUORUM_SASL_REQUIRED);
        requireBefore(Setting.QUORUM_SASL_DIALS, dials, Setting.QUORUM_SASL, enabled);
        requireBefore(Setting.QUORUM_SASL_REQUIRED, required, Setting.QUORUM_SASL_DIALS, dials);
        if (enabled) {
            source.value(Setting.QUORUM_SASL_LEARNER_SECTION, Setting.QUORUM_SASL_LEARNER_SECTION.form,
                Setting.QUORUM_SASL_LEARNER_SECTION.absent);
            source.value(Setting.QUORUM_SASL_SERVER_SECTION, Setting.QUORUM_SASL_SERVER_SECTION.form,
                Setting.QUORUM_SASL_SERVER_SECTION.absent);
            source.value(Setting.QUORUM_SASL_PRINCIPAL, Setting.QUORUM_SASL_PRINCIPAL.form, Setting.QUORUM_SASL_PRINCIPAL.absent);
            source.value(Setting.QUORUM_SASL_THREADS);
        }
    }

    private void requireBefore(Setting key, boolean set, Setting before, boolean isSet) {
        if (set && !isSet) {
            source.refuse(source.bad(key.key, "true", "needs " + before.key + "=true", "set that on all servers first"));
        }
    }

    private void warnOfMembership() {
        long voters = servers.stream().filter(server -> !server.observer()).count();
        if (voters <= 2) {
            warnings.add(voters + (voters == 1 ? " voter: its failure stops" : " voters: the failure of either stops")
                + " the ensemble; use three to survive one failure");
        } else if (voters % 2 == 0) {
            warnings.add(voters + " voters survive no more failures than " + (voters - 1)
                + " do, and every write waits for one more server");
        }
        for (EnsembleServer server : servers) {
            if (server.addresses().size() > 1) {
                warnings.add("server." + server.id() + " has several addresses, and only the first is used: " + server.address());
            }
        }
    }

    private void warnOfPeerType() {
        source.fileOnly("electionAlg");
        String type = (String) source.value(Setting.PEER_TYPE);
        if (type != null && type.equalsIgnoreCase("observer") != self.observer()) {
            warnings.add("peerType=" + type + " contradicts the server list, which takes precedence: server." + self.id() + " is "
                + (self.observer() ? "an observer" : "a participant"));
        }
    }
}
