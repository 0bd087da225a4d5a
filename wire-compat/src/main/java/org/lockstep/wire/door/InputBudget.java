package org.lockstep.wire.door;

import io.netty.channel.EventLoop;
import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.MemoryShare;

/**
 * Bounds the memory that the input of all clients takes, from the socket to the reply.
 *
 * <p>While less than half of the budget is in use, sockets are read freely. Above that, memory is {@linkplain #isTight
 * tight}. Sockets are then read {@link #SMALL_BYTES} at a time, which is enough for pings and small requests. A larger
 * frame is not read further until a {@link FrameLane} has reserved memory for all of it.
 *
 * <p>The lanes share the other half, and do not count the input that arrived without a reservation. Incomplete frames
 * therefore cannot block each other, however many there are. ClickHouse's oversized multiReads have a lane on top of
 * that. Runs on the main event loop, except where noted.
 */
@NullMarked
public final class InputBudget {
    /** A connection may always receive this much of a frame. */
    static final int SMALL_BYTES = 2 << 10;

    /** Frames up to this size have a lane of their own, so that they do not queue behind the largest ones. */
    private static final int MEDIUM_BYTES_MAX = 64 << 10;

    private final long bytesMax;
    private final AtomicLong usedBytes = new AtomicLong();
    private final FrameLane medium;
    private final FrameLane large;
    /** For multiReads above {@code jute.maxbuffer}, which are kept for as long as their replies take. */
    private final FrameLane oversized;

    public InputBudget(EventLoop loop, long bytesMax) {
        this.bytesMax = bytesMax;
        this.medium = new FrameLane(loop, bytesMax / 8, this::isTight);
        this.large = new FrameLane(loop, bytesMax / 8 * 3, this::isTight);
        this.oversized = new FrameLane(loop, bytesMax / 8 * 3, this::isTight);
    }

    /** The limit that suits this JVM. */
    public static long bytesMaxOfThisJvm() {
        return MemoryShare.INPUT.ofDirect(PlatformDependent.maxDirectMemory());
    }

    /** May be called on any thread. */
    public long bytesMax() {
        return bytesMax;
    }

    /** May be called on any thread. */
    public long usedBytes() {
        return usedBytes.get();
    }

    /** How many connections wait for a reservation. May be called on any thread. */
    public int waitingCount() {
        return medium.waitingCount() + large.waitingCount() + oversized.waitingCount();
    }

    /** May be called on any thread. */
    boolean isTight() {
        return usedBytes.get() >= bytesMax / 2;
    }

    /** May be called on any thread. */
    void add(long change) {
        if (change != 0) {
            usedBytes.addAndGet(change);
        }
    }

    /** @param ordinaryBytesMax the size of the largest frame that any client may send */
    FrameLane laneFor(int frameBytes, long ordinaryBytesMax) {
        if (frameBytes > ordinaryBytesMax) {
            return oversized;
        }
        return frameBytes <= MEDIUM_BYTES_MAX ? medium : large;
    }
}
