package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.channel.MessageSizeEstimator;
import org.jspecify.annotations.NullMarked;

/**
 * Makes a socket count its pending output by the memory that it takes. Netty's default counts only the content, which
 * can be a small part of a buffer.
 */
@NullMarked
final class BufferSizes {
    static final MessageSizeEstimator ESTIMATOR = () -> message -> message instanceof ByteBuf buffer ? of(buffer) : 0;

    /** The objects that manage a pooled buffer. */
    private static final int OVERHEAD_BYTES = 192;

    private BufferSizes() {}

    /** Includes the spare bytes that the pool has added to the requested capacity. */
    static int of(ByteBuf buffer) {
        return OVERHEAD_BYTES + buffer.writerIndex() + buffer.maxFastWritableBytes();
    }
}
