package org.lockstep.state.requests;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.ReplyPart;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;

/**
 * The body of a reply that is too large to build in one piece. It shows the state at the moment of the read, however
 * long it takes to send. {@link #measure} comes first, then {@link #write}, and {@link #close} in any case.
 */
@NullMarked
public final class StreamedReply {
    private final LargeReplies owner;
    private final List<ReplyPart> parts = new ArrayList<>();
    private @Nullable SlicedRead slicedRead;
    private int measured;
    private int written;
    private long length;
    private long costBytes;
    private boolean closed;

    StreamedReply(LargeReplies owner) {
        this.owner = owner;
    }

    void add(ReplyPart part) {
        parts.add(part);
    }

    void setSlicedRead(SlicedRead read) {
        slicedRead = read;
        add(read);
    }

    /** Whether it is a {@link SlicedRead}, which needs its request until it is closed. */
    public boolean isSlicedRead() {
        return slicedRead != null;
    }

    /** Known once the reply is measured. Nothing is to be written after an error. */
    public int error() {
        return slicedRead == null ? ErrorCode.OK : slicedRead.error();
    }

    /** Why the read exceeds its limits, or null. Known once the reply is measured. */
    public @Nullable String refusal() {
        return slicedRead == null ? null : slicedRead.refusal();
    }

    /** Whether a watch has been refused for lack of memory since the read began. */
    public boolean hasRefusedWatch() {
        return slicedRead != null && slicedRead.hasRefusedWatch();
    }

    /** Returns true once {@link #length} is known. */
    public boolean measure(Turn turn) {
        while (measured < parts.size() && parts.get(measured).measure(turn)) {
            length += parts.get(measured++).length();
        }
        boolean done = measured == parts.size();
        updateCost();
        return done;
    }

    public long length() {
        return length;
    }

    /** Appends to {@code out} until that holds about {@code bytesMax}. Returns true at the end of the reply. */
    public boolean write(JuteWriter out, int bytesMax, Turn turn) {
        while (written < parts.size() && parts.get(written).write(out, bytesMax, turn)) {
            written++;
        }
        boolean done = written == parts.size();
        updateCost();
        return done;
    }

    long costBytes() {
        return costBytes;
    }

    void updateCost() {
        long before = costBytes;
        costBytes = 0;
        for (ReplyPart part : parts) {
            costBytes += part.costBytes();
        }
        owner.charge(costBytes - before);
    }

    /** True after {@link #close}, which {@link LargeReplies} also calls when memory is short.  */
    public boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        parts.forEach(ReplyPart::close);
        parts.clear();
        slicedRead = null;
        owner.remove(this);
        updateCost();
    }
}
