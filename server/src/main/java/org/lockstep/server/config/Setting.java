package org.lockstep.server.config;

import static org.lockstep.server.config.Form.Place.FILE;
import static org.lockstep.server.config.Form.Place.UNPREFIXED;
import static org.lockstep.server.config.Form.bytes;
import static org.lockstep.server.config.Form.either;
import static org.lockstep.server.config.Form.fraction;
import static org.lockstep.server.config.Form.isNotNo;
import static org.lockstep.server.config.Form.isTrue;
import static org.lockstep.server.config.Form.isYes;
import static org.lockstep.server.config.Form.limit;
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
 * Every key that this server acts on. What reads zoo.cfg, what answers {@code conf}, docs/settings.md and conf/zoo_sample.cfg
 * follow from this table. Keys of ZooKeeper's that have no effect, or are not built, are in {@link KeyCatalogue}.
 */
public enum Setting {
    DATA_DIR(DATA, "dataDir", text("a directory").in(FILE), "required", RESTART,
        "The state, in `<dataDir>/lockstep-3`. A relative path starts at the installation (`-Dlockstep.home`), else at the"
            + " current directory. Never a network file system"),
    DATA_LOG_DIR(DATA, "dataLogDir", text("a directory").in(FILE), "`dataDir`", RESTART,
        "The log, in `<dataLogDir>/lockstep-3`: a disk of its own keeps checkpoints from slowing flushes down. To change it"
            + " later, stop the server and move `log.mdb` and `tail.*`; a server that does not find its log does not start"),
    DATA_DIR_AUTOCREATE(DATA, "datadir.autocreate", isTrue(), "true", RESTART,
        "Make the directories when they are missing"),

    DISK_RESERVE_BYTES(DATA, "diskReserveBytes", bytes(0, 1L << 50), "64m", AT_ONCE,
        "When less is free where the data lies, this server refuses what would add to it. Reads and deletes go on."
            + " [operations.md](operations.md#a-disk-that-fills-up). 0: it goes on until the disk is full, and stops then"),

