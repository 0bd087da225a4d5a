package org.lockstep.wire.door;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Collects a frame that arrives in several reads. Large pieces stay in the buffers that they were read into. Small
 * pieces are copied together, because each would keep a mostly empty buffer alive. Memory therefore grows with the
 * bytes that have arrived, whatever length the frame claims. Not thread-safe.
 */
@NullMarked
final class PartialFrame {
    private static final int KEPT_BYTES_MIN = 2 << 10;
    /** A piece is kept only if its buffer is at most this many times as large. */
    private static final int KEPT_OVERHEAD_MAX = 4;
    /** A buffer for small pieces stops growing here, because growing copies it again. */
    private static final int COPIED_BYTES_MAX = 16 << 10;

    private final ByteBufAllocator allocator;
    private @Nullable CompositeByteBuf pieces;
    /** The small pieces that follow {@link #pieces}. */
    private @Nullable ByteBuf copied;

    private int bytes;
    private long piecesMemoryBytes;

    PartialFrame(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** How many bytes have arrived, including the length prefix. */
    int bytes() {
        return bytes;
    }

    long memoryBytes() {
        return piecesMemoryBytes + (copied == null ? 0 : BufferSizes.of(copied));
    }

    /** The frame's length prefix, all of which must have arrived. */
    int claimedLength() {
        return (pieces != null ? pieces : requireNonNull(copied)).getInt(0);
    }

    /** Reads {@code count} bytes from {@code input}, which the caller must still release. */
    void append(ByteBuf input, int count) {
        bytes += count;
        if (count >= KEPT_BYTES_MIN && count >= input.capacity() / KEPT_OVERHEAD_MAX) {
            endCopied();
            addPiece(input.readRetainedSlice(count));
            return;
        }
        if (copied == null) {
            copied = allocator.directBuffer(count);
        }
        copied.writeBytes(input, count);
        if (copied.readableBytes() >= COPIED_BYTES_MAX) {
            endCopied();
        }
    }

    /** Returns the frame, which the caller must release, and begins the next one. Requires at least one byte. */
    ByteBuf take() {
        if (pieces != null) {
            endCopied();
        }
        ByteBuf frame = pieces != null ? pieces : requireNonNull(copied);
        pieces = null;
        copied = null;
        bytes = 0;
        piecesMemoryBytes = 0;
        return frame;
    }

    void clear() {
        if (pieces != null || copied != null) {
            take().release();
        }
    }

    private void endCopied() {
        if (copied != null) {
            addPiece(copied);
            copied = null;
        }
    }

    private void addPiece(ByteBuf piece) {
        if (pieces == null) {
            pieces = allocator.compositeDirectBuffer(Integer.MAX_VALUE); // a lower limit would merge them by copying
        }
        piecesMemoryBytes += BufferSizes.retainedBy(piece);
        pieces.addComponent(true, piece);
    }
}
