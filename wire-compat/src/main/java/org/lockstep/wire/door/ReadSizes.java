package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses how much is read from one socket at a time. While memory is {@linkplain InputBudget#isTight tight}, that is
 * the rest of a reserved frame or else very little. One full read from each of thousands of sockets would not fit.
 */
@NullMarked
final class ReadSizes extends AdaptiveRecvByteBufAllocator {
    private final InputBudget budget;

    /** The bytes of the reserved frame that have not been read yet. */
    private final AtomicInteger credit = new AtomicInteger();

    /** Whether the client has hung up. Belongs to the socket's thread. */
    private boolean hungUp;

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

    /**
     * Whether the current read must be discarded, with all that follows it. When a client hangs up, Netty's epoll
     * transport empties its socket even if that is paused. To be called on the socket's thread.
     */
    boolean isOverrun() {
        return hungUp && budget.isTight();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's own signature names the deprecated type
    public Handle newHandle() {
        return new LimitedHandle((ExtendedHandle) super.newHandle());
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        /** Netty does not report a hang-up until it has read everything, but it stops asking whether to continue. */
        private boolean readExpected;

        LimitedHandle(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public void reset(ChannelConfig config) {
            super.reset(config);
            readExpected = true;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            hungUp |= !readExpected;
            readExpected = false;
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
            readExpected = true;
            return adaptive.continueReading(maybeMoreData);
        }

        @Override
        public boolean continueReading() {
            readExpected = true;
            return super.continueReading();
        }
    }
}
