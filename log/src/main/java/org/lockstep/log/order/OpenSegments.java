package org.lockstep.log.order;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.files.Damage;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.LmdbEnv;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The segments that a start would read. Each has one owner at a time: it is opened in the background, waits as a spare,
 * is filled by the appending thread, and is handed back as retired. It is sealed once {@link ReuseRule} allows that.
 *
 * <p>A record in {@code log.mdb} lists the open segments. It holds the last generation (8 bytes), then the number (4)
 * and generation (8) of each, and the size (4) that its file was given. A generation is mixed into the disk id of
 * every record, which invalidates whatever an earlier use has left in the file.
 *
 * <p>Methods that open, seal or free need the monitor of the {@link DiskLog}.
 */
@NullMarked
final class OpenSegments implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenSegments.class);
    static final String RECORD = "lockstep.segments";
    /** Segments are opened only while the disk has room for this many more. */
    private static final int ROOM_IN_SEGMENTS = 64;

    private static final int SPARES = 2;

    private final DiskLog disk;
    private final DataFiles directory;
    private final TailMedium medium;
    private final int segmentBytes;
    private final LogMetrics metrics;
    private final RecordBuffer buffer = new RecordBuffer();
    private final List<Segment> listed = new CopyOnWriteArrayList<>();
    private final Queue<Segment> spares = new ConcurrentLinkedQueue<>();
    private final Queue<Segment> retired = new ConcurrentLinkedQueue<>();
    private volatile boolean wantsSpares;
    private volatile boolean hasRoom;
    private long generation;
    private boolean warned;

    record Segment(int number, long generation, int sizeBytes, TailFile file) {}

    OpenSegments(DiskLog disk, DataFiles directory, TailMedium medium, int segmentBytes, LogMetrics metrics) {
        this.metrics = metrics;
        metrics.segmentBytes = disk.segmentFiles().sizeBytes();
        this.disk = disk;
        this.directory = directory;
        this.medium = medium;
        this.segmentBytes = segmentBytes;
    }

    /** Opens, as retired, the segments that the last process may have appended to. The caller reads them. */
    List<TailFile> recover() throws IOException {
        byte[] record = disk.record(RECORD);
        if (record == null) {
            return List.of();
        }
        ByteBuffer in = ByteBuffer.wrap(record);
        generation = in.getLong();
        while (in.hasRemaining()) {
            int number = in.getInt();
            long ofGeneration = in.getLong();
            int sizeBytes = in.getInt();
            Path path = disk.segmentFiles().path(number);
            if (!Files.exists(path)) {
                throw Damage.ofLog(path, "it is missing");
            }
            if (Files.size(path) < sizeBytes) {
                throw Damage.ofLog(path, "it is cut off at " + Files.size(path) + " bytes");
            }
            Segment segment = new Segment(number, ofGeneration, sizeBytes, openFile(path, ofGeneration));
            segment.file.holds(disk.segmentFiles().take(number));
            listed.add(segment);
            retired.add(segment);
        }
        return listed.stream().map(Segment::file).toList();
    }

    private TailFile openFile(Path path, long ofGeneration) throws IOException {
        long id = directory.shortDiskId() + ofGeneration;
        TailFile file = TailFile.segment(path, medium.open(path), id, buffer, disk.reuseRule());
        try {
            directory.heldFiles().hold(path);
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    boolean isEmpty() {
        return listed.isEmpty();
    }

    // ---- for the appending thread

    /** All write-ahead files build their records in it. */
    RecordBuffer buffer() {
        return buffer;
    }

    /** Returns null if none is ready. Either way, the next {@link #maintain} opens more. */
    @Nullable
    Segment takeSpare() {
        Segment spare = spares.poll();
        wantsSpares = true;
        return spare;
    }

    /** The caller appends no more to {@code segment}. */
    void retire(Segment segment) {
        retired.add(segment);
    }

    void retireSpares() {
        for (Segment spare = spares.poll(); spare != null; spare = spares.poll()) {
            retire(spare);
        }
    }

    /** Whether {@link #maintain} should run soon. */
    boolean needsMaintenance() {
        return wantsSpares || !retired.isEmpty();
    }

    /** Whether all open segments are fsynced, except perhaps {@code ignored}. */
    boolean areFlushed(TailFile ignored) {
        if (!listed.isEmpty()) {
            for (Segment segment : listed) {
                if (segment.file != ignored && !segment.file.isFlushed()) {
                    return false;
                }
            }
        }
        return true;
    }

    // ---- for any thread

    /** Whether the disk had room for more segments at the last {@link #maintain}. */
    boolean hasRoom() {
        return hasRoom;
    }

    /** Fsyncs what was appended before this call. */
    void sync() {
        for (Segment segment : listed) {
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
                || listed.stream()
                        .noneMatch(segment ->
                                segment.number == reference.segment() && !segment.file.isFlushed(reference.offset()));
    }

    /** Whether an open segment has slots that are not deleted yet. */
    boolean hasSlots() {
        Position floor = disk.order().floor().position();
        return listed.stream().anyMatch(segment -> segment.file.highest().compareTo(floor) > 0);
    }

    // ---- opening, sealing and freeing

    /**
     * Seals retired segments, frees those that the log no longer needs, and opens spares.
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
        hasRoom = medium.usableBytes(directory.logPath()) > (long) ROOM_IN_SEGMENTS * segmentBytes;
        boolean unfinished = freeDeletable(unfolded);
        change(wanted && hasRoom ? openSpares() : List.of());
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
        if (disk.reuseRule().isReferenced(end) && !disk.deleteSome(end, medium.newFoldPace())) {
            return true;
        }
        if (disk.segmentFiles().hasFileEndingBy(end)) {
            disk.awaitReaders();
            disk.segmentFiles().freeUpTo(end);
        }
        return false;
    }

    /** The limit for deletion, or the last slot in any segment if that comes first. */
    private Position lastDeletable() {
        Position last = disk.segmentFiles().lastReferenced();
        for (Segment segment : listed) {
            last = Collections.max(List.of(last, segment.file.highest()));
        }
        return Collections.min(List.of(last, disk.order().deleteLimit()));
    }

    private List<Segment> openSpares() {
        List<Segment> opened = new ArrayList<>();
        SegmentFiles files = disk.segmentFiles();
        for (int i = spares.size(); i < SPARES; i++) {
            int number = files.takeFree();
            Path path = files.path(number);
            try {
                generation++;
                opened.add(new Segment(number, generation, segmentBytes, openAtFullSize(path)));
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

    /** Seals the retired segments that have no pending slots. */
    void seal() {
        change(List.of());
    }

    /** Seals and opens in one commit. A segment that is not fsynced stays open, because an fsync may be running. */
    private void change(List<Segment> opened) {
        List<Segment> sealed = retired.stream()
                .filter(segment -> segment.file.isFlushed() && !disk.reuseRule().hasPendingSlots(segment.file))
                .toList();
        listed.addAll(opened);
        try {
            if (!opened.isEmpty()) {
                DurableFiles.syncDirectory(directory.logPath());
            }
            for (Segment segment : sealed) {
                segment.file.seal();
                listed.remove(segment);
                retired.remove(segment);
            }
        } catch (IOException e) {
            throw LmdbEnv.failed(directory.logPath(), "switch segments in", e);
        }
        storeList();
        sealed.forEach(segment -> disk.segmentFiles().keep(segment.number, segment.file.highest()));
        spares.addAll(opened);
    }

    private void storeList() {
        ByteBuffer record = ByteBuffer.allocate(Long.BYTES + listed.size() * (2 * Integer.BYTES + Long.BYTES));
        record.putLong(generation);
        listed.forEach(segment ->
                record.putInt(segment.number).putLong(segment.generation).putInt(segment.sizeBytes));
        byte[] stored = disk.record(RECORD);
        if (stored == null ? !listed.isEmpty() : !Arrays.equals(stored, record.array())) {
            disk.putRecord(RECORD, record.array());
        }
    }

    @Override
    public void close() {
        for (Segment segment : listed) {
            try {
                segment.file.close();
            } catch (IOException e) {
                throw LmdbEnv.failed(segment.file.file(), "close", e);
            }
        }
    }
}
