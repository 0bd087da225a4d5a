package org.lockstep.log.order;

import com.codahale.metrics.Timer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataFiles;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slots that are secured in the {@link Tail} and not in the main log yet: on the heap for who reads, in the tail's files for the
 * next start. Folding moves them over.
 *
 * <p>One thread secures. Another may fold meanwhile, and so may the thread that folds in the background under {@code durable}
 * ({@link TailFolder}): whoever changes the main log holds the monitor of the {@link DiskLog}.
 */
final class UnfoldedSlots implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UnfoldedSlots.class);

    /** A start takes no more of a tail into the heap than this; with the slots before, the main log goes on. */
    private static final long FOUND_BYTES_MAX = 8 << 20;

    private volatile FsyncPolicy policy;
    private final DiskLog disk;
    private final LogMetrics metrics;
    /** Of views before the installed one, what is here came too late and is void. */
    private final NavigableMap<Position, Slot> slots = new ConcurrentSkipListMap<>();
    /**
     * Held while a batch is put into the map and while slots are copied out of it to be folded: the map's iterator may see a
     * later slot of a sender and miss an earlier one that comes meanwhile, and a slot that is folded behind its successor is
     * lost. Never held over I/O.
     */
    private final Object wholeBatches = new Object();
    private final TailMedium medium;
    private final TailFolder folder;
    private final Segments segments;
    private final OpenSegments openSegments;
    private volatile Tail tail;
    private boolean discarded;
    private long foundBytes;

    UnfoldedSlots(FsyncPolicy policy, DiskLog disk, LogMetrics metrics, TailMedium medium, Segments segments) {
        this.segments = segments;
        this.openSegments = segments.open();
        this.policy = policy;
        this.disk = disk;
        this.metrics = metrics;
        this.medium = medium;
        this.folder = new TailFolder(this::workInBackground, medium.newFoldThread());
    }

    FsyncPolicy policy() {
        return policy;
    }

    /** By place; for any thread, changing while others look. A large slot may hold a {@link SlotReference}. */
    NavigableMap<Position, Slot> slots() {
        return slots;
    }

    /** True when opening found a tail that could not be trusted. */
    boolean discarded() {
        return discarded;
    }

    /** Is told, on a thread of its own, when folding in the background has failed. */
    void onFailure(Consumer<RuntimeException> listener) {
        folder.onFailure(listener);
    }

    /** Opens the tail and takes over what is to be believed of it. */
    void open(DataFiles directory, StorageOptions options, boolean toleratesDamage) throws IOException {
        boolean written = Tail.isWritten(directory);
        if (Tail.isLost(directory)) {
            noteLoss(directory); // before the files go: who dies in between must not come back believing that nothing was lost
            Tail.discard(directory);
        }
        tail = Tail.open(directory, !policy.isLazy(), options, medium, segments, disk.reuseRule());
        boolean broken = read(directory, written, toleratesDamage);
        boolean goesOn = policy.isLazy() ? written : !Tail.isLazy(directory);
        if (goesOn && !discarded && !broken && openSegments.isEmpty()) { // as it is: a start that is refused later has lost nothing
            if (!policy.isLazy()) {
                tail.writeAgain();
                tail.endWritten(); // tail.boot may only be missing because another program has deleted it
            }
            return;
        }
        if (disk.damage() == null) {
            foldAll();
            tail.empty(discarded || broken);
        }
        if (policy.isLazy()) {
            tail.beginWritten();
        } else {
            tail.endWritten();
        }
    }

    /** Returns whether there are records that do not count behind those that do. */
    private boolean read(DataFiles directory, boolean written, boolean toleratesDamage) throws IOException {
        boolean broken = false;
        try {
            SlotChain chain = disk.order().chain();
            ViewRecord view = disk.member().installed();
            Tail.Beginning found = tail.begin(chain, disk.member().installedId(), written,
                    view != null && view.members().size() == 1, this::takeOver);
            broken = found.broken();
            if (written && found.torn()) {
                warnOfLostPages(directory, broken);
            }
            if (!found.believed() && written) {
                recordLoss();
            } else if (!found.believed()) {
                noteLoss(directory);
            } else if (found.torn() && !written) {
                noteShort(); // before the files go
            }
        } catch (LogDamagedException e) {
            if (!toleratesDamage) {
                throw e;
            }
            disk.tolerate(e);
        }
        metrics.tailSlots = slots.size();
        if (!slots.isEmpty()) {
            LOG.info("Recovered {} slots from {} and {}, up to {}", slots.size(), directory.tailFile(0),
                    openSegments.isEmpty() ? directory.tailFile(1).getFileName() : "the other tail.* files", slots.lastKey());
        }
        return broken;
    }

    /** What was secured last may be missing: the others are asked before this disk is believed. */
    private void noteShort() {
        if (disk.member().installed() != null && !disk.member().isShort(disk.member().installedId())) {
            disk.change("write a record to", disk.member().changes().isShort(disk.member().installedId()), txn -> { });
        }
    }

    private void takeOver(Slot slot) {
        slots.put(slot.position(), slot);
        foundBytes += slot.payload().length;
        if (foundBytes >= FOUND_BYTES_MAX && disk.damage() == null) {
            fold(slots.values(), SlotKind.SECURED, Pace.FULL); // the tail's files keep them until the rest is folded, too
            foundBytes = 0;
        }
    }

    private static void warnOfLostPages(DataFiles directory, boolean hasHole) {
        if (hasHole) {
            LOG.warn("Records are missing from {} or {} although the machine has not rebooted: the volume has lost data. Writes "
                    + "that were not fsynced are lost, unless another server has them", directory.tailFile(0),
                    directory.tailFile(1).getFileName());
        } else {
            LOG.warn("Dropping an incomplete record at the end of {} or {}: the server was killed while writing it, or the volume "
                    + "has lost data", directory.tailFile(0), directory.tailFile(1).getFileName());
        }
    }

    private void noteLoss(DataFiles directory) {
        LOG.warn("The machine has rebooted (or {} is missing): discarding {} and {}; writes in them that were not fsynced are lost",
                directory.tailBootFile().getFileName(), directory.tailFile(0), directory.tailFile(1).getFileName());
        recordLoss();
    }

    /** Until the next view, this disk vouches only for what it has fsynced. */
    private void recordLoss() {
        discarded = true;
        if (disk.member().installed() != null) {
            disk.change("write a record to", disk.member().changes().lost(disk.member().installedId()), txn -> { });
        }
    }

    /** Secures slots, which are in order and continue their senders' chains: in the page cache. */
    void secure(List<Slot> batch) {
        folder.requireSound();
        disk.requireSound();
        List<Slot> kept = batch;
        for (int from = 0, to; from < batch.size(); from = to) {
            to = endOfRecord(batch, from);
            List<Slot> together = batch.subList(from, to);
            SlotReference reference = tail.append(together, tail.extend(together));
            if (reference != null) {
                kept = kept == batch ? new ArrayList<>(batch) : kept;
                kept.set(from, reference.at(batch.get(from).position()));
            }
        }
        put(kept);
        if (!policy.isLazy() && (tail.wantsFold() || openSegments.needsMaintenance())) {
            folder.want();
        }
    }

    private int endOfRecord(List<Slot> batch, int from) {
        int end = from + 1;
        if (!tail.isLarge(batch.get(from))) {
            while (end < batch.size() && end - from < TailFile.SLOTS_MAX && !tail.isLarge(batch.get(end))) {
                end++;
            }
        }
        return end;
    }

    /** A checkpoint has let more slots go, or was skipped. Any thread. */
    void checkpointed() {
        if (disk.segmentFiles().checkpointed() || openSegments.hasSlots()) {
            folder.want();
        }
    }

    private void workInBackground() {
        synchronized (disk) {
            if (disk.damage() != null) {
                return;
            }
            if (!policy.isLazy()) {
                foldAll(medium.newFoldPace());
            }
            if (openSegments.maintain(position -> slots.floorKey(position) != null)) {
                folder.want();
            }
        }
    }

    /** {@code durable}: puts on the medium all that was secured before this call. */
    void sync() {
        Timer.Context timer = metrics.flush.time();
        tail.sync();
        metrics.budget.logFsynced(timer.stop());
    }

    /** A view that was installed since the batch was given has no use for it. */
    private void put(List<Slot> batch) {
        synchronized (wholeBatches) {
            long viewId = disk.member().installedId();
            for (Slot slot : batch) {
                if (slot.position().viewId() >= viewId) {
                    slots.put(slot.position(), slot);
                }
            }
        }
    }

    /** Puts what stands up to {@code end} and behind {@code start} into the main log, as the stable order. */
    void foldStable(Position start, Position end) {
        synchronized (disk) {
            slots.headMap(start).clear();
            fold(slots.subMap(start, false, end, true).values(), SlotKind.STABLE, Pace.FULL);
        }
    }

    /** Puts everything into the main log. */
    void foldAll() {
        foldAll(Pace.FULL);
    }

    private void foldAll(Pace pace) {
        synchronized (disk) {
            slots.headMap(new Position(disk.member().installedId(), -1, 0)).clear();
            fold(slots.values(), SlotKind.SECURED, pace);
        }
    }

    /** Stops at the first slot whose segment is not fsynced yet. */
    private void fold(Collection<Slot> chosen, SlotKind kind, Pace pace) {
        List<Slot> batch;
        synchronized (wholeBatches) {
            batch = new ArrayList<>(chosen);
        }
        batch = batch.stream().takeWhile(openSegments::mayFold).toList();
        if (batch.isEmpty()) {
            return;
        }
        Timer.Context timer = metrics.fold.time();
        disk.append(disk.order(), batch, kind, pace);
        timer.stop();
        long bytes = 0;
        for (Slot slot : batch) {
            slots.remove(slot.position());
            bytes += slot.payload().length;
        }
        metrics.budget.charge(bytes);
        metrics.tailSlots = slots.size();
    }

    /** A view was installed with what was needed of these: none is needed any more. */
    void installed() {
        synchronized (wholeBatches) {
            slots.clear();
        }
        metrics.tailSlots = 0;
        openSegments.seal();
    }

    /**
     * Switches the tail between fsynced and unsynced records. Only right after {@link #installed}: the tail holds nothing of
     * use then, and no slot is appended before the view has begun. A crash on the way is repaired by {@link #open}.
     */
    void changePolicy(FsyncPolicy next, DataFiles directory, StorageOptions options) throws IOException {
        boolean sameRecords = next.isLazy() == policy.isLazy();
        policy = next;
        if (!sameRecords) {
            tail.empty(true);
            tail.close();
            open(directory, options, false);
        }
    }

    @Override
    public void close() {
        folder.close();
        if (tail != null) {
            tail.close();
            tail = null;
        }
        openSegments.close();
    }
}
