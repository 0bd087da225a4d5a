package org.lockstep.server.config;

import static org.lockstep.server.config.Form.BYTES_MAX;
import static org.lockstep.server.config.Form.Place.FILE;
import static org.lockstep.server.config.Form.Place.UNPREFIXED;
import static org.lockstep.server.config.Form.bytes;
import static org.lockstep.server.config.Form.either;
import static org.lockstep.server.config.Form.fraction;
import static org.lockstep.server.config.Form.isNotNo;
import static org.lockstep.server.config.Form.isTrue;
import static org.lockstep.server.config.Form.isYes;
import static org.lockstep.server.config.Form.limit;
import static org.lockstep.server.config.Form.longFrom;
import static org.lockstep.server.config.Form.number;
import static org.lockstep.server.config.Form.text;
import static org.lockstep.server.config.Setting.Section.CLIENTS;
import static org.lockstep.server.config.Setting.Section.DATA;
import static org.lockstep.server.config.Setting.Section.ENSEMBLE;
import static org.lockstep.server.config.Setting.Section.MEMORY;
import static org.lockstep.server.config.Setting.Section.OPERATORS;
import static org.lockstep.server.config.Setting.Section.PEER_SASL;
import static org.lockstep.server.config.Setting.Section.PEER_TLS;
import static org.lockstep.server.config.Setting.Section.RIGHTS;
import static org.lockstep.server.config.Setting.Section.SAFETY;
import static org.lockstep.server.config.Setting.Section.TIME;
import static org.lockstep.server.config.Setting.Section.TLS;
import static org.lockstep.server.config.Setting.Takes.AT_ONCE;
import static org.lockstep.server.config.Setting.Takes.RESTART;

import java.util.Arrays;
import java.util.List;

/**
 * Every key that this server acts on. What reads zoo.cfg, what answers {@code conf}, docs/reference/settings.md and conf/zoo_sample.cfg
 * follow from this table. Keys of ZooKeeper's that have no effect, or are not built, are in {@link KeyCatalogue}.
 */
public enum Setting {
    DATA_DIR(DATA, "dataDir", text("a directory").in(FILE), "required", RESTART,
        "Holds the state, in `lockstep-3/`. A relative path starts at the working directory, but in `zoo_sample.cfg` at the installation"),
    DATA_LOG_DIR(DATA, "dataLogDir", text("a directory").in(FILE), "`dataDir`", RESTART,
        "Holds the log, in `lockstep-3/`. A separate disk speeds up fsyncs. To change it, stop the server and move"
            + " `log.mdb` and `tail.*`"),
    DATA_DIR_AUTOCREATE(DATA, "datadir.autocreate", isTrue(), "true", RESTART, "Create missing data directories"),
    DB_AUTOCREATE(DATA, "db.autocreate", isTrue(), "true", RESTART,
        "`false`: an [empty server](disks.md#empty-servers) starts a new tree only if `dataDir` has a file named `initialize`"),
    SNAPSHOT_INTERVAL_MILLIS(DATA, "snapshotIntervalMillis", number(0, Integer.MAX_VALUE), "300000", RESTART,
        "Least time (ms) between the [snapshots](disks.md#snapshots) in `version-2`. 0: only on request, and none at a stop"),
    TRUST_EMPTY_SNAPSHOT(DATA, "snapshot.trust.empty", isTrue(), "false", RESTART,
        "Let a [takeover](../tasks/migration.md) use ZooKeeper's logs without a snapshot, even if they begin in a later epoch"),
    CHECK_ZOOKEEPERS_DIGEST(DATA, "digest.enabled", isTrue(), "true", RESTART,
        "Refuse a [takeover](../tasks/migration.md) if the tree does not match the digest that ZooKeeper recorded"),

    DISK_RESERVE_BYTES(DATA, "diskReserveBytes", bytes(0, BYTES_MAX), "64m", AT_ONCE,
        "Free space below which a disk is [low](disks.md#low-disk-space). Unset, it is a sixteenth of the volume,"
            + " from 4 to 64 MiB. 0: stop when the disk is full"),

