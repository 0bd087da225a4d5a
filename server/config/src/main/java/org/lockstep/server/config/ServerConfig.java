package org.lockstep.server.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.requests.RemovalBudget;

/**
 * What an operator has decided, checked and complete: no accessor returns a value that a server could not run with. Immutable.
 * Keys, defaults and meanings are ZooKeeper's where ZooKeeper has them; docs/reference/settings.md lists them all.
 */
public final class ServerConfig {
    /** Stands for a port that is not opened. */
    public static final int NO_PORT = -1;

    /** The id that ZooKeeper's standalone server puts into its session ids. */
    static final int STANDALONE_ID = 1;

    /** The system properties that {@link #load} has set, each with what it was before: null, or what -D gave. */
    private static final Map<String, String> COVERED = new HashMap<>();

    private final Map<Setting, Object> values;
    private final Set<Setting> given;
    private final EnsembleConfig ensemble;
    private final List<String> notices;
    private final List<String> warnings;
    private final Map<String, String> exportedKeys;

    /**
     * @param values of the settings that matter to this server
     * @param given those of them that the operator has set
     * @param exportedKeys what ZooKeeper would make system properties of
     */
    ServerConfig(Map<Setting, Object> values, Set<Setting> given, EnsembleConfig ensemble, List<String> notices,
            List<String> warnings, Map<String, String> exportedKeys) {
        this.values = values;
        this.given = given;
        this.ensemble = ensemble;
        this.notices = notices;
        this.warnings = warnings;
        this.exportedKeys = exportedKeys;
    }

    /** The configuration that {@code zooCfg} gives, with {@code -Dzookeeper.KEY} behind it. Changes nothing outside. */
    public static ServerConfig of(Properties zooCfg) throws ConfigException {
        return ConfigReader.read("configuration", zooCfg, System.getProperties());
    }

    /** As {@link #of}, but no system property counts. */
    public static ServerConfig isolated(Properties zooCfg) throws ConfigException {
        return ConfigReader.read("configuration", zooCfg, new Properties());
    }

    /**
     * Reads a zoo.cfg (a Java properties file). As in ZooKeeper, each key that the server does not parse becomes the system
     * property {@code zookeeper.KEY}, even over one given with -D; until a file is read that does not have it.
     */
    public static synchronized ServerConfig load(Path zooCfg) throws ConfigException {
        Properties flags = (Properties) System.getProperties().clone();
        COVERED.forEach((name, before) -> flags.compute(name, (same, now) -> before));
        ServerConfig config = ConfigReader.readFile(zooCfg, flags);
        Map<String, String> changes = new HashMap<>(COVERED);
        COVERED.clear();
        config.exportedKeys.forEach((key, value) -> {
            String name = ConfigSource.PREFIX + key;
            COVERED.put(name, flags.getProperty(name));
            changes.put(name, value);
        });
        changes.forEach((name, value) -> System.getProperties().compute(name, (same, now) -> value));
        return config;
    }

    /** The command line of ZooKeeper's mains: {@code zoo.cfg}, or {@code clientPort dataDir [tickTime [maxClientCnxns]]}. */
    public static ServerConfig ofArguments(String... arguments) throws ConfigException {
        return switch (arguments.length) {
            case 1 -> load(ConfigReader.path(arguments[0]));
            case 2, 3, 4 -> ConfigReader.read("command line", ConfigReader.ofArguments(arguments), System.getProperties());
            default -> throw new ConfigException("usage: zoo.cfg | clientPort dataDir [tickTime [maxClientCnxns]]; got "
                + arguments.length + " arguments");
        };
    }

    /** The same with other servers in the ensemble. */
    public ServerConfig with(EnsembleConfig changed) {
        return new ServerConfig(values, given, changed, notices, warnings, exportedKeys);
    }

