package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses how much is read from one socket at a time. While memory is {@linkplain InputBudget#isTight tight}, that is
 * the rest of a reserved frame or else very little. One full-sized read from each of thousands of sockets would not fit.
 */
@NullMarked
final class ReadSizes extends AdaptiveRecvByteBufAllocator {
    private final InputBudget budget;

    /** The bytes of the reserved frame that have not been read yet. */
    private final AtomicInteger credit = new AtomicInteger();

    private ReadSizes(InputBudget budget) {
        this.budget = budget;
    }

    /** Returns the socket's instance. The first call must come before its first read. */
    static ReadSizes of(Channel socket, InputBudget budget) {
        RecvByteBufAllocator current = socket.config().getRecvByteBufAllocator();
        if (current instanceof ReadSizes installed) {
            return installed;
        }
        ReadSizes sizes = new ReadSizes(budget);
        sizes.maxMessagesPerRead(socket.metadata().defaultMaxMessagesPerRead());
        socket.config().setRecvByteBufAllocator(sizes);
        return sizes;
    }

    void setCredit(int bytes) {
        credit.set(bytes);
    }

    /** How much may be read before the main thread has to decide about more. */
    int allowedBytes() {
        return budget.isTight() ? Math.max(InputBudget.SMALL_BYTES, credit.get()) : Integer.MAX_VALUE;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's own signature names the deprecated type
    public Handle newHandle() {
        return new LimitedHandle((ExtendedHandle) super.newHandle());
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        LimitedHandle(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(Math.min(guess(), allowedBytes()));
        }

        @Override
        public void lastBytesRead(int bytes) {
            super.lastBytesRead(bytes);
            if (bytes > 0 && credit.get() > 0) {
                credit.addAndGet(-bytes);
            }
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return adaptive.continueReading(maybeMoreData);
        }
    }
}
