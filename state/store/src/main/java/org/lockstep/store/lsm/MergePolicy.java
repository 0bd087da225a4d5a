package org.lockstep.store.lsm;

import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DiskSpace;

/** Says how much unmerged data a state should have, given its size, the heap and the free disk space. */
@NullMarked
final class MergePolicy {
    /** With this many runs, reads slow down noticeably. */
    private static final int MAX_RUNS = 32;

    /** A small base is rewritten instead of combining this many runs. */
    private static final int FEW_RUNS = 6;

    private final TableLimits limits;
    private final Version version;
    private final DiskSpace space;

    MergePolicy(TableLimits limits, Version version, DiskSpace space) {
        this.limits = limits;
        this.version = version;
        this.space = space;
    }

    /** How much obsolete data of one kind the disk has space for. */
    long toleratedBytes() {
        return Math.max(limits.garbageBytes(), space.obsoleteBytesMax());
    }

    /**
     * How large the runs may get. At half of the base, a sweep writes each change about three times. A sweep needs
     * space for a second copy of new znodes, so the runs stay smaller on a full disk.
     */
    long runBytesMax() {
        return Math.min(Math.max(limits.runBytes(), version.baseBytes() / 2), toleratedBytes());
    }

    /** 1 when a sweep is due because of the runs' size; at 2, writers are slowed. */
    double pressure() {
        double ofDisk = (double) version.runBytes() / runBytesMax();
        return Math.max(Math.max(ofDisk, valueWaste()), readPressure());
    }

    /** The part of the {@link #pressure} that is about the heap and the speed of reads. */
    double readPressure() {
        double ofHeap = (double) version.sumOfRuns(run -> run.table().filterBytes()) / limits.filterBytes();
        return Math.max(ofHeap, 2.0 * version.runs().size() / MAX_RUNS);
    }

    /** Obsolete large values, relative to those in use or to what the disk tolerates. The cleaner keeps this at 1. */
    private double valueWaste() {
        long liveBytes = version.sumOfValues(Version.Values::liveBytes);
        long usualBytes = Math.max(liveBytes, Math.max(4 * limits.runBytes(), limits.valueFileBytes()));
        return (double) version.sumOfValues(Version.Values::obsoleteBytes) / Math.min(usualBytes, toleratedBytes());
    }

    boolean isSweepDue() {
        long deletedBytes = version.sumOfRuns(Version.Run::deletedBytes);
        return version.runBytes() >= runBytesMax()
                || version.sumOfRuns(run -> run.table().filterBytes()) >= limits.filterBytes()
                || deletedBytes >= Math.min(Math.max(limits.garbageBytes(), version.tableBytes() / 4), toleratedBytes())
                || version.runs().size() >= FEW_RUNS && version.baseBytes() <= version.runBytes();
    }

    /** Whether a sweep can be finished. One that shrinks the base is always worth trying. */
    boolean sweepFits() {
        long growthBytes = sweepGrowthBytes();
        return growthBytes <= 0 || growthBytes + rangeBytes() <= space.mergeBytesMax();
    }

    /** About how much merges would free: old values, and what the runs overwrite or delete. */
    long obsoleteBytes() {
        return version.sumOfValues(Version.Values::obsoleteBytes)
                + version.sumOfRuns(run -> Math.max(0, run.table().bytes() - run.addedBytes()) + run.deletedBytes());
    }

    /**
     * The free space that merges need: for a second copy of new znodes, and of the largest table or value file.
     *
     * @param grownBytes how much the sweep in progress has added to the base
     */
    long claimedBytes(long grownBytes) {
        long valueBytes = version.values().values().stream()
                .mapToLong(Version.Values::liveBytes)
                .max()
                .orElse(0);
        return Math.max(0, newBytes() - grownBytes) + Math.max(rangeBytes(), valueBytes) + DiskSpace.MIN_MARGIN_BYTES;
    }

    /** Whether reclaiming space cannot wait: it would keep writes from being refused, or the disk from filling up. */
    boolean mustReclaim() {
        long bytes = obsoleteBytes() + newBytes();
        return bytes > toleratedBytes() && (space.recoversWith(bytes) || space.isExhausted());
    }

    /** What the runs add to the base. It counts until they are dropped, because it may all go to the last range. */
    private long newBytes() {
        return Math.max(0, version.sumOfRuns(run -> run.addedBytes() - run.deletedBytes()));
    }

    /** The size of the largest table that a sweep writes. */
    private long rangeBytes() {
        return Math.min(version.tableBytes(), 2 * limits.tableBytes(version.tableBytes()));
    }

    /** The base grows before the runs are deleted. */
    private long sweepGrowthBytes() {
        return version.sumOfRuns(run -> Math.round((run.addedBytes() - run.deletedBytes()) * unmergedShare(run)));
    }

    /** Below 1 after an interrupted sweep. */
    private double unmergedShare(Version.Run run) {
        long ranges = version.ranges().stream()
                .filter(range -> range.sequence() < run.sequence())
                .count();
        return (double) ranges / version.ranges().size();
    }
}