    CLIENT_PORT(CLIENTS, "clientPort", number(0, 65_535).in(FILE), "required", RESTART,
        "Client port; 0 picks a free one. The `server.N` line can supply it"),
    CLIENT_PORT_ADDRESS(CLIENTS, "clientPortAddress", text("a local address").in(FILE), "all addresses", RESTART,
        "Listen address of `clientPort`"),
    CLIENT_PORT_UNTIL_TAKEOVER(CLIENTS, "clientPortUntilTakeover", number(0, 65_535).in(FILE), "0", RESTART,
        "Client port during a [live migration](../tasks/migrate-live.md#migrate-live), while ZooKeeper holds"
            + " `clientPort`. 0: none"),
    LISTEN_BACKLOG(CLIENTS, "clientPortListenBacklog", number(-1, Integer.MAX_VALUE), "-1", RESTART,
        "Accept backlog; -1 uses the system default"),
    MAX_CLIENT_CNXNS(CLIENTS, "maxClientCnxns", limit(), "60", AT_ONCE,
        "Maximum connections per address"),
    MAX_CNXNS(CLIENTS, "maxCnxns", limit(), "0", AT_ONCE,
        "Maximum connections, plus 10% for [reconnecting sessions](client-limits.md#reconnecting-sessions)"),
    CLIENT_TCP_KEEP_ALIVE(CLIENTS, "clientTcpKeepAlive", isTrue(), "false", RESTART, "Set SO_KEEPALIVE on client sockets"),
    HANDSHAKE_TIMEOUT(CLIENTS, "nio.sessionlessCnxnTimeout", number(1, Integer.MAX_VALUE), "10000", RESTART,
        "Time (ms) allowed for the session handshake"),
    GLOBAL_OUTSTANDING_LIMIT(CLIENTS, "globalOutstandingLimit", number(1, Integer.MAX_VALUE), "1000", RESTART,
        "Maximum unanswered requests before the server stops reading sockets"),
    JUTE_MAX_BUFFER(CLIENTS, "jute.maxbuffer", number(1024, 1 << 30).in(UNPREFIXED), "1048575", RESTART,
        "Maximum request size in bytes; a larger request closes the connection"),
    MAX_IDENTITIES(CLIENTS, "maxIdentities", number(1, 1000), "64", AT_ONCE,
        "Maximum identities per connection, including its address. Each adds 256 bytes to their allowed total"),
    MAX_ACL_ENTRIES(CLIENTS, "maxAclEntries", number(1, Integer.MAX_VALUE), "100000", RESTART,
        "Maximum entries per ACL, after expanding `auth` entries"),
    LEAVE_OUT_REQUESTS(CLIENTS, "leaveOutRequests", text("comma-separated"), "–", RESTART,
        "[Poison requests](failures.md#poison-requests) to skip, as named in the log. Must match on all servers"),
    LONE_CLIENT_SPIN(CLIENTS, "loneClientSpinMicros", number(0, 10_000), "100", RESTART,
        "How long (µs) servers busy-wait for a single synchronous client's next request. That cuts latency, and uses"
            + " about one idle core. 0: off"),
    THROTTLE_TOKENS(CLIENTS, "connection_throttle_tokens", limit(), "0", RESTART,
        "Burst size of the connection [rate limiter](client-limits.md#throttles)"),
    THROTTLE_FILL_TIME(CLIENTS, "connection_throttle_fill_time", number(1, Integer.MAX_VALUE), "1", RESTART,
        "Interval (ms) between token refills"),
    THROTTLE_FILL_COUNT(CLIENTS, "connection_throttle_fill_count", number(0, Integer.MAX_VALUE), "1", RESTART,
        "Tokens added per refill"),
    THROTTLE_FREEZE_TIME(CLIENTS, "connection_throttle_freeze_time", number(-1, Integer.MAX_VALUE), "-1", RESTART,
        "Interval (ms) between adjustments of the handshake drop probability. -1: no random drops"),
    THROTTLE_DROP_INCREASE(CLIENTS, "connection_throttle_drop_increase", fraction(), "0.02", RESTART,
        "Probability added when no token is left"),
    THROTTLE_DROP_DECREASE(CLIENTS, "connection_throttle_drop_decrease", fraction(), "0.002", RESTART,
        "Probability subtracted when few tokens are missing"),
    THROTTLE_DECREASE_RATIO(CLIENTS, "connection_throttle_decrease_ratio", fraction(), "0.0", RESTART,
        "Fraction of missing tokens that counts as few"),
    THROTTLE_WEIGHTS(CLIENTS, "connection_throttle_weight_enabled", isTrue(), "false", RESTART,
        "Charge a reconnecting session its weight divided by a new session's, instead of one token"),
    THROTTLE_NEW_WEIGHT(CLIENTS, "connection_throttle_global_session_weight", number(1, Integer.MAX_VALUE), "3", RESTART,
        "Weight of a new session"),
    THROTTLE_RENEW_WEIGHT(CLIENTS, "connection_throttle_renew_session_weight", number(1, Integer.MAX_VALUE), "2", RESTART,
        "Weight of a reconnecting session"),
    THROTTLE_REQUESTS(CLIENTS, "request_throttle_max_requests", limit(), "0", RESTART,
        "Maximum writes and syncs in flight per server; further ones queue"),
    THROTTLE_DROP_STALE(CLIENTS, "request_throttle_drop_stale", isTrue(), "true", RESTART,
        "Allow `request_stale_latency_check` to drop requests"),
    THROTTLE_STALE_LATENCY(CLIENTS, "request_stale_latency_check", isTrue(), "false", RESTART,
        "Drop a request queued for longer than its session timeout, and close its connection"),
    THROTTLE_WAIT_TIME(CLIENTS, "throttled_op_wait_time", limit(), "0", RESTART,
        "Writes and syncs queued for longer (ms) fail with THROTTLEDOP (-127)"),
    LARGE_REQUEST_THRESHOLD(CLIENTS, "largeRequestThreshold", limit(), "0", RESTART,
        "Requests above this size count toward `largeRequestMaxBytes`"),
    LARGE_REQUEST_MAX_BYTES(CLIENTS, "largeRequestMaxBytes", bytes(1, 1L << 40), "100m", RESTART,
        "Maximum total size of unanswered large requests"),
    MULTI_READ_MAX_OPS(CLIENTS, "multiRead.maxOps", limit(), "0", RESTART,
        "Maximum operations in one [`multiRead`](compatibility.md#large-responses). ZooKeeper's default is 1000"),
    MULTI_READ_MAX_RESPONSE_BYTES(CLIENTS, "multiRead.maxResponseBytes", number(-1, Integer.MAX_VALUE), "67108864", RESTART,
        "Maximum bytes of data and child names that one `multiRead` returns. At the default value, up to 16 streamed"
            + " listings are exempt if the rest is under 16 MiB. 0 or -1: unlimited"),
    READS(CLIENTS, "reads", either("local", "linearizable"), "linearizable", RESTART,
        "[Read consistency](compatibility.md#read-consistency) at this server. `local` reads wait for no write, and may be stale"),

