package org.lockstep.server.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.StoreConfig;

class KeyFilesTest {
    @Test
    void readsACertificateInAnyEncoding(@TempDir Path directory) throws Exception {
        Certificate certificate = anyCertificateOfTheJdk();
        String pem = "\uFEFF-----BEGIN CERTIFICATE-----\r\n"
                + Base64.getMimeEncoder().encodeToString(certificate.getEncoded())
                + "\r\n-----END CERTIFICATE-----\r\n";
        for (byte[] content : List.of(pem.getBytes("UTF-8"), pem.getBytes("UTF-16LE"), certificate.getEncoded())) {
            Path file = Files.write(directory.resolve("ca.pem"), content);
            KeyStore trusted = KeyFiles.authorities(new StoreConfig("key", file, "PEM", null, null));
            assertEquals(certificate, trusted.getCertificate(trusted.aliases().nextElement()));
        }
    }

    private static Certificate anyCertificateOfTheJdk() throws Exception {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()[0];
    }
}
