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

    final Store key;
    final Store trust;
    private final String prefix;

    TlsKeys(String prefix) {
        this.prefix = prefix;
        this.key = new Store(of(Setting.KEY_STORE), of(Setting.KEY_STORE_TYPE), of(Setting.KEY_STORE_PASSWORD),
            of(Setting.KEY_STORE_PASSWORD_PATH));
        this.trust = new Store(of(Setting.TRUST_STORE), of(Setting.TRUST_STORE_TYPE), of(Setting.TRUST_STORE_PASSWORD),
            of(Setting.TRUST_STORE_PASSWORD_PATH));
    }

    /** The setting that is here what {@code ofClients} is for clients. */
    Setting of(Setting ofClients) {
        return Setting.valueOf(prefix + ofClients.name());
    }
}
