package org.lockstep.replica.sim;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;

/** A process that is killed releases nothing: its buffers are left to the collector, and are no leak. */
final class HeapBuffers extends AbstractByteBufAllocator {
    private long usedBytes;
    private long peakBytes;

    /** The largest capacity that all unreleased buffers have had together. */
    long peakBytes() {
        return peakBytes;
    }

    @Override
    protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
        return new UnpooledHeapByteBuf(this, bytes, bytesMax) {
            @Override
            protected byte[] allocateArray(int capacity) {
                usedBytes += capacity;
                peakBytes = Math.max(peakBytes, usedBytes);
                return super.allocateArray(capacity);
            }

            @Override
            protected void freeArray(byte[] array) {
                usedBytes -= array.length;
            }
        };
    }

    @Override
    protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
        return newHeapBuffer(bytes, bytesMax);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}
