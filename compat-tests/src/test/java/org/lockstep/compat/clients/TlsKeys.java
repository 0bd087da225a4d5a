package org.lockstep.compat.clients;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.cert.Certificate;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.net.SocketFactory;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/** A certificate authority of its own, and files with keys that it vouches for, in every form that ZooKeeper knows. */
final class TlsKeys {
    static final String PASSWORD = "not a secret";
    /** An RSA key takes seconds to make in a JVM that only compiles quickly. So only servers have them, and few take turns. */
    private static final int RSA_KEYS_MAX = 3;
    private static final Deque<KeyPair> RSA_KEYS = new ArrayDeque<>();

    private final Path directory;
    private final X509Bundle authority;

    TlsKeys(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory);
        this.authority = new CertificateBuilder().subject("CN=Authority of " + directory.getFileName())
                .setIsCertificateAuthority(true).ecp256().buildSelfSigned();
    }

    /** A key for a server on the loopback address. */
    X509Bundle server() throws Exception {
        return new CertificateBuilder().subject("CN=server").addSanDnsName("localhost").addSanIpAddress("127.0.0.1").rsa2048()
                .keyPair(nextRsaKeys()).buildIssuedBy(authority);
    }

    private static synchronized KeyPair nextRsaKeys() throws NoSuchAlgorithmException {
        if (RSA_KEYS.size() < RSA_KEYS_MAX) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            RSA_KEYS.add(generator.generateKeyPair());
        } else {
            RSA_KEYS.add(RSA_KEYS.remove());
        }
        return RSA_KEYS.getLast();
    }

    X509Bundle authority() {
        return authority;
    }

    X509Bundle client(String subject) throws Exception {
        return new CertificateBuilder().subject(subject).ecp256().buildIssuedBy(authority);
    }

    /** Makes client sockets that trust the authority, and have no key. */
    SocketFactory sockets() throws IOException {
        SslContextBuilder client = SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(authority.getCertificate());
        return ((JdkSslContext) client.build()).context().getSocketFactory();
    }

    /** Writes a file with the key and its certificate; {@code type} is its ending, too. */
    Path keyFile(String name, X509Bundle key, String type) throws Exception {
        Path file = directory.resolve(name + "." + type);
        if (type.equals("pem")) {
            return Files.writeString(file, key.getPrivateKeyPEM() + key.getCertificatePathPEM());
        }
        KeyStore store = empty(type);
        Certificate[] chain = {key.getCertificate()};
        store.setKeyEntry("key", key.getKeyPair().getPrivate(), PASSWORD.toCharArray(), chain);
        return write(store, file);
    }

    /** Writes a file with the authority's certificate. */
    Path trustFile(String type) throws Exception {
        Path file = directory.resolve("trust." + type);
        if (type.equals("pem")) {
            return Files.writeString(file, authority.getCertificatePEM());
        }
        KeyStore store = empty(type);
        store.setCertificateEntry("authority", authority.getCertificate());
        return write(store, file);
    }

    private static KeyStore empty(String type) throws Exception {
        KeyStore store = type.equals("bcfks") ? KeyStore.getInstance(type, new BouncyCastleProvider())
                : KeyStore.getInstance(type.equals("p12") ? "PKCS12" : type);
        store.load(null, null);
        return store;
    }

    private static Path write(KeyStore store, Path file) throws Exception {
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        } catch (IOException e) {
            throw new IOException("cannot write " + file, e);
        }
        return file;
    }
}
