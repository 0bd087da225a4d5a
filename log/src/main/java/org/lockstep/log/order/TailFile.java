package org.lockstep.log.order;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.files.Damage;
import org.lockstep.files.DirectoryFormat;

/**
 * One write-ahead file of the {@link Tail}: records one behind the other, each of them slots that were secured together. Written
 * over from the front when the {@link ReuseRule} allows it, so what stands behind the last record is zeros or older records.
 *
 * <p>A record: CRC32C over what follows it (4), length of the whole (4, a multiple of 8), kind (4: flushed before it counted, or
 * not), how many slots (2), by how many pages the medium was behind (2), the disk's id in short (8); then of each slot view (8),
 * index (8), rank (4), length of its payload
 * (4), index of the same sender's slot before it or -1 (8), payload; then zeros. The disk's id is random, so no payload can look
 * like a record. One thread at a time.
 */
final class TailFile implements AutoCloseable {
    static final int HEADER_BYTES = 24;
    private static final int SLOT_BYTES = 32;
    private static final int FLUSHED_KIND = 0x4c54_4631;
    private static final int WRITTEN_KIND = 0x4c54_5731;
    private static final int STEP_BYTES = 8;
    private static final long PAGE_BYTES = 4096;
    private static final int COUNT_BITS = 16;
    /** So many slots go into one record. */
    static final int SLOTS_MAX = (1 << COUNT_BITS) - 1;
    private static final int UNFLUSHED_MAX = (1 << COUNT_BITS) - 1;
    private static final int READ_BYTES = 1 << 20;
    private static final byte[] ZEROS = new byte[(int) PAGE_BYTES];

    /** Receives what a file holds; returns false for a slot that is of no use any more. */
    interface Visitor {
        boolean slot(Entry entry, boolean flushed);
    }

    /** A slot as it stands in the file, which it is read from when it is needed: all of them may be more than the heap holds. */
    final class Entry {
        final Position position;
        final long prevIndex;
        /** Whether all that stands before it was on the medium when it was written. */
        final boolean certain;
        private final long at;
        private final int bytes;
        private final int sum;

        private Entry(Position position, long prevIndex, long at, int bytes, int sum, boolean certain) {
            this.position = position;
            this.certain = certain;
            this.prevIndex = prevIndex;
            this.at = at;
            this.bytes = bytes;
            this.sum = sum;
        }

        /** Reads the slot, which its file then holds until it is in the main log. */
        Slot recover() throws IOException {
            holds(position);
            ByteBuffer payload = ByteBuffer.allocate(bytes);
            readFully(payload, at);
            if (payload.hasRemaining() || sum(payload.rewind()) != sum) {
                throw Damage.ofLog(file, "slot " + position + " has changed since it was last read");
            }
            return new Slot(position, payload.array());
        }
    }

    private final Path file;
    private final long shortDiskId;
    private final boolean flushes;
    private final FileChannel channel;
    private final CRC32C crc = new CRC32C();
    private final RecordBuffer buffer;
    private final ReuseRule rule;
    /** Records begin at multiples of this. */
    private final int alignBytes;
    private long endBytes;
    private long flushedBytes;
    /** How often the file has begun anew. */
    private long rounds;
    private volatile Position highest = Position.START;
    /** The last slot here of each sender, by rank. LMDB takes a sender's slots in order, so these stand for all. */
    private Position[] lastSlots = {};

    /**
     * @param channel to {@code file}; closed by {@link #close}
     * @param flushes whether records to come say that they were flushed, which {@link #flush} must then do
     */
    TailFile(Path file, FileChannel channel, long shortDiskId, boolean flushes, RecordBuffer buffer, ReuseRule rule) {
        this(file, channel, shortDiskId, flushes, buffer, rule, STEP_BYTES);
    }

    private TailFile(Path file, FileChannel channel, long shortDiskId, boolean flushes, RecordBuffer buffer, ReuseRule rule,
            int alignBytes) {
        this.rule = rule;
        this.buffer = buffer;
        this.alignBytes = alignBytes;
        this.file = file;
        this.channel = channel;
        this.shortDiskId = shortDiskId;
        this.flushes = flushes;
    }

    /** One of the {@link Segments}, whose records are always whole pages. */
    static TailFile segment(Path file, FileChannel channel, long id, RecordBuffer buffer, ReuseRule rule) {
        return new TailFile(file, channel, id, true, buffer, rule, (int) PAGE_BYTES);
    }

