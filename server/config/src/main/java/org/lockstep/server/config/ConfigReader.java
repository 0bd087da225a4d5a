package org.lockstep.server.config;

import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.requests.RemovalBudget;
import org.lockstep.wire.MemoryShare;

/** Turns properties into a {@link ServerConfig}: every default, range and contradiction is here. */
final class ConfigReader {
    /** The start scripts set it to the installation. */
    static final String HOME_PROPERTY = "lockstep.home";

    private final ConfigSource source;
    private final Properties system;
    private Path dataDir;

    private ConfigReader(ConfigSource source, Properties system) {
        this.source = source;
        this.system = system;
    }

    static ServerConfig readFile(Path file, Properties system) throws ConfigException {
        // Earlier releases ignored keys in the wrong letter case, so such a key must not keep a server from starting.
        Map<String, String> ignored = new HashMap<>();
        ConfigException first = null;
        while (true) {
            ConfigFile zooCfg = ConfigFile.read(file, system, ignored);
            try {
                return read(zooCfg, file, system);
            } catch (ConfigException refusal) {
                first = first == null ? refusal : first;
                Map<String, String> blamed = zooCfg.respelledKeysIn(refusal);
                if (blamed.isEmpty()) {
                    throw first;
                }
                ignored.putAll(blamed);
            }
        }
    }

    static ServerConfig read(String name, Properties zooCfg, Properties system) throws ConfigException {
        return read(ConfigFile.of(name, zooCfg), null, system);
    }

    private static ServerConfig read(ConfigFile zooCfg, Path path, Properties system) throws ConfigException {
        ConfigSource source = new ConfigSource(zooCfg.name(), new Properties(), system);
        source.setPath(path);
        merge(source, zooCfg, system);
        return new ConfigReader(source, system).read();
    }

    private static Path home(Properties system) throws ConfigException {
        return path(system.getProperty(HOME_PROPERTY, "."));
    }

    /** A path from the command line. */
    static Path path(String name) throws ConfigException {
        try {
            return Path.of(name);
        } catch (InvalidPathException e) {
            throw new ConfigException(name + " is not a valid path; " + ConfigSource.pathRemedy(name), e);
        }
    }

    static Properties ofArguments(String[] arguments) {
        Properties file = new Properties();
        String[] keys = {"clientPort", "dataDir", "tickTime", "maxClientCnxns"};
        for (int i = 0; i < arguments.length; i++) {
            file.setProperty(keys[i], arguments[i]);
        }
        return file;
    }

    /** ZooKeeper moves server lines to a file of their own when reconfiguration is on, and then forbids them in zoo.cfg. */
    private static void merge(ConfigSource source, ConfigFile zooCfg, Properties system) throws ConfigException {
        source.addMessagesOf(zooCfg);
        String dynamicFile = zooCfg.values().getProperty("dynamicConfigFile");
        for (String key : zooCfg.values().stringPropertyNames()) {
            if (dynamicFile != null && isMembership(key)) {
                source.refuse(new ConfigException(zooCfg.place(key) + ": " + key
                    + " cannot be combined with dynamicConfigFile; remove one of them"));
            } else {
                source.add(zooCfg, key);
            }
        }
        if (dynamicFile == null) {
            return;
        }
        Path dynamicPath = source.path("dynamicConfigFile", dynamicFile.trim());
        if (Files.notExists(dynamicPath)) {
            throw source.bad("dynamicConfigFile", dynamicFile, "does not exist", "give the file that has the server.N lines");
        }
        ConfigFile dynamic = ConfigFile.read(dynamicPath, system);
        source.addMessagesOf(dynamic);
        if (dynamic.values().stringPropertyNames().stream().noneMatch(ServerLines::isServerKey)) {
            String problem = dynamic.name() + ": the dynamic configuration file has no server.N line";
            if (source.peek("clientPort") == null && source.peek("secureClientPort") == null) {
                throw new ConfigException(problem + "; add the servers, or remove dynamicConfigFile");
            }
            source.warnings().add(problem + ", so this server runs standalone");
        }
        for (String key : dynamic.values().stringPropertyNames()) {
            if (isMembership(key)) {
                source.add(dynamic, key);
            } else if (!key.equalsIgnoreCase("version")) {
                source.refuse(new ConfigException(dynamic.place(key) + ": " + key + " is not allowed in a dynamic configuration"
                    + " file, which holds only server.N, group.N and weight.N; move it to " + source.name()));
            }
        }
    }