    CLIENT_PORT(CLIENTS, "clientPort", number(0, 65_535).in(FILE), "required", RESTART,
        "Port for clients; 0 takes any free one. May also come from the `server.N` line"),
    CLIENT_PORT_ADDRESS(CLIENTS, "clientPortAddress", text("an address of this machine").in(FILE), "all addresses", RESTART,
        "Address to listen on"),
    CLIENT_PORT_UNTIL_TAKEOVER(CLIENTS, "clientPortUntilTakeover", number(0, 65_535).in(FILE), "0", RESTART,
        "For the time in which this ensemble [follows a running ZooKeeper](migration.md#live) on the same machines: the port for"
            + " clients until it has taken over. `clientPort`, which the old server still has, is opened then. 0: `clientPort` is"
            + " opened at the start"),
    LISTEN_BACKLOG(CLIENTS, "clientPortListenBacklog", number(-1, Integer.MAX_VALUE), "-1", RESTART,
        "Accept backlog; -1 leaves it to the system"),
    MAX_CLIENT_CNXNS(CLIENTS, "maxClientCnxns", limit(), "60", AT_ONCE,
        "Most connections from one address. What is above is closed at once"),
    MAX_CNXNS(CLIENTS, "maxCnxns", limit(), "0", AT_ONCE,
        "Most connections in all. What is above is closed, but for a tenth more of"
            + " [sessions that come back](operations.md#sessions-that-come-back)"),
    CLIENT_TCP_KEEP_ALIVE(CLIENTS, "clientTcpKeepAlive", isTrue(), "false", RESTART,
        "SO_KEEPALIVE on client sockets"),
    HANDSHAKE_TIMEOUT(CLIENTS, "nio.sessionlessCnxnTimeout", number(1, Integer.MAX_VALUE), "10000", RESTART,
        "A connection that does not complete its handshake in time (ms) is closed"),
    GLOBAL_OUTSTANDING_LIMIT(CLIENTS, "globalOutstandingLimit", number(1, Integer.MAX_VALUE), "1000", RESTART,
        "Requests taken in and not yet answered; above it sockets are not read"),
    JUTE_MAX_BUFFER(CLIENTS, "jute.maxbuffer", number(1024, 1 << 30).in(UNPREFIXED), "1048575", RESTART,
        "Largest request in bytes. Above it the connection is closed. Clients have a limit of their own under the same name"),
    MAX_IDENTITIES(CLIENTS, "maxIdentities", number(1, 1000), "64", AT_ONCE,
        "Identities that one connection may have, its address among them. Together they may take 256 bytes for each of these."
            + " An `auth` above it fails, and the connection is closed"),
    MAX_ACL_ENTRIES(CLIENTS, "maxAclEntries", number(1, 100_000), "1000", RESTART,
        "Entries of an ACL, each `auth` counted as the identities it stands for. A longer one is refused (INVALIDACL), and so"
            + " is one whose `auth` entries stand for more than 16 KiB and four times the size of the request"),
    LEAVE_OUT_REQUESTS(CLIENTS, "leaveOutRequests", text("a list of requests"), "–", RESTART,
        "Requests that are not to be applied, [as the log names them](operations.md#a-request-that-ends-the-server). On every"
            + " server of an ensemble the same"),
    LONE_CLIENT_SPIN(CLIENTS, "loneClientSpinMicros", number(0, 10_000), "100", RESTART,
        "While the only client that is at work waits for each reply, how long (µs) the servers look for its next request"
            + " before they sleep. It saves that client two fifths of its latency under the lazy policies and a fifth under"
            + " `durable`, and costs each server up to one processor (a member under `durable` somewhat more), which it gives up to"
            + " whoever wants it, until 10 ms after the last request. 0: sleep at once"),
    THROTTLE_TOKENS(CLIENTS, "connection_throttle_tokens", limit(), "0", RESTART,
        "Handshakes that may come at once. Who finds no token is closed. [operations.md](operations.md#throttles)"),
    THROTTLE_FILL_TIME(CLIENTS, "connection_throttle_fill_time", number(1, Integer.MAX_VALUE), "1", RESTART,
        "How often (ms) tokens are added"),
    THROTTLE_FILL_COUNT(CLIENTS, "connection_throttle_fill_count", number(0, Integer.MAX_VALUE), "1", RESTART,
        "How many tokens are added each time"),
    THROTTLE_FREEZE_TIME(CLIENTS, "connection_throttle_freeze_time", number(-1, Integer.MAX_VALUE), "-1", RESTART,
        "How often (ms) the chance is adjusted with which handshakes are refused at random. -1: none are"),
    THROTTLE_DROP_INCREASE(CLIENTS, "connection_throttle_drop_increase", fraction(), "0.02", RESTART,
        "Added to that chance when no token is left"),
    THROTTLE_DROP_DECREASE(CLIENTS, "connection_throttle_drop_decrease", fraction(), "0.002", RESTART,
        "Taken off that chance when few tokens are missing"),
    THROTTLE_DECREASE_RATIO(CLIENTS, "connection_throttle_decrease_ratio", fraction(), "0.0", RESTART,
        "The share of the tokens that counts as few"),
    THROTTLE_WEIGHTS(CLIENTS, "connection_throttle_weight_enabled", isTrue(), "false", RESTART,
        "A session that comes back takes its weight, divided by that of a new one, in tokens. Else each takes one"),
    THROTTLE_NEW_WEIGHT(CLIENTS, "connection_throttle_global_session_weight", number(1, Integer.MAX_VALUE), "3", RESTART,
        "The weight of a new session"),
    THROTTLE_RENEW_WEIGHT(CLIENTS, "connection_throttle_renew_session_weight", number(1, Integer.MAX_VALUE), "2", RESTART,
        "The weight of a session that comes back"),
    THROTTLE_REQUESTS(CLIENTS, "request_throttle_max_requests", limit(), "0", RESTART,
        "Most writes and syncs of this server's clients that are under way. The next ones stand in line"),
    THROTTLE_DROP_STALE(CLIENTS, "request_throttle_drop_stale", isTrue(), "true", RESTART,
        "Whether `request_stale_latency_check` counts"),
    THROTTLE_STALE_LATENCY(CLIENTS, "request_stale_latency_check", isTrue(), "false", RESTART,
        "A request that stood in that line for longer than its session's timeout is dropped, and its connection closed"),
    THROTTLE_WAIT_TIME(CLIENTS, "throttled_op_wait_time", limit(), "0", RESTART,
        "A write or sync that stood in line for longer (ms) is not done, and answered with THROTTLEDOP (-127)"),
    LARGE_REQUEST_THRESHOLD(CLIENTS, "largeRequestThreshold", limit(), "0", RESTART,
        "A request of more bytes counts for `largeRequestMaxBytes`"),
    LARGE_REQUEST_MAX_BYTES(CLIENTS, "largeRequestMaxBytes", bytes(1, 1L << 40), "100m", RESTART,
        "Most bytes of such requests that are not answered yet. The connection that brings more is closed"),
    READS(CLIENTS, "reads", either("local", "linearizable"), "linearizable", RESTART,
        "What a read on an ensemble sees: with `linearizable` whatever any client was told before it, at whichever server. It"
            + " may have to wait for that: [what holds](compatibility.md#what-a-read-sees). `local`: it is answered from what"
            + " is applied, never waits for others, and may be a little behind. Each server has its own say"),

