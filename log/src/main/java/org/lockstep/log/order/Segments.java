package org.lockstep.log.order;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.log.files.Damage;
import org.lockstep.log.files.DataFiles;
import org.lockstep.log.files.DurableFiles;
import org.lockstep.log.files.LmdbEnv;
import org.lockstep.log.files.LogMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Write-ahead files in which large slots stay for good, so that they are written only once. LMDB gets a {@link
 * SlotReference} instead of a copy. See docs/internals/storage.md.
 *
 * <p>A segment is opened in the background, filled, and sealed once LMDB has all its slots. A record in {@code log.mdb}
 * lists the open segments, and a start reads only those. It holds the last generation (8 bytes), then the number (4)
 * and generation (8) of each, and the size (4) that its file was given. A generation is mixed into the disk id of
 * every record, which invalidates whatever an earlier use has left in the file.
 *
 * <p>One thread appends, and one fsyncs. Methods that open or seal need the monitor of the {@link DiskLog}.
 */
@NullMarked
final class Segments implements AutoCloseable {
    /** Small records follow a large one into its segment, because fsyncing two files would take twice as long. */
    static final int SMALL_RECORDS_AFTER_LARGE = 16;

    /** Open segments are sealed after this many checkpoints without a large slot. */
    static final int MAX_UNUSED_CHECKPOINTS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Segments.class);
    private static final String RECORD = "lockstep.segments";
    /** A slot is large if it fills at least this fraction of a segment. */
    private static final int LARGE_SLOTS_PER_SEGMENT = 512;
    /** Segments are used only while the disk has room for this many more. */
    private static final int ROOM_IN_SEGMENTS = 64;

    private static final int SPARES = 2;

    private final DiskLog disk;
    private final DataFiles directory;
    private final TailMedium medium;
    private final int segmentBytes;
    private final LogMetrics metrics;
    private final RecordBuffer buffer = new RecordBuffer();
    private final List<Segment> open = new CopyOnWriteArrayList<>();
    private final Queue<Segment> spares = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Segment active;
    private volatile boolean wantsSpares;
    private volatile boolean wantsSealing;
    private volatile boolean hasRoom;
    private long checkpointOfLastLarge;
    private int smallRecordsLeft;
    private long generation;
    private Position deletedUpTo = Position.START;
    private boolean listsClosedSegments;
    private boolean warned;

    /** An open segment. */
    static final class Segment {
        final int number;
        final long generation;
        final TailFile file;
        private volatile boolean full;

        private Segment(int number, long generation, TailFile file) {
            this.number = number;
            this.generation = generation;
            this.file = file;
        }
    }

    /** @param segmentBytes 0 opens no segments */
    Segments(DiskLog disk, DataFiles directory, TailMedium medium, int segmentBytes, LogMetrics metrics) {
        this.metrics = metrics;
        metrics.segmentBytes = disk.segmentFiles().sizeBytes();
        this.disk = disk;
        this.directory = directory;
        this.medium = medium;
        this.segmentBytes = segmentBytes;
    }

    /** Opens the segments that the last process may have appended to. The caller reads them and closes them. */
    void openUnsealed(List<TailFile> found) throws IOException {
        byte[] record = disk.record(RECORD);
        if (record == null) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(record);
        generation = in.getLong();
        listsClosedSegments = in.hasRemaining();
        while (in.hasRemaining()) {
            Path path = disk.segmentFiles().path(in.getInt());
            if (!Files.exists(path)) {
                throw Damage.ofLog(path, "it is missing");
            }
            long ofGeneration = in.getLong();
            if (Files.size(path) < in.getInt()) {
                throw Damage.ofLog(path, "it is cut off at " + Files.size(path) + " bytes");
            }
            found.add(openFile(path, ofGeneration));
        }
    }

    private TailFile openFile(Path path, long ofGeneration) throws IOException {
        return TailFile.segment(path, medium.open(path), directory.shortDiskId() + ofGeneration, buffer);
    }

    /** Whether LMDB must take over the slots of {@link #openUnsealed} before anything is appended. */
    boolean foundUnsealed() {
        return listsClosedSegments;
    }

    // ---- appending

    /** The ordinary write-ahead files build their records in it too. */
    RecordBuffer buffer() {
        return buffer;
    }

    /** Whether the slot belongs in a segment, if the policy is {@code durable}. */
    boolean isLarge(Slot slot) {
        return slot.payload().length >= segmentBytes / LARGE_SLOTS_PER_SEGMENT && isEnabled();
    }

    private boolean isEnabled() {
        ViewRecord view = disk.member().installed();
        return segmentBytes > 0 && view != null && view.featureLevel() >= SharedSettings.LEVEL_REPLICATED;
    }

    /** Whether large slots currently go to segments. Any thread. */
    boolean isInUse() {
        return hasRoom && active != null;
    }

    /** The segment that takes the next record, or null if it must go to the ordinary write-ahead files. */
    @Nullable
    Segment choose(int recordBytes, boolean isLarge) {
        Segment current = active;
        boolean fits = current != null && current.file.endBytes() + recordBytes <= segmentBytes;
        if (!isLarge) {
            if ((current != null || !spares.isEmpty())
                    && disk.segmentFiles().checkpoints() - checkpointOfLastLarge > MAX_UNUSED_CHECKPOINTS) {
                retire();
                return null;
            }
            smallRecordsLeft = fits ? Math.max(-1, smallRecordsLeft - 1) : -1;
            return smallRecordsLeft >= 0 ? current : null;
        }
        smallRecordsLeft = SMALL_RECORDS_AFTER_LARGE;
        checkpointOfLastLarge = disk.segmentFiles().checkpoints();
        if (!fits) {
            if (current != null) {
                current.full = true;
            }
            active = spares.poll();
            wantsSpares = true;
        }
        return active;
    }

    /** Gives up all open segments, so that a burst of large writes does not cost their disk space for good. */
    private void retire() {
        for (Segment segment = active != null ? active : spares.poll(); segment != null; segment = spares.poll()) {
            segment.full = true;
        }
        active = null;
        wantsSealing = true;
    }

    /** Whether {@link #maintain} should run soon. */
    boolean needsMaintenance() {
        return wantsSpares || wantsSealing;
    }

    /** Whether all open segments are fsynced, except perhaps {@code ignored}. */
    boolean areFlushed(TailFile ignored) {
        if (!open.isEmpty()) {
            for (Segment segment : open) {
                if (segment.file != ignored && !segment.file.isFlushed()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Fsyncs what was appended before this call. */
    void sync() {
        for (Segment segment : open) {
            try {
                segment.file.flushAppended();
            } catch (IOException e) {
                throw LmdbEnv.failed(segment.file.file(), "flush", e);
            }
        }
    }

    /** Whether LMDB may store this slot: a reference must not reach the disk before what it refers to. */
    boolean mayFold(Slot slot) {
        SlotReference reference = SlotReference.of(slot);
        return reference == null
                || open.stream()
                        .noneMatch(segment ->
                                segment.number == reference.segment() && !segment.file.isFlushed(reference.offset()));
    }

    // ---- opening and sealing

    /**
     * Seals the full segments that LMDB has taken over, frees those that the log no longer needs, and opens spares.
     *
     * @param unfolded tells whether a slot at or before a position has yet to move into LMDB
     * @return whether more is to be done at once
     */
    boolean maintain(Predicate<Position> unfolded) {
        if (segmentBytes == 0) {
            return false;
        }
        boolean wanted = wantsSpares;
        wantsSpares = false;
        wantsSealing = false;
        hasRoom = medium.usableBytes(directory.logPath()) > (long) ROOM_IN_SEGMENTS * segmentBytes;
        boolean unfinished = freeDeletable(unfolded);
        List<Segment> sealed = open.stream()
                .filter(segment -> segment.full && segment.file.isFlushed() && !unfolded.test(segment.file.highest()))
                .toList();
        List<Segment> opened = wanted && hasRoom ? openSpares() : List.of();
        if (!sealed.isEmpty() || !opened.isEmpty()) {
            change(sealed, opened);
        }
        boolean deleted = disk.segmentFiles().deleteSurplus(hasRoom);
        metrics.segmentBytes = disk.segmentFiles().sizeBytes();
        return unfinished || deleted;
    }

    /** Other slots are deleted only when their pages are needed. References take few, and would stay too long. */
    private boolean freeDeletable(Predicate<Position> unfolded) {
        Position end = lastDeletable();
        if (unfolded.test(end)) {
            return false;
        }
        if (!end.equals(deletedUpTo) && !disk.deleteSome(end, medium.newFoldPace())) {
            return true;
        }
        deletedUpTo = end;
        if (disk.segmentFiles().hasFileEndingBy(end)) {
            disk.awaitReaders();
            disk.segmentFiles().freeUpTo(end);
        }
        return false;
    }

    /** The limit for deletion, or the last slot in any segment if that comes first. */
    private Position lastDeletable() {
        Position last = disk.segmentFiles().lastReferenced();
        for (Segment segment : open) {
            last = Collections.max(List.of(last, segment.file.highest()));
        }
        return Collections.min(List.of(last, disk.order().deleteLimit()));
    }

    /** Whether an open segment has slots that are not deleted yet. Any thread. */
    boolean hasOpenSlots() {
        Position floor = disk.order().floor().position();
        return open.stream().anyMatch(segment -> segment.file.highest().compareTo(floor) > 0);
    }

    private List<Segment> openSpares() {
        List<Segment> opened = new ArrayList<>();
        SegmentFiles files = disk.segmentFiles();
        for (int i = spares.size(); i < SPARES; i++) {
            int number = files.take();
            Path path = files.path(number);
            try {
                generation++;
                opened.add(new Segment(number, generation, openAtFullSize(path)));
            } catch (IOException e) {
                files.keep(number, Position.START);
                warnOnce(path, e);
                break;
            }
        }
        return opened;
    }

    /** The fixed size tells a truncated file from a torn write. The file stays sparse until it is written. */
    private TailFile openAtFullSize(Path path) throws IOException {
        TailFile file = openFile(path, generation);
        try {
            file.extendTo(segmentBytes);
            return file;
        } catch (IOException e) {
            file.close();
            throw LmdbEnv.failed(path, "extend", e);
        }
    }

    private void warnOnce(Path path, IOException e) {
        if (!warned) {
            warned = true;
            LOG.warn("Cannot open {} ({}). Large writes are slower until this is fixed", path, e.toString());
        }
    }

    /** Seals every segment. LMDB has all slots that are still needed, and nobody is appending or fsyncing. */
    void sealAll() {
        active = null;
        wantsSpares = false;
        spares.clear();
        if (!open.isEmpty() || listsClosedSegments) {
            change(List.copyOf(open), List.of());
        }
    }

    /** A new view makes the slots of {@link #openUnsealed} obsolete, even if they could not be read. */
    void viewInstalled() {
        if (listsClosedSegments) {
            change(List.of(), List.of());
        }
    }

    private void change(List<Segment> sealed, List<Segment> opened) {
        open.addAll(opened);
        try {
            if (!opened.isEmpty()) {
                DurableFiles.syncDirectory(directory.logPath());
            }
            for (Segment segment : sealed) {
                open.remove(segment);
                segment.file.close();
            }
        } catch (IOException e) {
            throw LmdbEnv.failed(directory.logPath(), "switch segments in", e);
        }
        ByteBuffer record = ByteBuffer.allocate(Long.BYTES + open.size() * (2 * Integer.BYTES + Long.BYTES));
        record.putLong(generation);
        open.forEach(segment ->
                record.putInt(segment.number).putLong(segment.generation).putInt(segmentBytes));
        disk.putRecord(RECORD, record.array());
        listsClosedSegments = false;
        sealed.forEach(segment -> disk.segmentFiles().keep(segment.number, segment.file.highest()));
        spares.addAll(opened);
    }

    @Override
    public void close() {
        for (Segment segment : open) {
            try {
                segment.file.close();
            } catch (IOException e) {
                throw LmdbEnv.failed(segment.file.file(), "close", e);
            }
        }
    }
}