    private static boolean isMembership(String key) {
        return ServerLines.isServerKey(key) || HierarchicalQuorum.isKey(key);
    }

    private ServerConfig read() throws ConfigException {
        source.fileOnly("dynamicConfigFile");
        KeyCatalogue.refuseUnsupported(source);
        readDirectories();
        EnsembleReader reader = ensembleReader();
        EnsembleConfig ensemble = reader.read(source.flag(Setting.STANDALONE_ENABLED));
        if (!ensemble.standalone()) {
            // ZooKeeper knows it as a system property without prefix only; in zoo.cfg it is what everybody tries first.
            source.value(Setting.READ_ONLY_MODE);
        }
        readListener(reader.self());
        readSessions();
        readMemory();
        source.keep(Setting.FSYNC_POLICY, source.attempt(this::fsyncPolicy, FsyncPolicy.DURABLE));
        source.keep(Setting.BARRIER_PATHS, source.attempt(() -> BarrierPaths.read(source), List.of()));
        source.keep(Setting.FEATURE_LEVEL, source.attempt(() -> FeatureLevelConfig.read(source), FeatureLevelConfig.AUTO));
        new TlsReader(source).readForAdmin();
        Fallbacks.readHttpPorts(source);
        SessionSecrets.read(source);
        readDigest();
        source.keep(Setting.AUTH_PROVIDERS, KeyCatalogue.authProviders(source));
        source.keep(Setting.AUTH_PROVIDER_PATH, source.attempt(this::authProviderPath, List.of()));
        readLists();
        for (Setting setting : List.of(Setting.ADMIN_COMMAND_URL, Setting.METRICS_ADDRESS)) {
            source.value(setting, setting.form, setting.absent);
        }
        readRest();
        if (source.values().get(Setting.AUTH_ENFORCED).equals(true) && source.values().get(Setting.AUTH_SCHEMES) == null) {
            source.refuse(source.bad(Setting.AUTH_ENFORCED.key, "true", "needs a list of authentication schemes",
                "add " + Setting.AUTH_SCHEMES.key + "=sasl, for example"));
        }
        source.tolerate(this::refuseStrangeRules, "No Kerberos client can authenticate");
        KeyCatalogue catalogue = new KeyCatalogue(source);
        List<String> warnings = warnings(catalogue, reader);
        source.requireNothingRefused();
        List<String> notices = Stream.concat(catalogue.notices().stream(), source.notices().stream()).toList();
        return new ServerConfig(source.values(), source.given(), ensemble, notices, warnings, exported(catalogue));
    }

    /** What becomes system properties. Classes that were written for ZooKeeper's TLS look for its keys there. */
    private TreeMap<String, String> exported(KeyCatalogue catalogue) {
        TreeMap<String, String> keys = new TreeMap<>(catalogue.unknown());
        if (Stream.of(Setting.CERTIFICATE_SCHEME, Setting.CONTEXT_SUPPLIER, Setting.QUORUM_CONTEXT_SUPPLIER)
                .anyMatch(setting -> source.values().get(setting) != null)) {
            Stream.of("ssl.", Setting.X509_SUPER_USER.key, Setting.FIPS_MODE.key)
                .flatMap(prefix -> source.keysBeginning(prefix).stream()).forEach(key -> keys.put(key, source.given(key)));
        }
        return keys;
    }

    private EnsembleReader ensembleReader() {
        ServerLines lines = ServerLines.of(source);
        if (!source.flag(Setting.STANDALONE_ENABLED) && lines.servers().isEmpty() && lines.whole()) {
            source.refuse(source.bad("standaloneEnabled", "false", "needs a server.N line",
                "add one or remove standaloneEnabled"));
        }
        return new EnsembleReader(source, lines, dataDir);
    }

