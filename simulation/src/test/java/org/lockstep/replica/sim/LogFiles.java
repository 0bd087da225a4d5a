package org.lockstep.replica.sim;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.log.order.TailMedium;
import org.lockstep.log.sim.ScratchDirectory;

/**
 * The files of the real log, for the slower mode of the simulator. What the log has flushed it finds again after a power loss; of the
 * rest each sector is there or not. Only the tail's files ever hold such a rest: every commit of the main log is flushed. What the log
 * asks of them may fail.
 */
final class LogFiles implements TailMedium {
    /** The log takes this for the machine's boot: another one after each power loss. */
    private static final String BOOT_ID_PROPERTY = "lockstep.bootId";
    private static final StorageOptions SIZES = new StorageOptions(64 << 20, 32 << 10, 0);
    /** Slots of 96 bytes are large, and twelve records fill a segment. */
    private static final StorageOptions SEGMENT_SIZES = new StorageOptions(64 << 20, 32 << 10, 0, 48 << 10);

    private final FsyncPolicy policy;
    private final StorageOptions sizes;
    private final World world;
    private final Machine machine;
    private final IoErrors errors;
    private final Path path;
    private final TreeMap<Path, TailOnDisk> tails = new TreeMap<>();
    private DataDirectory directory;
    private MemberLog log;
    private int boots;
    private boolean failed;
    private boolean mayPause;

    LogFiles(SimConfig config, World world, Machine machine, IoErrors errors) {
        this.policy = config.policy();
        this.sizes = SimConfig.hasSegments(config.seed()) ? SEGMENT_SIZES : SIZES;
        this.world = world;
        this.machine = machine;
        this.errors = errors;
        try {
            path = ScratchDirectory.create("lockstep-sim");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The log as it finds itself on these files now; the one before is closed. */
    MemberLog open() {
        if (log != null) {
            log.close();
            log = null;
        }
        if (directory == null) {
            directory = openDirectory(path, boots);
        }
        log = LmdbLog.openMember(directory, policy, sizes, new MetricRegistry(), this);
        return log;
    }

    /** One at a time: seeds run side by side, and the property is the JVM's. */
    private static synchronized DataDirectory openDirectory(Path path, int boots) {
        System.setProperty(BOOT_ID_PROPERTY, "boot-" + boots);
        try {
            return DataDirectory.openMember(path, path, SIZES);
        } finally {
            System.clearProperty(BOOT_ID_PROPERTY);
        }
    }

    @Override
    public FileChannel open(Path file) throws IOException {
        return tails.computeIfAbsent(file, key -> new TailOnDisk(key, errors)).open(this::pause);
    }

    @Override
    public ExecutorService newFoldThread() {
        return new FoldThread(world, machine, this);
    }

    @Override
    public long usableBytes(Path logDirectory) {
        return Long.MAX_VALUE;
    }

    /** Puts the tail on the medium, while others write on if the caller may wait. */
    void sync(MemberLog synced) {
        mayPause = Fiber.current() != null;
        try {
            synced.sync();
        } finally {
            mayPause = false;
        }
    }

    private void pause() {
        if (mayPause && Fiber.current() != null) { // the fold thread is no fiber
            SimProcess process = machine.process();
            long end = world.now() + machine.diskNanos();
            world.at(end, () -> { });
            world.await(() -> world.now() >= end || process.isDead(), "a flush");
            process.requireAlive();
        }
    }

    /** Perhaps nothing more gets into the main log from here on. */
    void mayBreakMain() {
        if (errors.failsSeldom()) {
            FullDevice.putInPlaceOf(directory.logFile(), errors.random().nextBoolean());
            failed = true;
        }
    }

    /** The state's disk is the same one, and may fail as well. */
    void mayRefuseState() {
        if (errors.failsSeldom()) {
            failed = true;
            throw new LogFailedException("no checkpoint can be written");
        }
    }

    /** What it was asked for is done, as it says: so nothing can have failed. */
    void requireToldErrors() {
        SimulationFailure.require(!errors.takeHeard(), "server %d: the real log keeps an I/O error to itself", machine.serverId());
    }

    /** The log reports an error of its background thread only with the next append. */
    void deferErrors() {
        failed |= errors.takeHeard();
    }

    /** Whether something has failed since the last call: the process that hears of it ends. */
    boolean takeFailed() {
        boolean was = errors.takeHeard() || failed;
        failed = false;
        return was;
    }

    void failNextFlush() {
        errors.failNextFlush();
    }

    /** Nothing fails any more. */
    void calm() {
        errors.end();
    }

    /** The process is gone; what it had written is in the page cache. */
    void close() {
        if (log != null) {
            log.close();
            log = null;
        }
        if (directory != null) {
            directory.close();
            directory = null;
        }
    }

    void losePower(SplittableRandom random) {
        close();
        boots++;
        tails.values().forEach(tail -> tail.losePower(random));
    }

    void delete() {
        close();
        try (Stream<Path> all = Files.walk(path)) {
            all.sorted((a, b) -> b.compareTo(a)).forEach(file -> file.toFile().delete());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Saves the files, and returns what puts them back once the server is down. */
    Runnable snapshot() {
        Map<Path, byte[]> saved = new TreeMap<>();
        int bootsThen = boots;
        try (Stream<Path> all = Files.walk(path)) {
            for (Path file : all.filter(Files::isRegularFile).filter(file -> !file.toString().endsWith("lock")).toList()) {
                saved.put(file, Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return () -> {
            delete();
            tails.clear();
            boots = bootsThen;
            saved.forEach(LogFiles::write);
        };
    }

    private static void write(Path file, byte[] content) {
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