    SECURE_CLIENT_PORT(TLS, "secureClientPort", number(0, 65_535).in(FILE), "–", RESTART,
        "Port for clients that speak TLS. `clientPort` may be missing then. [tls.md](tls.md)"),
    SECURE_CLIENT_PORT_ADDRESS(TLS, "secureClientPortAddress", text("an address of this machine").in(FILE), "all addresses",
        RESTART,
        "Address to listen on for them"),
    PORT_UNIFICATION(TLS, "client.portUnification", isTrue(), "false", RESTART,
        "Clients that speak TLS may come to `clientPort`, too"),
    IO_THREADS(TLS, "ioThreads", number(1, 64), "half the processors", RESTART,
        "Threads for TLS. They encrypt, decrypt and shake hands, so that the one which keeps the order does not"),
    KEY_STORE(TLS, "ssl.keyStore.location", text("a file"), "–", AT_ONCE,
        "The server's key, and the certificates that go with it"),
    KEY_STORE_TYPE(TLS, "ssl.keyStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by the file's name", AT_ONCE,
        "What that file is. By name: `.pem`, `.jks`, `.p12`, `.pfx`, `.bcfks`"),
    KEY_STORE_PASSWORD(TLS, "ssl.keyStore.password", text("a password"), "–", AT_ONCE, "Its password"),
    KEY_STORE_PASSWORD_PATH(TLS, "ssl.keyStore.passwordPath", text("a file"), "–", AT_ONCE,
        "A file that holds the password instead"),
    TRUST_STORE(TLS, "ssl.trustStore.location", text("a file"), "the JDK's", AT_ONCE,
        "The certificates of those whose word on clients counts"),
    TRUST_STORE_TYPE(TLS, "ssl.trustStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by the file's name", AT_ONCE,
        "What that file is, as for keys"),
    TRUST_STORE_PASSWORD(TLS, "ssl.trustStore.password", text("a password"), "–", AT_ONCE, "Its password, if it has one"),
    TRUST_STORE_PASSWORD_PATH(TLS, "ssl.trustStore.passwordPath", text("a file"), "–", AT_ONCE,
        "A file that holds the password instead"),
    CLIENT_AUTH(TLS, "ssl.clientAuth", text("need, want, none"), "need", AT_ONCE,
        "Whether clients must, may or need not show a certificate. `none`: they are not asked for one"),
    PROTOCOLS(TLS, "ssl.enabledProtocols", text("a list such as TLSv1.3,TLSv1.2"), "TLSv1.3,TLSv1.2", AT_ONCE,
        "Versions of TLS. Without it `ssl.protocol` counts, which names one"),
    PROTOCOL(TLS, "ssl.protocol", text("TLSv1.3, TLSv1.2"), "–", AT_ONCE, "The only version of TLS"),
    CIPHERS(TLS, "ssl.ciphersuites", text("a list of ciphers"), "those that are held to be safe", AT_ONCE,
        "Ciphers, by the JDK's names"),
    TLS_PROVIDER(TLS, "ssl.sslProvider", text("OPENSSL, JDK"), "OPENSSL where it loads", AT_ONCE,
        "Who does the work. `OPENSSL` is BoringSSL, which comes with the server and takes a fraction of the processor time"),
    CRL(TLS, "ssl.crl", isTrue(), "false", AT_ONCE,
        "Certificates are looked up in the lists of revoked ones that they name. Who cannot be looked up is not let in"),
    OCSP(TLS, "ssl.ocsp", isTrue(), "false", AT_ONCE,
        "Who has signed a certificate is asked whether it was revoked. With `ssl.crl` besides, the lists count where nobody answers"),
    CERT_RELOAD(TLS, "client.certReload", isTrue(), "true", AT_ONCE,
        "Read the files again when they change. Connections that are there stay as they are"),
    CONTEXT_SUPPLIER(TLS, "ssl.context.supplier.class", text("a class"), "–", RESTART,
        "A `Supplier<SSLContext>` on `CLASSPATH` that has the keys and knows whom to trust, instead of files"),
    HANDSHAKES(TLS, "netty.server.outstandingHandshake.limit", number(-1, 1_000_000), "256", RESTART,
        "So many handshakes are worked on at once, and the next wait. 0 or less is the default"),
    CLIENT_HOSTNAME_VERIFICATION(TLS, "ssl.clientHostnameVerification", isTrue(), "false", AT_ONCE,
        "A client's certificate must name the IP address that it comes from"),
    HOSTNAME_VERIFICATION(TLS, "ssl.hostnameVerification", isTrue(), "true", AT_ONCE, "`false` turns that off again"),
    REVERSE_DNS(TLS, "ssl.allowReverseDnsLookup", isTrue(), "false", AT_ONCE,
        "The name that a name server gives for that address will do, too"),
    CERTIFICATE_SCHEME(TLS, "ssl.authProvider", text("a scheme"), "x509", RESTART,
        "Who says whose a certificate is: the server, or a provider of `authProvider.N`. [tls.md](tls.md#who-a-client-is)"),
    X509_SUPER_USER(TLS, "X509AuthenticationProvider.superUser", text("an x509 id"), "–", AT_ONCE,
        "Who has shown a certificate with this id may do everything"),
    X509_ID_TYPE(TLS, "ssl.x509.clientCertIdType", text("subject, SAN"), "subject", AT_ONCE,
        "What of a certificate is the id. Without an alternative name (SAN) that fits, it is the subject"),
    SAN_TYPE(TLS, "ssl.x509.clientCertIdSanMatchType", number(1, 8), "6", AT_ONCE,
        "The kind of that name, as in RFC 5280: 1 mail, 2 DNS, 6 URI, 7 IP address"),
    SAN_MATCH(TLS, "ssl.x509.clientCertIdSanMatchRegex", text("a regular expression"), ".*", AT_ONCE,
        "A name fits if this is found in it, and in no other of its kind"),
    SAN_EXTRACT(TLS, "ssl.x509.clientCertIdSanExtractRegex", text("a regular expression"), ".*", AT_ONCE,
        "What this finds in that name is the id"),
    SAN_GROUP(TLS, "ssl.x509.clientCertIdSanExtractMatcherGroupIndex", number(0, 100), "0", AT_ONCE,
        "Or only this group of it"),

