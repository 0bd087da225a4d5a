package org.lockstep.server.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.StoreConfig;
import org.lockstep.server.config.TlsConfig;

/** Chooses and loads a command's keys and trusted certificates. The user's stores come before those of zoo.cfg. */
@NullMarked
final class ToolStores {
    static final String KEY_STORE = "zookeeper.ssl.keyStore";
    static final String TRUST_STORE = "zookeeper.ssl.trustStore";
    private static final String SUPPLIER = "zookeeper.ssl.context.supplier.class";
    private static final String JDK_KEY_STORE = "javax.net.ssl.keyStore";
    private static final String JDK_TRUST_STORE = "javax.net.ssl.trustStore";
    private static final char[] IN_MEMORY_PASSWORD = "never leaves this process".toCharArray();

    private final Properties settings;
    private final ServerStores server;
    private final boolean mayBorrow;
    private final List<String> skipped = new ArrayList<>();

    /**
     * A loaded context.
     *
     * @param hasKey whether it can present a client certificate
     * @param skipped to append to an error: the stores of zoo.cfg that could not be used
     */
    record Loaded(SSLContext context, boolean hasKey, String skipped) {}

    /** @param mayBorrow whether the stores of zoo.cfg and of the JDK may fill in for the user's */
    ToolStores(Properties settings, ServerStores server, boolean mayBorrow) {
        this.settings = settings;
        this.server = server;
        this.mayBorrow = mayBorrow;
    }

    static boolean namesAStore(Properties settings) {
        return List.of(KEY_STORE + ".location", TRUST_STORE + ".location", SUPPLIER, JDK_KEY_STORE, JDK_TRUST_STORE)
                .stream()
                .anyMatch(key -> !text(settings, key).isEmpty());
    }

    /** Every file that {@link #load} may read. */
    static Stream<Path> files(Properties settings, ServerStores server) {
        Stream<Path> users = Stream.of(
                        KEY_STORE + ".location",
                        KEY_STORE + ".passwordPath",
                        TRUST_STORE + ".location",
                        TRUST_STORE + ".passwordPath",
                        JDK_KEY_STORE,
                        JDK_TRUST_STORE)
                .map(key -> text(settings, key))
                .filter(name -> !name.isEmpty())
                .map(Path::of);
        Stream<StoreConfig> servers = Stream.concat(server.keyStores().stream(), server.trustStores().stream());
        return Stream.concat(users, servers.map(StoreConfig::file));
    }

