package org.lockstep.wire.door;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import org.jspecify.annotations.NullMarked;

/**
 * The buffer pool of clients' sockets. Netty's adaptive default keeps separate chunks for each buffer size, and does
 * not reuse all their gaps, so slow readers can make it hold several times the output budget. In this pool, all sizes
 * share the free pages.
 */
@NullMarked
final class ClientBuffers {
    /** For each size and thread. Netty's default of 256 could keep over 40 MB per thread. */
    private static final int CACHED_BUFFERS = 32;

    static final ByteBufAllocator POOL = new PooledByteBufAllocator(
            true,
            Math.min(1, PooledByteBufAllocator.defaultNumHeapArena()), // only the JDK's TLS engine needs one
            PooledByteBufAllocator.defaultNumDirectArena(),
            PooledByteBufAllocator.defaultPageSize(),
            PooledByteBufAllocator.defaultMaxOrder(),
            CACHED_BUFFERS,
            CACHED_BUFFERS,
            false);

    private ClientBuffers() {}
}