    TICK_TIME(TIME, "tickTime", number(1, Integer.MAX_VALUE / 20), "3000", RESTART, "Unit of session expiry, in ms"),
    MIN_SESSION_TIMEOUT(TIME, "minSessionTimeout", number(-1, Integer.MAX_VALUE), "2 ticks", AT_ONCE,
        "The shortest session timeout (ms) that a client is granted"),
    MAX_SESSION_TIMEOUT(TIME, "maxSessionTimeout", number(-1, Integer.MAX_VALUE), "20 ticks", AT_ONCE, "The longest, likewise"),

    FSYNC_POLICY(SAFETY, "fsyncPolicy", text("durable, no-sync, write-barrier"), "durable", RESTART,
        "What a reply means. `durable`: on disk. `no-sync`: survives `kill -9`; a power loss may take the last"
            + " `maxUnsyncedMillis`. `write-barrier`: as `no-sync`, and a reply to a client's `sync` means that everything"
            + " before it is on disk. [fsync-policy.md](fsync-policy.md) says what each can lose"),
    FORCE_SYNC(SAFETY, "forceSync", isNotNo(), "yes", RESTART,
        "`no` means `fsyncPolicy=no-sync`. Any other word is yes. To contradict `fsyncPolicy` is an error"),
    MAX_UNSYNCED_MILLIS(SAFETY, "maxUnsyncedMillis", number(1, 60_000), "100", RESTART,
        "Lazy policies: how far flushes may lag behind replies, in time"),
    MAX_UNSYNCED_BYTES(SAFETY, "maxUnsyncedBytes", bytes(1 << 12, 1L << 32), "32m", RESTART,
        "The same in bytes. Where the disk does not keep up, writes wait for it at four times as many, or at an eighth of the"
            + " heap"),
    FSYNC_WARNING(SAFETY, "fsync.warningthresholdms", number(0, Integer.MAX_VALUE), "1000", RESTART,
        "A slower flush is logged, also while it has not ended"),

    CHECKPOINT_MILLIS(MEMORY, "checkpointMillis", number(1, 3_600_000), "1000", RESTART,
        "How long changes stay in memory and log before they go to the state. Many (4 MB of the heap) go after a quarter of it, if"
            + " checkpoints keep up easily"),
    CHECKPOINT_BYTES(MEMORY, "checkpointBytes", bytes(1 << 16, 1L << 50), "16m", RESTART, "How much of them, likewise"),
    LOG_KEPT_BYTES(MEMORY, "logKeptBytes", bytes(1 << 16, 1L << 50), "1g", RESTART,
        "How much of the log, about, an ensemble keeps for servers that are away or slow. Who has missed more copies the whole"
            + " state"),
    CACHE_BYTES(MEMORY, "cacheBytes", bytes(0, 1L << 50), "16m", RESTART,
        "Heap for znodes that are on disk already. Half as much again goes to the listings of nodes with very many children"),
    WATCH_BYTES(MEMORY, "watchBytes", bytes(1 << 16, 1L << 50), "a quarter of the heap", RESTART,
        "Memory for watches: 200 bytes for each, and those of its path. One connection gets half of it at most. The last"
            + " eighth is kept for connections that have little: at most 64 KiB, and less as it fills. A request for a watch"
            + " above it fails (BADARGUMENTS), and the log names the connection"),
    EPHEMERAL_BYTES(MEMORY, "ephemeralBytes", bytes(1 << 16, 1L << 50), "a third of the heap", RESTART,
        "Memory for the paths of ephemerals, containers, TTL nodes and quotas, which are always in it, also right after a"
            + " start. Counted as for watches. One session gets three quarters of it at most; of the last eighth, as above. A"
            + " request to create one above it fails (BADARGUMENTS), and the log names the connection"),

