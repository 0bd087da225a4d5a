package org.lockstep.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Reads what is about TLS, where it is spoken: with clients, with the other servers. */
final class TlsReader {
    private static final List<String> PROTOCOLS_DEFAULT = List.of("TLSv1.3", "TLSv1.2");
    private static final List<String> PROTOCOLS_OBSOLETE = List.of("TLSv1.1", "TLSv1", "SSLv3", "SSLv2Hello");
    /** Names of a whole {@code SSLContext}, which leave the versions open. */
    private static final List<String> PROTOCOL_FAMILIES = List.of("TLS", "SSL");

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
        if (port == 0) {
            requireFiles(TlsKeys.CLIENTS, Setting.PORT_UNIFICATION, "true", Setting.KEY_STORE);
        } else {
            requireFiles(TlsKeys.CLIENTS, Setting.SECURE_CLIENT_PORT, Integer.toString(port), Setting.KEY_STORE);
        }
        requireClientAuthorities(source.keep(Setting.CLIENT_AUTH, word(Setting.CLIENT_AUTH, "need", "want", "none")));
        read(TlsKeys.CLIENTS);
        source.value(Setting.HANDSHAKES);
        source.keep(Setting.X509_ID_TYPE, word(Setting.X509_ID_TYPE, "subject", "san"));
        CertificateRules.read(source);
        return port != 0;
    }

    /** Anyone can get a certificate that the JDK's own store trusts, and a certificate also admits to the admin port. */
    private void requireClientAuthorities(String clientAuth) {
        boolean hasStore = text(Setting.TRUST_STORE) != null || text(TlsKeys.CLIENTS.acceptingTrust.location()) != null;
        if (!clientAuth.equals("none") && !hasStore && text(Setting.KEY_STORE) != null && !source.has(Setting.CONTEXT_SUPPLIER.key)) {
            source.refuse(source.bad(Setting.CLIENT_AUTH.key, clientAuth, "needs " + Setting.TRUST_STORE.key
                + ", or any certificate from a public CA would be accepted",
                "name a file with your clients' CA, or set " + Setting.CLIENT_AUTH.key + "=none"));
        }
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
        requireFiles(TlsKeys.SERVERS, cause, "true", Setting.QUORUM_KEY_STORE);
        if (!source.flag(Setting.QUORUM_HOSTNAME_VERIFICATION)) {
            // The JDK's list would let in half of the world.
            requireFiles(TlsKeys.SERVERS, cause, "true", Setting.QUORUM_TRUST_STORE);
        } else if (text(Setting.QUORUM_TRUST_STORE) == null && !source.has(Setting.QUORUM_CONTEXT_SUPPLIER.key)) {
            source.warnings().add(Setting.QUORUM_TRUST_STORE.key + " is not set, so any host with a certificate that the JDK"
                + " trusts can connect as a server; set it, or keep the peer port private");
        }
        source.tolerate(() -> source.keep(Setting.QUORUM_CLIENT_AUTH, word(Setting.QUORUM_CLIENT_AUTH, "need", "want", "none")),
            "The default is used: need");
        read(TlsKeys.SERVERS);
    }

    /** What the admin server speaks: with the keys that this server shows to others, as in ZooKeeper. */
    void readForAdmin() {
        readForMetrics();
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
        }
        read(TlsKeys.SERVERS);
    }

    /** HTTPS for {@code /metrics}. Earlier releases ignored these keys, so an error only keeps that port closed. */
    private void readForMetrics() {
        if (!source.tolerate(this::readMetricsKeys, "Metrics are not served over HTTPS")) {
            source.keep(Setting.METRICS_HTTPS_PORT, -1);
        }
        String asked = source.text(Setting.METRICS_HTTPS_PORT.key);
        if (asked != null && !asked.isEmpty() && !asked.equals("-1") && !source.has(Setting.METRICS_PORT.key)) {
            source.keep(Setting.METRICS_PROVIDER, ""); // as in ZooKeeper, there is no plain port then
        }
    }

    private void readMetricsKeys() {
        int port = source.number(Setting.METRICS_HTTPS_PORT);
        if (port < 0) {
            return;
        }
        if (!AdminConfig.PROMETHEUS.equals(source.text(Setting.METRICS_PROVIDER.key))) {
            source.refuse(source.bad(Setting.METRICS_HTTPS_PORT.key, Integer.toString(port), "needs the Prometheus provider",
                "set " + Setting.METRICS_PROVIDER.key + "=" + AdminConfig.PROMETHEUS));
            return;
        }
        requireFiles(Setting.METRICS_HTTPS_PORT, Integer.toString(port), Setting.METRICS_KEY_STORE);
        if (source.flag(Setting.METRICS_NEED_CLIENT_AUTH)) {
            requireFiles(Setting.METRICS_NEED_CLIENT_AUTH, "true", Setting.METRICS_TRUST_STORE);
        }
        store(TlsKeys.METRICS_KEY);
        store(TlsKeys.METRICS_TRUST);
        source.keep(Setting.METRICS_PROTOCOLS, versions(Setting.METRICS_PROTOCOLS));
        source.keep(Setting.METRICS_CIPHERS, ConfigSyntax.items(text(Setting.METRICS_CIPHERS)));
    }

    /** The text of {@code setting}, or null. Templates leave values empty, which ZooKeeper takes for absent. */
    private String text(Setting setting) {
        String text = setting == null ? null : (String) source.value(setting);
        return text == null || !text.isEmpty() ? text : source.keep(setting, null);
    }

    private void requireFiles(TlsKeys keys, Setting cause, String causeValue, Setting... files) {
        if (source.value(keys.of(Setting.CONTEXT_SUPPLIER)) == null) {
            requireFiles(cause, causeValue, files);
        }
    }

    private void requireFiles(Setting cause, String causeValue, Setting... files) {
        List<String> missing = Arrays.stream(files).filter(file -> text(file) == null).map(Setting::key).toList();
        if (!missing.isEmpty()) {
            source.refuse(source.bad(cause.key, causeValue, "needs " + String.join(" and ", missing),
                "add " + String.join("=/path/to/a/file.pem, ", missing) + "=/path/to/a/file.pem"));
        }
    }

    private void read(TlsKeys keys) {
        store(keys.key);
        store(keys.trust);
        store(keys.acceptingTrust);
        if (keys == TlsKeys.SERVERS) {
            store(TlsKeys.DIALING_KEY);
        }
        Setting provider = keys.of(Setting.TLS_PROVIDER);
        source.keep(provider, text(provider) == null ? null : word(provider, "openssl", "jdk", "openssl_refcnt"));
        protocols(keys);
        source.keep(keys.of(Setting.CIPHERS), ConfigSyntax.items((String) source.value(keys.of(Setting.CIPHERS))));
        Setting supplier = keys.of(Setting.CONTEXT_SUPPLIER);
        for (Setting revocation : List.of(keys.of(Setting.CRL), keys.of(Setting.OCSP))) {
            if (source.flag(revocation) && source.has(supplier.key)) {
                source.refuse(source.bad(revocation.key, "true", "cannot be combined with " + supplier.key,
                    "remove it, and let that class check for revoked certificates"));
            }
        }
        // As in ZooKeeper 3.10 and the JDK, ocsp.enable only chooses how revocation is checked, not whether.
        Setting ocsp = keys.of(Setting.OCSP);
        source.value(ocsp, ocsp.form, source.flag(keys.of(Setting.CRL)) && Boolean.parseBoolean(Security.getProperty("ocsp.enable")));
        source.value(keys.of(Setting.CERT_RELOAD));
    }

    private void store(TlsKeys.Store store) {
        String file = text(store.location());
        String given = text(store.type());
        source.value(store.password());
        String passwordFile = text(store.passwordPath());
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
        boolean listed = text(keys.of(Setting.PROTOCOLS)) != null;
        String only = text(keys.of(Setting.PROTOCOL));
        Setting from = keys.of(listed ? Setting.PROTOCOLS : Setting.PROTOCOL);
        if (!listed && only != null && (PROTOCOL_FAMILIES.contains(only) || PROTOCOLS_OBSOLETE.contains(only))) {
            source.notices().add(from.key + "=" + only + " is taken to mean " + String.join(" and ", PROTOCOLS_DEFAULT));
            source.keep(keys.of(Setting.PROTOCOLS), PROTOCOLS_DEFAULT);
        } else {
            source.keep(keys.of(Setting.PROTOCOLS), versions(from));
        }
    }

    /** The versions that {@code setting} lists. Obsolete ones are left out if others remain: the JDK disables them too. */
    private List<String> versions(Setting setting) {
        List<String> listed = ConfigSyntax.items(text(setting));
        List<String> usable = listed.stream().filter(PROTOCOLS_DEFAULT::contains).toList();
        for (String version : listed) {
            ConfigException unsupported = source.bad(setting.key, version, "is not a supported TLS version", "use TLSv1.3 or TLSv1.2");
            if (PROTOCOLS_OBSOLETE.contains(version) && !usable.isEmpty()) {
                source.warnings().add(unsupported.getMessage() + ". It is ignored");
            } else if (!usable.contains(version)) {
                source.refuse(unsupported);
            }
        }
        return usable.isEmpty() ? PROTOCOLS_DEFAULT : usable;
    }

    /** What {@code values}, once they are read, come to for clients; null without a port for that. */
    static TlsConfig forClients(Map<Setting, Object> values) {
        if (!values.containsKey(Setting.CLIENT_AUTH)) {
            return null;
        }
        return of(values, TlsKeys.CLIENTS, false,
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
            "want".equals(values.get(Setting.QUORUM_CLIENT_AUTH)) || "none".equals(values.get(Setting.QUORUM_CLIENT_AUTH)),
            of(values, TlsKeys.SERVERS, false, TlsConfig.ClientAuth.NEED),
            of(values, TlsKeys.SERVERS, firstGiven(values, TlsKeys.DIALING_KEY, TlsKeys.SERVERS.key), TlsKeys.SERVERS.trust,
                false, TlsConfig.ClientAuth.NEED));
    }

    /**
     * The same for the admin server; null when it takes plain text only.
     *
     * @param clientsNeedTls whether it takes the client port's stores, unless it is told to use those of the peer port
     */
    static TlsConfig forAdmin(Map<Setting, Object> values, boolean clientsNeedTls) {
        boolean needsCertificate = (Boolean) values.get(Setting.ADMIN_NEED_CLIENT_AUTH);
        if (adminUsesPeerKeys(values)) {
            // ZooKeeper's admin server does not use the separate trust store either.
            return of(values, TlsKeys.SERVERS, TlsKeys.SERVERS.key, TlsKeys.SERVERS.trust, true,
                needsCertificate ? TlsConfig.ClientAuth.NEED : TlsConfig.ClientAuth.NONE);
        }
        if (!clientsNeedTls || !(Boolean) values.get(Setting.ADMIN_ENABLED)) {
            return null;
        }
        // A certificate admits its caller, so none is asked for if the client port has checks that the admin port lacks.
        CertificateRules rules = CertificateRules.of(values);
        boolean asks = !"none".equals(values.get(Setting.CLIENT_AUTH)) && !rules.checksHost() && rules.pluggedScheme() == null;
        if (needsCertificate && !asks) {
            return null; // other hosts are told to set admin.portUnification, with which the certificate is required
        }
        return of(values, TlsKeys.CLIENTS, true,
            !asks ? TlsConfig.ClientAuth.NONE : needsCertificate ? TlsConfig.ClientAuth.NEED : TlsConfig.ClientAuth.WANT);
    }

    static boolean adminUsesPeerKeys(Map<Setting, Object> values) {
        return (Boolean) values.get(Setting.ADMIN_ENABLED)
            && ((Boolean) values.get(Setting.ADMIN_FORCE_HTTPS) || (Boolean) values.get(Setting.ADMIN_PORT_UNIFICATION));
    }

    /** The same for {@code /metrics}; null without HTTPS. */
    static AdminConfig.Https forMetrics(Map<Setting, Object> values) {
        int port = (Integer) values.get(Setting.METRICS_HTTPS_PORT);
        if (port < 0) {
            return null;
        }
        // A certificate admits its caller, and anyone can get one that the JDK's own store trusts.
        boolean wants = (Boolean) values.get(Setting.METRICS_WANT_CLIENT_AUTH) && values.get(Setting.METRICS_TRUST_STORE) != null;
        TlsConfig.ClientAuth clientAuth = (Boolean) values.get(Setting.METRICS_NEED_CLIENT_AUTH) ? TlsConfig.ClientAuth.NEED
            : wants ? TlsConfig.ClientAuth.WANT : TlsConfig.ClientAuth.NONE;
        return new AdminConfig.Https(port, new TlsConfig(store(values, TlsKeys.METRICS_KEY), store(values, TlsKeys.METRICS_TRUST),
            clientAuth, texts(values.get(Setting.METRICS_PROTOCOLS)), texts(values.get(Setting.METRICS_CIPHERS)),
            provider(values, null), true, false, false, true, null));
    }

    /** For incoming connections. */
    private static TlsConfig of(Map<Setting, Object> values, TlsKeys keys, boolean https, TlsConfig.ClientAuth clientAuth) {
        return of(values, keys, keys.key, firstGiven(values, keys.acceptingTrust, keys.trust), https, clientAuth);
    }

    private static TlsKeys.Store firstGiven(Map<Setting, Object> values, TlsKeys.Store first, TlsKeys.Store second) {
        return values.get(first.location()) != null ? first : second;
    }

    private static TlsConfig of(Map<Setting, Object> values, TlsKeys keys, TlsKeys.Store key, TlsKeys.Store trust, boolean https,
            TlsConfig.ClientAuth clientAuth) {
        Function<Setting, Object> value = setting -> values.get(keys.of(setting));
        return new TlsConfig(store(values, key), store(values, trust), clientAuth,
            texts(value.apply(Setting.PROTOCOLS)), texts(value.apply(Setting.CIPHERS)),
            provider(values, value.apply(Setting.TLS_PROVIDER)), https,
            (Boolean) value.apply(Setting.CRL), (Boolean) value.apply(Setting.OCSP), (Boolean) value.apply(Setting.CERT_RELOAD),
            (String) value.apply(Setting.CONTEXT_SUPPLIER));
    }

    private static TlsConfig.Provider provider(Map<Setting, Object> values, Object asked) {
        if ((Boolean) values.get(Setting.FIPS_MODE)) {
            return TlsConfig.Provider.JDK_FOR_FIPS;
        }
        return asked == null ? TlsConfig.Provider.AUTO : asked.equals("jdk") ? TlsConfig.Provider.JDK : TlsConfig.Provider.OPENSSL;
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