    /** What {@code setting} has, as it would be written in zoo.cfg; never a credential. */
    public String text(Setting setting) {
        Object value = values.get(setting);
        if (setting.isSecret()) {
            return value == null ? "" : "(not shown)";
        } else if (value instanceof Boolean flag) {
            return flag ? setting.form.yes() : setting.form.no();
        } else if (value instanceof Enum<?> word) {
            return word.name().toLowerCase(Locale.ROOT).replace('_', '-');
        } else if (value instanceof InetAddress address) {
            return address.getHostAddress();
        } else if (value instanceof List<?> list) {
            return list.stream().map(Object::toString).collect(Collectors.joining(","));
        }
        return value == null ? "" : value.toString();
    }

    /** The given settings as parsed, one a line. The file's comments and unknown keys may hold passwords, and are left out. */
    public String givenText() {
        Stream<String> settings = given.stream().filter(setting -> setting != Setting.SERVERS)
            .map(setting -> setting.key + "=" + text(setting));
        Stream<String> servers = ensemble.servers().stream().filter(server -> !server.addresses().isEmpty()).map(EnsembleServer::line);
        return Stream.concat(settings, servers).collect(Collectors.joining("\n", "", "\n"));
    }

    /** The names of the system properties that {@link #load} has made of lines of zoo.cfg. */
    public static synchronized Set<String> exportedProperties() {
        return Set.copyOf(COVERED.keySet());
    }

    /** The settings that the operator has given, in the order of the table. */
    public Set<Setting> given() {
        return given;
    }

    /**
     * What the file says by now, for a server that runs with this configuration: settings that are {@link Setting#live} take
     * effect, the others stay. Changes neither of the two.
     */
    public ConfigChange changeTo(ServerConfig file) {
        ServerConfig read = file.tickTimeMillis() == tickTimeMillis() ? file : file.withTimeoutsOf(tickTimeMillis());
        Map<Setting, Object> merged = new EnumMap<>(values);
        List<String> lines = new ArrayList<>();
        RestartNeeds restart = new RestartNeeds(this, read);
        for (Setting setting : Setting.values()) {
            if (Objects.equals(values.get(setting), read.values.get(setting))) {
                continue;
            }
            if (setting.live && !waitsForSupplier(setting, read) && !waitsForPort(setting, read)) {
                merged.put(setting, read.values.get(setting));
                lines.add(setting.key + " is now " + read.shown(setting) + ", was " + shown(setting));
            } else {
                lines.addAll(restart.lines(setting));
                if (setting == Setting.DYNAMIC_CONFIG_FILE && read.values.get(setting) != null && values.get(setting) != null) {
                    merged.put(setting, read.values.get(setting)); // conf shows the current file
                }
            }
        }
        read.warnings.stream().filter(line -> !warnings.contains(line)).forEach(lines::add);
        return new ConfigChange(new ServerConfig(merged, read.given, ensemble, notices, read.warnings, exportedKeys), lines);
    }

    /** With the default session timeouts of another {@code tickTime}, as far as the given ones allow. */
    private ServerConfig withTimeoutsOf(int tickMillis) {
        Map<Setting, Object> changed = new EnumMap<>(values);
        boolean hasMin = given.contains(Setting.MIN_SESSION_TIMEOUT);
        boolean hasMax = given.contains(Setting.MAX_SESSION_TIMEOUT);
        if (!hasMin) {
            changed.put(Setting.MIN_SESSION_TIMEOUT, Math.min(2 * tickMillis, hasMax ? maxSessionTimeoutMillis() : Integer.MAX_VALUE));
        }
        if (!hasMax) {
            changed.put(Setting.MAX_SESSION_TIMEOUT, Math.max(20 * tickMillis, hasMin ? minSessionTimeoutMillis() : 0));
        }
        return new ServerConfig(changed, given, ensemble, notices, warnings, exportedKeys);
    }

