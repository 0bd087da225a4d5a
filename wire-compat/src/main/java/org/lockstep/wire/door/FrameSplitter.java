package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.OpCode;

/**
 * Splits a client's bytes into length-prefixed frames, and checks each length. It runs on the thread that reads the
 * socket. A read that holds only complete frames is passed on as it is, without a copy or an allocation.
 *
 * <p>The stream ends at the first invalid length. A four-letter word is reported as one, because it reads as a number
 * above the largest {@code jute.maxbuffer}.
 */
@NullMarked
final class FrameSplitter {
    private final PartialFrame partial;
    private volatile int frameBytesMax;
    private boolean closed;

    FrameSplitter(int frameBytesMax, ByteBufAllocator allocator) {
        this.frameBytesMax = frameBytesMax;
        this.partial = new PartialFrame(allocator);
    }

    /** Accepts frames of this size from now on, if it is above the present limit. May be called on any thread. */
    void raiseLimit(int bytes) {
        frameBytesMax = Math.max(frameBytesMax, bytes);
    }

    /** Adds the frames that {@code input} completes to {@code frames}. Takes ownership of {@code input}. */
    void split(ByteBuf input, FrameQueue frames) {
        try {
            if (partial.bytes() > 0) {
                continuePartial(input, frames);
            }
            int runBytes = closed ? 0 : completeBytes(input);
            if (runBytes > 0 && runBytes == input.readableBytes()) {
                frames.add(input.retain());
            } else if (!closed && input.isReadable()) {
                if (runBytes > 0) {
                    frames.add(input.readRetainedSlice(runBytes));
                }
                continuePartial(input, frames);
            }
            int arrived = partial.bytes();
            int frameBytes = arrived < Integer.BYTES ? 0 : Integer.BYTES + partial.claimedLength();
            frames.setIncomplete(arrived, frameBytes, partial.memoryBytes());
        } finally {
            input.release();
        }
    }

    /** Removes the incomplete frame, and returns its bytes. Returns null if the stream has ended. */
    byte @Nullable [] takeIncomplete() {
        if (closed) {
            return null;
        }
        if (partial.bytes() == 0) {
            return new byte[0];
        }
        ByteBuf frame = partial.take();
        try {
            return ByteBufUtil.getBytes(frame);
        } finally {
            frame.release();
        }
    }

    /** Releases the incomplete frame, and discards all further input. */
    void close() {
        closed = true;
        partial.clear();
    }

    /** The size of the complete, valid frames at the start of {@code input}. */
    private int completeBytes(ByteBuf input) {
        int end = input.writerIndex();
        int at = input.readerIndex();
        while (end - at >= Integer.BYTES) {
            int length = input.getInt(at);
            if (!isValid(length) || length > end - at - Integer.BYTES) {
                break;
            }
            at += Integer.BYTES + length;
        }
        return at - input.readerIndex();
    }

    /** Reads up to the end of the incomplete frame. */
    private void continuePartial(ByteBuf input, FrameQueue frames) {
        if (!fillPartial(input, Integer.BYTES)) {
            return;
        }
        int length = partial.claimedLength();
        if (!isValid(length)) {
            // The xid and the opcode usually come with the length. The refusal does not wait for them.
            boolean hasHeader = input.readableBytes() >= 2 * Integer.BYTES;
            int opcode = hasHeader ? input.getInt(input.readerIndex() + Integer.BYTES) : OpCode.ERROR;
            frames.setInvalidLength(length, opcode);
            close();
        } else if (fillPartial(input, Integer.BYTES + length)) {
            frames.add(partial.take());
        }
    }

    /** Returns whether the incomplete frame has reached {@code size} bytes. */
    private boolean fillPartial(ByteBuf input, int size) {
        int count = Math.min(size - partial.bytes(), input.readableBytes());
        if (count > 0) {
            partial.append(input, count);
        }
        return partial.bytes() >= size;
    }

    private boolean isValid(int length) {
        return length >= 0 && length <= frameBytesMax;
    }
}
