package org.lockstep.state.cache;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.state.NodeCodec;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * A cache of small znodes in encoded form. They lie in a few large arrays, so they cost the garbage collector nothing,
 * and a look-up touches two places in memory. Memory is taken as it is needed. Not thread-safe.
 *
 * <p>Records are appended to a ring of segments, which overwrites the oldest. A record has the length of the path (2
 * bytes), the length of the znode (2), the path with one byte per character, and the znode.
 */
@NullMarked
final class EncodedNodes {
    private static final int HEADER_BYTES = 4;
    private static final int MAX_RECORD_BYTES = 4096;
    private static final int MAX_SEGMENT_BYTES = 1 << 20;
    private static final int MIN_SEGMENTS = 16;
    /** The index has a slot for this many bytes of the budget, rounded to a power of two. */
    private static final int BYTES_PER_SLOT = 96;

    private static final int MAX_SLOTS = 1 << 28;
    private static final int SLOTS_PER_BUCKET = 8;
    private static final int ADDRESS_BITS = 48;
    private static final long ADDRESS_MASK = (1L << ADDRESS_BITS) - 1;
    private static final int NOT_FOUND = -1;
    private static final byte[] NO_SEGMENT = {};
    private static final int CACHE_LINE_BYTES = 64;
    private static final int PREFETCHED_LINES = 4;

    private final int slotCount;
    private final int segmentShift;
    private final byte[][] segments;
    private final NodeCodec codec = new NodeCodec();
    private final JuteWriter scratch = new JuteWriter();
    /** A slot has some bits of the path's hash above the record's address. Empty until the first record. */
    private long[] slots = {};
    /** Addresses count all bytes ever appended. They begin with the second segment, so that 0 is none. */
    private long end;

    private long oldest;
    /** So many segments of the ring are not kept. */
    private int lentSegments;

    private long[] prefetched = {};

    EncodedNodes(long budgetBytes) {
        slotCount =
                (int) Math.max(SLOTS_PER_BUCKET, Math.min(MAX_SLOTS, Long.highestOneBit(budgetBytes / BYTES_PER_SLOT)));
        long ringBytes = Math.min(budgetBytes - (long) slotCount * Long.BYTES, (long) MAX_SLOTS * BYTES_PER_SLOT);
        long segmentBytes = Math.max(1, Math.min(MAX_SEGMENT_BYTES, ringBytes / MIN_SEGMENTS));
        segmentShift = Long.numberOfTrailingZeros(Long.highestOneBit(segmentBytes));
        segments = new byte[(int) Math.max(1, ringBytes >> segmentShift)][];
        Arrays.fill(segments, NO_SEGMENT);
        clear();
    }

    private void clear() {
        slots = new long[0];
        oldest = segmentBytes();
        end = oldest;
    }

    @Nullable
    Node get(String path) {
        int slot = slotOf(path);
        if (slot == NOT_FOUND) {
            return null;
        }
        byte[] segment = segmentOf(slots[slot]);
        int at = offsetOf(slots[slot]);
        try {
            return codec.decode(segment, at + HEADER_BYTES + path.length(), shortAt(segment, at + 2));
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("the cached form of " + ClientText.shown(path) + " cannot be decoded", e);
        }
    }

    boolean contains(String path) {
        return slotOf(path) != NOT_FOUND;
    }

    boolean isInUse() {
        return slots.length > 0;
    }

    /** See {@code StateMachine.prefetch}. The result means nothing. */
    int prefetch(int[] pathHashes, int count) {
        if (!isInUse()) {
            return 0;
        }
        if (prefetched.length < count) {
            prefetched = new long[pathHashes.length];
        }
        long sum = 0;
        for (int i = 0; i < count; i++) {
            int first = bucketOf(hash(pathHashes[i]));
            sum += slots[first] + slots[first + SLOTS_PER_BUCKET - 1];
        }
        int found = 0;
        for (int i = 0; i < count; i++) {
            long hash = hash(pathHashes[i]);
            int first = bucketOf(hash);
            for (int slot = first; slot < first + SLOTS_PER_BUCKET; slot++) {
                if (matches(slots[slot], hash)) {
                    prefetched[found++] = slots[slot];
                    break;
                }
            }
        }
        for (int i = 0; i < found; i++) {
            byte[] segment = segmentOf(prefetched[i]);
            for (int line = 0; line < PREFETCHED_LINES; line++) {
                sum += segment[offsetOf(prefetched[i] + line * CACHE_LINE_BYTES)];
            }
        }
        return (int) sum;
    }

    /** Adds a znode that is not here, unless it is too large. */
    void add(String path, Node node) {
        if (encode(path, node)) {
            append(path);
        }
    }

    /** Brings the znode up to date if it is here; null removes it. */
    void update(String path, @Nullable Node node) {
        int slot = slotOf(path);
        if (slot == NOT_FOUND) {
            return;
        }
        byte[] segment = segmentOf(slots[slot]);
        int at = offsetOf(slots[slot]);
        boolean fits = node != null && encode(path, node);
        if (fits && scratch.length() == shortAt(segment, at + 2)) {
            System.arraycopy(scratch.array(), 0, segment, at + HEADER_BYTES + path.length(), scratch.length());
            return;
        }
        slots[slot] = 0;
        if (fits) {
            append(path);
        }
    }

