package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.crash.PolicyChanges.Sample;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Cuts the power of three servers at moments of one recording, in which the fsync policy changes while they serve (see
 * {@link PolicyChanges}). Every cut is checked against every guarantee that holds at its moment.
 *
 * <p>{@code -Dpower.policyCuts=N} and {@code -Dpower.seed=N} make it longer and different.
 */
@Tag("slow")
class PolicyPowerLossTest {
    private static final int CUTS = Integer.getInteger("power.policyCuts", 2);
    private static final long SEED = Long.getLong("power.seed", 1);
    private static final int SIZE = RecordedEnsemble.SIZE;
    private static final String BOOT_ID = "lockstep.bootId";
    /** A view change takes about this many calls on a disk before the log switches its policy, and fewer after. */
    private static final int CALLS_AROUND_SWITCH = 40;

    private static final PolicyChanges CHANGES = new PolicyChanges();
    private static Path scratch;
    private static RecordedEnsemble recorded;
    private static RestartedEnsemble restarted;

    private final Random random = new Random(SEED);

    @BeforeAll
    static void record() throws Exception {
        scratch = ScratchDirectory.create("lockstep-policy");
        recorded = RecordedEnsemble.make(scratch.resolve("recorded"), SEED, CHANGES);
        restarted = new RestartedEnsemble(SIZE, FsyncPolicy.DURABLE, scratch.resolve("restarted"));
    }

    @AfterAll
    static void removeScratch() throws IOException {
        System.clearProperty(BOOT_ID);
        DirectoryReplacement.deleteTree(scratch);
    }

    /** Server 2 has forceSync=no, and returns before server 1. */
    @Test
    void oneServerWithoutForceSyncLosesNothing() throws Exception {
        long cut = CHANGES.samples.get(CHANGES.samples.size() / 10).answered();
        assertEquals(List.of(), lostAt(Math.min(cut, CHANGES.noSyncAsked), Loss.Kind.DROP_ALL, 1));
    }

    @Test
    void aWriteBelowABarrierPathSurvivesWithAllThatCameBefore() throws Exception {
        long cut = recorded.knownAt(CHANGES.durableAsked).keySet().stream()
                .filter(PolicyPowerLossTest::isBarrier)
                .mapToLong(recorded::timeOf)
                .filter(nanos -> nanos > CHANGES.noSyncSeen)
                .max()
                .orElse(CHANGES.durableAsked);
        lostAt(cut + 1, Loss.Kind.DROP_ALL, 1 + random.nextInt(SIZE));
    }

    @Test
    void noMoreIsLostThanTheServersReportedAsUnsynced() throws Exception {
        List<Sample> worstFirst = CHANGES.samples.stream()
                .sorted(Comparator.comparing(Sample::unsyncedWrites).reversed())
                .toList();
        // A barrier may have reached some disks by the time of a sample.
        for (Sample sample : worstFirst.subList(0, 10)) {
            if (!lostAt(sample.answered(), Loss.Kind.DROP_ALL, 1 + random.nextInt(SIZE))
                    .isEmpty()) {
                return;
            }
        }
        throw new AssertionError("no cut lost a write, so the reports were not put to the test");
    }

    @Test
    void theChangeToNoSyncLosesNothingFromBeforeIt() throws Exception {
        cutAroundSwitch(CHANGES.noSyncAsked);
    }

    @Test
    void theChangeToDurableFsyncsEverythingAcknowledged() throws Exception {
        cutAroundSwitch(CHANGES.durableAsked);
        assertEquals(List.of(), lostAt(CHANGES.durableSeen, Loss.Kind.DROP_ALL, 1));
    }

    /** Cuts at calls near the moment at which a server's log adds or removes its mark of a non-durable policy. */
    private void cutAroundSwitch(long asked) throws Exception {
        for (int i = 0; i < CUTS; i++) {
            List<IoEvent> events = recorded.disk(1 + random.nextInt(SIZE)).events();
            int mark = IntStream.range(0, events.size())
                    .filter(at ->
                            events.get(at).begin() > asked && events.get(at).changesName())
                    .filter(at -> events.get(at).path().contains("tail.boot"))
                    .findFirst()
                    .orElseThrow();
            int at = mark - CALLS_AROUND_SWITCH + random.nextInt(CALLS_AROUND_SWITCH * 3 / 2);
            long cut = events.get(Math.min(at, events.size() - 1)).begin() + 1;
            lostAt(cut, Loss.POWER.get(random.nextInt(Loss.POWER.size())), 1 + random.nextInt(SIZE));
        }
    }

    /** Restarts from a cut, with server {@code late} last; checks what is lost and returns its paths. */
    private List<String> lostAt(long cut, Loss.Kind kind, int late) throws Exception {
        for (int id = 1; id <= SIZE; id++) {
            recorded.disk(id).write(cut, new Loss(kind, random.nextLong()), restarted.dataDir(id));
            Map<String, String> keys = new HashMap<>(CHANGES.settingsAt(id, cut));
            keys.put("restartGrace", "0");
            restarted.configure(id, keys);
        }
        System.setProperty(BOOT_ID, "after the power cut at " + cut);
        Set<String> kept = restarted.pathsAfterRestart(late);
        Map<String, Long> known = recorded.knownAt(cut);
        assertFalse(known.isEmpty());
        List<String> lost = known.keySet().stream()
                .filter(path -> !kept.contains(path))
                .sorted(Comparator.comparing(known::get))
                .toList();
        if (!lost.isEmpty()) {
            String what = "seed " + SEED + ", " + kind + ", server " + late + " last, lost " + lost.size() + ": ";
            assertAllowed(cut, known, lost, what);
        }
        return lost;
    }

    private static void assertAllowed(long cut, Map<String, Long> known, List<String> lost, String what) {
        long firstLost = known.get(lost.get(0));
        long suffix = known.values().stream().filter(zxid -> zxid >= firstLost).count();
        assertEquals(suffix, lost.size(), what + "what remains is not a prefix");
        assertTrue(cut < CHANGES.durableSeen, what + "durable was in force again");
        for (String path : lost) {
            assertTrue(recorded.timeOf(path) > CHANGES.noSyncAsked, what + path + " was acknowledged under durable");
            assertFalse(isBarrier(path), what + path + " is below a barrier path");
        }
        for (Sample sample : CHANGES.samples) {
            long[] times = lost.stream()
                    .mapToLong(recorded::timeOf)
                    .filter(nanos -> nanos < sample.asked() && sample.answered() <= cut)
                    .sorted()
                    .toArray();
            long ageMillis = times.length == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(sample.asked() - times[0]);
            assertTrue(
                    times.length <= sample.unsyncedWrites() && ageMillis <= sample.unsyncedAgeMillis(),
                    what + times.length + " writes of up to " + ageMillis + " ms were at risk at " + sample);
        }
    }

    private static boolean isBarrier(String path) {
        return path.startsWith(RecordedEnsemble.LOCKS);
    }
}