    /** Only a restart turns a port's TLS on or off, so its settings stay when the file no longer has usable ones. */
    private boolean waitsForPort(Setting setting, ServerConfig read) {
        if (setting.section == Setting.Section.TLS) {
            return tls() == null || read.tls() == null;
        }
        return setting.section == Setting.Section.PEER_TLS && read.peerTls() == null && !TlsReader.adminUsesPeerKeys(read.values);
    }

    /** Settings that were written for another source of keys must not be mixed with the one that stays until a restart. */
    private boolean waitsForSupplier(Setting setting, ServerConfig read) {
        Setting supplier = setting.key.startsWith("ssl.quorum.") ? Setting.QUORUM_CONTEXT_SUPPLIER : Setting.CONTEXT_SUPPLIER;
        return setting.key.startsWith("ssl.") && !Objects.equals(values.get(supplier), read.values.get(supplier));
    }

    /**
     * This configuration with another number for one setting, as if zoo.cfg had it.
     *
     * @throws IllegalArgumentException when no server could run with it
     */
    public ServerConfig with(Setting setting, int value) {
        if (setting.form.kind() != Form.Kind.LIMIT && value < Math.max(1, setting.form.min())) {
            throw new IllegalArgumentException(setting.key + " cannot be " + value);
        }
        Map<Setting, Object> changed = new EnumMap<>(values);
        changed.put(setting, Math.max(0, value));
        ServerConfig made = new ServerConfig(changed, given, ensemble, notices, warnings, exportedKeys);
        if (made.minSessionTimeoutMillis() > made.maxSessionTimeoutMillis()) {
            throw new IllegalArgumentException("minSessionTimeout would exceed maxSessionTimeout");
        }
        return made;
    }

    Map<Setting, Object> values() {
        return values;
    }

    String shown(Setting setting) {
        String text = text(setting);
        return text.isEmpty() ? "unset" : text;
    }

    private List<String> texts(Setting setting) {
        return ((List<?>) values.get(setting)).stream().map(Object::toString).toList();
    }

    /** Where the state goes: absolute. A relative dataDir starts at the working directory. */
    public Path dataDir() {
        return (Path) values.get(Setting.DATA_DIR);
    }

    /** Where the log goes: absolute, the same as {@link #dataDir()} unless dataLogDir says otherwise. */
    public Path dataLogDir() {
        return (Path) values.get(Setting.DATA_LOG_DIR);
    }

    /** False ({@code datadir.autocreate=false}): a directory that is missing is an error, not to be made. */
    public boolean dataDirAutocreate() {
        return (Boolean) values.get(Setting.DATA_DIR_AUTOCREATE);
    }

    public boolean dbAutocreate() {
        return (Boolean) values.get(Setting.DB_AUTOCREATE);
    }

    /** TCP port for clients; 0 asks the system for a free one, {@link #NO_PORT} is none: all must speak TLS. */
    public int clientPort() {
        return (Integer) values.get(Setting.CLIENT_PORT);
    }

    /** Where plain clients come until this ensemble has taken over a running ZooKeeper, which has the other ports; 0: there is none. */
    public int clientPortUntilTakeover() {
        return (Integer) values.get(Setting.CLIENT_PORT_UNTIL_TAKEOVER);
    }

    /** Where to listen on that port. */
    public InetSocketAddress addressUntilTakeover() {
        return socketAddress(Setting.CLIENT_PORT_ADDRESS, clientPortUntilTakeover());
    }

    /** Where to listen; the wildcard address unless clientPortAddress names one. Resolved. Null without a port. */
    public InetSocketAddress bindAddress() {
        return socketAddress(Setting.CLIENT_PORT_ADDRESS, clientPort());
    }

    /** Port for clients that speak TLS, or {@link #NO_PORT}. */
    public int secureClientPort() {
        return values.get(Setting.SECURE_CLIENT_PORT).equals(0) ? NO_PORT : (Integer) values.get(Setting.SECURE_CLIENT_PORT);
    }