    SECURE_CLIENT_PORT(TLS, "secureClientPort", number(0, 65_535).in(FILE), "–", RESTART,
        "Port for [TLS clients](security.md#tls-for-clients). Makes `clientPort` optional"),
    SECURE_CLIENT_PORT_ADDRESS(TLS, "secureClientPortAddress", text("a local address").in(FILE), "all addresses",
        RESTART, "Listen address of `secureClientPort`"),
    PORT_UNIFICATION(TLS, "client.portUnification", isTrue(), "false", RESTART, "Also accept TLS on `clientPort`"),
    IO_THREADS(TLS, "ioThreads", number(1, 64), "half the processors, up to 64", RESTART,
        "Threads for TLS. With 2 or more, they also serve all but 32 plain connections"),
    KEY_STORE(TLS, "ssl.keyStore.location", text("a file"), "–", AT_ONCE,
        "Private key and certificate chain"),
    KEY_STORE_TYPE(TLS, "ssl.keyStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension", AT_ONCE,
        "Key store format. `.p12` and `.pfx` also mean PKCS12"),
    KEY_STORE_PASSWORD(TLS, "ssl.keyStore.password", text("a password"), "–", AT_ONCE, "Key store password"),
    KEY_STORE_PASSWORD_PATH(TLS, "ssl.keyStore.passwordPath", text("a file"), "–", AT_ONCE,
        "File containing the key store password"),
    TRUST_STORE(TLS, "ssl.trustStore.location", text("a file"), "the JDK's", AT_ONCE,
        "CA certificates used to verify clients. Required unless `ssl.clientAuth=none`"),
    TRUST_STORE_TYPE(TLS, "ssl.trustStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension", AT_ONCE,
        "Trust store format"),
    TRUST_STORE_PASSWORD(TLS, "ssl.trustStore.password", text("a password"), "–", AT_ONCE,
        "Trust store password"),
    TRUST_STORE_PASSWORD_PATH(TLS, "ssl.trustStore.passwordPath", text("a file"), "–", AT_ONCE,
        "File containing the trust store password"),
    SERVER_TRUST_STORE(TLS, "ssl.server.trustStore.location", text("a file"), "–", AT_ONCE,
        "Verifies clients instead of `ssl.trustStore`"),
    SERVER_TRUST_STORE_TYPE(TLS, "ssl.server.trustStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension", AT_ONCE,
        "Its format"),
    SERVER_TRUST_STORE_PASSWORD(TLS, "ssl.server.trustStore.password", text("a password"), "–", AT_ONCE, "Its password"),
    SERVER_TRUST_STORE_PASSWORD_PATH(TLS, "ssl.server.trustStore.passwordPath", text("a file"), "–", AT_ONCE,
        "File containing that password"),
    CLIENT_AUTH(TLS, "ssl.clientAuth", text("need, want, none"), "need", AT_ONCE,
        "Whether clients need a certificate"),
    PROTOCOLS(TLS, "ssl.enabledProtocols", text("comma-separated"), "TLSv1.3,TLSv1.2", AT_ONCE,
        "Allowed TLS versions. Overrides `ssl.protocol`"),
    PROTOCOL(TLS, "ssl.protocol", text("TLSv1.3, TLSv1.2"), "–", AT_ONCE, "Allow only this TLS version"),
    CIPHERS(TLS, "ssl.ciphersuites", text("comma-separated"), "secure defaults", AT_ONCE,
        "Cipher suites, by their JDK names"),
    TLS_PROVIDER(TLS, "ssl.sslProvider", text("OPENSSL, JDK"), "automatic", AT_ONCE,
        "[TLS implementation](security.md#boringssl-and-the-jdk). `OPENSSL` uses far less CPU, but ignores the"
            + " JVM's TLS policy"),
    CRL(TLS, "ssl.crl", isTrue(), "false", AT_ONCE,
        "Check certificates against their revocation lists, and reject them if that is impossible"),
    OCSP(TLS, "ssl.ocsp", isTrue(), "false", AT_ONCE,
        "Check revocation with OCSP. With `ssl.crl`, revocation lists are the fallback, and the default is the JVM's `ocsp.enable`"),
    CERT_RELOAD(TLS, "client.certReload", isTrue(), "true", AT_ONCE,
        "Reload key and trust stores when they change"),
    CONTEXT_SUPPLIER(TLS, "ssl.context.supplier.class", text("a class"), "–", RESTART,
        "A `Supplier<SSLContext>` on `CLASSPATH` that replaces the stores. It must handle rotation, revocation and resumption"),
    HANDSHAKES(TLS, "netty.server.outstandingHandshake.limit", number(-1, 1_000_000), "256", RESTART,
        "Maximum concurrent TLS handshakes; further ones wait. 0 or less: the default"),
    CLIENT_HOSTNAME_VERIFICATION(TLS, "ssl.clientHostnameVerification", isTrue(), "false", AT_ONCE,
        "Require a client's certificate to name its IP address"),
    HOSTNAME_VERIFICATION(TLS, "ssl.hostnameVerification", isTrue(), "true", AT_ONCE,
        "`false` overrides `ssl.clientHostnameVerification`"),
    REVERSE_DNS(TLS, "ssl.allowReverseDnsLookup", isTrue(), "false", AT_ONCE,
        "Also accept the reverse DNS name of the client's address"),
    CERTIFICATE_SCHEME(TLS, "ssl.authProvider", text("a scheme"), "x509", RESTART,
        "Scheme that maps a certificate to an [identity](security.md#client-identity)"),
    X509_SUPER_USER(TLS, "X509AuthenticationProvider.superUser", text("an x509 id"), "–", AT_ONCE,
        "Certificate identity with full access"),
    X509_ID_TYPE(TLS, "ssl.x509.clientCertIdType", text("subject, SAN"), "subject", AT_ONCE,
        "Source of the identity. Without a matching subject alternative name (SAN), the subject is used"),
    SAN_TYPE(TLS, "ssl.x509.clientCertIdSanMatchType", number(1, 8), "6", AT_ONCE,
        "SAN type: 1 email, 2 DNS, 6 URI, 7 IP address"),
    SAN_MATCH(TLS, "ssl.x509.clientCertIdSanMatchRegex", text("a regular expression"), ".*", AT_ONCE,
        "Selects the SAN; exactly one of that type must match"),
    SAN_EXTRACT(TLS, "ssl.x509.clientCertIdSanExtractRegex", text("a regular expression"), ".*", AT_ONCE,
        "Extracts the identity from the SAN"),
    SAN_GROUP(TLS, "ssl.x509.clientCertIdSanExtractMatcherGroupIndex", number(0, 100), "0", AT_ONCE,
        "Capture group that holds the identity"),

    TICK_TIME(TIME, "tickTime", number(1, Integer.MAX_VALUE / 20), "3000", RESTART, "Unit of session expiry (ms)"),
    MIN_SESSION_TIMEOUT(TIME, "minSessionTimeout", number(-1, Integer.MAX_VALUE), "2 ticks", AT_ONCE,
        "Shortest session timeout granted (ms)"),
    MAX_SESSION_TIMEOUT(TIME, "maxSessionTimeout", number(-1, Integer.MAX_VALUE), "20 ticks", AT_ONCE,
        "Longest session timeout granted (ms)"),