    Loaded load(boolean https, boolean checksNames, List<String> givenHosts) throws ConfigException {
        try {
            if (!text(settings, SUPPLIER).isEmpty() && !(https && mayBorrow)) {
                return new Loaded(restricted(supplied(), https), true, "");
            }
            if (https && text(settings, JDK_KEY_STORE).equals("NONE")) {
                return new Loaded(SSLContext.getDefault(), true, ""); // a hardware token
            }
            List<KeyEntry> serverKeys = new ArrayList<>();
            for (StoreConfig store : server.keyStores()) {
                borrow(store, () -> serverKeys.addAll(KeyFiles.keys(store)));
            }
            List<KeyEntry> keys = clientKeys(https, serverKeys);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keyManagers(keys), new TrustManager[] {trust(https, checksNames, givenHosts, serverKeys)}, null);
            return new Loaded(restricted(context, https), !keys.isEmpty(), String.join("", skipped));
        } catch (GeneralSecurityException | IOException e) {
            throw new ConfigException(
                    "cannot set up TLS (" + HandshakeFailures.rootMessage(e) + "); check the key and trust stores", e);
        }
    }

    /** The listed versions and suites are for client ports. An admin port has another key, and may need others. */
    private SSLContext restricted(SSLContext context, boolean https) throws ConfigException {
        return https ? context : RestrictedContext.of(context, settings);
    }

    private SSLContext supplied() throws ConfigException {
        String name = text(settings, SUPPLIER);
        try {
            return (SSLContext)
                    ((Supplier<?>) Class.forName(name).getConstructor().newInstance()).get();
        } catch (ReflectiveOperationException | LinkageError | RuntimeException e) {
            throw new ConfigException(
                    SUPPLIER + "=" + name + " did not return an SSLContext (" + e + "); put its jar on CLASSPATH", e);
        }
    }

    private List<KeyEntry> clientKeys(boolean https, List<KeyEntry> serverKeys) throws ConfigException {
        Optional<StoreConfig> ofZooKeeper = zooKeeperStore(settings, KEY_STORE);
        Optional<StoreConfig> ofJdk = jdkStore(JDK_KEY_STORE);
        Optional<StoreConfig> chosen = https ? ofJdk.or(() -> ofZooKeeper) : ofZooKeeper.or(() -> ofJdk);
        if (chosen.isPresent()) {
            return KeyFiles.keys(readable(chosen.get()));
        }
        return mayBorrow
                ? serverKeys.stream().filter(KeyEntry::allowsClientAuth).toList()
                : List.of();
    }

    /** Of several keys, PKIX picks one whose issuer the server accepts. */
    private static KeyManager[] keyManagers(List<KeyEntry> keys) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (KeyEntry entry : keys) {
            X509Certificate[] chain = entry.chain().toArray(X509Certificate[]::new);
            store.setKeyEntry("key" + store.size(), entry.key(), IN_MEMORY_PASSWORD, chain);
        }
        KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(store, IN_MEMORY_PASSWORD);
        return factory.getKeyManagers();
    }

    private ToolTrust trust(boolean https, boolean checksNames, List<String> givenHosts, List<KeyEntry> serverKeys)
            throws ConfigException, GeneralSecurityException, IOException {
        Optional<StoreConfig> users = zooKeeperStore(settings, TRUST_STORE);
        boolean borrows = mayBorrow && users.isEmpty();
        List<ToolTrust.Store> stores = new ArrayList<>();
        if (users.isPresent()) {
            stores.add(trustStore(readable(users.get())));
        }
        for (StoreConfig store : borrows ? server.trustStores() : List.<StoreConfig>of()) {
            borrow(store, () -> stores.add(trustStore(store)));
        }
        // An admin port often has a certificate from another CA than the client port.
        if (users.isEmpty() || https && mayBorrow) {
            stores.add(trustStore(jdkStore(JDK_TRUST_STORE)
                    .filter(store -> store.type().equals("PEM"))
                    .orElse(null)));
        }
        List<X509Certificate> own =
                serverKeys.stream().map(entry -> entry.chain().get(0)).toList();
        return new ToolTrust(stores, own, borrows, server.hosts(), checksNames, givenHosts);
    }

    /** @param store null for the JDK's default, which {@code javax.net.ssl.trustStore} may have changed */
    private ToolTrust.Store trustStore(@Nullable StoreConfig store)
            throws ConfigException, GeneralSecurityException, IOException {
        boolean crl = Boolean.parseBoolean(text(settings, "zookeeper.ssl.crl"));
        boolean ocsp = Boolean.parseBoolean(text(settings, "zookeeper.ssl.ocsp"));
        TrustManagerFactory factory;
        if (store != null && (crl || ocsp)) {
            factory = Revocation.trusted(new TlsConfig(
                    store,
                    store,
                    TlsConfig.ClientAuth.NONE,
                    List.of(),
                    List.of(),
                    TlsConfig.Provider.JDK,
                    false,
                    crl,
                    ocsp,
                    false,
                    null));
        } else {
            factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store == null ? null : KeyFiles.authorities(store));
        }
        return new ToolTrust.Store(
                store == null ? "the JDK's trust store" : store.toString(),
                (X509ExtendedTrustManager) factory.getTrustManagers()[0]);
    }

    private interface Loading {
        void run() throws ConfigException, GeneralSecurityException, IOException;
    }

    /** The server's files are often closed to other users. That matters only if the handshake fails without them. */
    private void borrow(StoreConfig store, Loading loading) throws GeneralSecurityException, IOException {
        try {
            loading.run();
        } catch (ConfigException e) {
            if (mayBorrow) {
                skipped.add("; this user cannot " + (Files.isReadable(store.file()) ? "load " : "read ") + store
                        + " from zoo.cfg");
            }
        }
    }

    private static StoreConfig readable(StoreConfig store) throws ConfigException {
        if (!Files.isReadable(store.file())) {
            throw new ConfigException(store + " cannot be read; check the path and the file's permissions");
        }
        return store;
    }

    /** The store that {@code name.location} and its sibling keys describe. */
    static Optional<StoreConfig> zooKeeperStore(Properties settings, String name) {
        String passwordFile = text(settings, name + ".passwordPath");
        return store(settings, name + ".location", name + ".", passwordFile.isEmpty() ? null : Path.of(passwordFile));
    }

    /** Like the JDK, ignores a file that does not exist. */
    private Optional<StoreConfig> jdkStore(String name) {
        return store(settings, name, name, null).filter(store -> Files.exists(store.file()));
    }

    private static Optional<StoreConfig> store(
            Properties settings, String key, String prefix, @Nullable Path passwordFile) {
        String file = text(settings, key);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        boolean dotted = prefix.endsWith(".");
        String type = text(settings, prefix + (dotted ? "type" : "Type")).toUpperCase(Locale.ROOT);
        String password = settings.getProperty(prefix + (dotted ? "password" : "Password"), "");
        Path path = Path.of(file);
        return Optional.of(new StoreConfig(key, path, type.isEmpty() ? typeOf(path) : type, password, passwordFile));
    }

    /** By content, because names such as ca.crt and cacerts do not tell. The JDK's PKCS12 also reads JKS. */
    private static String typeOf(Path file) {
        if (file.toString().endsWith(".bcfks")) {
            return "BCFKS";
        }
        try {
            return PemBlock.parse(Files.readAllBytes(file)).isEmpty() ? "PKCS12" : "PEM";
        } catch (IOException | IllegalArgumentException reportedWhenLoaded) {
            return "PEM";
        }
    }

    static String text(Properties settings, String key) {
        return settings.getProperty(key, "").trim();
    }
}