    /** Where to listen for them, as {@link #bindAddress}. */
    public InetSocketAddress secureBindAddress() {
        return socketAddress(Setting.SECURE_CLIENT_PORT_ADDRESS, secureClientPort());
    }

    private InetSocketAddress socketAddress(Setting setting, int port) {
        if (port == NO_PORT) {
            return null;
        }
        InetAddress address = (InetAddress) values.get(setting);
        return address == null ? new InetSocketAddress(port) : new InetSocketAddress(address, port);
    }

    /** {@code client.portUnification}: clients that speak TLS may come to the plain port, too. */
    public boolean portUnification() {
        return (Boolean) values.get(Setting.PORT_UNIFICATION);
    }

    /** Threads for clients that speak TLS. Only to be asked where there is {@link #tls}. */
    public int ioThreads() {
        return (Integer) values.get(Setting.IO_THREADS);
    }

    /** How to speak TLS with clients; null when no port is for that. */
    public TlsConfig tls() {
        return TlsReader.forClients(values);
    }

    /** So many TLS handshakes of clients are worked on at once. Only to be asked where there is {@link #tls}. */
    public int tlsHandshakesMax() {
        int given = (Integer) values.get(Setting.HANDSHAKES);
        return given > 0 ? given : Integer.parseInt(Setting.HANDSHAKES.absent);
    }

    /** What is made of the certificates that clients show. */
    public CertificateRules certificateRules() {
        return CertificateRules.of(values);
    }

    /** How the servers speak TLS with each other; null when they speak plain text. */
    public PeerTlsConfig peerTls() {
        return TlsReader.forServers(values);
    }

    /** How the servers prove to each other by SASL who they are; null when they do not. */
    public PeerSaslConfig peerSasl() {
        return !Boolean.TRUE.equals(values.get(Setting.QUORUM_SASL)) ? null
            : new PeerSaslConfig((Boolean) values.get(Setting.QUORUM_SASL_DIALS), (Boolean) values.get(Setting.QUORUM_SASL_REQUIRED),
                (String) values.get(Setting.QUORUM_SASL_LEARNER_SECTION), (String) values.get(Setting.QUORUM_SASL_SERVER_SECTION),
                (String) values.get(Setting.QUORUM_SASL_PRINCIPAL), (Boolean) values.get(Setting.KERBEROS_CANONICAL_HOSTS),
                (Integer) values.get(Setting.QUORUM_SASL_THREADS));
    }

    /** {@code audit.enable}: the log tells who has changed what. */
    public boolean auditEnabled() {
        return (Boolean) values.get(Setting.AUDIT_ENABLED);
    }

    /** Authentication providers of a user's own: the key that names each, and its class. */
    public Map<String, String> authProviders() {
        Map<String, String> classes = new TreeMap<>();
        for (String line : texts(Setting.AUTH_PROVIDERS)) {
            int end = line.indexOf('=');
            classes.put(line.substring(0, end), line.substring(end + 1));
        }
        return classes;
    }

    /** Where their jars are: files, and directories of such. */
    @SuppressWarnings("unchecked")
    public List<Path> authProviderPath() {
        return (List<Path>) values.get(Setting.AUTH_PROVIDER_PATH);
    }

    public SessionSecrets sessionSecrets() {
        return SessionSecrets.of(values);
    }

    public boolean fipsMode() {
        return (Boolean) values.get(Setting.FIPS_MODE);
    }

    /** How clients can prove by SASL who they are. */
    public SaslConfig sasl() {
        boolean required = (Boolean) values.get(Setting.SASL_REQUIRED) || requiredAuthSchemes().equals(Set.of("sasl"));
        String rules = (String) values.get(Setting.KERBEROS_RULES);
        return new SaslConfig((String) values.get(Setting.SASL_SECTION), (String) values.get(Setting.SASL_SUPER_PASSWORD),
            (Boolean) values.get(Setting.KERBEROS_REMOVE_HOST), (Boolean) values.get(Setting.KERBEROS_REMOVE_REALM),
            rules == null ? null : KerberosRules.parseOrMatchNobody(rules), required);
    }