    FSYNC_POLICY(SAFETY, "fsyncPolicy", text("durable, no-sync, write-barrier"), "durable", AT_ONCE,
        "Which failures an acknowledged write [survives](fsync-policy.md). [Replicated](ensemble.md#replicated-settings)"),
    FORCE_SYNC(SAFETY, "forceSync", isNotNo(), "yes", AT_ONCE,
        "`no` means `fsyncPolicy=no-sync`; any other value means yes. Contradicting `fsyncPolicy` is an error"),
    BARRIER_PATHS(SAFETY, "barrierPaths", text("comma-separated paths"), "–", AT_ONCE,
        "Subtrees whose writes are durable under every policy. [Replicated](ensemble.md#replicated-settings)"),
    FEATURE_LEVEL(SAFETY, "featureLevel", text("auto, 7, 8, 9"), "auto", AT_ONCE,
        "[Feature level](releases.md#feature-levels) to activate at once, and not to exceed. `auto` activates the highest after `featureLevelDelay`"),
    FEATURE_LEVEL_DELAY(SAFETY, "featureLevelDelay", number(0, Integer.MAX_VALUE), "3600000", AT_ONCE,
        "How long (ms) every voter must have run before `auto` activates a level"),
    MAX_UNSYNCED_MILLIS(SAFETY, "maxUnsyncedMillis", number(1, 60_000), "100", RESTART,
        "How far (ms) fsyncs may lag behind replies under a non-durable policy"),
    MAX_UNSYNCED_BYTES(SAFETY, "maxUnsyncedBytes", bytes(1 << 12, 1L << 32), "32m", RESTART,
        "How many bytes fsyncs may lag behind replies. Writes block at four times this, or an eighth of the heap"),
    FSYNC_WARNING(SAFETY, "fsync.warningthresholdms", number(0, Integer.MAX_VALUE).in(UNPREFIXED), "1000", RESTART,
        "Log fsyncs that take longer (ms), even while they are still running"),

    CHECKPOINT_MILLIS(MEMORY, "checkpointMillis", number(1, 3_600_000), "1000", RESTART,
        "Fixed time (ms) before changes are checkpointed. Unset, it is a second under load or with"
            + " `readonlymode.enabled`, and otherwise up to a minute"),
    CHECKPOINT_BYTES(MEMORY, "checkpointBytes", bytes(1 << 16, BYTES_MAX), "16m", RESTART,
        "Volume of changes that triggers an earlier checkpoint. Under `durable`, large values count as a sixteenth"),
    SCRUB_INTERVAL_MILLIS(MEMORY, "scrubIntervalMillis", number(0, Integer.MAX_VALUE), "3600000", RESTART,
        "Time (ms) between checks of the whole stored state. 0: only at startup and on suspicion"),
    LOG_KEPT_BYTES(MEMORY, "logKeptBytes", bytes(1 << 16, BYTES_MAX), "1g", RESTART,
        "Approximate amount of log kept for absent servers. One further behind copies the whole state"),
    CACHE_BYTES(MEMORY, "cacheBytes", bytes(0, BYTES_MAX), "8% of the heap", RESTART,
        "Heap for caching checkpointed znodes. Another 50% caches very large child lists"),
    WATCH_BYTES(MEMORY, "watchBytes", bytes(1 << 16, BYTES_MAX), "37% of the heap", RESTART,
        "[Memory for watches](#watches-and-ephemerals). One connection may use half"),
    EVENT_JOURNAL_BYTES(MEMORY, "eventJournalBytes", bytes(0, 1L << 30), "8m", AT_ONCE,
        "Size of the journal for event replay, `restart --keep-clients` and `lockstep history`, at most 20% of the heap. 0 turns it off."
            + " [Replicated](ensemble.md#replicated-settings)"),
    EVENT_REPLAY(MEMORY, "eventReplay", either("true", "false"), "false, unless `expireOnEventGap` is set", AT_ONCE,
        "Send a reconnecting client the [events that it missed](compatibility.md#persistent-watches-after-a-reconnect), some of them twice."
            + " Give all servers the same value"),
    EXPIRE_ON_EVENT_GAP(MEMORY, "expireOnEventGap", isTrue(), "false", AT_ONCE,
        "Expire a session whose replay cannot send all the events that it may have missed, repeats included"),
    EPHEMERAL_BYTES(MEMORY, "ephemeralBytes", bytes(1 << 16, BYTES_MAX), "37% of the heap", RESTART,
        "Memory for the paths of ephemerals, containers, TTL nodes and quotas. One session may use three quarters"),

