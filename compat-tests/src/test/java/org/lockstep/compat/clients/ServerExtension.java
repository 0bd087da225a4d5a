package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DirectoryReplacement;

/**
 * One server for a test class: a process, unless it is {@link #embedded}. Clients made here are closed after each test; after the
 * last one a Lockstep server's log must hold no error, no stack trace and no buffer leak (leak detection is on). Logs stay under
 * {@code target/clients}, data does not.
 */
final class ServerExtension extends Cleanup implements BeforeAllCallback, AfterAllCallback {
    static final int SESSION_TIMEOUT_MILLIS = 20_000;

    private static final AtomicInteger ROOTS = new AtomicInteger();

    private final Consumer<ServerOptions> settings;
    private Path directory;
    private ServerProcess server;

    ServerExtension() {
        this(options -> {});
    }

    /** @param settings changes what the server starts with */
    ServerExtension(Consumer<ServerOptions> settings) {
        this.settings = settings;
    }

    /** For tests that only send requests. Lockstep then runs in this JVM, which saves about three seconds of processor time. */
    static ServerExtension embedded() {
        return embedded(options -> {});
    }

    /** @param settings changes what the server starts with; see {@link InProcessServer#embed} */
    static ServerExtension embedded(Consumer<ServerOptions> settings) {
        return new ServerExtension(settings.andThen(InProcessServer::embed));
    }

    /** False when the tests run against Apache ZooKeeper. */
    static boolean isLockstep() {
        return Kind.fromSystemProperty() == Kind.LOCKSTEP;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        directory = Path.of("target", "clients", context.getRequiredTestClass().getSimpleName());
        DirectoryReplacement.deleteTree(directory);
        Files.createDirectories(directory);
        ServerOptions options = new ServerOptions(directory)
                .heapMegabytes(256)
                .jvmFlag("-Dio.netty.leakDetection.level=paranoid")
                .set("extendedTypesEnabled", "true");
        settings.accept(options);
        server = isLockstep() ? new LockstepProcess(options) : new ApacheProcess(options);
        server.start();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        closeAll();
        server.close();
        if (isLockstep()) {
            assertEquals(List.of(), complaints(), "in " + server.logFile());
        }
        DirectoryReplacement.deleteTree(server.dataDir());
    }

    /** For an embedded server, this has its address and its files, but no process. */
    ServerProcess server() {
        return server;
    }

    String connectString() {
        return server.connectString();
    }

    /** A connected client of the whole tree. */
    ZooKeeper client() throws Exception {
        return client("", SESSION_TIMEOUT_MILLIS);
    }

    /** A connected client whose paths are relative to {@code chroot}. */
    ZooKeeper client(String chroot, int sessionTimeoutMillis) throws Exception {
        return client(chroot, sessionTimeoutMillis, event -> {});
    }

    /** A connected client with a default watcher of its own. */
    ZooKeeper client(String chroot, int sessionTimeoutMillis, Watcher watcher) throws Exception {
        String servers = connectString() + chroot;
        return closeLater(JavaClients.connect(servers, states -> new ZooKeeper(servers, sessionTimeoutMillis, event -> {
            watcher.process(event);
            states.process(event);
        })));
    }

    /** The path of a new node of this name and a number, open to all, for one test alone. */
    String newRoot(String name) throws Exception {
        String path = "/" + name + "-" + ROOTS.incrementAndGet();
        return client().create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** Lines of the server's log that a healthy server never writes. */
    List<String> complaints() {
        return complaints(server.logFile());
    }

    /** Lines of a server's log that tell of an error, a stack trace or a leaked buffer. */
    static List<String> complaints(Path log) {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(ServerExtension::isComplaint).limit(20).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isComplaint(String line) {
        return line.contains(" ERROR [") || line.contains("LEAK:") || line.startsWith("\tat ")
                || line.contains("Exception in thread");
    }
}
