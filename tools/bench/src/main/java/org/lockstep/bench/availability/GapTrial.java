package org.lockstep.bench.availability;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.models.SlowFsync;
import org.lockstep.bench.support.Sleep;

/** Sets up one {@link Trial}, inflicts its fault, and measures the longest gap between writes at the healthy server. */
@NullMarked
public final class GapTrial {
    private static final int WARMUP_MILLIS = 1000;
    /** How long an ensemble runs before the fault. */
    private static final int AGE_MILLIS = 4000;
    /** Lockstep derives its lag timeout from the last eight seconds, so its start must be longer ago than that. */
    private static final int MATURE_AGE_MILLIS = 10_000;

    private static final int SHORT_PAUSE_MILLIS = 300;
    private static final int DEMOTING_PAUSE_MILLIS = 500;
    private static final int SETTLE_MILLIS = 1500;
    private static final int FALL_BEHIND_MILLIS = 15_000;
    private static final int LARGE_VALUE_BYTES = 100_000;
    private static final int OBSERVE_MILLIS = 2000;
    /** The first reply after a fault may belong to a write that had committed before it. */
    private static final int WRITES_AFTER_FAULT = 2;

    private final Trial trial;
    private final Trio trio;
    private final List<SlowFsync> disks;
    private final Consumer<Duration> spareDistance;
    private final long startNanos = System.nanoTime();

    /**
     * @param calmMillis the longest gap just before the fault
     * @param gapMillis the longest from then on; a lower bound if writes have not resumed
     */
    public record Result(double calmMillis, double gapMillis, boolean hasResumed) {}

    private interface Fault {
        void inflict() throws IOException;
    }

    /**
     * @param trio has just begun to serve
     * @param disks of each server
     * @param spareDistance sets the one-way delay between the spare and the others
     */
    public GapTrial(Trial trial, Trio trio, List<SlowFsync> disks, Consumer<Duration> spareDistance) {
        this.trial = trial;
        this.trio = trio;
        this.disks = disks;
        this.spareDistance = spareDistance;
    }

    /** Fails if the trial's situation could not be brought about. */
    public Result run() throws IOException {
        try (Writers writers = trial == Trial.STANDBY_LOADED
                ? Writers.saturating(List.of(trio.address(trio.healthy())), LARGE_VALUE_BYTES)
                : Writers.single(trio.address(trio.healthy()))) {
            writers.awaitFirstWrite();
            Sleep.millis(WARMUP_MILLIS);
            return switch (trial) {
                case SLOW_DISKS -> pauseOnSlowDisks(writers);
                case STANDBY_DISTANT, STANDBY_SLOW, STANDBY_SLOWER -> stopBesideSlowStandby(writers);
                case STANDBY_LOADED -> killBesideLoadedStandby(writers);
                case HUNG_DISK -> hangDisk(writers);
                default -> throw new IllegalArgumentException(trial.word() + " measures no gap");
            };
        } finally {
            for (SlowFsync disk : disks) {
                disk.setMillis(0);
            }
        }
    }

    private Result pauseOnSlowDisks(Writers writers) throws IOException {
        for (SlowFsync disk : disks) {
            disk.setMillis(trial.delayMillis());
        }
        settle(writers);
        for (int server = 0; server < Trio.SIZE; server++) {
            requireDelayed(server);
        }
        check(trio.isComplete(), "the slow disks alone have removed a server");
        return measure(writers, () -> {
            trio.server(trio.spare()).freeze();
            Sleep.millis(SHORT_PAUSE_MILLIS);
            trio.server(trio.spare()).thaw();
        });
    }

    private Result stopBesideSlowStandby(Writers writers) throws IOException {
        if (trial == Trial.STANDBY_DISTANT) {
            spareDistance.accept(Duration.ofMillis(trial.delayMillis() / 2));
        } else {
            slowSpareDisk();
        }
        trio.demoteSpare(DEMOTING_PAUSE_MILLIS);
        settle(writers);
        check(trio.isSpareOnStandby(), "the slow server has not stayed on standby");
        return measure(writers, () -> trio.terminate(trio.victim()));
    }

    /** A standby that keeps up may be back in the view by the time of the kill. That is a result, too. */
    private Result killBesideLoadedStandby(Writers writers) throws IOException {
        slowSpareDisk();
        trio.demoteSpare(DEMOTING_PAUSE_MILLIS);
        writers.takeLongestGapMillis();
        Sleep.millis(FALL_BEHIND_MILLIS);
        return measure(writers, () -> trio.server(trio.victim()).kill());
    }

    /** The spare is pinned to standby, because a healthy one would return by itself. */
    private Result hangDisk(Writers writers) throws IOException {
        Trio.require("the pinned server goes on standby", trio::isSpareOnStandby);
        settle(writers);
        check(trio.isSpareOnStandby(), "the pinned server has not stayed on standby");
        return measure(writers, () -> {
            disks.get(trio.victim()).setMillis(Integer.MAX_VALUE);
            requireDelayed(trio.victim());
        });
    }

    private void slowSpareDisk() throws IOException {
        disks.get(trio.spare()).setMillis(trial.delayMillis());
        requireDelayed(trio.spare());
    }

    private void requireDelayed(int server) throws IOException {
        Trio.require("an fsync of server " + (server + 1) + " is delayed", disks.get(server)::hasDelayed);
    }

    /** Lets the ensemble get old enough, and forgets the gaps that the setup has caused. */
    private void settle(Writers writers) throws IOException {
        int ageMillis = (int) ((System.nanoTime() - startNanos) / 1_000_000);
        boolean hingesOnLagTimeout = trio.isLockstep() && (trial == Trial.SLOW_DISKS || trial == Trial.HUNG_DISK);
        Sleep.millis(Math.max(0, (hingesOnLagTimeout ? MATURE_AGE_MILLIS : AGE_MILLIS) - SETTLE_MILLIS - ageMillis));
        writers.awaitFirstWrite();
        writers.takeLongestGapMillis();
        Sleep.millis(SETTLE_MILLIS);
    }

    private Result measure(Writers writers, Fault fault) throws IOException {
        writers.awaitFirstWrite();
        double calmMillis = writers.takeLongestGapMillis();
        fault.inflict();
        Sleep.millis(OBSERVE_MILLIS);
        boolean hasResumed = writers.awaitWrites(WRITES_AFTER_FAULT);
        return new Result(calmMillis, writers.takeLongestGapMillis(), hasResumed);
    }

    private static void check(boolean precondition, String otherwise) throws IOException {
        if (!precondition) {
            throw new IOException(otherwise);
        }
    }
}
