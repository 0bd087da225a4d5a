package org.lockstep.server.config;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.lockstep.fsync.FsyncPolicy;

/** Turns properties into a {@link ServerConfig}: every default, range and contradiction is here. */
final class ConfigReader {
    /** Names the directory that relative data directories start from; the start scripts set it to the installation. */
    static final String HOME_PROPERTY = "lockstep.home";

    private static final int SECRET_LETTERS_MIN = 16;

    private final ConfigSource source;
    private final Properties system;
    private Path dataDir;

    private ConfigReader(ConfigSource source, Properties system) {
        this.source = source;
        this.system = system;
    }

    static ServerConfig readFile(Path file, Properties system) throws ConfigException {
        return read(file.toString(), parse(file), system);
    }

    static ServerConfig read(String name, Properties zooCfg, Properties system) throws ConfigException {
        Properties merged = new Properties();
        ConfigSource source = new ConfigSource(name, merged, system);
        merge(source, merged, zooCfg);
        return new ConfigReader(source, system).read();
    }

    static Properties ofArguments(String[] arguments) {
        Properties file = new Properties();
        String[] keys = {"clientPort", "dataDir", "tickTime", "maxClientCnxns"};
        for (int i = 0; i < arguments.length; i++) {
            file.setProperty(keys[i], arguments[i]);
        }
        return file;
    }

    private static Properties parse(Path file) throws ConfigException {
        FileProperties properties = new FileProperties();
        try {
            // Bytes that are no UTF-8 (a comment in Latin-1, say) are replaced, not refused: ZooKeeper takes such files.
            properties.load(new StringReader(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)));
        } catch (NoSuchFileException e) {
            throw new ConfigException(file + ": no such file; copy conf/zoo_sample.cfg there and edit it", e);
        } catch (IOException e) {
            throw new ConfigException(file + ": cannot be read (" + e + "); make it a readable text file", e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(file + ": not a properties file (" + e.getMessage() + "); mend the backslash sequence", e);
        }
        return properties;
    }

    private static void refuseTwins(ConfigSource source, String name, Properties properties) {
        if (properties instanceof FileProperties file) {
            file.contradicted().stream().filter(ServerLines::isServerKey).forEach(key -> source.refuse(new ConfigException(
                name + ": " + key + " is there twice, with different values; each server has an id of its own")));
        }
    }

    /** ZooKeeper moves server lines to a file of their own when reconfiguration is on, and then forbids them in zoo.cfg. */
    private static void merge(ConfigSource source, Properties merged, Properties zooCfg) throws ConfigException {
        refuseTwins(source, source.name(), zooCfg);
        String dynamicFile = zooCfg.getProperty("dynamicConfigFile");
        for (String key : zooCfg.stringPropertyNames()) {
            if (dynamicFile != null && isMembership(key)) {
                source.refuse(new ConfigException(source.name() + ": " + key
                    + " and dynamicConfigFile exclude each other; keep one of them"));
            } else {
                merged.setProperty(key, zooCfg.getProperty(key));
            }
        }
        if (dynamicFile == null) {
            return;
        }
        Properties dynamic = parse(Path.of(dynamicFile.trim()));
        refuseTwins(source, dynamicFile.trim(), dynamic);
        for (String key : dynamic.stringPropertyNames()) {
            if (isMembership(key)) {
                merged.setProperty(key, dynamic.getProperty(key));
            } else if (!key.equals("version")) {
                source.refuse(new ConfigException(dynamicFile.trim() + ": " + key + " has no place in a dynamic file, which "
                    + "holds server.N, group.N and weight.N; move it to " + source.name()));
            }
        }
    }

