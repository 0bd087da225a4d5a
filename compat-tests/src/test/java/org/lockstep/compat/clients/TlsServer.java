package org.lockstep.compat.clients;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** A server process with a plain port and one for TLS, and ZooKeeper's own client to come to the latter. */
final class TlsServer extends Cleanup implements AutoCloseable {
    final TlsKeys keys;
    final int securePort = FreePorts.next();
    final ServerProcess process;
    private final Path directory;

    /** @param type of the server's files: pem, jks, p12 or bcfks */
    TlsServer(Path directory, String type, Consumer<ServerOptions> settings) throws Exception {
        this.directory = directory;
        keys = new TlsKeys(directory.resolve("keys"));
        ServerOptions options = new ServerOptions(Files.createDirectories(directory)).heapMegabytes(256)
                .jvmFlag("-Dio.netty.leakDetection.level=paranoid")
                .set("secureClientPort", Integer.toString(securePort))
                .set("secureClientPortAddress", ServerProcess.HOST)
                .set("ssl.keyStore.location", keys.keyFile("server", keys.server(), type).toString())
                .set("ssl.trustStore.location", keys.trustFile(type).toString());
        if (!type.equals("pem")) {
            options.set("ssl.keyStore.password", TlsKeys.PASSWORD).set("ssl.trustStore.password", TlsKeys.PASSWORD);
        }
        settings.accept(options);
        process = new LockstepProcess(options).start();
    }

    /** What ZooKeeper's client needs to know to speak TLS; {@code key} may be null. */
    ZKClientConfig clientConfig(X509Bundle key) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.client.secure", "true");
        config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.ssl.trustStore.location", keys.trustFile("pem").toString());
        if (key != null) {
            String name = "client" + key.getCertificate().getSerialNumber();
            config.setProperty("zookeeper.ssl.keyStore.location", keys.keyFile(name, key, "pem").toString());
        }
        return config;
    }

    /** A connected client of that port. */
    ZooKeeper client(X509Bundle key) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = client(clientConfig(key), securePort, connected);
        Await.open("connection over TLS", connected);
        return client;
    }

    /** A client that is closed with the others by {@link #closeAll}. */
    ZooKeeper client(ZKClientConfig config, int port, CountDownLatch connected) throws IOException {
        ZooKeeper client = new ZooKeeper(ServerProcess.HOST + ":" + port, ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        }, config);
        return closeLater(client);
    }

    /** Runs {@code openssl s_client} with {@code input}; returns all that it prints. */
    String openssl(String input, String... arguments) throws Exception {
        return openssl(securePort, input, arguments);
    }

    String openssl(int port, String input, String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("openssl", "s_client", "-connect", ServerProcess.HOST + ":" + port,
                "-CAfile", keys.trustFile("pem").toString(), "-verify_return_error", "-ign_eof");
        builder.command().addAll(List.of(arguments));
        // A pipe would break if OpenSSL is refused and exits before the input is written.
        Path inputFile = Files.writeString(Files.createTempFile(directory, "openssl", ".in"), input);
        Process process = builder.redirectInput(inputFile.toFile()).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes());
        process.waitFor(10, TimeUnit.SECONDS);
        return printed;
    }

    /** Asks {@code srvr} by OpenSSL, as the owner of {@code key}; returns all that it prints. */
    String askAs(X509Bundle key, String... arguments) throws Exception {
        String file = keys.keyFile("asking", key, "pem").toString();
        return openssl("srvr", Stream.concat(Stream.of("-cert", file, "-key", file), Stream.of(arguments)).toArray(String[]::new));
    }

    @Override
    public void close() {
        try (process) {
            closeAll();
        }
    }
}