    SKIP_ACL(RIGHTS, "skipACL", isYes(), "no", RESTART,
        "`yes`: no ACL is checked. Any other word, `true` included, is no"),
    ENFORCE_QUOTA(RIGHTS, "enforceQuota", isTrue(), "false", RESTART,
        "Hard quotas refuse. Quotas that are exceeded are in the log either way"),
    EXTENDED_TYPES(RIGHTS, "extendedTypesEnabled", isTrue(), "false", RESTART, "TTL nodes"),
    SUPER_DIGEST(RIGHTS, "DigestAuthenticationProvider.superDigest", text("super:base64"), "–", AT_ONCE,
        "The super user: `super:` and base64(SHA1(\"super:password\")). Who has proven to be it stays it until its connection"
            + " ends"),
    DIGEST_ENABLED(RIGHTS, "DigestAuthenticationProvider.enabled", isTrue(), "true", RESTART,
        "The digest scheme. Without it nobody can prove an identity, no ACL may name it, and entries that do mean nobody"),
    DIGEST_ALGORITHM(RIGHTS, "DigestAuthenticationProvider.digestAlg", text("a message digest of this JVM"), "SHA1", RESTART,
        "Its hash"),
    AUTH_PROVIDERS(RIGHTS, "authProvider.N", text("a class"), "–", RESTART,
        "An authentication provider of your own, written for ZooKeeper. [auth-providers.md](auth-providers.md)"),
    AUTH_PROVIDER_PATH(RIGHTS, "authProviderPath", text("jars, and directories of jars, parted by colons"), "`lib-ext`", RESTART,
        "Where its jar is, and ZooKeeper's. From the installation's directory, unless it begins with `/`"),
    ENSEMBLE_NAMES(RIGHTS, "ensembleAuthName", text("a list of names"), "–", AT_ONCE,
        "What this ensemble is called. A client that asks for another (`addauth ensemble NAME`) is closed, and tries its next"
            + " server"),
    FIPS_MODE(RIGHTS, "fips-mode", isTrue(), "false", RESTART,
        "All TLS is left to the security providers of the JDK, and none to BoringSSL"),
    SESSION_SECRET_FILE(RIGHTS, "sessionSecretFile", text("a file"), "–", RESTART,
        "A text of at least 16 letters that makes session passwords secret, the same on every server. ZooKeeper's, which hold"
            + " without it, can be computed by whoever sees a session's id. [operations.md](operations.md#session-passwords)"),
    SESSION_SECRET_USE(RIGHTS, "sessionSecretUse", text("accepted, given, required"), "accepted", RESTART,
        "What is done with it, for an ensemble that serves while it is told. Only `required` protects"),
    SASL_SECTION(RIGHTS, "sasl.serverconfig", text("the name of a section"), "Server", RESTART,
        "Clients can prove by SASL who they are if the JAAS file has this section. [sasl.md](sasl.md)"),
    SASL_REQUIRED(RIGHTS, "sessionRequireClientSASLAuth", isTrue(), "false", AT_ONCE,
        "Clients must have done so, or their requests are refused and their connections closed"),
    AUTH_ENFORCED(RIGHTS, "enforce.auth.enabled", isTrue(), "false", AT_ONCE,
        "The same with a choice: clients must have proven something by one of `enforce.auth.schemes`"),
    AUTH_SCHEMES(RIGHTS, "enforce.auth.schemes", text("a list of sasl, digest, x509, ip, or your own"), "–", AT_ONCE,
        "Which ones"),
    SASL_FAILED_ALLOWED(RIGHTS, "allowSaslFailedClients", isTrue(), "false", AT_ONCE,
        "Who fails to prove a name by SASL keeps its connection, without the name"),
    SASL_SUPER_USER(RIGHTS, "superUser", text("a name"), "–", AT_ONCE,
        "Who has proven this name by SASL may do everything. For more of them: `superUser.1`, `superUser.2`, …"),
    SASL_SUPER_PASSWORD(RIGHTS, "SASLAuthenticationProvider.superPassword", text("a password"), "–", RESTART,
        "Password of the user `super` with DIGEST-MD5, who may do what any `sasl` entry of an ACL allows"),
    KERBEROS_REMOVE_HOST(RIGHTS, "kerberos.removeHostFromPrincipal", isTrue(), "false", RESTART,
        "Of the principal `name/host@REALM`, ACLs have no `/host`"),
    KERBEROS_REMOVE_REALM(RIGHTS, "kerberos.removeRealmFromPrincipal", isTrue(), "false", RESTART, "Nor `@REALM`"),
    KERBEROS_RULES(RIGHTS, "security.auth_to_local", text("rules as in Hadoop"), "DEFAULT", RESTART,
        "What stands before `/host` and `@REALM` in ACLs. Without rules, principals of other realms are refused."
            + " [sasl.md](sasl.md#kerberos-gssapi)"),
    CONTAINER_CHECK_INTERVAL(RIGHTS, "znode.container.checkIntervalMs", number(1, Integer.MAX_VALUE).in(UNPREFIXED), "60000",
        RESTART, "How often (ms) to look for empty containers and outlived TTL nodes"),
    CONTAINER_MAX_PER_MINUTE(RIGHTS, "znode.container.maxPerMinute", number(1, Integer.MAX_VALUE).in(UNPREFIXED), "10000",
        RESTART, "How many of them to delete in a minute"),
    CONTAINER_MAX_NEVER_USED(RIGHTS, "znode.container.maxNeverUsedIntervalMs", number(0, Integer.MAX_VALUE).in(UNPREFIXED), "0",
        RESTART, "How long (ms) a container that never had a child may stay; 0 is for ever"),