    SKIP_ACL(RIGHTS, "skipACL", isYes(), "no", RESTART, "`yes` disables all ACL checks. Any other value, even `true`, means no"
        + ". [Replicated](ensemble.md#replicated-settings)"),
    ENFORCE_QUOTA(RIGHTS, "enforceQuota", isTrue(), "false", RESTART,
        "Reject requests that exceed a hard quota. [Replicated](ensemble.md#replicated-settings)"),
    EXTENDED_TYPES(RIGHTS, "extendedTypesEnabled", isTrue(), "false", RESTART, "Enable TTL nodes. [Replicated](ensemble.md#replicated-settings)"),
    KEEPER_EXTENSIONS(RIGHTS, "keeperExtensions", isTrue(), "false", AT_ONCE,
        "Serve ClickHouse Keeper's protocol extensions. Needs a heap of 256 MB. [Replicated](ensemble.md#replicated-settings)"),
    SUPER_DIGEST(RIGHTS, "DigestAuthenticationProvider.superDigest", text("super:base64"), "–", AT_ONCE,
        "The super user: `super:` followed by base64(SHA1(\"super:password\")). A change closes the connections that used the"
            + " old password"),
    DIGEST_ENABLED(RIGHTS, "DigestAuthenticationProvider.enabled", isTrue(), "true", RESTART,
        "Enable the `digest` scheme. If disabled, new ACLs cannot use it and existing entries match nobody."
            + " [Replicated](ensemble.md#replicated-settings)"),
    DIGEST_ALGORITHM(RIGHTS, "DigestAuthenticationProvider.digestAlg", text("a MessageDigest algorithm"), "SHA1", RESTART,
        "Hash of the `digest` scheme"),
    AUTH_PROVIDERS(RIGHTS, "authProvider.N", text("a class"), "–", RESTART,
        "Class of a [custom authentication provider](security.md#custom-authentication-providers)"),
    AUTH_PROVIDER_PATH(RIGHTS, "authProviderPath", text("colon-separated jars or directories"), "`lib-ext`", RESTART,
        "The providers' class path, relative to the installation"),
    ENSEMBLE_NAMES(RIGHTS, "ensembleAuthName", text("comma-separated"), "–", AT_ONCE,
        "Names of this ensemble. A client that asks for another (`addauth ensemble NAME`) is disconnected"),
    FIPS_MODE(RIGHTS, "fips-mode", isTrue(), "false", RESTART,
        "Use only the JDK's providers for TLS. The server does not start with DIGEST-MD5 passwords in its JAAS file"),
    SESSION_SECRET_FILE(RIGHTS, "sessionSecretFile", text("a file"), "–", RESTART,
        "File with a secret of at least 16 characters, for [sessions from below feature level 9](security.md#session-passwords)"),
    SESSION_SECRET_USE(RIGHTS, "sessionSecretUse", text("accepted, given, required"), "accepted", RESTART,
        "Whether passwords from that secret are only accepted, also issued, or the only ones accepted"),
    SESSION_SECRET_ACCEPTED_FILE(RIGHTS, "sessionSecretAcceptedFile", text("a file"), "–", RESTART,
        "File with a second such secret, whose passwords are accepted but never issued"),
    SASL_SECTION(RIGHTS, "sasl.serverconfig", text("a name"), "Server", RESTART,
        "JAAS section that enables [SASL for clients](security.md#sasl-for-clients)"),
    SASL_REQUIRED(RIGHTS, "sessionRequireClientSASLAuth", isTrue(), "false", AT_ONCE,
        "Disconnect clients that send requests without SASL authentication"),
    AUTH_ENFORCED(RIGHTS, "enforce.auth.enabled", isTrue(), "false", AT_ONCE,
        "Require clients to authenticate with one of `enforce.auth.schemes`"),
    AUTH_SCHEMES(RIGHTS, "enforce.auth.schemes", text("a list of sasl, digest, x509, ip or custom schemes"), "–", AT_ONCE,
        "Schemes that satisfy `enforce.auth.enabled`"),
    SASL_FAILED_ALLOWED(RIGHTS, "allowSaslFailedClients", isTrue(), "false", AT_ONCE,
        "Keep a connection open, unauthenticated, after SASL fails. Ignored if SASL is required"),
    SASL_SUPER_USER(RIGHTS, "superUser", text("a name"), "–", AT_ONCE,
        "SASL name with full access. Add more as `superUser.1`, `superUser.2`"),
    SASL_SUPER_PASSWORD(RIGHTS, "SASLAuthenticationProvider.superPassword", text("a password"), "–", RESTART,
        "DIGEST-MD5 password of the user `super`, who matches every `sasl` ACL entry but is no super user"),
    KERBEROS_REMOVE_HOST(RIGHTS, "kerberos.removeHostFromPrincipal", isTrue(), "false", RESTART,
        "Drop `/host` from Kerberos principals"),
    KERBEROS_REMOVE_REALM(RIGHTS, "kerberos.removeRealmFromPrincipal", isTrue(), "false", RESTART,
        "Drop `@REALM` from Kerberos principals"),
    KERBEROS_CANONICAL_HOSTS(RIGHTS, "kerberos.canonicalizeHostNames", isTrue(), "false", RESTART,
        "Use the reverse DNS name of each `server.N` host in the [principals of servers](security.md#sasl-between-servers)"),
    KERBEROS_RULES(RIGHTS, "security.auth_to_local", text("Hadoop-style rules"), "DEFAULT", RESTART,
        "Maps [Kerberos](security.md#kerberos) principals to short names"),
    CONTAINER_CHECK_INTERVAL(RIGHTS, "znode.container.checkIntervalMs", number(1, Integer.MAX_VALUE).in(UNPREFIXED), "60000",
        RESTART, "Interval (ms) between checks for empty containers and expired TTL nodes"),
    CONTAINER_MAX_PER_MINUTE(RIGHTS, "znode.container.maxPerMinute", number(1, Integer.MAX_VALUE).in(UNPREFIXED), "10000",
        RESTART, "Maximum containers and TTL nodes deleted per minute"),
    CONTAINER_MAX_NEVER_USED(RIGHTS, "znode.container.maxNeverUsedIntervalMs", longFrom(0).in(UNPREFIXED), "0",
        RESTART, "Lifetime (ms) of a container that never had a child; 0 is unlimited"),