    /** Whatever its row says all about. What concerns an ensemble or TLS has readers of its own, which may leave it out. */
    private void readRest() {
        source.value(Setting.RECONFIG_ENABLED);
        source.value(Setting.PEER_PORT_ATTEMPTS);
        for (Setting setting : Setting.values()) {
            boolean plain = switch (setting.section) {
                case ENSEMBLE, TLS, PEER_TLS, PEER_SASL -> false;
                default -> true;
            };
            if (plain && !source.values().containsKey(setting)) {
                source.value(setting);
            }
        }
    }

    private void refuseStrangeRules() {
        String rules = (String) source.values().get(Setting.KERBEROS_RULES);
        try {
            if (rules != null) {
                KerberosRules.parse(rules);
            }
        } catch (IllegalArgumentException e) {
            source.refuse(source.bad(Setting.KERBEROS_RULES.key, rules, "has an invalid rule at " + e.getMessage(),
                "write RULE:[1:$1@$0](regex)s/regex/name/ or DEFAULT, one after the other"));
        }
    }

    private List<String> warnings(KeyCatalogue catalogue, EnsembleReader ensemble) {
        List<String> lines = new ArrayList<>(catalogue.warnings(source));
        lines.addAll(source.warnings());
        lines.addAll(ensemble.warnings());
        lines.addAll(AdminConfig.warnings(source));
        if (KeyCatalogue.wantsSasl(source) && system.getProperty("java.security.auth.login.config") == null) {
            lines.add("no JAAS file is set (-Djava.security.auth.login.config=FILE), so clients cannot authenticate with SASL");
        }
        if (source.values().get(Setting.SKIP_ACL).equals(true)) {
            lines.add("skipACL=yes: ACL checks are off, so every client has full access (in an ensemble, once all voters have this setting)");
        }
        return lines.stream().distinct().toList();
    }

    private void readDirectories() {
        dataDir = source.keep(Setting.DATA_DIR, source.attempt(() -> directory("dataDir", null), null));
        Path log = dataDir == null ? null : source.attempt(() -> directory("dataLogDir", dataDir), dataDir);
        source.keep(Setting.DATA_LOG_DIR, log);
    }

    private Path directory(String key, Path absent) throws ConfigException {
        String value = source.fileOnly(key);
        if (value == null || value.isEmpty()) {
            if (absent == null) {
                throw new ConfigException(source.name() + ": " + key + " is not set; add " + key + "=/path/to/a/directory");
            }
            return absent;
        }
        return new DirectoryChoice(source.name(), system).resolve(source.path(key, value).toString());
    }

    private List<Path> authProviderPath() throws ConfigException {
        String given = source.text(Setting.AUTH_PROVIDER_PATH.key);
        String value = given == null ? "lib-ext" : given;
        List<Path> paths = new ArrayList<>();
        for (String place : value.split(File.pathSeparator)) {
            if (!place.isBlank()) {
                paths.add(home(system).resolve(source.path(Setting.AUTH_PROVIDER_PATH.key, place.trim())).toAbsolutePath()
                    .normalize());
            }
        }
        return List.copyOf(paths);
    }

    /** @param self this server, or null when its line is not known for sure */
    private void readListener(EnsembleServer self) {
        String address = source.fileOnly("clientPortAddress");
        boolean secure = new TlsReader(source).readForClients(self == null ? -1 : self.securePort());
        source.keep(Setting.CLIENT_PORT, source.attempt(() -> clientPort(self, secure), 0));
        source.keep(Setting.CLIENT_PORT_ADDRESS,
            source.attempt(() -> clientAddress(address, self == null ? null : self.clientHost()), null));
        if (secure) {
            String given = source.fileOnly("secureClientPortAddress");
            String host = given == null && self != null ? self.secureHost() : given;
            source.keep(Setting.SECURE_CLIENT_PORT_ADDRESS,
                source.attempt(() -> host == null ? null : resolve("secureClientPortAddress", host), null));
        }
    }