    private boolean encode(String path, Node node) {
        int room = Math.min(MAX_RECORD_BYTES, segmentBytes()) - HEADER_BYTES - path.length();
        if (node.isUnloaded() || node.dataLength() + node.acl.encoded().length > room) {
            return false;
        }
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) > 0xff) {
                return false;
            }
        }
        codec.encode(node, scratch.reset());
        return scratch.length() <= room;
    }

    /** Appends the znode in {@link #scratch}. */
    private void append(String path) {
        int length = HEADER_BYTES + path.length() + scratch.length();
        if (end > ADDRESS_MASK - 2L * MAX_SEGMENT_BYTES) {
            clear();
        }
        if (!isInUse()) {
            slots = new long[slotCount];
        }
        if (offsetOf(end) + length > segmentBytes()) {
            end += segmentBytes() - offsetOf(end);
        }
        if (offsetOf(end) == 0) {
            beginSegment();
        }
        byte[] segment = segmentOf(end);
        int at = offsetOf(end);
        putShort(segment, at, path.length());
        putShort(segment, at + 2, scratch.length());
        for (int i = 0; i < path.length(); i++) {
            segment[at + HEADER_BYTES + i] = (byte) path.charAt(i);
        }
        System.arraycopy(scratch.array(), 0, segment, at + HEADER_BYTES + path.length(), scratch.length());
        long hash = hash(path.hashCode());
        slots[oldestSlotFrom(bucketOf(hash))] = hash & ~ADDRESS_MASK | end;
        end += length;
    }

    private void beginSegment() {
        if (segmentOf(end) == NO_SEGMENT) {
            segments[numberOf(end)] = new byte[segmentBytes()];
        }
        oldest = Math.max(oldest, end - ((long) (segments.length - 1) << segmentShift));
        dropLentSegments();
    }

    /** Leaves about this much of the budget unused, until the next call. The oldest records go. */
    void lend(long bytes) {
        int count = (int) Math.min(segments.length - 1, bytes >> segmentShift);
        if (count != lentSegments) {
            lentSegments = count;
            dropLentSegments();
        }
    }

    private void dropLentSegments() {
        long firstKept = end - offsetOf(end) - ((long) (segments.length - lentSegments - 1) << segmentShift);
        for (; oldest < firstKept; oldest += segmentBytes()) {
            segments[numberOf(oldest)] = NO_SEGMENT;
        }
    }

    /** The heap in use. */
    long bytes() {
        return end - oldest + (long) slots.length * Long.BYTES;
    }

    private int oldestSlotFrom(int first) {
        int chosen = first;
        for (int slot = first + 1; slot < first + SLOTS_PER_BUCKET; slot++) {
            if ((slots[slot] & ADDRESS_MASK) < (slots[chosen] & ADDRESS_MASK)) {
                chosen = slot;
            }
        }
        return chosen;
    }

    private int slotOf(String path) {
        if (!isInUse()) {
            return NOT_FOUND;
        }
        long hash = hash(path.hashCode());
        int first = bucketOf(hash);
        for (int slot = first; slot < first + SLOTS_PER_BUCKET; slot++) {
            long entry = slots[slot];
            if (matches(entry, hash) && hasPath(entry, path)) {
                return slot;
            }
        }
        return NOT_FOUND;
    }

    private boolean matches(long entry, long hash) {
        return ((entry ^ hash) & ~ADDRESS_MASK) == 0 && (entry & ADDRESS_MASK) >= oldest;
    }

    private boolean hasPath(long address, String path) {
        byte[] segment = segmentOf(address);
        int at = offsetOf(address);
        if (shortAt(segment, at) != path.length()) {
            return false;
        }
        for (int i = 0; i < path.length(); i++) {
            if (Byte.toUnsignedInt(segment[at + HEADER_BYTES + i]) != path.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private static long hash(int pathHash) {
        return pathHash * 0x9E3779B97F4A7C15L;
    }

    private int bucketOf(long hash) {
        return (int) (hash >>> (ADDRESS_BITS - Integer.numberOfTrailingZeros(slotCount)))
                & (slotCount - SLOTS_PER_BUCKET);
    }

    private int segmentBytes() {
        return 1 << segmentShift;
    }

    private int numberOf(long address) {
        return (int) (((address & ADDRESS_MASK) >>> segmentShift) % segments.length);
    }

    private byte[] segmentOf(long address) {
        return segments[numberOf(address)];
    }

    private int offsetOf(long address) {
        return (int) address & (segmentBytes() - 1);
    }

    private static int shortAt(byte[] bytes, int at) {
        return Byte.toUnsignedInt(bytes[at]) << Byte.SIZE | Byte.toUnsignedInt(bytes[at + 1]);
    }

    private static void putShort(byte[] bytes, int at, int value) {
        bytes[at] = (byte) (value >> Byte.SIZE);
        bytes[at + 1] = (byte) value;
    }
}