    FOUR_LETTER_WORDS(OPERATORS, "4lw.commands.whitelist", text("a list such as ruok,mntr,stat, or *"), "srvr", AT_ONCE,
        "Four-letter words to answer besides `srvr`. They need no password: mind who can connect"),
    AUDIT_ENABLED(OPERATORS, "audit.enable", isTrue(), "false", RESTART,
        "[The audit log](operations.md#audit-log): who has changed what"),
    TOP_SAMPLES(OPERATORS, "topSamplesPerSecond", number(0, 1_000_000), "1000", AT_ONCE,
        "[Who is busy](operations.md#who-is-busy-what-is-slow): about so many requests a second are looked at, and stand for all."
            + " 0: none"),
    SLOW_REQUEST(OPERATORS, "slowRequestMillis", number(0, Integer.MAX_VALUE), "1000", AT_ONCE,
        "A request that takes longer is logged, with [where its time went](operations.md#slow-requests). 0: none is"),
    ADMIN_ENABLED(OPERATORS, "admin.enableServer", isTrue(), "true", RESTART,
        "[The admin server](operations.md#over-http): commands, health and a page over HTTP. Reading needs no password: mind who can"
            + " connect"),
    ADMIN_PORT(OPERATORS, "admin.serverPort", number(0, 65_535), "8080", RESTART,
        "Its port; 0 takes any free one. One that is taken costs a warning, and the server runs without"),
    ADMIN_ADDRESS(OPERATORS, "admin.serverAddress", text("an address of this machine"), "0.0.0.0", RESTART,
        "Address to listen on for it"),
    ADMIN_COMMAND_URL(OPERATORS, "admin.commandURL", text("a path"), "/commands", RESTART, "Where its commands are"),
    ADMIN_SNAPSHOT_ENABLED(OPERATORS, "admin.snapshot.enabled", isTrue(), "true", RESTART,
        "The command `snapshot`, by which [backups](migration.md#backup) are taken"),
    ADMIN_RESTORE_ENABLED(OPERATORS, "admin.restore.enabled", isTrue(), "true", RESTART,
        "The command `restore`, by which the super user [brings back a backup](migration.md#restore) into the running ensemble"),
    ADMIN_IDLE_TIMEOUT(OPERATORS, "admin.idleTimeout", number(1, Integer.MAX_VALUE), "30000", RESTART,
        "A connection to it on which nothing has moved for so long (ms) is closed"),
    ADMIN_PORT_UNIFICATION(OPERATORS, "admin.portUnification", isTrue(), "false", RESTART,
        "It takes TLS on the same port, too, with the `ssl.quorum.` keys. [tls.md](tls.md#the-admin-server)"),
    ADMIN_FORCE_HTTPS(OPERATORS, "admin.forceHttps", isTrue(), "false", RESTART, "It takes nothing but TLS, with the same keys"),
    ADMIN_NEED_CLIENT_AUTH(OPERATORS, "admin.needClientAuth", isTrue(), "false", RESTART,
        "With TLS: who connects must show a certificate that `ssl.quorum.trustStore.location` vouches for"),
    METRICS_PROVIDER(OPERATORS, "metricsProvider.className", text("a class of ZooKeeper's"), "–", RESTART,
        "`org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider` shows [every figure](metrics.md) to Prometheus at"
            + " `/metrics`"),
    METRICS_PORT(OPERATORS, "metricsProvider.httpPort", number(0, 65_535), "7000", RESTART, "The port for that, as `admin.serverPort`"),
    METRICS_ADDRESS(OPERATORS, "metricsProvider.httpHost", text("an address of this machine"), "0.0.0.0", RESTART,
        "Address to listen on for it"),
    METRICS_OF_JVM(OPERATORS, "metricsProvider.exportJvmInfo", isTrue(), "true", RESTART, "Figures of the JVM besides"),