    /** @param secure there is a port for TLS: then no other is opened that nobody has asked for by its number */
    private int clientPort(EnsembleServer self, boolean secure) throws ConfigException {
        String port = source.fileOnly("clientPort");
        int ofLine = self == null ? -1 : self.clientPort();
        if (secure && ofLine < 0 && (port == null || port.equals("0"))) {
            return ServerConfig.NO_PORT;
        }
        if (port == null && ofLine < 0 && self != null) {
            throw new ConfigException(source.name() + ": clientPort is not set; add clientPort=2181");
        }
        int given = (Integer) source.value(Setting.CLIENT_PORT, Setting.CLIENT_PORT.form, ofLine);
        if (ofLine > 0 && ofLine != given) {
            throw source.bad("clientPort", port, "contradicts port " + ofLine + " in this server's server.N line",
                "remove one of them");
        }
        return given;
    }

    /** As in ZooKeeper the line's host counts, and clientPortAddress may only say the same or name every address. */
    private InetAddress clientAddress(String address, String lineHost) throws ConfigException {
        InetAddress given = address == null ? null : resolve("clientPortAddress", address);
        if (lineHost == null) {
            return given;
        }
        InetAddress ofLine = resolve("clientPortAddress", lineHost);
        if (given != null && !given.isAnyLocalAddress() && !given.equals(ofLine)) {
            throw source.bad("clientPortAddress", address, "contradicts " + lineHost + " in this server's server.N line",
                "remove one of them");
        }
        return ofLine;
    }

    private InetAddress resolve(String key, String host) throws ConfigException {
        String bare = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        try {
            return InetAddress.getByName(bare);
        } catch (UnknownHostException e) {
            throw source.bad(key, host, "does not resolve",
                "give an address of this machine, or remove the line");
        }
    }

    private void readSessions() {
        int tick = source.number(Setting.TICK_TIME);
        int min = ticks(Setting.MIN_SESSION_TIMEOUT, 2 * tick);
        int max = ticks(Setting.MAX_SESSION_TIMEOUT, 20 * tick);
        if (min > max) {
            source.refuse(new ConfigException(source.name() + ": minSessionTimeout=" + min + " is larger than maxSessionTimeout="
                + max + "; correct one of them (their defaults are 2 and 20 times tickTime=" + tick + ")"));
        }
    }

    private int ticks(Setting setting, int absent) {
        // In ZooKeeper, a minimum below -1 is no minimum at all.
        Form form = setting == Setting.MIN_SESSION_TIMEOUT ? Form.number(Integer.MIN_VALUE, Integer.MAX_VALUE) : setting.form;
        int millis = (Integer) source.value(setting, form, -1);
        if (millis < -1) {
            source.warnings().add(source.bad(setting.key, Integer.toString(millis), "is out of range", "using 0").getMessage());
            millis = 0;
        }
        return source.keep(setting, millis == -1 ? absent : millis);
    }

    private void readMemory() {
        long heap = Runtime.getRuntime().maxMemory();
        source.value(Setting.IO_THREADS, Setting.IO_THREADS.form,
                (int) Setting.IO_THREADS.form.clamp(Runtime.getRuntime().availableProcessors() / 2));
        long total = MemoryShare.heapTotal(heap, share(Setting.CACHE_BYTES, MemoryShare.CACHE.ofHeap(heap)),
                share(Setting.WATCH_BYTES, MemoryShare.defaultLimit(heap)), share(Setting.EPHEMERAL_BYTES, MemoryShare.defaultLimit(heap)));
        if (total > heap) {
            source.warnings().add("cacheBytes, watchBytes and ephemeralBytes raise the memory limits to " + (total >> 20)
                    + " MB in total, but the heap is " + (heap >> 20) + " MB, so clients can exhaust it; lower them or raise the heap");
        }
        // The journal is replicated, so one that is too large would exhaust the heap of every server at once.
        long journalBytesMax = MemoryShare.CHANGES.ofHeap(heap);
        if ((Long) source.value(Setting.EVENT_JOURNAL_BYTES) > journalBytesMax) {
            source.keep(Setting.EVENT_JOURNAL_BYTES, journalBytesMax);
            source.warnings().add("eventJournalBytes does not fit into the heap of " + (heap >> 20) + " MB; using "
                    + journalBytesMax + ". Lower it or raise the heap");
        }
        // That setting guards against missed events, which it can notice only in a replay.
        source.value(Setting.EVENT_REPLAY, Setting.EVENT_REPLAY.form, source.flag(Setting.EXPIRE_ON_EVENT_GAP));
        if (heap < RemovalBudget.MIN_HEAP_BYTES && (Boolean) source.value(Setting.KEEPER_EXTENSIONS)) {
            source.warnings().add("keeperExtensions needs a heap of at least " + (RemovalBudget.MIN_HEAP_BYTES >> 20)
                    + " MB, but it is " + (heap >> 20) + " MB. As a voter, this server keeps them from being turned on."
                    + " If the others keep them on, it can run out of memory. Raise the heap");
        }
    }