    private static boolean isMembership(String key) {
        return ServerLines.isServerKey(key) || EnsembleReader.isQuorumShape(key);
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
        new TlsReader(source).readForAdmin();
        source.keep(Setting.SESSION_SECRET_FILE, source.attempt(this::sessionSecret, null));
        readDigest();
        source.keep(Setting.AUTH_PROVIDERS, KeyCatalogue.authProviders(source));
        source.keep(Setting.AUTH_PROVIDER_PATH, source.attempt(this::authProviderPath, List.of()));
        readLists();
        for (Setting setting : List.of(Setting.ADMIN_ADDRESS, Setting.ADMIN_COMMAND_URL, Setting.METRICS_ADDRESS)) {
            source.value(setting, setting.form, setting.absent);
        }
        readRest();
        if (source.values().get(Setting.AUTH_ENFORCED).equals(true) && source.values().get(Setting.AUTH_SCHEMES) == null) {
            source.refuse(source.bad(Setting.AUTH_ENFORCED.key, "true", "does not say what clients must have proven",
                "add " + Setting.AUTH_SCHEMES.key + "=sasl, for example"));
        }
        refuseStrangeRules();
        KeyCatalogue catalogue = new KeyCatalogue(source);
        List<String> warnings = warnings(catalogue, reader);
        source.requireNothingRefused();
        return new ServerConfig(source.values(), source.given(), ensemble, catalogue.notices(), warnings, exported(catalogue));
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
            source.refuse(source.bad(Setting.KERBEROS_RULES.key, rules, "has no rule at " + e.getMessage(),
                "write RULE:[1:$1@$0](regex)s/regex/name/ or DEFAULT, with blanks between them"));
        }
    }

    private List<String> warnings(KeyCatalogue catalogue, EnsembleReader ensemble) {
        List<String> lines = new ArrayList<>(catalogue.warnings(source));
        lines.addAll(source.warnings());
        lines.addAll(ensemble.warnings());
        lines.addAll(AdminConfig.warnings(source));
        if (KeyCatalogue.wantsSasl(source) && system.getProperty("java.security.auth.login.config") == null) {
            lines.add("there is no JAAS file (-Djava.security.auth.login.config=FILE): clients cannot prove by SASL who they are");
        }
        if (source.values().get(Setting.SESSION_SECRET_FILE) != null
            && !"required".equals(source.values().get(Setting.SESSION_SECRET_USE))) {
            lines.add("sessionSecretUse=" + source.values().get(Setting.SESSION_SECRET_USE)
                + ": sessions can still be taken over with the passwords that ZooKeeper has;"
                + " go on to required when all servers have this");
        }
        if (source.values().get(Setting.SKIP_ACL).equals(true)) {
            lines.add("skipACL=yes: no ACL is checked, every client may do everything");
        }
        return lines;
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
        Path home = Path.of(system.getProperty(HOME_PROPERTY, "."));
        try {
            return home.resolve(value).toAbsolutePath().normalize();
        } catch (IllegalArgumentException e) {
            throw source.bad(key, value, "is not a path", "give the path of a directory");
        }
    }

    private List<Path> authProviderPath() throws ConfigException {
        String given = source.text(Setting.AUTH_PROVIDER_PATH.key);
        String value = given == null ? "lib-ext" : given;
        Path home = Path.of(system.getProperty(HOME_PROPERTY, "."));
        try {
            return Stream.of(value.split(File.pathSeparator)).filter(place -> !place.isBlank())
                .map(place -> home.resolve(place.trim()).toAbsolutePath().normalize()).toList();
        } catch (IllegalArgumentException e) {
            throw source.bad(Setting.AUTH_PROVIDER_PATH.key, value, "is no list of paths",
                "give jars, or directories of such, parted by " + File.pathSeparator);
        }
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
            throw source.bad("clientPort", port, "contradicts the " + ofLine + " of the server line", "keep one of them");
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
            throw source.bad("clientPortAddress", address, "contradicts the " + lineHost + " of the server line",
                "keep one of them");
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
                + max + "; swap them, or mind tickTime=" + tick + " (defaults are 2 and 20 ticks)"));
        }
    }

    private SessionSecret sessionSecret() throws ConfigException {
        String file = source.text(Setting.SESSION_SECRET_FILE.key);
        String use = source.text(Setting.SESSION_SECRET_USE.key);
        if (use != null && !List.of("accepted", "given", "required").contains(use)) {
            throw source.bad(Setting.SESSION_SECRET_USE.key, use, "is not a use", "choose accepted, given or required");
        }
        source.keep(Setting.SESSION_SECRET_USE, use == null ? Setting.SESSION_SECRET_USE.absent : use);
        if (file == null) {
            if (use != null) {
                throw source.bad(Setting.SESSION_SECRET_USE.key, use, "has no secret", "add sessionSecretFile=FILE");
            }
            return null;
        }
        String text;
        try {
            text = new String(Files.readAllBytes(Path.of(file)), StandardCharsets.UTF_8).strip();
        } catch (IOException | IllegalArgumentException e) {
            throw source.bad(Setting.SESSION_SECRET_FILE.key, file, "cannot be read",
                "give a file that this server's user may read");
        }
        if (text.length() < SECRET_LETTERS_MIN) {
            throw source.bad(Setting.SESSION_SECRET_FILE.key, file, "holds less than " + SECRET_LETTERS_MIN + " letters",
                "fill it with: openssl rand -base64 32");
        }
        return new SessionSecret(file, text);
    }

    private int ticks(Setting setting, int absent) {
        int millis = (Integer) source.value(setting, setting.form, -1);
        return source.keep(setting, millis == -1 ? absent : millis);
    }

    private void readMemory() {
        long heap = Runtime.getRuntime().maxMemory();
        source.value(Setting.WATCH_BYTES, Setting.WATCH_BYTES.form, heap / 4);
        source.value(Setting.EPHEMERAL_BYTES, Setting.EPHEMERAL_BYTES.form, heap / 3);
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
                + "; remove forceSync, fsyncPolicy says it all");
        }
        return policy;
    }

    private void readDigest() {
        String algorithm = (String) source.value(Setting.DIGEST_ALGORITHM, Setting.DIGEST_ALGORITHM.form, "SHA1");
        try {
            MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            source.refuse(source.bad("DigestAuthenticationProvider.digestAlg", algorithm, "is not known to this JVM",
                "take SHA1 or SHA-256"));
        }
        String superDigest = (String) source.value(Setting.SUPER_DIGEST);
        if (superDigest != null && superDigest.indexOf(':') <= 0) {
            // The value is a credential: it does not go into the message.
            source.refuse(new ConfigException(source.place("DigestAuthenticationProvider.superDigest")
                + ": DigestAuthenticationProvider.superDigest is not of the form super:base64; make one from super:password"));
        }
    }

    private void readLists() {
        String leaveOut = source.text("leaveOutRequests");
        List<String> requests = leaveOut == null ? List.of() : List.of(leaveOut.trim().split("\\s*,\\s*"));
        for (String request : requests) {
            if (!request.matches("\\d{1,10}\\.\\d{1,18}\\.\\d{1,3}\\.\\d{1,9}")) {
                source.refuse(source.bad("leaveOutRequests", leaveOut, "names no request", "copy its four numbers from the log"));
            }
        }
        source.keep(Setting.LEAVE_OUT_REQUESTS, requests);
        String superUser = Setting.SASL_SUPER_USER.key;
        source.keep(Setting.SASL_SUPER_USER, Stream.concat(Stream.of(superUser), source.keysBeginning(superUser + ".").stream())
            .filter(source::has).map(source::text).toList());
        String names = source.text(Setting.ENSEMBLE_NAMES.key);
        source.keep(Setting.ENSEMBLE_NAMES, names == null || names.isEmpty() ? List.of() : List.of(names.split("\\s*,\\s*")));
        String words = source.text("4lw.commands.whitelist");
        source.keep(Setting.FOUR_LETTER_WORDS, words == null ? List.of() : List.of(words.trim().split("\\s*,\\s*")));
    }
}