    SERVERS(ENSEMBLE, "server.N",
        text("host:port:port[:participant|observer][;[clientHost:]clientPort[;[secureHost:]securePort]]").in(FILE), "–", RESTART,
        "A server of the ensemble, N from 0 to 254: the same lines on every server, and each server's own N in"
            + " `<dataDir>/myid`. The servers talk on the first port; the second must be there and is not used. IPv6 addresses"
            + " are in brackets. Names are resolved anew at each connect. Of several addresses joined by `|` the first is"
            + " used, and a warning says so. The client part of the own line stands for `clientPort` and `clientPortAddress`"),
    DYNAMIC_CONFIG_FILE(ENSEMBLE, "dynamicConfigFile", text("a file").in(FILE), "–", RESTART,
        "A file with the `server.N` lines instead of `zoo.cfg`. It is never written. Its name's suffix is the version that"
            + " `/zookeeper/config` shows"),
    STANDALONE_ENABLED(ENSEMBLE, "standaloneEnabled", either("true", "false"), "true", RESTART,
        "`false`: a single server calls itself an ensemble of one (`Mode: leader`)"),
    RECONFIG_ENABLED(ENSEMBLE, "reconfigEnabled", either("true", "false"), "false", RESTART,
        "`false` refuses the reconfig operation"),
    LISTEN_ON_ALL_IPS(ENSEMBLE, "quorumListenOnAllIPs", either("true", "false"), "false", RESTART,
        "Listen for the other servers on every address, not only on that of the own line"),
    PEER_PORT_ATTEMPTS(ENSEMBLE, "electionPortBindRetry", number(0, Integer.MAX_VALUE), "3", RESTART,
        "How often to try to listen for the other servers, a second apart, before the start fails. 0: for ever, for containers"
            + " whose name is known only after they have started"),
    PEER_TYPE(ENSEMBLE, "peerType", text("participant, observer").in(FILE), "–", RESTART,
        "The list of servers decides; a contradiction is a warning"),
    INIT_LIMIT(ENSEMBLE, "initLimit", number(1, Integer.MAX_VALUE).in(FILE), "10", RESTART,
        "ZooKeeper's limit for a start, in ticks: `conf` shows it, and nothing waits for it. See `failureTimeout`"),
    SYNC_LIMIT(ENSEMBLE, "syncLimit", number(1, Integer.MAX_VALUE).in(FILE), "5", RESTART,
        "ZooKeeper's limit for a follower, likewise. See `slowTimeout`"),
    FAILURE_TIMEOUT(ENSEMBLE, "failureTimeout", number(100, 600_000), "1000", RESTART,
        "A server that has shown no progress for so many ms is left out of the next view. At least 8 `heartbeatMillis`, or"
            + " servers would interrupt each other's elections"),
    HEARTBEAT_MILLIS(ENSEMBLE, "heartbeatMillis", number(25, 60_000), "50", RESTART,
        "How often a server shows that it makes progress"),
    SLOW_TIMEOUT(ENSEMBLE, "slowTimeout", number(100, 3_600_000), "5000", RESTART,
        "A server that makes the others wait for its log so long (ms) is left out likewise. Under `write-barrier` also one"
            + " whose disk has ended no flush for so long while a `sync` waits for it"),
    MIN_VIEW(ENSEMBLE, "minView", text("1 to the number of voters"), "a majority", RESTART,
        "A view has at least so many members. [How many copies](operations.md#how-many-copies-minview) that makes"),
    BOOTSTRAP_EXPECT(ENSEMBLE, "bootstrap.expect", text("a majority to all voters"), "all voters", RESTART,
        "So many voters with empty directories form the first view"),
    RESTART_GRACE(ENSEMBLE, "restartGrace", number(0, 3_600_000), "10000", RESTART,
        "After a power loss of all under a lazy policy: how long (ms) to wait for servers that may know more"),
    READ_ONLY_MODE(ENSEMBLE, "readonlymode.enabled", isTrue().in(UNPREFIXED), "false", RESTART,
        "A server that is cut off serves reads to clients that ask for it"),
    TRANSPORT(ENSEMBLE, "transport", text("tcp, rdma, auto"), "tcp", RESTART,
        "What carries the order between servers. `rdma`: a server without it does not start, and takes no other without it."
            + " `auto`: RDMA between the servers that have it, else TCP, and the log says which. [rdma.md](rdma.md)"),
    RDMA_DEVICE(ENSEMBLE, "rdma.device", text("the name of a device"), "any device", RESTART, "Which RDMA device to use"),
    RDMA_GID_INDEX(ENSEMBLE, "rdma.gidIndex", number(0, 65_535), "the first for RoCE v2", RESTART,
        "Which entry of its table of addresses"),
    RDMA_ADDRESS(ENSEMBLE, "rdma.address", text("an IPv4 address"), "that of the entry", RESTART,
        "Which of its addresses. Needed for InfiniBand"),
    RDMA_PORT(ENSEMBLE, "rdma.port", number(0, 65_535), "0", RESTART,
        "Where the others dial over RDMA; 0 takes any free one. They are told it"),
    RDMA_POLLING(ENSEMBLE, "rdma.polling", text("busy, adaptive, event"), "adaptive", RESTART,
        "How to find out what the others have written: latency against processor time"),
    RDMA_SPIN_MICROS(ENSEMBLE, "rdma.spinMicros", number(0, 1_000_000), "100", RESTART,
        "Under `adaptive`: how long to look for more before the thread sleeps"),
    RDMA_RING_BYTES(ENSEMBLE, "rdma.ringBytes", bytes(64 << 10, 1 << 30), "4m", RESTART,
        "What may be under way to one server, a power of two. Each other server takes twice as much locked memory"),

