package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.MessageSizeEstimator;
import org.jspecify.annotations.NullMarked;

/** The memory that buffers take. Their content can be a small part of it. */
@NullMarked
final class BufferSizes {
    /** For a socket's pending output. Netty's default counts only the content. */
    static final MessageSizeEstimator ESTIMATOR = () -> message -> message instanceof ByteBuf buffer ? of(buffer) : 0;

    /** The objects that manage a pooled buffer. */
    private static final int OVERHEAD_BYTES = 192;

    private BufferSizes() {}

    /** Includes the spare bytes that the pool has added to the requested capacity. */
    static int of(ByteBuf buffer) {
        return OVERHEAD_BYTES + buffer.writerIndex() + buffer.maxFastWritableBytes();
    }

    /** The memory that a slice or a composite keeps alive. A shared buffer counts in full for each of its slices. */
    static long retainedBy(ByteBuf buffer) {
        if (!(buffer instanceof CompositeByteBuf composite)) {
            return buffer.unwrap() == null ? of(buffer) : retainedBy(buffer.unwrap());
        }
        long bytes = OVERHEAD_BYTES;
        for (int i = 0; i < composite.numComponents(); i++) {
            bytes += retainedBy(composite.internalComponent(i));
        }
        return bytes;
    }
}
