package org.lockstep.state.requests;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.cache.ChildStream;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.Overlay;
import org.lockstep.state.cache.ReplyPart;
import org.lockstep.wire.JuteWriter;

/**
 * Collects the parts that a read leaves out of its reply because of their size, turns them into a
 * {@link StreamedReply}, and limits the heap that all open replies take.
 */
@NullMarked
public final class LargeReplies {
    /** Only a multiRead has several. Each slows down writes to its znode, so further ones are built in place. */
    private static final int PARTS_PER_REPLY_MAX = 16;

    /** Smaller data is cheaper to copy twice. */
    private static final int SPLICED_BYTES_MIN = 8 << 10;

    /** A znode's data, which belongs at {@code offset} of what the read has written. It must not be changed. */
    public record Splice(int offset, byte[] data) {}

    /** A part that belongs at {@code offset} of what the read has written. */
    private record Insertion(int offset, ReplyPart part) {}

    private final int inlineBytesMax;
    private final long heapBytesMax;
    private final List<Insertion> insertions = new ArrayList<>();
    private final Set<StreamedReply> open = new LinkedHashSet<>();
    private @Nullable StreamedReply building;
    private @Nullable Splice splice;
    private long heapBytes;
    /** The size of the newest streamed data, while any reply is open. */
    private int dataBytes;

    /**
     * @param inlineBytesMax a listing or a znode's data above this size is streamed
     * @param heapBytesMax above this total, the reply that holds the most is closed
     */
    public LargeReplies(int inlineBytesMax, long heapBytesMax) {
        this.inlineBytesMax = inlineBytesMax;
        this.heapBytesMax = heapBytesMax;
    }

    /** For a reader that needs each reply in one piece. */
    public static LargeReplies never() {
        return new LargeReplies(Integer.MAX_VALUE, 0);
    }

    /** Whether the current read may leave another part out. */
    boolean canStream() {
        return inlineBytesMax < Integer.MAX_VALUE && insertions.size() < PARTS_PER_REPLY_MAX;
    }

    /** Whether the current read has left a part out. */
    boolean isStreaming() {
        return !insertions.isEmpty();
    }

    boolean shouldStream(long bytes) {
        return bytes > inlineBytesMax && canStream();
    }

    /** Writes the data of a getData reply, or only its length if the data is to be streamed or spliced in. */
    void writeData(JuteWriter out, byte @Nullable [] data) {
        if (data != null && shouldStream(data.length)) {
            building();
            dataBytes = data.length;
            int offset = out.writeInt(data.length).length();
            insertions.add(new Insertion(offset, new ReplyPart.Bytes(data, 0, data.length)));
        } else if (data != null && data.length >= SPLICED_BYTES_MIN && canStream()) {
            splice = new Splice(out.writeInt(data.length).length(), data);
        } else {
            out.writeBuffer(data);
        }
    }

    void addChildren(JuteWriter out, Overlay overlay, Entry parent) {
        insertions.add(new Insertion(out.length(), new ChildStream(overlay, parent, building()::updateCost)));
    }

    private StreamedReply building() {
        if (building == null) {
            building = new StreamedReply(this);
        }
        return building;
    }

    /** The current read has failed. */
    public void discard() {
        splice = null;
        insertions.forEach(insertion -> insertion.part.close());
        insertions.clear();
        building = null;
    }

    /** To be called after each successful read. Returns the data that the caller must copy into the reply, if any. */
    public @Nullable Splice takeSplice() {
        Splice taken = splice;
        splice = null;
        return taken;
    }

    /** To be called after each successful read, with what it wrote. Returns null if the reply is not streamed. */
    public @Nullable StreamedReply take(JuteWriter out) {
        StreamedReply reply = building;
        if (reply == null) {
            return null;
        }
        byte[] inline = out.toByteArray();
        int start = 0;
        for (Insertion insertion : insertions) {
            reply.add(new ReplyPart.Bytes(inline, start, insertion.offset));
            reply.add(insertion.part);
            start = insertion.offset;
        }
        reply.add(new ReplyPart.Bytes(inline, start, inline.length));
        insertions.clear();
        building = null;
        open.add(reply);
        reply.updateCost();
        return reply;
    }

    /** Opens a reply that is one sliced read. {@code begin} gets what the read must call when its cost changes. */
    StreamedReply open(Function<Runnable, SlicedRead> begin) {
        StreamedReply reply = new StreamedReply(this);
        reply.setSlicedRead(begin.apply(reply::updateCost));
        open.add(reply);
        reply.updateCost();
        return reply;
    }

    /** What the open replies keep alive. */
    public long heapBytes() {
        return heapBytes;
    }

    boolean isHalfFull() {
        return heapBytes >= heapBytesMax / 2;
    }

    void charge(long bytes) {
        heapBytes += bytes;
        while (bytes > 0 && heapBytes > limit()) {
            Collections.max(open, Comparator.comparingLong(StreamedReply::costBytes))
                    .close();
        }
    }

    /**
     * A single reply may exceed the limit, or some reads could not be answered. It may need one znode's data, or the
     * names of all children that wait for a checkpoint.
     */
    private long limit() {
        return open.size() == 1 ? heapBytesMax + Math.max(heapBytesMax, dataBytes) : heapBytesMax;
    }

    void remove(StreamedReply reply) {
        open.remove(reply);
        if (open.isEmpty()) {
            dataBytes = 0;
        }
    }
}
