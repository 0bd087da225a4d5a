package org.lockstep.server.config;

/** Which settings say how to speak TLS: those for clients, and their twins for the other servers, which mean the same. */
enum TlsKeys {
    CLIENTS(""),
    SERVERS("QUORUM_");

    /** Where one file is, and what else is to be known of it; {@code passwordPath} is null where no such setting exists. */
    record Store(Setting location, Setting type, Setting password, Setting passwordPath) {}

    static final Store METRICS_KEY =
        new Store(Setting.METRICS_KEY_STORE, Setting.METRICS_KEY_STORE_TYPE, Setting.METRICS_KEY_STORE_PASSWORD, null);
    static final Store METRICS_TRUST =
        new Store(Setting.METRICS_TRUST_STORE, Setting.METRICS_TRUST_STORE_TYPE, Setting.METRICS_TRUST_STORE_PASSWORD, null);

    /** Replaces {@link #key} for connections to other servers. */
    static final Store DIALING_KEY = store("QUORUM_CLIENT_KEY_STORE");

    final Store key;
    final Store trust;
    /** Replaces {@link #trust} for incoming connections. */
    final Store acceptingTrust;
    private final String prefix;

    TlsKeys(String prefix) {
        this.prefix = prefix;
        this.key = store(prefix + "KEY_STORE");
        this.trust = store(prefix + "TRUST_STORE");
        this.acceptingTrust = store(prefix + "SERVER_TRUST_STORE");
    }

    private static Store store(String name) {
        return new Store(Setting.valueOf(name), Setting.valueOf(name + "_TYPE"), Setting.valueOf(name + "_PASSWORD"),
            Setting.valueOf(name + "_PASSWORD_PATH"));
    }

    /** The setting that is here what {@code ofClients} is for clients. */
    Setting of(Setting ofClients) {
        return Setting.valueOf(prefix + ofClients.name());
    }
}