    /** Clients must have proven an identity of one of these schemes; empty when they need not. */
    public Set<String> requiredAuthSchemes() {
        Set<String> schemes = new TreeSet<>();
        if ((Boolean) values.get(Setting.SASL_REQUIRED)) {
            schemes.add("sasl");
        }
        if ((Boolean) values.get(Setting.AUTH_ENFORCED)) {
            schemes.addAll(List.of(((String) values.get(Setting.AUTH_SCHEMES)).trim().split("\\s*,\\s*")));
        }
        return schemes;
    }

    /** {@code allowSaslFailedClients}. */
    public boolean saslFailedClientsAllowed() {
        return (Boolean) values.get(Setting.SASL_FAILED_ALLOWED);
    }

    /** {@code superUser} and {@code superUser.N}: who has proven one of these names by SASL may do everything. */
    public Set<String> saslSuperUsers() {
        return Set.copyOf(texts(Setting.SASL_SUPER_USER));
    }

    /** {@code ensembleAuthName}: what clients may call this ensemble; empty for anything. */
    public Set<String> ensembleNames() {
        return Set.copyOf(texts(Setting.ENSEMBLE_NAMES));
    }

    /** {@code electionPortBindRetry}: how often to try to listen for the other servers, a second apart; 0 is for ever. */
    public int peerPortAttempts() {
        return (Integer) values.get(Setting.PEER_PORT_ATTEMPTS);
    }

    /** Accept backlog; -1 leaves it to the system. */
    public int listenBacklog() {
        return (Integer) values.get(Setting.LISTEN_BACKLOG);
    }

    /** Most connections from one address; 0 is no limit. */
    public int maxClientCnxns() {
        return (Integer) values.get(Setting.MAX_CLIENT_CNXNS);
    }

    /** Most connections in all; 0 is no limit. */
    public int maxCnxns() {
        return (Integer) values.get(Setting.MAX_CNXNS);
    }

    /** {@code clientTcpKeepAlive}: SO_KEEPALIVE on client sockets. */
    public boolean clientTcpKeepAlive() {
        return (Boolean) values.get(Setting.CLIENT_TCP_KEEP_ALIVE);
    }

    /** {@code nio.sessionlessCnxnTimeout}: a connection that has not completed its handshake after so long is closed. */
    public int handshakeTimeoutMillis() {
        return (Integer) values.get(Setting.HANDSHAKE_TIMEOUT);
    }

    /** Requests accepted and not yet answered, above which sockets are not read; at least 1. */
    public int globalOutstandingLimit() {
        return (Integer) values.get(Setting.GLOBAL_OUTSTANDING_LIMIT);
    }

    /** Largest request frame, in bytes. */
    public int juteMaxBufferBytes() {
        return (Integer) values.get(Setting.JUTE_MAX_BUFFER);
    }

    /** The unit of session expiry; at least 1. */
    public int tickTimeMillis() {
        return (Integer) values.get(Setting.TICK_TIME);
    }

    /** Smallest session timeout granted; 2 ticks unless configured. */
    public int minSessionTimeoutMillis() {
        return (Integer) values.get(Setting.MIN_SESSION_TIMEOUT);
    }

    /** Largest session timeout granted; 20 ticks unless configured; never less than {@link #minSessionTimeoutMillis()}. */
    public int maxSessionTimeoutMillis() {
        return (Integer) values.get(Setting.MAX_SESSION_TIMEOUT);
    }

    /** The servers and which of them this is; one server alone when nothing else is configured. */
    public EnsembleConfig ensemble() {
        return ensemble;
    }

    /** The id as ZooKeeper would show it: myid, or N of the single server.N line, else 1. */
    public long configuredServerId() {
        return ensemble.configuredSelf().configuredId();
    }

