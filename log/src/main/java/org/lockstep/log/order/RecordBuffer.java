package org.lockstep.log.order;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** The native memory in which records are built. All write-ahead files share it, because one thread appends to them. */
@NullMarked
final class RecordBuffer {
    private static final int INITIAL_BYTES = 1 << 14;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(INITIAL_BYTES);

    /** An empty buffer of at least this size, valid until the next call. */
    ByteBuffer cleared(int bytes) {
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocateDirect(Integer.highestOneBit(bytes) << 1);
        }
        return buffer.clear();
    }
}
