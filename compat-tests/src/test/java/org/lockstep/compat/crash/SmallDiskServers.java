package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A standalone server or an ensemble, with a {@link SmallDisk} for each server, and a client of the first. */
final class SmallDiskServers implements AutoCloseable {
    static final byte[] VALUE = new byte[100_000];

    /** As {@code reserveMegabytes}, leaves the setting out. */
    static final int DEFAULT_RESERVE = -1;

    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int WINDOW = 32;

    final List<SmallDisk> disks = new ArrayList<>();
    final List<ServerProcess> servers = new ArrayList<>();

    /** The znodes that {@link #create} has created. */
    final List<String> paths = Collections.synchronizedList(new ArrayList<>());

    private final SmallDisk.FileSystem fileSystem;
    private Consumer<ServerOptions> extraOptions = options -> {};
    private ZooKeeper client;
    private int nextName;

    static {
        new Random(1).nextBytes(VALUE);
    }

    SmallDiskServers() {
        this(SmallDisk.FileSystem.EXT4);
    }

    SmallDiskServers(SmallDisk.FileSystem fileSystem) {
        this.fileSystem = fileSystem;
    }

    /** Call this before {@link #start}. */
    void customize(Consumer<ServerOptions> extraOptions) {
        this.extraOptions = extraOptions;
    }

    /** Separate from the constructor, so that a failed start is cleaned up too. */
    void start(Path directory, int count, int diskMegabytes, int reserveMegabytes) throws IOException {
        for (int i = 0; i < count; i++) {
            disks.add(new SmallDisk(directory.resolve("disk" + i), diskMegabytes, fileSystem));
        }
        Path home = Files.createDirectory(directory.resolve("servers"));
        if (count == 1) {
            servers.add(new LockstepProcess(configure(new ServerOptions(home), 0, reserveMegabytes)));
            servers.get(0).start();
        } else {
            var ensemble = new EnsembleProcesses(
                    EnsembleProcesses.Kind.LOCKSTEP,
                    count,
                    EnsembleProcesses.Place.LOOPBACK,
                    home,
                    options ->
                            configure(options.patient().withoutDemotions(), options.serverId() - 1, reserveMegabytes));
            IntStream.range(0, count).mapToObj(ensemble::server).forEach(servers::add);
            ensemble.start();
        }
        client = connect(0);
    }

    private ServerOptions configure(ServerOptions options, int index, int reserveMegabytes) {
        extraOptions.accept(options);
        if (reserveMegabytes != DEFAULT_RESERVE) {
            options.set("diskReserveBytes", reserveMegabytes + "m");
        }
        return disks.get(index).use(options).set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS));
    }

    ZooKeeper connect(int index) throws IOException {
        return new ZooKeeper(servers.get(index).connectString(), TIMEOUT_MILLIS, event -> {});
    }

    /** Starts the first server again, with a new client. */
    void restart() throws IOException, InterruptedException {
        client.close();
        servers.get(0).start();
        client = connect(0);
    }

    ZooKeeper client() {
        return client;
    }

    /** Creates znodes until there are {@code count} more or one is refused, and returns how many it has created. */
    int create(int count) throws InterruptedException {
        int before = paths.size();
        Semaphore window = new Semaphore(WINDOW);
        AtomicInteger error = new AtomicInteger();
        for (int i = 0; i < count && error.get() == 0; i++) {
            int permits = i == 0 ? WINDOW : 1; // the first goes alone, so that polling a low disk costs little
            window.acquire(permits);
            if (error.get() != 0) {
                window.release(permits);
                break;
            }
            client.create(
                    "/n" + nextName++,
                    VALUE,
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT,
                    (code, path, context, name) -> {
                        if (code == Code.OK.intValue()) {
                            paths.add(path);
                        }
                        error.compareAndSet(0, code);
                        window.release(permits);
                    },
                    null);
        }
        window.acquire(WINDOW);
        if (error.get() != 0) {
            assertEquals(Code.SYSTEMERROR, Code.get(error.get()), this::logTails);
        }
        return paths.size() - before;
    }

    void assertAllAlive() {
        assertTrue(servers.stream().allMatch(ServerProcess::isAlive), this::logTails);
    }

    String logTails() {
        return servers.stream().map(ServerProcess::logTail).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() throws IOException {
        try {
            if (client != null) {
                client.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            servers.forEach(ServerProcess::close);
            for (SmallDisk disk : disks) {
                disk.close();
            }
        }
    }
}