    /** The id that servers use among themselves; see {@link ServerIds}. */
    public int serverId() {
        return ensemble.myId();
    }

    /** As configured; false goes with one server.N line and asks for an ensemble of one. */
    public boolean standaloneEnabled() {
        return (Boolean) values.get(Setting.STANDALONE_ENABLED);
    }

    /** {@code readonlymode.enabled}: a server that is cut off serves reads to clients that ask for it; false when standalone. */
    public boolean readOnlyModeEnabled() {
        return Boolean.TRUE.equals(values.get(Setting.READ_ONLY_MODE));
    }

    /** {@code reconfigEnabled}: false refuses the reconfig operation. */
    public boolean reconfigEnabled() {
        return (Boolean) values.get(Setting.RECONFIG_ENABLED);
    }

    /** When the ensemble may move to a higher feature level. */
    public FeatureLevelConfig featureLevel() {
        return FeatureLevelConfig.of(values);
    }

    /** When members move to standby. */
    public LagOptions lag() {
        return LagConfig.of(values);
    }

    /** The values that this server asks the ensemble to use; those in force may be stricter. */
    public SharedSettings sharedSettings() {
        return new SharedSettings(featureLevel().highest(), fsyncPolicy(), texts(Setting.BARRIER_PATHS), skipAcl(), enforceQuota(),
                extendedTypesEnabled(), digestAuthEnabled(), reconfigEnabled(),
                Math.toIntExact((Long) values.get(Setting.EVENT_JOURNAL_BYTES)),
                (Boolean) values.get(Setting.KEEPER_EXTENSIONS) && !lacksHeapForKeeper());
    }

    /** Whether {@code keeperExtensions} is set, but the largest recursive removal does not fit into this heap. */
    public boolean lacksHeapForKeeper() {
        return (Boolean) values.get(Setting.KEEPER_EXTENSIONS) && Runtime.getRuntime().maxMemory() < RemovalBudget.MIN_HEAP_BYTES;
    }

    /** The fsync policy that this server asks for. */
    public FsyncPolicy fsyncPolicy() {
        return (FsyncPolicy) values.get(Setting.FSYNC_POLICY);
    }

    /** Lazy policies: the longest that an acknowledged write may wait for its flush. */
    public int maxUnsyncedMillis() {
        return (Integer) values.get(Setting.MAX_UNSYNCED_MILLIS);
    }

    /** Lazy policies: the most bytes of acknowledged writes that may wait for their flush. */
    public long maxUnsyncedBytes() {
        return (Long) values.get(Setting.MAX_UNSYNCED_BYTES);
    }

    /** {@code fsync.warningthresholdms}: a flush that takes longer is worth a warning. */
    public int fsyncWarningMillis() {
        return (Integer) values.get(Setting.FSYNC_WARNING);
    }

    /** The longest that applied changes stay in memory only before a checkpoint takes them to the state. */
    public int checkpointMillis() {
        return (Integer) values.get(Setting.CHECKPOINT_MILLIS);
    }

    /** 0 for no periodic scrub. */
    public int scrubIntervalMillis() {
        return (Integer) values.get(Setting.SCRUB_INTERVAL_MILLIS);
    }

    /** 0 if the server writes snapshots only on request. */
    public int snapshotIntervalMillis() {
        return (Integer) values.get(Setting.SNAPSHOT_INTERVAL_MILLIS);
    }

    /** When less is free where the data lies, requests that add to it are refused; 0 for never. */
    public long diskReserveBytes() {
        return (Long) values.get(Setting.DISK_RESERVE_BYTES);
    }

    /** Otherwise a lightly loaded server postpones its checkpoints. After a crash, read-only mode serves the last one. */
    public boolean hasFixedCheckpointInterval() {
        return given.contains(Setting.CHECKPOINT_MILLIS) || readOnlyModeEnabled();
    }