    FOUR_LETTER_WORDS(OPERATORS, "4lw.commands.whitelist", text("comma-separated, or *"), "srvr", AT_ONCE,
        "Four-letter words to answer besides `srvr` and `admn`, without a password"),
    AUDIT_ENABLED(OPERATORS, "audit.enable", isTrue(), "false", RESTART, "Write the [audit log](security.md#audit-log)"),
    TOP_SAMPLES(OPERATORS, "topSamplesPerSecond", number(0, 1_000_000), "1000", AT_ONCE,
        "Approximate sampling rate for the [busiest clients and paths](admin-interfaces.md#busiest-clients-and-paths). 0: off"),
    SLOW_REQUEST(OPERATORS, "slowRequestMillis", number(0, Integer.MAX_VALUE), "1000", AT_ONCE,
        "Log [slower requests](admin-interfaces.md#slow-requests). 0: off"),
    ADMIN_ENABLED(OPERATORS, "admin.enableServer", isTrue(), "true", RESTART,
        "Run the [admin server](admin-interfaces.md#admin-server)"),
    ADMIN_PORT(OPERATORS, "admin.serverPort", number(0, 65_535), "8080", RESTART,
        "Admin server port; 0 picks a free one. If it is taken, the server only warns"),
    ADMIN_ADDRESS(OPERATORS, "admin.serverAddress", text("a local address"), "as for clients, and loopback", RESTART,
        "Listen address of the admin server"),
    ADMIN_OPEN(OPERATORS, "admin.openToOtherHosts", isTrue(), "false", RESTART,
        "Give every host [the access](security.md#the-admin-port) of the server's own, even if it cannot reach a client port"),
    ADMIN_COMMAND_URL(OPERATORS, "admin.commandURL", text("a path"), "/commands", RESTART, "URL path of the admin commands"),
    ADMIN_SNAPSHOT_ENABLED(OPERATORS, "admin.snapshot.enabled", isTrue(), "true", RESTART,
        "Allow [backups](../tasks/back-up.md#take-a-backup) through the `snapshot` command"),
    ADMIN_SNAPSHOT_IGNORE_ACLS(OPERATORS, "admin.snapshot.ignoreAcls", isTrue(), "false", AT_ONCE,
        "Let admitted callers with ADMIN on `/` [back up](security.md#backups) znodes that they may not read"),
    ADMIN_RESTORE_ENABLED(OPERATORS, "admin.restore.enabled", isTrue(), "true", RESTART,
        "Let the super user [restore over HTTP](backups.md#restore-over-http)"),
    ADMIN_IDLE_TIMEOUT(OPERATORS, "admin.idleTimeout", number(1, Integer.MAX_VALUE), "30000", RESTART,
        "Idle timeout (ms) of admin connections"),
    ADMIN_PORT_UNIFICATION(OPERATORS, "admin.portUnification", isTrue(), "false", RESTART,
        "Also accept [TLS](security.md#tls-for-the-admin-server) on the admin port"),
    ADMIN_FORCE_HTTPS(OPERATORS, "admin.forceHttps", isTrue(), "false", RESTART,
        "Accept only TLS on the admin port"),
    ADMIN_NEED_CLIENT_AUTH(OPERATORS, "admin.needClientAuth", isTrue(), "false", RESTART,
        "Require certificates from admin clients that use TLS"),
    METRICS_PROVIDER(OPERATORS, "metricsProvider.className", text("a class"), "–", RESTART,
        "`org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider` serves [metrics](metrics.md) at `/metrics`"),
    METRICS_PORT(OPERATORS, "metricsProvider.httpPort", number(0, 65_535), "7000", RESTART,
        "Port of `/metrics`; behaves like `admin.serverPort`"),
    METRICS_ADDRESS(OPERATORS, "metricsProvider.httpHost", text("a local address"), "0.0.0.0", RESTART,
        "Listen address of `/metrics`"),
    METRICS_HTTPS_PORT(OPERATORS, "metricsProvider.httpsPort", number(-1, 65_535), "-1", RESTART,
        "Port of `/metrics` over [HTTPS](security.md#https-for-metrics); -1 for none"),
    METRICS_KEY_STORE(OPERATORS, "metricsProvider.ssl.keyStore.location", text("a file"), "–", RESTART,
        "Private key and certificate chain of `metricsProvider.httpsPort`"),
    METRICS_KEY_STORE_TYPE(OPERATORS, "metricsProvider.ssl.keyStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension",
        RESTART, "Key store format"),
    METRICS_KEY_STORE_PASSWORD(OPERATORS, "metricsProvider.ssl.keyStore.password", text("a password"), "–", RESTART,
        "Key store password"),
    METRICS_TRUST_STORE(OPERATORS, "metricsProvider.ssl.trustStore.location", text("a file"), "–", RESTART,
        "CA certificates used to verify scrapers"),
    METRICS_TRUST_STORE_TYPE(OPERATORS, "metricsProvider.ssl.trustStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension",
        RESTART, "Trust store format"),
    METRICS_TRUST_STORE_PASSWORD(OPERATORS, "metricsProvider.ssl.trustStore.password", text("a password"), "–", RESTART,
        "Trust store password"),
    METRICS_NEED_CLIENT_AUTH(OPERATORS, "metricsProvider.ssl.need.client.auth", isTrue(), "true", RESTART,
        "Require a certificate from scrapers. Needs a trust store"),
    METRICS_WANT_CLIENT_AUTH(OPERATORS, "metricsProvider.ssl.want.client.auth", isTrue(), "true", RESTART,
        "Ask scrapers for a certificate when none is required. Ignored without a trust store"),
    METRICS_PROTOCOLS(OPERATORS, "metricsProvider.ssl.enabledProtocols", text("comma-separated"), "TLSv1.3,TLSv1.2", RESTART,
        "Allowed TLS versions"),
    METRICS_CIPHERS(OPERATORS, "metricsProvider.ssl.ciphersuites", text("comma-separated"), "secure defaults", RESTART,
        "Cipher suites, by their JDK names"),
    METRICS_OF_JVM(OPERATORS, "metricsProvider.exportJvmInfo", isTrue(), "true", RESTART, "Include JVM metrics"),

