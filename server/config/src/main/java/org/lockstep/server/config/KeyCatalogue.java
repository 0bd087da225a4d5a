package org.lockstep.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * ZooKeeper's keys that Lockstep does not act on, in three classes: those that mean nothing here (snapshots, ZAB, thread
 * counts), those whose feature is not built yet and may be left out without harm, and those that would weaken security or
 * safety if they were passed over in silence, so that a server must refuse them or {@linkplain IgnoredKeys warn}.
 */
final class KeyCatalogue {
    /** Nothing in Lockstep corresponds: harmless. A trailing dot marks a prefix. */
    private static final Set<String> NO_EFFECT = Set.of("initLimit", "connectToLearnerMasterLimit", "electionAlg",
        "group.", "weight.", "quorumListenOnAllIPs", "peerType", "syncEnabled", "autopurge.", "snapCount", "snapSizeLimitInKb",
        "txnLogSizeLimitInKb", "preAllocSize", "commitLogCount", "snapshotSizeFactor", "maxResponseCacheSize",
        "maxGetChildrenResponseCacheSize", "flushDelay", "maxWriteQueuePollTime", "maxBatchSize",
        "enableEagerACLCheck", "closeSessionTxn.enabled", "serializeLastProcessedZxid.enabled",
        "snapshot.", "nio.", "commitProcessor.", "tcpKeepAlive",
        "cnxTimeout", "quorumCnxnTimeoutMs", "fastleader.", "leader.", "observer.", "learner.",
        "multiAddress.", "watchManagerName", "jvm.pause.", "netty.", "messageTracker.", "pathStats.",
        "localSessionsEnabled", "localSessionsUpgradingEnabled", "readonlymode.enabled", "jute.maxbuffer.extrasize",
        "syncSnapshot.", "follower.", "learnerAsyncSending", "intBufferStartingSizeBytes",
        // Keys for security are listed one by one, so that a misspelled one is reported.
        "ssl.handshakeDetectionTimeoutMillis", "ssl.quorum.handshakeDetectionTimeoutMillis", "ssl.quorum.authProvider",
        "ssl.client.keyStore.", // a server is never a client of a client port
        "kerberos.minReLoginTimeMs", "kerberos.shutdownTimeoutMs", "requireKerberosConfig", "sasl.client", "sasl.client.",
        "sasl.clientconfig", "IPAuthenticationProvider.skipxforwardedfor");

    /** Settings of Lockstep's that only a server with TLS, or in an ensemble, reads. */
    private static final Set<Setting.Section> UNREAD_IF_OFF = Set.of(Setting.Section.TLS, Setting.Section.PEER_TLS,
        Setting.Section.PEER_SASL);

    /** Not built yet; a server without it still serves its clients rightly. */
    private static final Set<String> NOT_BUILT = Set.of("admin.", "metricsProvider.");

    /** Keys of the throttles to which nothing corresponds; the others are settings. */
    private static final Set<String> NO_SUCH_THROTTLE = Set.of(
        "connection_throttle_local_session_weight", // there are no local sessions: each new one costs what a global one does
        "request_throttle_stall_time", // no thread sleeps and looks again: the line moves when a request is answered
        "request_throttler.shutdownTimeout", // nor is there one to wait for at the end
        "request_stale_connection_check"); // always so: what stands in line is kept with its connection, and ends with it

    /** On the command line only: what the start scripts of both set, and what concerns the clients of the same JVM flags. */
    private static final Set<String> NOT_OF_THE_SERVER = Set.of("log.", "root.", "console.", "tracelog.", "jmx.", "client.",
        "clientCnxnSocket", "request.timeout", "server.principal", "server.realm", "disableAutoWatchReset");

    private static final String SASL_PROVIDER = "org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

    /** ZooKeeper's names for schemes that are built in. */
    private static final Set<String> BUILT_IN_SCHEMES = Set.of("org.apache.zookeeper.server.auth.DigestAuthenticationProvider",
        "org.apache.zookeeper.server.auth.IPAuthenticationProvider",
        "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider",
        SASL_PROVIDER,
        "org.apache.zookeeper.server.auth.X509AuthenticationProvider");

    private final TreeSet<String> noEffect = new TreeSet<>();
    private final TreeSet<String> consequences = new TreeSet<>();
    private final TreeSet<String> notBuilt = new TreeSet<>();
    private final TreeMap<String, String> unknown = new TreeMap<>();
    private final TreeSet<String> unknownFlags = new TreeSet<>();

