package org.lockstep.server.warmup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.lockstep.server.warmup.ScratchClients.create;
import static org.lockstep.server.warmup.ScratchClients.delete;
import static org.lockstep.server.warmup.ScratchClients.read;
import static org.lockstep.server.warmup.ScratchClients.setData;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.SpareSpace;
import org.lockstep.files.VolumeSizes;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.server.process.ResourceLimits;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.DetachedListener;
import org.lockstep.wire.door.InheritedListeners;
import org.lockstep.zkfiles.io.ScratchFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Rehearses a handover or a join with {@link ScratchServers}, so that clients do not wait for classes and native
 * libraries to load, or for the JIT.
 */
@NullMarked
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final int ENSEMBLE_SIZE = 3;
    private static final int ROUNDS = 10;
    /** The JVM compiles a method after 200 calls. */
    private static final int CLIENTS = 300;

    /** The files of the scratch servers, each of which preallocates 18 MiB for its log. */
    private static final long WARM_UP_BYTES = 60 << 20;
    /** Only the running server knows what it claims of the free space. */
    private static final DiskSpace.Usage USUAL_CLAIMS = new DiskSpace.Usage(32 << 20, 0, 1);

    private static final String DIRECTORY_PREFIX = "lockstep-warm-up";
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(2);
    /** True in the threads of a rehearsal. */
    private static final InheritableThreadLocal<Boolean> IS_SCRATCH = new InheritableThreadLocal<>();

    private interface Script {
        void run(ScratchServers servers) throws IOException, StartException;
    }

    private WarmUp() {}

    /** A server is running, and its disk may also hold the temporary files. */
    public static boolean isPossible(ServerConfig config) {
        if (Boolean.getBoolean("lockstep.handover.skipWarmUp")) {
            return false;
        }
        long reserveBytes = config.hasDefaultDiskReserve()
                ? VolumeSizes.of(config.dataDir(), config.dataLogDir()).scaleReserve(config.diskReserveBytes())
                : config.diskReserveBytes();
        DiskSpace budget = new DiskSpace(0, 0, reserveBytes, USUAL_CLAIMS, false);
        Path directory = ScratchFile.defaultDirectory();
        if (new SpareSpace(config.dataDir(), config.dataLogDir(), () -> budget).forFilesIn(directory) < WARM_UP_BYTES) {
            LOG.warn("Too little disk space to warm up in {}, so clients will wait longer", directory);
            return false;
        }
        return ResourceLimits.ofThisProcess()
                        .hasRoomToWarmUp(Runtime.getRuntime().maxMemory())
                || !isInMemory(directory);
    }

    /** Such files count against the memory limit, and the kernel cannot evict them. */
    private static boolean isInMemory(Path directory) {
        try {
            return List.of("tmpfs", "ramfs")
                    .contains(Files.getFileStore(directory).type());
        } catch (IOException unknown) {
            return true;
        }
    }

    /** A scratch server answers some requests, and passes its clients to its successor. */
    public static void rehearseHandover(ScratchServer.Starter starter, boolean standalone) {
        run(starter, standalone ? 1 : ENSEMBLE_SIZE, WarmUp::handOver);
    }

    /**
     * A scratch server leaves its view and joins again. Returns false if that failed.
     *
     * @param isWanted once this is false, the remaining steps would only take CPU time from the real join
     */
    public static boolean rehearseJoin(ScratchServer.Starter starter, BooleanSupplier isWanted) {
        return run(starter, ENSEMBLE_SIZE, servers -> leaveAndJoin(servers, isWanted));
    }

    /** A failure only makes the real thing slower. */
    private static boolean run(ScratchServer.Starter starter, int serverCount, Script script) {
        try {
            Path directory = Files.createTempDirectory(DIRECTORY_PREFIX);
            deleteAbandoned(directory);
            Runnable unmute = muteLog();
            IS_SCRATCH.set(true);
            try (ScratchServers servers = new ScratchServers(starter, directory, serverCount)) {
                script.run(servers);
            } finally {
                IS_SCRATCH.remove();
                unmute.run();
                DirectoryReplacement.deleteTree(directory);
            }
            return true;
        } catch (IOException | ConfigException | RuntimeException e) {
            LOG.warn("Cannot warm up in java.io.tmpdir, so clients will wait longer: {}", e.toString());
            return false;
        }
    }

    /** A process that ends during its warm-up leaves its directory behind, and a crash loop would fill the disk. */
    private static void deleteAbandoned(Path own) {
        Instant limit = Instant.now().minus(ABANDONED_AFTER);
        try (DirectoryStream<Path> others =
                Files.newDirectoryStream(own.toAbsolutePath().resolveSibling(""), DIRECTORY_PREFIX + "[0-9]*")) {
            for (Path other : others) {
                if (Files.isDirectory(other, NOFOLLOW_LINKS)
                        && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(own))
                        && Files.getLastModifiedTime(other).toInstant().isBefore(limit)) {
                    DirectoryReplacement.deleteTree(other);
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot delete the files of an earlier warm-up", e);
        }
    }

    private static void leaveAndJoin(ScratchServers servers, BooleanSupplier isWanted)
            throws IOException, StartException {
        List<ScratchServer> members = servers.start();
        if (!isWanted.getAsBoolean()) {
            return;
        }
        try (ScratchClients clients = new ScratchClients()) {
            clients.connect(members.get(1), 1);
            exercise(clients, "/before");
            members.get(0).close();
            exercise(clients, "/without");
            if (isWanted.getAsBoolean()) {
                ScratchServers.awaitServing(servers.start(servers.firstConfig(), new InheritedListeners()));
                exercise(clients, "/after");
            }
        }
    }

    private static void handOver(ScratchServers servers) throws IOException, StartException {
        Inheritance inheritance = new Inheritance(servers.firstConfig());
        ScratchServer first = servers.start().get(0);
        try (ScratchClients clients = new ScratchClients()) {
            clients.connect(first, CLIENTS);
            exercise(clients, "/first");
            JuteWriter read = read(OpCode.GET_DATA, "/first2", true);
            clients.call(read);
            first.handOver(sinkFor(inheritance));
            clients.send(read);
            ScratchServer second = servers.start(servers.firstConfig(), inheritance.listeners());
            inheritance.passTo(second.heir());
            clients.awaitReplies();
            clients.call(setData("/first2"));
            exercise(clients, "/second");
        }
    }

    private static HandoverSink sinkFor(Inheritance inheritance) {
        return new HandoverSink() {
            @Override
            public void listeners(List<DetachedListener> listeners) {
                listeners.forEach(inheritance::add);
            }

            @Override
            public void connection(KeptConnection connection) {
                inheritance.add(connection);
            }

            @Override
            public void finished(int closedSessions) {}
        };
    }

    /** Leaves watches behind. */
    private static void exercise(ScratchClients clients, String prefix) throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            String path = prefix + round;
            clients.callFrom(0, create(path, round % 2 == 1));
            clients.callFrom(0, read(OpCode.GET_DATA, path, true));
            clients.callFrom(0, setData(path));
            clients.callFrom(0, read(OpCode.EXISTS, path, true));
            clients.callFrom(0, read(OpCode.GET_CHILDREN2, "/", true));
        }
        clients.callFrom(0, delete(prefix + 0));
    }

    /** Whether the calling thread belongs to a scratch server. */
    public static boolean isScratchThread() {
        return IS_SCRATCH.get() != null;
    }

    /** The scratch server's lines would be taken for those of the real one. Returns what ends the silence. */
    private static Runnable muteLog() {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return () -> {};
        }
        TurboFilter silence = new TurboFilter() {
            @Override
            public FilterReply decide(
                    Marker marker,
                    ch.qos.logback.classic.Logger logger,
                    Level level,
                    String format,
                    Object[] arguments,
                    Throwable cause) {
                return isScratchThread() ? FilterReply.DENY : FilterReply.NEUTRAL;
            }
        };
        context.addTurboFilter(silence);
        return () -> context.getTurboFilterList().remove(silence);
    }
}