    private long share(Setting setting, long absent) {
        return (Long) source.value(setting, setting.form, setting.form.clamp(absent));
    }

    private FsyncPolicy fsyncPolicy() throws ConfigException {
        boolean forceSync = source.flag(Setting.FORCE_SYNC);
        String name = source.text("fsyncPolicy");
        if (name == null) {
            return forceSync ? FsyncPolicy.DURABLE : FsyncPolicy.NO_SYNC;
        }
        FsyncPolicy policy = FsyncPolicy.ofKey(name);
        if (policy == null) {
            throw source.bad("fsyncPolicy", name, "is not a policy", "choose durable, no-sync or write-barrier");
        }
        if (source.has("forceSync") && forceSync == policy.isLazy()) {
            throw new ConfigException(source.place("fsyncPolicy") + ": fsyncPolicy=" + name + " contradicts forceSync="
                + source.text("forceSync") + " from " + source.place("forceSync")
                + "; remove forceSync");
        }
        return policy;
    }

    private void readDigest() {
        String algorithm = (String) source.value(Setting.DIGEST_ALGORITHM, Setting.DIGEST_ALGORITHM.form, "SHA1");
        try {
            MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            source.refuse(source.bad("DigestAuthenticationProvider.digestAlg", algorithm, "is not supported by this JVM",
                "use SHA1 or SHA-256"));
        }
        String superDigest = (String) source.value(Setting.SUPER_DIGEST);
        if (superDigest != null && superDigest.indexOf(':') <= 0) {
            // The value is a credential: it does not go into the message.
            source.keep(Setting.SUPER_DIGEST, null);
            source.warnings().add(source.place("DigestAuthenticationProvider.superDigest")
                + ": DigestAuthenticationProvider.superDigest must have the form super:HASH; HASH is the Base64 digest of"
                + " super:password. There is no super user");
        }
    }

    private void readLists() {
        String leaveOut = source.text("leaveOutRequests");
        List<String> requests = leaveOut == null ? List.of() : List.of(leaveOut.trim().split("\\s*,\\s*"));
        for (String request : requests) {
            if (!request.matches("\\d{1,10}\\.\\d{1,18}\\.\\d{1,3}\\.\\d{1,9}")) {
                source.refuse(source.bad("leaveOutRequests", leaveOut, "is not a list of request ids",
                    "copy each id (four numbers joined by dots) from the log"));
            }
        }
        source.keep(Setting.LEAVE_OUT_REQUESTS, requests);
        String superUser = Setting.SASL_SUPER_USER.key;
        source.keep(Setting.SASL_SUPER_USER, Stream.concat(Stream.of(superUser), source.keysBeginning(superUser + ".").stream())
            .filter(source::has).map(source::text).toList());
        source.keep(Setting.ENSEMBLE_NAMES, ConfigSyntax.items(source.text(Setting.ENSEMBLE_NAMES.key)));
        source.keep(Setting.FOUR_LETTER_WORDS, ConfigSyntax.items(source.text("4lw.commands.whitelist")));
    }
}