    SERVERS(ENSEMBLE, "server.N",
        text("host:port:port[:participant|observer][;[clientHost:]clientPort[;[secureHost:]securePort]]").in(FILE), "–", RESTART,
        "One line per server. N is the [id](compatibility.md#server-ids) in its `<dataDir>/myid`. The second port is unused."
            + " Put IPv6 addresses in brackets. Names are resolved on every connect. The client part replaces `clientPort` and"
            + " `clientPortAddress`"),
    DYNAMIC_CONFIG_FILE(ENSEMBLE, "dynamicConfigFile", text("a file").in(FILE), "–", RESTART,
        "Separate file for the `server.N` lines, which the server"
            + " [may rewrite](ensemble.md#the-dynamic-configuration-file). Its suffix is the version in"
            + " `/zookeeper/config`"),
    STANDALONE_ENABLED(ENSEMBLE, "standaloneEnabled", either("true", "false"), "true", RESTART,
        "`false` runs a single server as an ensemble of one (`Mode: leader`)"),
    RECONFIG_ENABLED(ENSEMBLE, "reconfigEnabled", either("true", "false"), "false", RESTART,
        "Allow the reconfig operation. [Replicated](ensemble.md#replicated-settings)"),
    LISTEN_ON_ALL_IPS(ENSEMBLE, "quorumListenOnAllIPs", either("true", "false"), "false", RESTART,
        "Listen for other servers on all addresses, not only the one in `server.N`"),
    PEER_PORT_ATTEMPTS(ENSEMBLE, "electionPortBindRetry", number(0, Integer.MAX_VALUE), "3", RESTART,
        "Attempts, one second apart, to bind the quorum port. 0: unlimited, for names that resolve late"),
    PEER_TYPE(ENSEMBLE, "peerType", text("participant, observer").in(FILE), "–", RESTART,
        "A mismatch with the `server.N` line is logged; that line decides"),
    INIT_LIMIT(ENSEMBLE, "initLimit", text("any integer").in(FILE), "10", RESTART,
        "Only shown by `conf`; see `failureTimeout`"),
    SYNC_LIMIT(ENSEMBLE, "syncLimit", text("any integer").in(FILE), "5", RESTART,
        "Ticks for which a cut-off server [keeps its clients](compatibility.md#blips-and-slow-disks)"),
    FAILURE_TIMEOUT(ENSEMBLE, "failureTimeout", number(100, 600_000), "1000", RESTART,
        "A server without progress for this long (ms) is removed from the view. An idle one can be removed a quarter"
            + " sooner. Must be at least 8 times `heartbeatMillis`"),
    LAG_TIMEOUT(ENSEMBLE, "lagTimeout", text("auto, off, or 50 to `failureTimeout`"), "auto", RESTART,
        "A member that delays commits this long (ms) becomes [standby](failures.md#standby-voters). `auto` is at"
            + " least 25, and four times the others' usual delay. `off` also lengthens the read lease"),
    STANDBY(ENSEMBLE, "standby", either("true", "false"), "false", RESTART,
        "Keep this voter out of the view unless the view needs it"),
    HEARTBEAT_MILLIS(ENSEMBLE, "heartbeatMillis", number(25, 60_000), "50", RESTART,
        "Interval (ms) between heartbeats while clients write. When idle, it is a quarter of `failureTimeout`, at"
            + " most 250"),
    SLOW_TIMEOUT(ENSEMBLE, "slowTimeout", number(100, 3_600_000), "5000", RESTART,
        "A server whose log or barrier delays the others this long (ms) is removed from the view. On slow disks it"
            + " grows to four usual fsyncs"),
    MIN_VIEW(ENSEMBLE, "minView", text("1 to the number of voters"), "a majority", RESTART,
        "[Smallest view](ensemble.md#minview) allowed"),
    BOOTSTRAP_EXPECT(ENSEMBLE, "bootstrap.expect", text("a majority up to all voters"), "all voters", RESTART,
        "Empty voters needed to form the first view"),
    BOOTSTRAP_WAIT(ENSEMBLE, "bootstrap.wait", number(0, 3_600_000), "2000", RESTART,
        "How long (ms) an [empty server](disks.md#empty-servers) waits for an existing ensemble to connect. 0: off"),
    RESTART_GRACE(ENSEMBLE, "restartGrace", number(0, 3_600_000), "10000", RESTART,
        "How long (ms) to wait for servers with newer data after a full-cluster restart"),
    READ_ONLY_MODE(ENSEMBLE, "readonlymode.enabled", isTrue().in(UNPREFIXED), "false", RESTART,
        "Let an isolated server serve clients that accept read-only mode"),
    TRANSPORT(ENSEMBLE, "transport", text("tcp, rdma, auto"), "tcp", RESTART,
        "Transport between servers. `auto` uses [RDMA](../tasks/rdma.md) where both ends have it"),
    RDMA_DEVICE(ENSEMBLE, "rdma.device", text("a name"), "by route", RESTART,
        "[RDMA device](../tasks/rdma.md#choice-of-device) to use for all peers"),
    RDMA_GID_INDEX(ENSEMBLE, "rdma.gidIndex", number(0, 65_535), "by route", RESTART,
        "Use the address in this entry of the GID table. Does not select the RoCE version"),
    RDMA_ADDRESS(ENSEMBLE, "rdma.address", text("an IPv4 address"), "by route", RESTART,
        "Local RDMA address for all peers. Required for iWARP"),
    RDMA_PORT(ENSEMBLE, "rdma.port", number(0, 65_535), "0", RESTART,
        "RDMA port, announced to the other servers; 0 picks a free one"),
    RDMA_POLLING(ENSEMBLE, "rdma.polling", text("busy, adaptive, event"), "adaptive", RESTART,
        "[How to wait](../tasks/rdma.md#polling) for RDMA data"),
    RDMA_SPIN_MICROS(ENSEMBLE, "rdma.spinMicros", number(0, 1_000_000), "100", RESTART,
        "How long (µs) `adaptive` polls before sleeping"),
    RDMA_RING_BYTES(ENSEMBLE, "rdma.ringBytes", bytes(64 << 10, 1 << 30), "4m", RESTART,
        "Bytes in flight to one server, a power of two"),
    RDMA_TRAFFIC_CLASS(ENSEMBLE, "rdma.trafficClass", number(-1, 255), "-1", RESTART,
        "[Type of service](../tasks/rdma.md#set-up) of RDMA packets; -1 uses the system default"),

