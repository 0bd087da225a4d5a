package org.lockstep.bench.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/**
 * Ports for TLS that the servers of one side have beside their plain ones. Both sides of a comparison get the same key, protocol
 * and cipher: one that every server and client has.
 */
public final class TlsPorts {
    private static final String PASSWORD = "not a secret";

    private final Path keys;
    private final Path certificate;
    private final List<InetSocketAddress> addresses = new ArrayList<>();

    /** @param directory gets the file with the key, made by the JDK's own tool unless another side has made it */
    public TlsPorts(Path directory) throws IOException {
        keys = directory.resolve("tls.p12");
        certificate = directory.resolve("tls.pem");
        if (!Files.exists(certificate)) {
            String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
            Command.runSlow(keytool, "-genkeypair", "-alias", "server", "-keyalg", "RSA", "-keysize", "2048", "-dname", "CN=localhost",
                    "-ext", "SAN=ip:127.0.0.1", "-storetype", "PKCS12", "-keystore", keys.toString(), "-storepass", PASSWORD);
            Command.runSlow(keytool, "-exportcert", "-rfc", "-alias", "server", "-file", certificate.toString(), "-keystore",
                    keys.toString(), "-storepass", PASSWORD);
        }
    }

    /** Gives one more server such a port. */
    void add(ServerOptions options) {
        int port = FreePorts.next();
        addresses.add(new InetSocketAddress(ServerProcess.HOST, port));
        options.set("secureClientPort", Integer.toString(port)).set("secureClientPortAddress", ServerProcess.HOST)
                .set("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory")
                .set("ssl.keyStore.location", keys.toString()).set("ssl.keyStore.password", PASSWORD)
                .set("ssl.trustStore.location", certificate.toString()).set("ssl.clientAuth", "none")
                .set("ssl.protocol", "TLSv1.2").set("ssl.enabledProtocols", "TLSv1.2")
                .set("ssl.ciphersuites", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
    }

    /** In the order of {@link #add}. */
    public List<InetSocketAddress> addresses() {
        return addresses;
    }
}