    /** Only the default reserve is lowered on a small volume. */
    public boolean hasDefaultDiskReserve() {
        return !given.contains(Setting.DISK_RESERVE_BYTES);
    }

    /** About how many bytes of applied changes call for a checkpoint before its time. */
    public long checkpointBytes() {
        return (Long) values.get(Setting.CHECKPOINT_BYTES);
    }

    /** About how many bytes of the log are kept for servers that are away or slow; who needs more copies the whole state. */
    public long logKeptBytes() {
        return (Long) values.get(Setting.LOG_KEPT_BYTES);
    }

    /** Heap bytes for znodes kept in memory that a checkpoint has already written. */
    public long cacheBytes() {
        return (Long) values.get(Setting.CACHE_BYTES);
    }

    /** How long a server looks for the next request of the only client that is at work before it sleeps; 0 is not at all. */
    public int loneClientSpinMicros() {
        return (Integer) values.get(Setting.LONE_CLIENT_SPIN);
    }

    /** {@code reads=local}: a read does not wait for what the clients of other servers were told. */
    public boolean localReads() {
        return (Boolean) values.get(Setting.READS);
    }

    /** {@code leaveOutRequests}: requests that are not to be applied, each {@code view.index.rank.number} as the log names it. */
    public List<String> leaveOutRequests() {
        return texts(Setting.LEAVE_OUT_REQUESTS);
    }

    /** Most identities of a connection. */
    public int maxIdentities() {
        return (Integer) values.get(Setting.MAX_IDENTITIES);
    }

    /** Most entries of an ACL. */
    public int maxAclEntries() {
        return (Integer) values.get(Setting.MAX_ACL_ENTRIES);
    }

    /** 0 for no limit. */
    public int multiReadMaxOps() {
        return (Integer) values.get(Setting.MULTI_READ_MAX_OPS);
    }

    /** Below 1 for no limit. */
    public int multiReadMaxResponseBytes() {
        return (Integer) values.get(Setting.MULTI_READ_MAX_RESPONSE_BYTES);
    }

    public boolean expireOnEventGap() {
        return (Boolean) values.get(Setting.EXPIRE_ON_EVENT_GAP);
    }

    public boolean eventReplay() {
        return (Boolean) values.get(Setting.EVENT_REPLAY);
    }

    /** Heap for all watches of this server's clients, in bytes. */
    public long watchBytes() {
        return (Long) values.get(Setting.WATCH_BYTES);
    }

    /** Heap for the paths of ephemerals, containers, TTL nodes and quotas, in bytes. */
    public long ephemeralBytes() {
        return (Long) values.get(Setting.EPHEMERAL_BYTES);
    }

    /** {@code skipACL=yes}: no ACL is checked. */
    public boolean skipAcl() {
        return (Boolean) values.get(Setting.SKIP_ACL);
    }

    /** {@code enforceQuota}: hard quotas refuse. */
    public boolean enforceQuota() {
        return (Boolean) values.get(Setting.ENFORCE_QUOTA);
    }

    /** {@code extendedTypesEnabled}: TTL nodes exist. */
    public boolean extendedTypesEnabled() {
        return (Boolean) values.get(Setting.EXTENDED_TYPES);
    }

    /** False takes the digest scheme away. */
    public boolean digestAuthEnabled() {
        return (Boolean) values.get(Setting.DIGEST_ENABLED);
    }

    /** A message digest of this JVM, for digest ids. */
    public String digestAlgorithm() {
        return (String) values.get(Setting.DIGEST_ALGORITHM);
    }

    /** {@code super:<base64>}; null when there is no super user. */
    public String superDigest() {
        return (String) values.get(Setting.SUPER_DIGEST);
    }

    /** How often empty containers and outlived TTL nodes are looked for. */
    public int containerCheckIntervalMillis() {
        return (Integer) values.get(Setting.CONTAINER_CHECK_INTERVAL);
    }

