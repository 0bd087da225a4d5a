package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.LogDirectory;
import org.lockstep.log.Views;

/**
 * All threads of a log at work: bursts of slots of several senders are secured while earlier ones move from the tail to the
 * main log, old ones are let go and others read. Whatever a reader gets has no gap, and the next start finds every slot.
 * Payloads follow from places, and each sender's indexes have no gap here, so that everything can be told from where the
 * senders stand.
 *
 * <p>{@code -Dlog.threads.millis} makes it longer, and {@code -Dlog.threads.seed} different.
 */
@Tag("slow")
class LogThreadsTest {
    private static final long MILLIS = Long.getLong("log.threads.millis", 1500);
    private static final long SEED = Long.getLong("log.threads.seed", 1);
    private static final long ROUND_MILLIS = 500;
    private static final int RANKS = 3;
    private static final Path MEMORY = Path.of("/dev/shm");
    /** A container has only 64 MB there by default. */
    private static final long MEMORY_BYTES_MIN = 2L << 30;
    private static final int READ_EVERY_NANOS = 500_000;
    private static final int KEPT = 2000;
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 20, 1 << 20, 1 << 16);

    /** What is secured, for who reads meanwhile: how far each view goes, per sender. Never changed, only replaced. */
    private record Secured(TreeMap<Long, Trim> views) {
        Secured with(long viewId, Trim end) {
            TreeMap<Long, Trim> grown = new TreeMap<>(views);
            grown.put(viewId, end);
            return new Secured(grown);
        }

        long viewId() {
            return views.lastKey();
        }

        Trim end() {
            return views.lastEntry().getValue();
        }

        /** A random place not far behind the end. */
        Position somewhere(Random random) {
            int rank = random.nextInt(RANKS);
            long index = end().lastIndex(rank) - random.nextInt(2 * KEPT / RANKS);
            return index < 0 ? Position.beginOf(viewId()) : new Position(viewId(), index, rank);
        }
    }

    private final ExecutorService readers = Executors.newSingleThreadExecutor();
    private final ExecutorService logThread = Executors.newSingleThreadExecutor();
    private final Random random = new Random(SEED);
    private Path dataDir;
    private FsyncPolicy policy;
    private LmdbLog log;
    private long[] next = new long[RANKS];
    private ViewRecord view;
    private volatile Secured secured;
    private volatile Position deletedUpTo = Position.START;
    private volatile boolean over;

    /** In memory where there is such a place: without a disk to wait for, threads meet far more often. */
    @BeforeEach
    void makeDirectory() throws IOException {
        boolean fits = Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MEMORY_BYTES_MIN;
        dataDir = fits ? Files.createTempDirectory(MEMORY, "lockstep-log") : Files.createTempDirectory("lockstep-log");
    }

    @AfterEach
    void endThreads() throws IOException {
        readers.shutdownNow();
        logThread.shutdownNow();
        try (Stream<Path> files = Files.walk(dataDir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = FsyncPolicy.class, names = {"DURABLE", "NO_SYNC"})
    void noSlotIsMissingForReadersAndAfterAStart(FsyncPolicy each) throws Exception {
        policy = each;
        long end = System.nanoTime() + MILLIS * 1_000_000;
        do {
            try (LogDirectory directory = LogDirectory.open(dataDir, OPTIONS, "boot-a");
                    LmdbLog opened = LmdbLog.openMember(directory, policy, OPTIONS, new MetricRegistry())) {
                log = opened;
                if (view == null) {
                    install(Effect.Base.EMPTY);
                } else {
                    checkStart();
                }
                round();
            }
        } while (System.nanoTime() < end);
    }

    private void checkStart() {
        assertTrue(!log.recovered().damaged(), "damaged, seed " + SEED);
        read(secured, deletedUpTo, Integer.MAX_VALUE);
        install(Effect.Base.LOG);
    }

    private void round() throws Exception {
        over = false;
        long seed = random.nextLong();
        Future<?> reader = readers.submit(() -> readAtRandom(new Random(seed)));
        try {
            long end = System.nanoTime() + ROUND_MILLIS * 1_000_000;
            while (System.nanoTime() < end) {
                secure();
                if (random.nextInt(50) == 0) {
                    onLogThread(this::letGo);
                }
                if (random.nextInt(policy.isLazy() ? 20 : 2000) == 0) {
                    onLogThread(log::flushAll);
                }
                if (random.nextInt(3000) == 0) {
                    Future<?> installed = onLogThread(() -> install(Effect.Base.LOG));
                    installed.get();
                }
            }
        } finally {
            over = true;
        }
        onLogThread(() -> { }).get();
        reader.get();
    }

    /** What is not securing has a thread of its own under the lazy policies. */
    private Future<?> onLogThread(Runnable work) {
        if (policy.isLazy()) {
            return logThread.submit(work);
        }
        work.run();
        return CompletableFuture.completedFuture(null);
    }

    private void install(Effect.Base base) {
        Trim cut = view == null ? null : secured.end();
        view = Views.view(view == null ? 1 : view.viewId() + 1, RANKS, cut);
        log.install(view, view.members().get(0), base, cut == null ? Trim.nothing(0) : cut);
        next = new long[RANKS];
        Secured before = secured == null ? new Secured(new TreeMap<>()) : secured;
        secured = before.with(view.viewId(), Trim.nothing(RANKS));
    }

    private void secure() {
        List<Slot> burst = new ArrayList<>();
        int busy = random.nextInt(RANKS);
        for (int count = 2 + random.nextInt(15); count > 0; count--) {
            int rank = random.nextBoolean() ? busy : random.nextInt(RANKS);
            burst.add(slot(new Position(view.viewId(), next[rank]++, rank)));
        }
        log.secure(burst);
        secured = secured.with(view.viewId(), Trim.of(Arrays.stream(next).map(index -> index - 1).toArray()));
    }

    private void letGo() {
        long index = secured.end().lastIndex(0) - KEPT / RANKS;
        if (index >= 0) {
            deletedUpTo = new Position(secured.viewId(), index, 0);
            log.deleteBelow(deletedUpTo);
        }
    }

    private static Slot slot(Position position) {
        int hash = position.hashCode() * 0x9E3779B9;
        byte[] payload = new byte[hash >>> 25 == 0 ? 9000 : hash >>> 24];
        Arrays.fill(payload, (byte) hash);
        return new Slot(position, payload);
    }

    private void readAtRandom(Random dice) {
        while (!over) {
            LockSupport.parkNanos(READ_EVERY_NANOS);
            Secured known = secured;
            Position after = known.somewhere(dice);
            try {
                if (log.reachesBackTo(after)) {
                    read(known, after, 1 + dice.nextInt(30_000));
                } else {
                    assertTrue(after.compareTo(deletedUpTo) < 0, "the log does not reach back to " + after);
                }
            } catch (LogDamagedException e) {
                assertTrue(after.compareTo(deletedUpTo) < 0, "behind " + after + ": " + e.getMessage());
            }
        }
    }

    private void read(Secured known, Position after, int bytesMax) {
        LogRange range = log.read(after, known.viewId(), known.end(), bytesMax);
        if (range == null) {
            assertTrue(after.compareTo(deletedUpTo) < 0, "the log does not reach back to " + after + " any more");
            return;
        }
        Iterator<Position> expected = places(known, after, range.slots().size() + 1).iterator();
        int bytes = 0;
        for (Slot slot : range.slots()) {
            Position place = expected.next();
            assertEquals(place, slot.position(), "behind " + after + ", seed " + SEED);
            assertArrayEquals(slot(place).payload(), slot.payload());
            bytes += slot.payload().length;
        }
        assertTrue(bytes >= bytesMax || !expected.hasNext(), "slots are missing at the end, seed " + SEED);
        long views = known.views().subMap(after.viewId(), false, range.end().viewId(), true).size();
        assertTrue(range.views().size() >= views, "views are missing behind " + after + ", seed " + SEED);
    }

    /** The first so many places behind {@code after}. */
    private static List<Position> places(Secured known, Position after, int count) {
        List<Position> places = new ArrayList<>();
        known.views().tailMap(after.viewId(), true).forEach((viewId, end) -> {
            long first = viewId == after.viewId() ? Math.max(0, after.index()) : 0;
            long last = IntStream.range(0, RANKS).mapToLong(end::lastIndex).max().getAsLong();
            for (long index = first; index <= last && places.size() < count; index++) {
                for (int rank = 0; rank < RANKS; rank++) {
                    Position place = new Position(viewId, index, rank);
                    if (end.covers(index, rank) && place.compareTo(after) > 0) {
                        places.add(place);
                    }
                }
            }
        });
        return places;
    }
}
