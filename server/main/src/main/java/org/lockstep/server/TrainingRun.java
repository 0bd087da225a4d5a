package org.lockstep.server;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.warmup.TrainingLoad;
import org.lockstep.server.warmup.WarmUp;

/**
 * Run by {@code zkServer.sh prepare}, which archives the classes that this process loads. It starts a standalone server
 * and a scratch ensemble on loopback ports, and sends them the requests that a new server usually gets first.
 */
@NullMarked
public final class TrainingRun {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final int LIMIT_SECONDS = 120;
    private static final int RETRY_MILLIS = 50;

    private TrainingRun() {}

    /** Takes an empty directory, which the caller deletes, and the seconds of {@link TrainingLoad}. */
    public static void main(String[] arguments) throws InterruptedException {
        Duration load = Duration.ofSeconds(Long.parseLong(arguments[1]));
        Thread training = new Thread(() -> train(Path.of(arguments[0]), load), "lockstep-training");
        training.start();
        training.join(TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
        Runtime.getRuntime().halt(ExitCode.UNEXPECTED_ERROR.value());
    }

    private static void train(Path directory, Duration load) {
        try {
            int clientPort;
            int adminPort;
            try (ServerSocket client = new ServerSocket(0, 1, HOST);
                    ServerSocket admin = new ServerSocket(0, 1, HOST)) {
                clientPort = client.getLocalPort();
                adminPort = admin.getLocalPort();
            }
            String zooCfg = writeConfig(directory, clientPort, adminPort).toString();
            new Thread(() -> Main.main(new String[] {zooCfg}), "lockstep-training-server").start();
            query(clientPort, "srvr");
            for (String page : List.of("/health/ready", "/commands/mntr")) {
                query(adminPort, "GET " + page + " HTTP/1.0\r\n\r\n");
            }
            ManagementFactory.getPlatformMBeanServer();
            WarmUp.rehearseHandover(EmbeddedScratchServer::start, false);
            WarmUp.rehearseJoin(EmbeddedScratchServer::start, () -> true);
            if (!load.isZero()) {
                collectProfiles(directory, load);
            }
            System.exit(ExitCode.OK.value());
        } catch (IOException | InterruptedException e) {
            System.err.println("The training run failed: " + e);
        }
    }

    /** A stalled machine can break the load's connections. What has been recorded until then is still useful. */
    private static void collectProfiles(Path directory, Duration load) {
        try {
            TrainingLoad.run(EmbeddedScratchServer::start, directory, load);
        } catch (IOException | ConfigException | StartException e) {
            System.err.println("The training load ended early: " + e);
        }
    }

    private static Path writeConfig(Path directory, int clientPort, int adminPort) throws IOException {
        return Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("data").toAbsolutePath(),
                        "diskReserveBytes=1m",
                        "snapshotIntervalMillis=0",
                        "clientPort=" + clientPort,
                        "clientPortAddress=" + HOST.getHostAddress(),
                        "admin.serverPort=" + adminPort,
                        "admin.serverAddress=" + HOST.getHostAddress()));
    }

    /** Waits for the port to open. */
    private static void query(int port, String request) throws IOException, InterruptedException {
        while (true) {
            try (Socket socket = new Socket(HOST, port)) {
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                return;
            } catch (ConnectException notOpenYet) {
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }
}
