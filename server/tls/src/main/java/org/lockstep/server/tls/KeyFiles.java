package org.lockstep.server.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.StoreConfig;

/** Reads files with keys and certificates, whichever form they have. */
final class KeyFiles {
    private static final String PEM = "PEM";

    private KeyFiles() {}

    /** The private keys of a key store, each with its certificates. */
    static List<KeyEntry> keys(StoreConfig store) throws ConfigException {
        try {
            return withPassword(store, password -> store.type().equals(PEM) ? List.of(pemKey(store, password))
                    : entries(load(store, password), password));
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw unusable(store, "a key and its certificates", e);
        }
    }

    /** The certificates of a file that names who is trusted. */
    static KeyStore authorities(StoreConfig store) throws ConfigException {
        try {
            return store.type().equals(PEM) ? pemAuthorities(store) : withPassword(store, password -> load(store, password));
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw unusable(store, "certificates", e);
        }
    }

    private interface Reading<T> {
        T with(String password) throws GeneralSecurityException, IOException;
    }

    /** Spaces around the password in a file are usually a slip, but ZooKeeper counts them, so both readings are tried. */
    private static <T> T withPassword(StoreConfig store, Reading<T> reading) throws GeneralSecurityException, IOException {
        String trimmed = store.readPassword();
        try {
            return reading.with(trimmed);
        } catch (GeneralSecurityException | IOException e) {
            String exact = store.passwordFile() == null ? trimmed
                    : new String(Files.readAllBytes(store.passwordFile()), StandardCharsets.UTF_8).replaceFirst("\n\\z", "");
            if (exact.equals(trimmed)) {
                throw e;
            }
            try {
                return reading.with(exact);
            } catch (GeneralSecurityException | IOException again) {
                throw e;
            }
        }
    }

    private static KeyStore load(StoreConfig store, String password) throws GeneralSecurityException, IOException {
        byte[] bytes = Files.readAllBytes(store.file());
        if (bytes.length == 0) {
            throw new IOException("the file is empty");
        }
        KeyStore loaded = KeyStore.getInstance(store.type());
        try {
            loaded.load(new ByteArrayInputStream(bytes), password.toCharArray());
        } catch (IOException e) {
            if (!PemBlock.parse(bytes).isEmpty()) {
                throw new IOException("it is a PEM file: set " + sibling(store, "type") + "=PEM");
            }
            if (!password.isEmpty()) {
                throw e;
            }
            // No password is not the empty one: it skips the integrity check, and whatever is encrypted.
            loaded.load(new ByteArrayInputStream(bytes), null);
        }
        return loaded;
    }

    /** Leaves out keys that have a password of their own, unless there are no others. */
    private static List<KeyEntry> entries(KeyStore loaded, String password) throws GeneralSecurityException {
        List<KeyEntry> entries = new ArrayList<>();
        String locked = null;
        for (String alias : Collections.list(loaded.aliases())) {
            try {
                if (loaded.getKey(alias, password.toCharArray()) instanceof PrivateKey key
                        && loaded.getCertificateChain(alias) != null) {
                    entries.add(new KeyEntry(key,
                            Arrays.stream(loaded.getCertificateChain(alias)).map(X509Certificate.class::cast).toList()));
                }
            } catch (UnrecoverableKeyException e) {
                locked = alias;
            }
        }
        if (entries.isEmpty() && locked != null) {
            throw new UnrecoverableKeyException(password.isEmpty() ? "the private key is encrypted, and no password is set"
                    : "the key '" + locked + "' has another password than the store: make them equal with keytool -keypasswd");
        }
        return entries;
    }

    private static KeyEntry pemKey(StoreConfig store, String password) throws GeneralSecurityException, IOException {
        List<PemBlock> blocks = PemBlock.parse(Files.readAllBytes(store.file()));
        PemBlock key = blocks.stream().filter(block -> block.label().endsWith("PRIVATE KEY")).findFirst().orElse(null);
        List<X509Certificate> chain = certificates(blocks);
        if (key == null || chain.isEmpty()) {
            throw new GeneralSecurityException("the file contains no " + (key == null ? "private key" : "certificate")
                    + ": put the key and its certificates into this one file");
        }
        return KeyEntry.ofUnordered(PemKeys.decode(key, password), chain);
    }

    private static KeyStore pemAuthorities(StoreConfig store) throws GeneralSecurityException, IOException {
        byte[] bytes = Files.readAllBytes(store.file());
        List<PemBlock> blocks = PemBlock.parse(bytes);
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        // Without any block, the file may be a binary (DER) certificate.
        for (X509Certificate certificate : blocks.isEmpty() ? bundle(bytes) : certificates(blocks)) {
            trusted.setCertificateEntry(Integer.toString(trusted.size()), certificate);
        }
        if (trusted.size() == 0) {
            throw new GeneralSecurityException("the file contains no certificate");
        }
        return trusted;
    }

    private static List<X509Certificate> certificates(List<PemBlock> blocks) throws GeneralSecurityException, IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : blocks) {
            if (block.label().equals("TRUSTED CERTIFICATE")) {
                // OpenSSL's trust settings follow the certificate.
                certificates.addAll(bundle(new Der(Der.SEQUENCE, block.bytes()).child(0).encoded()));
            } else if (block.label().endsWith("CERTIFICATE") || block.label().startsWith("PKCS")) {
                certificates.addAll(bundle(block.bytes()));
            }
        }
        return certificates;
    }

    private static List<X509Certificate> bundle(byte[] der) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast).toList();
    }

    /** The setting of {@code store} that ends in {@code name} instead of {@code location}. */
    static String sibling(StoreConfig store, String name) {
        return store.key().replace("location", name);
    }

    static ConfigException unusable(StoreConfig store, String what, Exception e) {
        String reason = e.getMessage() == null ? e.toString() : e.getMessage();
        return new ConfigException(store + ": cannot load " + what + " (" + reason + "); check that it is a "
                + store.type() + " file and that the password is correct" + store.passwordHint(), e);
    }
}
