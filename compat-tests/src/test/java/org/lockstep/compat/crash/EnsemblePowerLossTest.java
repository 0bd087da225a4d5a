package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.crash.RecordedEnsemble.Trouble;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.fsync.FsyncPolicy;

/**
 * The power goes at all servers of an ensemble at once, at moments when one of them is in trouble as well: with what that leaves
 * of their disks each must serve everything that any client had been told of, and all must agree.
 *
 * <p>{@code -Dpower.recordings=N}, {@code -Dpower.cuts=N} and {@code -Dpower.seed=N} make it longer and different.
 */
@Tag("slow")
class EnsemblePowerLossTest {
    private static final int RECORDINGS = Integer.getInteger("power.recordings", 2);
    private static final int CUTS = Integer.getInteger("power.cuts", 8);
    private static final long SEED = Long.getLong("power.seed", 1);
    private static final int SIZE = RecordedEnsemble.SIZE;
    private static final String BOOT_ID = "lockstep.bootId";

    private Path scratch;
    private RestartedEnsemble restarted;

    @BeforeEach
    void makeScratch() throws IOException {
        scratch = ScratchDirectory.create("lockstep-power");
        restarted = new RestartedEnsemble(SIZE, FsyncPolicy.DURABLE, scratch.resolve("restarted"));
    }

    @AfterEach
    void removeScratch() throws IOException {
        System.clearProperty(BOOT_ID);
        DirectoryReplacement.deleteTree(scratch);
    }

    /** Each time the servers start on what the last cut has left, and that start, too, is cut short. */
    @Test
    void nothingIsLostHoweverOftenThePowerGoes() throws Exception {
        Path base = null;
        Map<String, Long> before = Map.of();
        for (long seed = SEED; seed < SEED + RECORDINGS; seed++) {
            Trouble trouble = seed % 2 == 0 ? Trouble.FROZEN : Trouble.DIES;
            RecordedEnsemble recorded = RecordedEnsemble.make(scratch.resolve("recorded-" + seed), seed, trouble, base, before);
            Path last = scratch.resolve("left-" + seed);
            before = recorded.knownAt(cutAgainAndAgain(recorded, seed, 0, last));
            base = last;
        }
    }

    /** Nobody waits for that disk, so it lacks seconds of what was acknowledged: it is still in the others' logs. */
    @Test
    void aDiskThatHungIsMendedFromTheOthers() throws Exception {
        RecordedEnsemble recorded = RecordedEnsemble.make(scratch.resolve("recorded"), SEED, Trouble.DISK_HANGS, null, Map.of());
        cutAgainAndAgain(recorded, SEED, 0.7, scratch.resolve("left"));
    }

    /**
     * Checks what power cuts behind the part {@code from} of the recording leave.
     *
     * @param last gets the images of the last one, whose time is returned
     */
    private long cutAgainAndAgain(RecordedEnsemble recorded, long seed, double from, Path last) throws Exception {
        DiskImages[] disks = new DiskImages[SIZE];
        for (int i = 0; i < SIZE; i++) {
            disks[i] = recorded.disk(i + 1);
        }
        long[] cuts = cuts(disks, recorded.times(), from, new Random(seed));
        for (int i = 0; i < cuts.length; i++) {
            Path images = i == cuts.length - 1 ? last : scratch.resolve("images");
            Loss.Kind kind = Loss.POWER.get((int) (seed + i) % Loss.POWER.size());
            for (int disk = 0; disk < SIZE; disk++) {
                Path image = Files.createDirectories(images.resolve(String.valueOf(disk + 1)));
                disks[disk].write(cuts[i], new Loss(kind, seed * SIZE + disk), image);
                KilledEnsemble.copy(image, restarted.dataDir(disk + 1));
            }
            System.setProperty(BOOT_ID, "after the power cut " + seed + "." + i);
            assertNull(restarted.check(recorded.knownAt(cuts[i])), "seed " + seed + ", cut " + i + ", " + kind);
            if (images != last) {
                DirectoryReplacement.deleteTree(images);
            }
        }
        return cuts[cuts.length - 1];
    }

    /** In order; half of them just after a client was told something, where promises are made, the others at any moment. */
    private static long[] cuts(DiskImages[] disks, long[] told, double from, Random random) {
        long begin = LongStream.range(0, SIZE).map(i -> disks[(int) i].start()).max().orElseThrow();
        long end = LongStream.range(0, SIZE).map(i -> disks[(int) i].end()).min().orElseThrow();
        return LongStream.range(0, CUTS).map(i -> {
            double part = from + random.nextDouble() * (1 - from);
            long cut = i % 2 == 0 ? told[(int) (part * told.length)] + 1 : begin + (long) (part * (end - begin));
            return Math.max(begin, Math.min(cut, end));
        }).sorted().toArray();
    }
}