    QUORUM_TLS(PEER_TLS, "sslQuorum", either("true", "false"), "false", RESTART,
        "The servers speak TLS with each other, and each proves who it is. [tls.md](tls.md#between-servers)"),
    QUORUM_PORT_UNIFICATION(PEER_TLS, "portUnification", either("true", "false"), "false", RESTART,
        "Servers may come with TLS and without: for the change from one to the other"),
    QUORUM_KEY_STORE(PEER_TLS, "ssl.quorum.keyStore.location", text("a file"), "–", AT_ONCE,
        "This server's key, and the certificates that go with it"),
    QUORUM_KEY_STORE_TYPE(PEER_TLS, "ssl.quorum.keyStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by the file's name", AT_ONCE,
        "What that file is, as for clients"),
    QUORUM_KEY_STORE_PASSWORD(PEER_TLS, "ssl.quorum.keyStore.password", text("a password"), "–", AT_ONCE, "Its password"),
    QUORUM_KEY_STORE_PASSWORD_PATH(PEER_TLS, "ssl.quorum.keyStore.passwordPath", text("a file"), "–", AT_ONCE,
        "A file that holds the password instead"),
    QUORUM_TRUST_STORE(PEER_TLS, "ssl.quorum.trustStore.location", text("a file"), "required", AT_ONCE,
        "The certificates of those whose word on servers counts"),
    QUORUM_TRUST_STORE_TYPE(PEER_TLS, "ssl.quorum.trustStore.type", text("PEM, JKS, PKCS12, BCFKS"), "by the file's name",
        AT_ONCE,
        "What that file is"),
    QUORUM_TRUST_STORE_PASSWORD(PEER_TLS, "ssl.quorum.trustStore.password", text("a password"), "–", AT_ONCE,
        "Its password, if it has one"),
    QUORUM_TRUST_STORE_PASSWORD_PATH(PEER_TLS, "ssl.quorum.trustStore.passwordPath", text("a file"), "–", AT_ONCE,
        "A file that holds the password instead"),
    QUORUM_HOSTNAME_VERIFICATION(PEER_TLS, "ssl.quorum.hostnameVerification", either("true", "false"), "true", RESTART,
        "A server's certificate must name the host of its `server.N` line. `false`: whoever has a certificate may be any server"),
    QUORUM_PROTOCOLS(PEER_TLS, "ssl.quorum.enabledProtocols", text("a list such as TLSv1.3,TLSv1.2"), "TLSv1.3,TLSv1.2", AT_ONCE,
        "Versions of TLS. Without it `ssl.quorum.protocol` counts, which names one"),
    QUORUM_PROTOCOL(PEER_TLS, "ssl.quorum.protocol", text("TLSv1.3, TLSv1.2"), "–", AT_ONCE, "The only version of TLS"),
    QUORUM_CIPHERS(PEER_TLS, "ssl.quorum.ciphersuites", text("a list of ciphers"), "those that are held to be safe", AT_ONCE,
        "Ciphers, by the JDK's names"),
    QUORUM_TLS_PROVIDER(PEER_TLS, "ssl.quorum.sslProvider", text("OPENSSL, JDK"), "OPENSSL where it loads", AT_ONCE,
        "Who does the work, as for clients"),
    QUORUM_CRL(PEER_TLS, "ssl.quorum.crl", isTrue(), "false", AT_ONCE, "Revoked certificates, as for clients"),
    QUORUM_OCSP(PEER_TLS, "ssl.quorum.ocsp", isTrue(), "false", AT_ONCE, "The same"),
    QUORUM_CERT_RELOAD(PEER_TLS, "sslQuorumReloadCertFiles", either("true", "false"), "true", AT_ONCE,
        "Read the files again when they change"),
    QUORUM_CONTEXT_SUPPLIER(PEER_TLS, "ssl.quorum.context.supplier.class", text("a class"), "–", RESTART,
        "A class instead of the files, as for clients"),

    QUORUM_SASL(PEER_SASL, "quorum.auth.enableSasl", isTrue(), "false", RESTART,
        "Other servers may prove by SASL who they are. [sasl.md](sasl.md#between-servers)"),
    QUORUM_SASL_DIALS(PEER_SASL, "quorum.auth.learnerRequireSasl", isTrue(), "false", RESTART,
        "This server proves itself where it connects, and wants the other end to do so"),
    QUORUM_SASL_REQUIRED(PEER_SASL, "quorum.auth.serverRequireSasl", isTrue(), "false", RESTART,
        "Servers that have not proven who they are are refused"),
    QUORUM_SASL_LEARNER_SECTION(PEER_SASL, "quorum.auth.learner.saslLoginContext", text("the name of a section"), "QuorumLearner",
        RESTART, "Section of the JAAS file: what this server proves itself with"),
    QUORUM_SASL_SERVER_SECTION(PEER_SASL, "quorum.auth.server.saslLoginContext", text("the name of a section"), "QuorumServer",
        RESTART, "Section of the JAAS file: what it checks the others by"),
    QUORUM_SASL_PRINCIPAL(PEER_SASL, "quorum.auth.kerberos.servicePrincipal", text("name/host"), "zkquorum/localhost", RESTART,
        "The others' principal in Kerberos; `_HOST` stands for the host of each one's `server.N` line"),
    QUORUM_SASL_THREADS(PEER_SASL, "quorum.cnxn.threads.size", number(1, 1000), "20", RESTART,
        "So many proofs may be under way to others, each of which may wait for the KDC");

    /** What belongs together, in the order of the documentation. */
    enum Section {
        DATA("Where data goes"),
        CLIENTS("Clients"),
        TLS("TLS for clients"),
        TIME("Time"),
        SAFETY("When a write counts as safe"),
        MEMORY("Memory and checkpoints"),
        RIGHTS("Rights and node types"),
        OPERATORS("Operators"),
        ENSEMBLE("Several servers"),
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
        return switch (this) {
            case SUPER_DIGEST, SASL_SUPER_PASSWORD, KEY_STORE_PASSWORD, TRUST_STORE_PASSWORD, QUORUM_KEY_STORE_PASSWORD,
                    QUORUM_TRUST_STORE_PASSWORD -> true;
            default -> false;
        };
    }

    static List<Setting> of(Section section) {
        return Arrays.stream(values()).filter(setting -> setting.section == section).toList();
    }
}