    /** Opens a write-ahead file or segment only to {@link #read} the records that carry {@code id}. */
    static TailFile forReading(Path file, FileChannel channel, long id) {
        return new TailFile(file, channel, id, true, null, null);
    }

    /** The disk's id, and each one that a segment of that disk has used at the start of a page of this file. */
    static Set<Long> idsIn(FileChannel channel, long shortDiskId) throws IOException {
        Set<Long> ids = new TreeSet<>(Set.of(shortDiskId));
        for (long at = 0; at < channel.size(); at += PAGE_BYTES) {
            ByteBuffer head = ByteBuffer.allocate(HEADER_BYTES);
            readFully(channel, head, at);
            if ((head.getLong(16) - shortDiskId) >>> Integer.SIZE == 0) {
                ids.add(head.getLong(16));
            }
        }
        return ids;
    }

    /** The payload of the only slot in the segment's record at {@code offset}; null unless that record has this checksum. */
    static byte[] readSinglePayload(FileChannel channel, long offset, int payloadBytes, int checksum) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(HEADER_BYTES + SLOT_BYTES);
        ByteBuffer payload = ByteBuffer.allocate(payloadBytes);
        readFully(channel, head, offset);
        readFully(channel, payload, offset + head.capacity());
        CRC32C sum = new CRC32C();
        sum.update(head.array(), Integer.BYTES, head.capacity() - Integer.BYTES);
        sum.update(payload.array());
        sum.update(ZEROS, 0, Math.floorMod(-(head.capacity() + payloadBytes), ZEROS.length));
        return (int) sum.getValue() == checksum ? payload.array() : null;
    }

    Path file() {
        return file;
    }

    /** Where the next record goes. */
    long endBytes() {
        return endBytes;
    }

    /** The last place, in the order, of the slots in the records up to {@link #endBytes}. */
    Position highest() {
        return highest;
    }

    /** Records that this file has the slot at {@code position}, or is about to get it. */
    synchronized void holds(Position position) {
        if (position.rank() >= lastSlots.length) {
            lastSlots = Arrays.copyOf(lastSlots, position.rank() + 1);
        }
        lastSlots[position.rank()] = position;
        highest = position.compareTo(highest) > 0 ? position : highest;
    }

    /** Whether any slot here passes {@code isPending}, which is tried on the last one of each sender. Any thread. */
    synchronized boolean holdsAny(Predicate<Position> isPending) {
        for (Position last : lastSlots) {
            if (last != null && isPending.test(last)) {
                return true;
            }
        }
        return false;
    }

    /** What a record of {@code slots} takes when it is padded to a multiple of {@code padBytes}. */
    static int recordBytes(List<Slot> slots, int padBytes) {
        int bytes = HEADER_BYTES;
        for (int i = 0; i < slots.size(); i++) {
            bytes += SLOT_BYTES + slots.get(i).payload().length;
        }
        return (bytes + padBytes - 1) / padBytes * padBytes;
    }

    /**
     * Writes one record behind the others, into the page cache.
     *
     * @param padBytes the record is padded to a multiple of it: a multiple of 8
     * @param isOtherFlushed whether all that the other file holds is on the medium
     * @return the record's checksum
     */
    int append(List<Slot> slots, long[] prevIndexes, int padBytes, boolean isOtherFlushed) throws IOException {
        int length = recordBytes(slots, padBytes);
        ByteBuffer out = buffer.cleared(length);
        int kind = flushes ? FLUSHED_KIND : WRITTEN_KIND;
        int counts = slots.size() | unflushedPages(isOtherFlushed) << COUNT_BITS;
        out.putInt(0).putInt(length).putInt(kind).putInt(counts).putLong(shortDiskId);
        for (int i = 0; i < prevIndexes.length; i++) {
            Position position = slots.get(i).position();
            byte[] payload = slots.get(i).payload();
            out.putLong(position.viewId()).putLong(position.index()).putInt(position.rank());
            out.putInt(payload.length).putLong(prevIndexes[i]).put(payload);
            holds(position);
        }
        while (out.position() < length) {
            out.put(ZEROS, 0, Math.min(ZEROS.length, length - out.position()));
        }
        out.flip();
        out.putInt(0, checksum(out, 0, length));
        writeFully(out, endBytes);
        synchronized (this) {
            endBytes += length;
        }
        return out.getInt(0);
    }

    /** How far the medium is behind: a page more than there are when it lacks some of the other file; all bits for too many. */
    private synchronized int unflushedPages(boolean isOtherFlushed) {
        long pages = (endBytes - flushedBytes) / PAGE_BYTES + (isOtherFlushed ? 0 : 1);
        return flushes ? (int) Math.min(pages, UNFLUSHED_MAX) : 0;
    }

    /** Whether all that was appended is on the medium. */
    synchronized boolean isFlushed() {
        return flushedBytes == endBytes;
    }

    /** Whether the record at {@code offset} is fsynced. */
    synchronized boolean isFlushed(long offset) {
        return flushedBytes > offset;
    }

    /** Puts on the medium what was appended before this call; another thread may append, and begin anew, meanwhile. */
    void flushAppended() throws IOException {
        long end;
        long round;
        synchronized (this) {
            end = endBytes;
            round = rounds;
            if (end == flushedBytes) {
                return;
            }
        }
        flush();
        synchronized (this) {
            if (round == rounds) {
                flushedBytes = end;
            }
        }
    }

    private int checksum(ByteBuffer in, int from, int length) {
        return sum(in.duplicate().limit(from + length).position(from + Integer.BYTES));
    }

    private int sum(ByteBuffer in) {
        crc.reset();
        crc.update(in);
        return (int) crc.getValue();
    }

    private void readFully(ByteBuffer in, long from) throws IOException {
        readFully(channel, in, from);
    }

    private static void readFully(FileChannel channel, ByteBuffer in, long from) throws IOException {
        while (in.hasRemaining() && channel.read(in, from + in.position()) > 0) {
            continue;
        }
    }

    private void writeFully(ByteBuffer out, long from) throws IOException {
        while (out.hasRemaining()) {
            channel.write(out, from + out.position());
        }
    }

    /**
     * Writes all records once more, as they are, and flushes them. If a flush failed for the process before, the kernel took their pages
     * for clean all the same: they read well, are not on the medium, and no later flush would bring them there.
     */
    void writeAgain() throws IOException {
        ByteBuffer part = ByteBuffer.allocateDirect((int) Math.min(READ_BYTES, endBytes));
        for (long at = 0; at < endBytes; at += part.limit()) {
            part.clear().limit((int) Math.min(part.capacity(), endBytes - at));
            readFully(part, at);
            writeFully(part.flip(), at);
        }
        flush();
    }

    /** Puts on the medium what the file holds; also what a process that was killed has written and not flushed. */
    void flush() throws IOException {
        channel.force(false);
    }

    /** Makes a shorter file this long, durably. */
    void extendTo(long bytes) throws IOException {
        if (channel.size() < bytes) {
            channel.write(ByteBuffer.allocate(1), bytes - 1);
        }
        flush(); // a killed process may have extended the file without an fsync
    }

    /** Begins again at the front, and gives back what the file has behind {@code bytesMax}. */
    void rewind(long bytesMax) throws IOException {
        rule.requireNoPendingSlots(this);
        if (endBytes > bytesMax) {
            channel.truncate(bytesMax);
        }
        synchronized (this) {
            endBytes = 0;
            flushedBytes = 0;
            rounds++;
            highest = Position.START;
            Arrays.fill(lastSlots, null);
        }
    }

    /** Takes away everything, on the medium as well. */
    void erase() throws IOException {
        rewind(Long.MAX_VALUE);
        channel.truncate(0);
        channel.force(true);
    }

    /** Closes a segment that no start is to read any more. */
    void seal() throws IOException {
        rule.requireNoPendingSlots(this);
        close();
    }

    /**
     * Hands every slot of every record to {@code visitor}; the next record goes behind the first ones, where they stop being
     * records. All that is found counts as flushed. Only once, before anything is written.
     *
     * @return how whole the file is
     */
    Wholeness read(Visitor visitor) throws IOException {
        Window in = new Window(channel.size());
        Wholeness found = Wholeness.WHOLE;
        long gap = -1;
        long at = 0;
        while (at + HEADER_BYTES <= in.size) {
            int length = recordAt(in, at);
            if (length == 0) {
                found = gap < 0 && isBegun(in, at) ? Wholeness.TORN : found;
                gap = gap < 0 ? at : gap;
                at += alignBytes;
                continue;
            }
            boolean certain = isCertain(in, at, gap);
            boolean taken = readRecord(in, at, certain, visitor);
            if (gap >= 0 && taken && found != Wholeness.DAMAGED) {
                found = certain ? Wholeness.DAMAGED : Wholeness.BROKEN;
            }
            at += length;
            endBytes = gap >= 0 ? endBytes : at;
        }
        flushedBytes = endBytes;
        return found;
    }

    /** What reading a file tells of it. */
    enum Wholeness {
        WHOLE,
        /** Its last record was not written whole, or has been damaged: the two look alike. */
        TORN,
        /** As torn, with records behind that place, as a power cut leaves what was not flushed. */
        BROKEN,
        /** Something is missing that was on the medium when what stands behind it was written. */
        DAMAGED
    }

    /** Whether a record begins there, which is not whole. */
    private boolean isBegun(Window window, long place) throws IOException {
        int at = window.show(place, HEADER_BYTES);
        int kind = window.bytes.getInt(at + 8);
        boolean fits = window.bytes.getInt(at + 4) <= window.size - place; // else the file was cut when it had become too long
        return fits && (kind == FLUSHED_KIND || kind == WRITTEN_KIND) && window.bytes.getLong(at + 16) == shortDiskId;
    }

    /**
     * Whether what is missing before the record there was on the medium when it was written: because everything was, or
     * because it is missing at {@code gap} (below 0 for none), and the file was flushed further than that. What was never
     * flushed need not leave a gap: an older record may stand in its place.
     */
    private boolean isCertain(Window window, long place, long gap) throws IOException {
        int at = window.show(place, HEADER_BYTES);
        if (window.bytes.getInt(at + 8) == WRITTEN_KIND) {
            return false; // a non-durable policy never fsyncs these files
        }
        int pages = window.bytes.getInt(at + 12) >>> COUNT_BITS;
        return pages == 0 || gap >= 0 && pages != UNFLUSHED_MAX && place - pages * PAGE_BYTES > gap;
    }

    /** The part of the file that is looked at. */
    private final class Window {
        final long size;
        ByteBuffer bytes = ByteBuffer.allocateDirect(READ_BYTES).limit(0);
        private long from;

        Window(long size) {
            this.size = size;
        }

        /** Sees to it that so many bytes from {@code at} on, which the file has, are in {@link #bytes}; returns where. */
        int show(long at, int length) throws IOException {
            if (at + length > from + bytes.limit()) {
                bytes = length > bytes.capacity() ? ByteBuffer.allocateDirect(length) : bytes.clear();
                readFully(bytes, at);
                bytes.flip();
                from = at;
            }
            return (int) (at - from);
        }
    }

    /** The length of the record that stands there, 0 for none. */
    private int recordAt(Window window, long place) throws IOException {
        int at = window.show(place, HEADER_BYTES);
        ByteBuffer in = window.bytes;
        int length = in.getInt(at + 4);
        int kind = in.getInt(at + 8);
        boolean possible = in.getLong(at + 16) == shortDiskId
                && length >= HEADER_BYTES && length % STEP_BYTES == 0 && length <= window.size - place;
        if (!possible) {
            return 0;
        }
        at = window.show(place, length);
        in = window.bytes;
        if (in.getInt(at) != checksum(in, at, length)) {
            return 0;
        }
        if (kind != FLUSHED_KIND && kind != WRITTEN_KIND) {
            throw DirectoryFormat.otherVersion(file, "a record has the unknown format 0x" + Integer.toHexString(kind));
        }
        return length;
    }

    /** Of the record that was found there just now. */
    private boolean readRecord(Window window, long place, boolean certain, Visitor visitor) throws IOException {
        int at = window.show(place, HEADER_BYTES);
        ByteBuffer in = window.bytes;
        boolean flushed = in.getInt(at + 8) == FLUSHED_KIND;
        boolean taken = false;
        int next = at + HEADER_BYTES;
        for (int i = in.getInt(at + 12) & SLOTS_MAX; i > 0; i--) {
            Position position = new Position(in.getLong(next), in.getLong(next + 8), in.getInt(next + 16));
            int bytes = in.getInt(next + 20);
            long prevIndex = in.getLong(next + 24);
            next += SLOT_BYTES;
            int sum = sum(in.duplicate().limit(next + bytes).position(next));
            Entry entry = new Entry(position, prevIndex, place + next - at, bytes, sum, certain);
            next += bytes;
            taken |= visitor.slot(entry, flushed);
        }
        return taken;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