    QUORUM_TLS(PEER_TLS, "sslQuorum", either("true", "false"), "false", RESTART,
        "Use mutual [TLS between servers](security.md#tls-between-servers)"),
    QUORUM_PORT_UNIFICATION(PEER_TLS, "portUnification", either("true", "false"), "false", RESTART,
        "Accept servers with and without TLS"),
    QUORUM_KEY_STORE(PEER_TLS, "ssl.quorum.keyStore.location", text("a file"), "–", AT_ONCE,
        "This server's private key and certificate chain"),
    QUORUM_KEY_STORE_TYPE(PEER_TLS, "ssl.quorum.keyStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension", AT_ONCE,
        "Key store format"),
    QUORUM_KEY_STORE_PASSWORD(PEER_TLS, "ssl.quorum.keyStore.password", text("a password"), "–", AT_ONCE, "Key store password"),
    QUORUM_KEY_STORE_PASSWORD_PATH(PEER_TLS, "ssl.quorum.keyStore.passwordPath", text("a file"), "–", AT_ONCE,
        "File containing the key store password"),
    QUORUM_TRUST_STORE(PEER_TLS, "ssl.quorum.trustStore.location", text("a file"), "the JDK's", AT_ONCE,
        "CA certificates used to verify other servers"),
    QUORUM_TRUST_STORE_TYPE(PEER_TLS, "ssl.quorum.trustStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension",
        AT_ONCE, "Trust store format"),
    QUORUM_TRUST_STORE_PASSWORD(PEER_TLS, "ssl.quorum.trustStore.password", text("a password"), "–", AT_ONCE,
        "Trust store password, if any"),
    QUORUM_TRUST_STORE_PASSWORD_PATH(PEER_TLS, "ssl.quorum.trustStore.passwordPath", text("a file"), "–", AT_ONCE,
        "File containing the trust store password"),
    QUORUM_SERVER_TRUST_STORE(PEER_TLS, "ssl.quorum.server.trustStore.location", text("a file"), "–", AT_ONCE,
        "Verifies servers that connect to this one, instead of `ssl.quorum.trustStore`"),
    QUORUM_SERVER_TRUST_STORE_TYPE(PEER_TLS, "ssl.quorum.server.trustStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension", AT_ONCE,
        "Its format"),
    QUORUM_SERVER_TRUST_STORE_PASSWORD(PEER_TLS, "ssl.quorum.server.trustStore.password", text("a password"), "–", AT_ONCE, "Its password"),
    QUORUM_SERVER_TRUST_STORE_PASSWORD_PATH(PEER_TLS, "ssl.quorum.server.trustStore.passwordPath", text("a file"), "–", AT_ONCE,
        "File containing that password"),
    QUORUM_CLIENT_KEY_STORE(PEER_TLS, "ssl.quorum.client.keyStore.location", text("a file"), "–", AT_ONCE,
        "Presented to servers that this one connects to, instead of `ssl.quorum.keyStore`"),
    QUORUM_CLIENT_KEY_STORE_TYPE(PEER_TLS, "ssl.quorum.client.keyStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by extension", AT_ONCE,
        "Its format"),
    QUORUM_CLIENT_KEY_STORE_PASSWORD(PEER_TLS, "ssl.quorum.client.keyStore.password", text("a password"), "–", AT_ONCE, "Its password"),
    QUORUM_CLIENT_KEY_STORE_PASSWORD_PATH(PEER_TLS, "ssl.quorum.client.keyStore.passwordPath", text("a file"), "–", AT_ONCE,
        "File containing that password"),
    QUORUM_HOSTNAME_VERIFICATION(PEER_TLS, "ssl.quorum.hostnameVerification", isTrue(), "true", RESTART,
        "Require a server's certificate to name the host in its `server.N` line"),
    QUORUM_CLIENT_AUTH(PEER_TLS, "ssl.quorum.clientAuth", text("need, want, none"), "need", RESTART,
        "`want` and `none` also accept a connecting server's certificate if it is only for `serverAuth`"),
    QUORUM_PROTOCOLS(PEER_TLS, "ssl.quorum.enabledProtocols", text("comma-separated"), "TLSv1.3,TLSv1.2", AT_ONCE,
        "Allowed TLS versions. Overrides `ssl.quorum.protocol`"),
    QUORUM_PROTOCOL(PEER_TLS, "ssl.quorum.protocol", text("TLSv1.3, TLSv1.2"), "–", AT_ONCE, "Allow only this TLS version"),
    QUORUM_CIPHERS(PEER_TLS, "ssl.quorum.ciphersuites", text("comma-separated"), "secure defaults", AT_ONCE,
        "Cipher suites, by their JDK names"),
    QUORUM_TLS_PROVIDER(PEER_TLS, "ssl.quorum.sslProvider", text("OPENSSL, JDK"), "automatic", AT_ONCE,
        "TLS implementation"),
    QUORUM_CRL(PEER_TLS, "ssl.quorum.crl", isTrue(), "false", AT_ONCE,
        "Check certificates against the revocation lists they name"),
    QUORUM_OCSP(PEER_TLS, "ssl.quorum.ocsp", isTrue(), "false", AT_ONCE, "Check revocation with OCSP"),
    QUORUM_CERT_RELOAD(PEER_TLS, "sslQuorumReloadCertFiles", either("true", "false"), "true", AT_ONCE,
        "Reload key and trust stores when they change"),
    QUORUM_CONTEXT_SUPPLIER(PEER_TLS, "ssl.quorum.context.supplier.class", text("a class"), "–", RESTART,
        "A `Supplier<SSLContext>` on `CLASSPATH` that replaces the key and trust stores"),

    QUORUM_SASL(PEER_SASL, "quorum.auth.enableSasl", isTrue(), "false", RESTART,
        "Accept [SASL from other servers](security.md#sasl-between-servers)"),
    QUORUM_SASL_DIALS(PEER_SASL, "quorum.auth.learnerRequireSasl", isTrue(), "false", RESTART,
        "Require mutual SASL on outgoing connections"),
    QUORUM_SASL_REQUIRED(PEER_SASL, "quorum.auth.serverRequireSasl", isTrue(), "false", RESTART,
        "Reject servers that do not authenticate"),
    QUORUM_SASL_LEARNER_SECTION(PEER_SASL, "quorum.auth.learner.saslLoginContext", text("a name"), "QuorumLearner",
        RESTART, "JAAS section with this server's credentials"),
    QUORUM_SASL_SERVER_SECTION(PEER_SASL, "quorum.auth.server.saslLoginContext", text("a name"), "QuorumServer",
        RESTART, "JAAS section used to verify other servers"),
    QUORUM_SASL_PRINCIPAL(PEER_SASL, "quorum.auth.kerberos.servicePrincipal", text("name/host"), "zkquorum/localhost", RESTART,
        "Kerberos principal of the other servers; `_HOST` stands for each one's `server.N` host"),
    QUORUM_SASL_THREADS(PEER_SASL, "quorum.cnxn.threads.size", number(1, 1000), "20", RESTART,
        "Maximum concurrent outgoing authentications");

    /** What belongs together, in the order of the documentation. */
    enum Section {
        DATA("Storage"),
        CLIENTS("Clients"),
        TLS("TLS for clients"),
        TIME("Sessions"),
        SAFETY("Durability"),
        MEMORY("Memory and checkpoints"),
        RIGHTS("Access control and node types"),
        OPERATORS("Monitoring and administration"),
        ENSEMBLE("Ensemble"),
        PEER_TLS("TLS between servers"),
        PEER_SASL("SASL between servers");

        final String title;

        Section(String title) {
            this.title = title;
        }
    }

    /** What a change of the file takes to have its effect. */
    enum Takes {
        /** {@code zkServer.sh reload}, or SIGHUP. */
        AT_ONCE,
        RESTART
    }

    final Section section;
    final String key;
    final Form form;
    final String absent;
    final boolean live;
    final String meaning;

    /**
     * @param absent what holds without the key, as it would be written, or in words where that depends on something else
     * @param meaning in Markdown. The first sentence must do alone: the sample file has no more
     */
    Setting(Section section, String key, Form form, String absent, Takes takes, String meaning) {
        this.section = section;
        this.key = key;
        this.form = form;
        this.absent = absent;
        this.live = takes == AT_ONCE;
        this.meaning = meaning;
    }

    /** As it is written in zoo.cfg. */
    public String key() {
        return key;
    }

    /** True for a credential, which must not be shown. */
    boolean isSecret() {
        return this == SUPER_DIGEST || this == SASL_SUPER_PASSWORD || key.endsWith("Store.password");
    }

    /** True if the value is the path of a file to read. */
    boolean namesFile() {
        return "a file".equals(form.hint()) || this == AUTH_PROVIDER_PATH;
    }

    static List<Setting> of(Section section) {
        return Arrays.stream(values()).filter(setting -> setting.section == section).toList();
    }
}