    /** Most such nodes deleted in a minute. */
    public int containerMaxPerMinute() {
        return (Integer) values.get(Setting.CONTAINER_MAX_PER_MINUTE);
    }

    /** A container that never had a child may go after so long; 0 is never. */
    public long containerMaxNeverUsedIntervalMillis() {
        return (Long) values.get(Setting.CONTAINER_MAX_NEVER_USED);
    }

    /** Whether a takeover may assume that ZooKeeper's first log began with an empty tree. */
    public boolean trustsEmptySnapshot() {
        return (Boolean) values.get(Setting.TRUST_EMPTY_SNAPSHOT);
    }

    public boolean checksZooKeepersDigest() {
        return (Boolean) values.get(Setting.CHECK_ZOOKEEPERS_DIGEST);
    }

    /** True when the four-letter word {@code word} may be answered. {@code srvr} and {@code admn} always may. */
    public boolean fourLetterWordEnabled(String word) {
        List<String> list = texts(Setting.FOUR_LETTER_WORDS);
        return word.equals("srvr") || word.equals("admn") || list.contains("*") || list.contains(word);
    }

    /** Whether the admin server gives out the whole state. */
    public boolean snapshotsEnabled() {
        return (Boolean) values.get(Setting.ADMIN_SNAPSHOT_ENABLED);
    }

    /** Whether a caller other than the super user may download znodes that it has no permission to read. */
    public boolean snapshotsIgnoreAcls() {
        return (Boolean) values.get(Setting.ADMIN_SNAPSHOT_IGNORE_ACLS);
    }

    /** Whether the admin server takes a snapshot that is to replace the whole state. */
    public boolean restoresEnabled() {
        return (Boolean) values.get(Setting.ADMIN_RESTORE_ENABLED);
    }

    /** About so many requests a second are looked at to tell who is busy; 0 for none. */
    public int topSamplesPerSecond() {
        return (Integer) values.get(Setting.TOP_SAMPLES);
    }

    /** ZooKeeper's throttles; all are off unless asked for. */
    public ThrottleConfig throttles() {
        return ThrottleSettings.of(values::get);
    }

    /** A request that takes longer is logged; 0 for none. */
    public int slowRequestMillis() {
        return (Integer) values.get(Setting.SLOW_REQUEST);
    }

    /** Where this server may be looked at over HTTP. */
    public AdminConfig admin() {
        boolean plainTextIsPublic = reachesOtherHosts(bindAddress());
        boolean clientsNeedTls = bindAddress() == null || !plainTextIsPublic && reachesOtherHosts(secureBindAddress());
        return new AdminConfig((Boolean) values.get(Setting.ADMIN_ENABLED), TlsReader.forAdmin(values, clientsNeedTls),
            !(Boolean) values.get(Setting.ADMIN_FORCE_HTTPS), !plainTextIsPublic,
            AdminConfig.addresses((String) values.get(Setting.ADMIN_ADDRESS), bindAddress(), secureBindAddress()),
            (Boolean) values.get(Setting.ADMIN_OPEN), (Integer) values.get(Setting.ADMIN_PORT), text(Setting.ADMIN_COMMAND_URL),
            (Integer) values.get(Setting.ADMIN_IDLE_TIMEOUT), text(Setting.METRICS_PROVIDER).equals(AdminConfig.PROMETHEUS),
            text(Setting.METRICS_ADDRESS), (Integer) values.get(Setting.METRICS_PORT),
            (Boolean) values.get(Setting.METRICS_OF_JVM), TlsReader.forMetrics(values));
    }

    private static boolean reachesOtherHosts(InetSocketAddress port) {
        return port != null && !port.getAddress().isLoopbackAddress();
    }

    /** Lines worth an INFO when the server starts. */
    public List<String> notices() {
        return List.copyOf(notices);
    }

    /** Lines worth a WARN when the server starts. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }
}
