package org.lockstep.compat.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The key and trust stores that {@code make-stores.sh} generates with openssl and keytool. */
final class Stores {
    private static final char[] PASSWORD = "secret".toCharArray();

    private final Path directory;
    private final Map<String, KeyManager[]> clientKeys = new HashMap<>();
    private final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");

    Stores(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory);
        Path script = Path.of(Stores.class.getResource("/tls/make-stores.sh").toURI());
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder("bash", script.toString(), System.getProperty("java.home"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.getOutputStream().close();
        assertTrue(process.waitFor(10, TimeUnit.MINUTES));
        assertEquals(0, process.exitValue(), Files.readString(output));

        KeyStore authorities = KeyStore.getInstance("JKS");
        authorities.load(null, null);
        try (InputStream in = Files.newInputStream(directory.resolve("authorities.pem"))) {
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                authorities.setCertificateEntry("ca" + authorities.size(), each);
            }
        }
        trust.init(authorities);
    }

    /** Expands {@code key=a.p12 trust.password=b} to ZooKeeper's settings, which start with {@code prefix}. */
    Map<String, String> settings(String prefix, String shorthand) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String pair : ("key=ec.pem trust=ca.pem " + shorthand).trim().split(" +")) {
            String[] parts = pair.split("=", 2);
            String key =
                    parts[0].replaceFirst("^(key|trust)$", "$1.location").replaceFirst("^(key|trust)\\.", "$1Store.");
            boolean isFile = key.matches(".*\\.(location|passwordPath)") && !parts[1].isEmpty();
            settings.put(prefix + key, isFile ? directory.resolve(parts[1]).toString() : parts[1]);
        }
        return settings;
    }

    /** A client without cached sessions that trusts all the authorities, and has the key in {@code pkcs12File}. */
    SSLContext client(String pkcs12File) throws Exception {
        if (!clientKeys.containsKey(pkcs12File)) {
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(KeyStore.getInstance(directory.resolve(pkcs12File).toFile(), PASSWORD), PASSWORD);
            clientKeys.put(pkcs12File, keys.getKeyManagers());
        }
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(clientKeys.get(pkcs12File), trust.getTrustManagers(), null);
        return context;
    }
}
