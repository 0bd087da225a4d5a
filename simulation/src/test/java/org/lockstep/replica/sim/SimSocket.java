package org.lockstep.replica.sim;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Consumer;

/**
 * The server's end of a connection. Not Netty's EmbeddedChannel: that has a loop of its own, tells of a close in the middle of
 * it where a socket does so in a later task, and reads while it is paused.
 */
class SimSocket extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final SocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2181);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final ByteBuf unread = new HeapBuffers().heapBuffer();
    private final SimProcess process;
    private final Consumer<byte[]> written;
    private final Runnable closed;
    private boolean open = true;
    private boolean ended;
    private long roomBytes = Long.MAX_VALUE;

    SimSocket(SimProcess process, Consumer<byte[]> written, Runnable closed) {
        super(null);
        this.process = process;
        this.written = written;
        this.closed = closed;
        config.setAllocator(process.buffers());
    }

    /** The client has stopped reading, so the socket takes only about this much more. */
    void fillAfter(long bytes) {
        roomBytes = bytes;
    }

    /** The client reads again. */
    void drain() {
        roomBytes = Long.MAX_VALUE;
        process.execute(unsafe()::flush);
    }

    /** All that has come by the time the loop looks is one burst. */
    void arrive(byte[] bytes, int from, int to) {
        unread.writeBytes(bytes, from, to - from);
        doBeginRead();
    }

    /** The client has closed its end. */
    void end() {
        ended = true;
        doBeginRead();
    }

    /** As {@link #end}, but noticed even while reading is paused, as with epoll. */
    void hangUp() {
        process.execute(() -> {
            readAll();
            process.execute(this::close);
        });
    }

    @Override
    protected void doBeginRead() {
        if (unread.isReadable() || ended) {
            process.execute(this::readAll);
        }
    }

    private void readAll() {
        if (!open || !config.isAutoRead()) {
            return;
        }
        if (unread.isReadable()) {
            // The channel's allocator is checked against the output budget, which does not cover input.
            ByteBuf burst = unread.alloc().heapBuffer().writeBytes(unread);
            unread.clear();
            pipeline().fireChannelRead(burst).fireChannelReadComplete();
        } else if (ended) {
            onEndOfInput();
        }
    }

    void onEndOfInput() {
        close();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer output) {
        while (roomBytes > 0 && output.current() instanceof ByteBuf bytes) {
            roomBytes -= bytes.readableBytes();
            if (!process.isDead()) {
                written.accept(ByteBufUtil.getBytes(bytes));
            }
            output.remove();
        }
    }

    @Override
    protected void doClose() {
        open = false;
        closed.run();
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                throw new UnsupportedOperationException();
            }
        };
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimEventLoop;
    }

    @Override
    protected SocketAddress localAddress0() {
        return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return ADDRESS;
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void doDisconnect() {
        throw new UnsupportedOperationException();
    }
}
