package org.lockstep.replica.sim;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.util.function.Consumer;

/** A socket whose two directions end separately, as a planned stop needs. */
final class DuplexSocket extends SimSocket implements DuplexChannel {
    private final Runnable halfClosed;
    private boolean isInputShutdown;
    private boolean isOutputShutdown;

    DuplexSocket(SimProcess process, Consumer<byte[]> written, Runnable halfClosed, Runnable closed) {
        super(process, written, closed);
        this.halfClosed = halfClosed;
    }

    @Override
    void onEndOfInput() {
        isInputShutdown = true;
        pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        isOutputShutdown = true;
        halfClosed.run();
        return promise.setSuccess();
    }

    @Override
    public boolean isInputShutdown() {
        return isInputShutdown;
    }

    @Override
    public boolean isOutputShutdown() {
        return isOutputShutdown;
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown && isOutputShutdown;
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        throw new UnsupportedOperationException("the server never does this");
    }

    @Override
    public ChannelFuture shutdown() {
        return shutdownInput();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        return shutdownInput(promise);
    }
}
