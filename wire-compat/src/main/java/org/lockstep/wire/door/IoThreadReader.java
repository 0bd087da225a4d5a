package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Splits a connection's input into frames on its I/O thread. All that one pass over the socket has read goes to the
 * {@link ClientConnection} as one {@link Read}, and so as one task for the main thread.
 */
@NullMarked
final class IoThreadReader extends ChannelInboundHandlerAdapter {
    /**
     * Input up to this size is copied to the heap here, so the main thread neither copies it nor returns it to a pool.
     * Larger input stays in direct memory, where it causes no garbage and cannot fill the heap while it waits.
     */
    private static final int HEAP_BYTES_MAX = 4 << 10;
    /** The objects that carry a read to the main thread, however few bytes it has. */
    private static final int READ_OVERHEAD_BYTES = 192;

    /** The result of one pass over the socket. It may hold no complete frame. */
    static final class Read {
        final FrameQueue frames = new FrameQueue();
        /** What {@link ReadSwitch} has counted for it. */
        int socketBytes;
    }

    private final FrameSplitter splitter;
    private final ReadSwitch readSwitch;
    private @Nullable Read pending;
    private volatile boolean discarding;

    IoThreadReader(FrameSplitter splitter, ReadSwitch readSwitch) {
        this.splitter = splitter;
        this.readSwitch = readSwitch;
    }

    ReadSwitch readSwitch() {
        return readSwitch;
    }

    /** Stops collecting frames, for a connection that is closing. May be called on any thread. */
    void discardInput() {
        discarding = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf input = (ByteBuf) message;
        if (discarding || readSwitch.isOverrun()) {
            splitter.close();
        }
        if (pending == null) {
            pending = new Read();
        }
        int bytes = input.readableBytes();
        int chargedBytes = READ_OVERHEAD_BYTES + (bytes <= HEAP_BYTES_MAX ? bytes : input.capacity());
        pending.socketBytes += chargedBytes;
        readSwitch.sent(chargedBytes);
        splitter.split(bytes <= HEAP_BYTES_MAX ? moveToHeap(input) : input, pending.frames);
    }

    private static ByteBuf moveToHeap(ByteBuf input) {
        try {
            return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(input));
        } finally {
            input.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        sendPending(context);
    }

    // TLS can raise the following events in the middle of a read. They must not overtake the requests before them.

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        sendPending(context);
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        sendPending(context);
        context.fireExceptionCaught(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        sendPending(context);
        splitter.close();
        context.fireChannelInactive();
    }

    private void sendPending(ChannelHandlerContext context) {
        Read read = pending;
        if (read != null) {
            pending = null;
            context.fireChannelRead(read);
        }
    }
}
