package org.lockstep.store.lsm;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.IoBudget;
import org.lockstep.files.NoSpaceException;
import org.lockstep.files.Shortage;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.table.Lookup;
import org.lockstep.store.table.Pacing;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the background work on a state's tables, one short step at a time. A long merge is suspended while newer
 * runs are combined. On the writing thread, unless a method says otherwise.
 */
@NullMarked
final class Merger implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Merger.class);

    /** From this {@link MergePolicy#pressure} on, merges no longer wait for the I/O budget. */
    private static final double URGENT = 1.5;

    private static final double BEHIND = 2;

    /** While merges are behind, writers may add one byte for this many that are merged. */
    private static final int MERGED_PER_WRITTEN = 8;

    /** Skipping this many deletion marks costs listings about as much as merging a range. */
    private static final long MAX_SKIPPED_MARKS = 100_000;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Versions versions;
    private final Supplier<DiskSpace> diskSpace;
    private final LongSupplier nanoTime;
    private final Pacing pacing;
    private final ValueCleaner cleaner;
    private final Deque<Merge> merges = new ArrayDeque<>();
    private final AtomicLong skippedMarks = new AtomicLong();
    private final AtomicReference<byte @Nullable []> slowGroup = new AtomicReference<>();

    private @Nullable Sweep sweep;

    /** The current work is given up when the disk has less free space than this. */
    private long marginBytes;

    private long retryAt;
    private boolean lacksSpace;
    private boolean urgent;
    private boolean cleanersTurn;
    private volatile long owedBytes;
    private volatile long sweeps;
    private volatile long writtenBytes;
    private volatile long grownBytes;

    Merger(
            Versions versions,
            Lookup lookup,
            NodeRecords records,
            IoBudget budget,
            Supplier<DiskSpace> diskSpace,
            LongSupplier nanoTime) {
        this.versions = versions;
        this.diskSpace = diskSpace;
        this.nanoTime = nanoTime;
        this.pacing = new Pacing(budget, () -> urgent);
        this.cleaner = new ValueCleaner(versions, lookup, records, pacing);
        this.retryAt = nanoTime.getAsLong();
    }

    /** A listing of this group has skipped deletion marks. Any thread. */
    void skipped(byte[] group, long marks) {
        if (skippedMarks.addAndGet(marks) >= MAX_SKIPPED_MARKS) {
            skippedMarks.set(0);
            slowGroup.set(group);
        }
    }

    /** A checkpoint has written this much. */
    void added(long bytes) {
        if (policy(diskSpace.get()).pressure() >= BEHIND) {
            owedBytes += bytes;
        }
    }

    /** How much writers are ahead of what merges allow. Any thread. */
    long owedBytes() {
        return owedBytes;
    }

    /** The number of completed sweeps. Any thread. */
    long sweeps() {
        return sweeps;
    }

    /** The free space that merges need, apart from what unfinished ones have taken already. Any thread. */
    long claimedBytes(DiskSpace space) {
        return Math.max(0, policy(space).claimedBytes(grownBytes) - writtenBytes - cleaner.writtenBytes());
    }

    /** Any thread. */
    MergePolicy policy(DiskSpace space) {
        return new MergePolicy(versions.limits(), versions.current(), space);
    }

    /** Does one step, and returns whether more may be due. */
    boolean step() throws IOException {
        try {
            return tryStep();
        } catch (IOException | LogFailedException e) {
            Throwable cause = e instanceof IOException ? e : NoSpaceException.behind(e);
            if (cause == null || !Shortage.isCauseOf(cause)) {
                throw e;
            }
            giveUp("for lack of " + Shortage.of(versions.directory(), cause));
            return true;
        } finally {
            writtenBytes = merges.stream().mapToLong(Merge::writtenBytes).sum();
            grownBytes = sweep == null ? 0 : sweep.grownBytes();
        }
    }

    private boolean tryStep() throws IOException {
        DiskSpace space = diskSpace.get();
        MergePolicy policy = policy(space);
        double pressure = policy.pressure();
        urgent = pressure >= URGENT;
        owedBytes = pressure >= BEHIND ? owedBytes : 0;
        boolean waitsForCopy = waitsForCopy(policy, space);
        boolean mayReclaim = mayRetry() && !waitsForCopy;
        if (merges.isEmpty()) {
            marginBytes = space.mergeMarginBytes();
            sweep = sweep == null && mayReclaim ? chooseSweep(policy, space) : sweep;
        }
        if (mayRetry()) {
            combineRunsIfDue(space);
        }
        cleanersTurn = !cleanersTurn || merges.isEmpty() && sweep == null;
        if (cleanersTurn && mayReclaim && cleanValues(policy, space)) {
            return true;
        }
        if (merges.isEmpty()) {
            if (sweep == null || waitsForCopy) {
                owedBytes = 0;
                versions.deleteUnused(); // a snapshot may have been closed
                return false;
            }
            advance(sweep);
        } else if (space.stateBytes() < marginBytes) {
            giveUp(withFree(space));
        } else {
            continueMerge(space);
        }
        return true;
    }

    /**
     * A backup or transfer keeps the files that merges replace, and is aborted if they take too much space. Where that
     * could happen, merges wait for it as long as clients do not suffer. After that, this aborts it.
     */
    private boolean waitsForCopy(MergePolicy policy, DiskSpace space) {
        if (versions.bytesBeingCopied() <= space.extraStateBytesMax() || policy.readPressure() >= BEHIND) {
            return false;
        }
        if (policy.mustReclaim()) {
            versions.abortCopies();
            return false;
        }
        return true;
    }

    /** Writers may make as much data obsolete as the cleaner frees. */
    private boolean cleanValues(MergePolicy policy, DiskSpace space) throws IOException {
        long obsoleteBytes = obsoleteValueBytes();
        boolean hasMoved = cleaner.step(policy.toleratedBytes(), space.mergeBytesMax());
        repay(Math.max(0, obsoleteBytes - obsoleteValueBytes()));
        return hasMoved;
    }

    private long obsoleteValueBytes() {
        return versions.current().sumOfValues(Version.Values::obsoleteBytes);
    }

    private void repay(long bytes) {
        owedBytes = Math.max(0, owedBytes - bytes);
    }

    private boolean mayRetry() {
        return nanoTime.getAsLong() - retryAt >= 0;
    }

    private @Nullable Sweep chooseSweep(MergePolicy policy, DiskSpace space) {
        byte[] group = slowGroup.getAndSet(null);
        if (!policy.isSweepDue()) {
            lacksSpace = false;
        } else if (policy.sweepFits()) {
            return new Sweep(versions, Keys.FIRST, null);
        } else {
            warnOfSpace(withFree(space));
        }
        return group == null ? null : new Sweep(versions, group, Keys.after(group));
    }

    private void combineRunsIfDue(DiskSpace space) {
        // Runs that a sweep is about to drop stay apart from newer ones.
        long above = !merges.isEmpty() ? merges.element().sequence() : sweep != null ? sweep.goal() : 0;
        long maxBytes = Math.min(space.extraStateBytesMax(), space.stateBytes() - marginBytes);
        List<Version.Run> runs =
                RunMerge.choose(versions.current(), above, versions.limits().garbageBytes(), maxBytes);
        if (!runs.isEmpty()) {
            merges.push(new RunMerge(versions, runs, pacing));
        }
    }

    private void advance(Sweep current) {
        RangeMerge next = current.next(pacing);
        if (next != null) {
            merges.push(next);
            return;
        }
        sweep = null;
        sweeps++;
        Version merged = versions.current().withoutMergedRuns();
        if (merged.runs().size() < versions.current().runs().size()) {
            versions.commit(merged);
        }
    }

    private void continueMerge(DiskSpace space) throws IOException {
        int stepBytes = versions.limits().stepBytes();
        if (!space.isExhausted()) { // a sweep frees space only at its end, and there is none to lend until then
            repay(stepBytes / MERGED_PER_WRITTEN);
        }
        Merge merge = merges.element();
        if (!merge.step(stepBytes)) {
            return;
        }
        Version next = merge.finish(versions.current());
        merges.pop().close();
        versions.commit(next);
        if (sweep != null && merge instanceof RangeMerge range) {
            sweep.merged(range);
        }
    }

    /** Deletes all that is not committed. A sweep goes on with its next range, which may shrink. */
    void discardUnfinished() throws IOException {
        close();
        versions.deleteUnused();
        versions.deleteUncommitted();
        owedBytes = 0;
    }

    private void giveUp(String reason) throws IOException {
        discardUnfinished();
        retryAt = nanoTime.getAsLong() + RETRY_NANOS;
        warnOfSpace(reason);
    }

    private static String withFree(DiskSpace space) {
        return "with " + (space.stateBytes() >> 20) + " MB free";
    }

    private void warnOfSpace(String reason) {
        if (!lacksSpace) {
            lacksSpace = true;
            LOG.warn(
                    "The state's tables cannot be merged {} in {}, so outdated data keeps its space. Free up"
                            + " disk space, or delete znodes",
                    reason,
                    versions.directory());
        }
    }

    /** Discards the unfinished merges. */
    @Override
    public void close() throws IOException {
        while (!merges.isEmpty()) {
            merges.pop().close();
        }
    }
}
