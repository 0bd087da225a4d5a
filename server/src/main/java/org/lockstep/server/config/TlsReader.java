package org.lockstep.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Reads what is about TLS, where it is spoken: with clients, with the other servers. */
final class TlsReader {
    private static final List<String> PROTOCOLS_DEFAULT = List.of("TLSv1.3", "TLSv1.2");

    private final ConfigSource source;

    TlsReader(ConfigSource source) {
        this.source = source;
    }

    /**
     * Returns whether there is a port for clients that speak TLS.
     *
     * @param portOfLine the one that the own server line gives, or -1
     */
    boolean readForClients(int portOfLine) {
        int port = (Integer) source.value(Setting.SECURE_CLIENT_PORT, Setting.SECURE_CLIENT_PORT.form, Math.max(0, portOfLine));
        if (portOfLine > 0 && port != portOfLine) {
            source.refuse(source.bad(Setting.SECURE_CLIENT_PORT.key, Integer.toString(port), "contradicts port " + portOfLine
                + " in this server's server.N line", "remove one of them"));
        }
        boolean unified = source.flag(Setting.PORT_UNIFICATION);
        if (port == 0 && !unified) {
            return false;
        }
        source.value(Setting.IO_THREADS, Setting.IO_THREADS.form, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
        source.value(Setting.TRUST_STORE);
        if (port == 0) {
            requireFiles(TlsKeys.CLIENTS, Setting.PORT_UNIFICATION, "true", Setting.KEY_STORE);
        } else {
            requireFiles(TlsKeys.CLIENTS, Setting.SECURE_CLIENT_PORT, Integer.toString(port), Setting.KEY_STORE);
        }
        source.keep(Setting.CLIENT_AUTH, word(Setting.CLIENT_AUTH, "need", "want", "none"));
        read(TlsKeys.CLIENTS);
        source.value(Setting.HANDSHAKES);
        source.keep(Setting.X509_ID_TYPE, word(Setting.X509_ID_TYPE, "subject", "san"));
        CertificateRules.read(source);
        return port != 0;
    }

    /** What the servers of an ensemble speak with each other. */
    void readForServers() {
        boolean dials = source.flag(Setting.QUORUM_TLS);
        boolean unified = source.flag(Setting.QUORUM_PORT_UNIFICATION);
        if (dials) {
            readPeerKeys(Setting.QUORUM_TLS);
        } else if (unified && !source.tolerate(() -> readPeerKeys(Setting.QUORUM_PORT_UNIFICATION),
            "The peer port accepts only plain text")) {
            source.keep(Setting.QUORUM_PORT_UNIFICATION, false);
        }
    }

    private void readPeerKeys(Setting cause) {
        // Without a list of its own the JDK's would let in half of the world.
        requireFiles(TlsKeys.SERVERS, cause, "true", Setting.QUORUM_KEY_STORE, Setting.QUORUM_TRUST_STORE);
        source.flag(Setting.QUORUM_HOSTNAME_VERIFICATION);
        read(TlsKeys.SERVERS);
    }

    /** What the admin server speaks: with the keys that this server shows to others, as in ZooKeeper. */
    void readForAdmin() {
        boolean forced = source.flag(Setting.ADMIN_FORCE_HTTPS);
        boolean unified = source.flag(Setting.ADMIN_PORT_UNIFICATION);
        if (!source.flag(Setting.ADMIN_ENABLED) || !forced && !unified) {
            return;
        }
        Setting cause = forced ? Setting.ADMIN_FORCE_HTTPS : Setting.ADMIN_PORT_UNIFICATION;
        if (!source.tolerate(() -> readAdminKeys(cause),
            forced ? "The admin server is not started" : "The admin server accepts only plain text")) {
            source.keep(forced ? Setting.ADMIN_ENABLED : Setting.ADMIN_PORT_UNIFICATION, false);
        }
    }

    private void readAdminKeys(Setting cause) {
        if (source.flag(Setting.ADMIN_NEED_CLIENT_AUTH)) {
            requireFiles(TlsKeys.SERVERS, cause, "true", Setting.QUORUM_KEY_STORE, Setting.QUORUM_TRUST_STORE);
        } else {
            requireFiles(TlsKeys.SERVERS, cause, "true", Setting.QUORUM_KEY_STORE);
            source.value(Setting.QUORUM_TRUST_STORE);
        }
        read(TlsKeys.SERVERS);
    }

    private void requireFiles(TlsKeys keys, Setting cause, String causeValue, Setting... files) {
        List<String> missing = Arrays.stream(files).filter(file -> source.value(file) == null).map(Setting::key).toList();
        if (source.value(keys.of(Setting.CONTEXT_SUPPLIER)) == null && !missing.isEmpty()) {
            source.refuse(source.bad(cause.key, causeValue, "needs " + String.join(" and ", missing),
                "add " + String.join("=/path/to/a/file.pem, ", missing) + "=/path/to/a/file.pem"));
        }
    }

    private void read(TlsKeys keys) {
        store(keys.key);
        store(keys.trust);
        source.keep(keys.of(Setting.TLS_PROVIDER), word(keys.of(Setting.TLS_PROVIDER), "openssl", "jdk"));
        protocols(keys);
        source.keep(keys.of(Setting.CIPHERS), list((String) source.value(keys.of(Setting.CIPHERS))));
        Setting supplier = keys.of(Setting.CONTEXT_SUPPLIER);
        for (Setting revocation : List.of(keys.of(Setting.CRL), keys.of(Setting.OCSP))) {
            if (source.flag(revocation) && source.has(supplier.key)) {
                source.refuse(source.bad(revocation.key, "true", "cannot be combined with " + supplier.key,
                    "remove it, and let that class check for revoked certificates"));
            }
        }
        source.value(keys.of(Setting.CERT_RELOAD));
    }

    private void store(TlsKeys.Store store) {
        String file = (String) source.values().get(store.location());
        String given = (String) source.value(store.type());
        source.value(store.password());
        String passwordFile = (String) source.value(store.passwordPath());
        requireReadable(store.location(), file, "give a file that the server's user can read");
        requireReadable(store.passwordPath(), passwordFile, "give a readable file that contains the password");
        String known = given == null ? null : given.toUpperCase(Locale.ROOT);
        if (known != null && !StoreConfig.TYPES.contains(known)) {
            source.refuse(source.bad(store.type().key, given, "is not a supported store type",
                "choose PEM, JKS, PKCS12 or BCFKS"));
        } else if (file != null && known == null && StoreConfig.typeOf(file) == null) {
            source.refuse(source.bad(store.location().key, file, "has no known file extension",
                "add " + store.type().key + "=PEM, JKS, PKCS12 or BCFKS"));
        }
        source.keep(store.type(), known == null && file != null ? StoreConfig.typeOf(file) : known);
    }

    private void requireReadable(Setting setting, String file, String remedy) {
        Path path = file == null ? null : source.attempt(() -> source.path(setting.key, file), null);
        if (path != null && !Files.isReadable(path)) {
            source.refuse(source.bad(setting.key, file, "cannot be read", remedy));
        }
    }

    /** One of {@code words}, the first when there is none. */
    private String word(Setting setting, String... words) {
        String given = (String) source.value(setting);
        if (given == null || given.isEmpty()) {
            return words[0];
        }
        String word = given.toLowerCase(Locale.ROOT);
        if (!Arrays.asList(words).contains(word)) {
            source.refuse(source.bad(setting.key, given, "is not one of " + String.join(", ", words), "choose one of them"));
        }
        return word;
    }

    private void protocols(TlsKeys keys) {
        List<String> versions = list((String) source.value(keys.of(Setting.PROTOCOLS)));
        String only = (String) source.value(keys.of(Setting.PROTOCOL));
        if (versions.isEmpty()) {
            versions = only == null ? PROTOCOLS_DEFAULT : List.of(only);
        }
        for (String version : versions) {
            if (!PROTOCOLS_DEFAULT.contains(version)) {
                source.refuse(source.bad(keys.of(only == null ? Setting.PROTOCOLS : Setting.PROTOCOL).key, version,
                    "is not a supported TLS version", "use TLSv1.3 or TLSv1.2"));
            }
        }
        source.keep(keys.of(Setting.PROTOCOLS), versions);
    }

    private static List<String> list(String text) {
        return text == null || text.isBlank() ? List.of() : List.of(text.trim().split("\\s*,\\s*"));
    }

    /** What {@code values}, once they are read, come to for clients; null without a port for that. */
    static TlsConfig forClients(Map<Setting, Object> values) {
        if (!values.containsKey(Setting.CLIENT_AUTH)) {
            return null;
        }
        return of(values, TlsKeys.CLIENTS,
            TlsConfig.ClientAuth.valueOf(values.get(Setting.CLIENT_AUTH).toString().toUpperCase(Locale.ROOT)));
    }

    /** The same for the other servers; null when they speak plain text. */
    static PeerTlsConfig forServers(Map<Setting, Object> values) {
        boolean dials = Boolean.TRUE.equals(values.get(Setting.QUORUM_TLS));
        if (!dials && !Boolean.TRUE.equals(values.get(Setting.QUORUM_PORT_UNIFICATION))) {
            return null;
        }
        return new PeerTlsConfig(dials, !dials || (Boolean) values.get(Setting.QUORUM_PORT_UNIFICATION),
            (Boolean) values.get(Setting.QUORUM_HOSTNAME_VERIFICATION),
            of(values, TlsKeys.SERVERS, TlsConfig.ClientAuth.NEED));
    }

    /** The same for the admin server; null when it takes plain text only. */
    static TlsConfig forAdmin(Map<Setting, Object> values) {
        boolean speaks = (Boolean) values.get(Setting.ADMIN_ENABLED)
            && ((Boolean) values.get(Setting.ADMIN_FORCE_HTTPS) || (Boolean) values.get(Setting.ADMIN_PORT_UNIFICATION));
        return !speaks ? null : of(values, TlsKeys.SERVERS, (Boolean) values.get(Setting.ADMIN_NEED_CLIENT_AUTH)
            ? TlsConfig.ClientAuth.NEED : TlsConfig.ClientAuth.NONE);
    }

    private static TlsConfig of(Map<Setting, Object> values, TlsKeys keys, TlsConfig.ClientAuth clientAuth) {
        Function<Setting, Object> value = setting -> values.get(keys.of(setting));
        boolean boringSsl = !"jdk".equals(value.apply(Setting.TLS_PROVIDER)) && !(Boolean) values.get(Setting.FIPS_MODE);
        return new TlsConfig(store(values, keys.key), store(values, keys.trust), clientAuth,
            texts(value.apply(Setting.PROTOCOLS)), texts(value.apply(Setting.CIPHERS)), boringSsl,
            (Boolean) value.apply(Setting.CRL), (Boolean) value.apply(Setting.OCSP), (Boolean) value.apply(Setting.CERT_RELOAD),
            (String) value.apply(Setting.CONTEXT_SUPPLIER));
    }

    private static StoreConfig store(Map<Setting, Object> values, TlsKeys.Store store) {
        String file = (String) values.get(store.location());
        String passwordFile = (String) values.get(store.passwordPath());
        return file == null ? null : new StoreConfig(store.location().key, Path.of(file), (String) values.get(store.type()),
            (String) values.get(store.password()), passwordFile == null ? null : Path.of(passwordFile));
    }

    private static List<String> texts(Object list) {
        return ((List<?>) list).stream().map(Object::toString).toList();
    }
}