    /** Sorts every key that nobody has asked for: those of {@code source}'s file, and those given with -D. */
    KeyCatalogue(ConfigSource source) {
        Properties file = source.file();
        for (String key : file.stringPropertyNames()) {
            if (!source.wasAsked(key) && !ServerLines.isServerKey(key) && !isKnown(source, key, key)) {
                unknown.put(key, source.given(key));
            }
        }
        for (String key : source.commandLineKeys()) {
            if (!source.wasAsked(key) && !matches(NOT_OF_THE_SERVER, key) && !isKnown(source, key, "-D" + ConfigSource.PREFIX + key)) {
                unknownFlags.add("-D" + ConfigSource.PREFIX + key);
            }
        }
    }

    private boolean isKnown(ConfigSource source, String key, String shown) {
        Setting setting = KeySpelling.setting(key);
        if (IgnoredKeys.has(key)) {
            IgnoredKeys.refusal(source, key).ifPresent(reason -> source.refuse(new ConfigException(reason)));
            IgnoredKeys.warning(source, key).ifPresentOrElse(consequences::add, () -> noEffect.add(shown));
        } else if (matches(NO_EFFECT, key) || NO_SUCH_THROTTLE.contains(key)
                || setting != null && setting.key.equals(key) && UNREAD_IF_OFF.contains(setting.section)) {
            noEffect.add(shown);
        } else if (!matches(NOT_BUILT, key)) {
            return false;
        } else if (!source.given(key).equalsIgnoreCase("false")) {
            notBuilt.add(shown);
        }
        return true;
    }

    /** Refuses what must not be passed over. */
    static void refuseUnsupported(ConfigSource source) {
        String audit = source.text("audit.impl.class");
        if (audit != null && !audit.equals("org.apache.zookeeper.audit.Slf4jAuditLogger")) {
            ConfigException unsupported = source.bad("audit.impl.class", audit, "is not supported",
                "remove it: the audit log always goes to the logger org.apache.zookeeper.audit.Slf4jAuditLogger");
            if (source.flag(Setting.AUDIT_ENABLED)) {
                source.refuse(unsupported);
            } else {
                source.warnings().add(unsupported.getMessage());
            }
        }
    }

    /** The classes of a user's own that {@code authProvider.N} names, each as {@code key=class}. */
    static List<String> authProviders(ConfigSource source) {
        List<String> named = new ArrayList<>();
        for (String key : source.keysBeginning("authProvider.")) {
            String name = source.text(key);
            if (BUILT_IN_SCHEMES.contains(name)) {
                continue;
            } else if (name.isEmpty()) {
                source.warnings().add(source.bad(key, name, "has no class name and is ignored",
                    "give the class of an authentication provider, or remove the line").getMessage());
                continue;
            }
            named.add(key + "=" + name);
        }
        return named;
    }

    /** Whether the configuration asks for SASL with clients. */
    static boolean wantsSasl(ConfigSource source) {
        return source.keysBeginning("authProvider.").stream().map(source::given).anyMatch(SASL_PROVIDER::equals);
    }

    /** Keys that become system properties {@code zookeeper.KEY}, as in ZooKeeper: everything Lockstep does not parse. */
    TreeMap<String, String> unknown() {
        return unknown;
    }

    /** Lines of information for the log; empty when there is nothing to say. */
    List<String> notices() {
        List<String> lines = new ArrayList<>();
        if (!noEffect.isEmpty()) {
            lines.add("these ZooKeeper settings are accepted but have no effect: " + String.join(", ", noEffect));
        }
        return lines;
    }

    /** Lines of warning for the log; empty when there is nothing to say. */
    List<String> warnings(ConfigSource source) {
        List<String> lines = new ArrayList<>(consequences);
        if (!notBuilt.isEmpty()) {
            lines.add("these ZooKeeper settings are not implemented and are ignored: " + String.join(", ", notBuilt));
        }
        for (String key : unknown.keySet()) {
            String meant = sameButForCase(source, key);
            lines.add(source.place(key) + ": unknown key " + key + " (kept as system property zookeeper." + key + ")"
                + (meant == null ? "" : "; did you mean " + meant + "?"));
        }
        if (!unknownFlags.isEmpty()) {
            lines.add("unknown system properties are ignored: " + String.join(", ", unknownFlags));
        }
        return lines;
    }

    private static String sameButForCase(ConfigSource source, String key) {
        String lower = key.toLowerCase(Locale.ROOT);
        for (String known : source.askedKeys()) {
            if (known.toLowerCase(Locale.ROOT).equals(lower)) {
                return known;
            }
        }
        return null;
    }

    private static boolean matches(Set<String> names, String key) {
        if (names.contains(key)) {
            return true;
        }
        for (String name : names) {
            boolean prefix = name.endsWith(".") || name.endsWith("_");
            if (prefix && key.startsWith(name)) {
                return true;
            }
        }
        return false;
    }
}
