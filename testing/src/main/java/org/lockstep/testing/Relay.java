package org.lockstep.testing;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.HashSet;
import java.util.Set;

/**
 * The link from one server to another: a port that hands everything on. Cut, it is a network that loses every packet: what is under
 * way waits, nobody is told, and after it is mended it goes on. All fields belong to {@link #loop}.
 */
final class Relay {
    private final EventLoop loop;
    private final int target;
    private final Channel door;
    private final Set<Channel> ends = new HashSet<>();
    private boolean cut;

    Relay(EventLoop loop, int target) {
        this.loop = loop;
        this.target = target;
        this.door = new ServerBootstrap().group(loop).channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false).childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel caller) {
                        connect(caller);
                    }
                }).bind(Node.HOST, 0).syncUninterruptibly().channel();
    }

    int port() {
        return ((java.net.InetSocketAddress) door.localAddress()).getPort();
    }

    private void connect(Channel caller) {
        Channel called = new Bootstrap().group(loop).channel(NioSocketChannel.class).option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.TCP_NODELAY, true).handler(new End(caller)).connect(Node.HOST, target)
                .addListener(connected -> {
                    if (connected.isSuccess()) {
                        // Not before: what the caller has said already must find somebody.
                        readUnlessCut(caller);
                        readUnlessCut(((ChannelFuture) connected).channel());
                    } else {
                        caller.close();
                    }
                }).channel();
        caller.pipeline().addLast(new End(called));
    }

    private void readUnlessCut(Channel end) {
        if (!cut) {
            end.read();
        }
    }

    void setCut(boolean value) {
        loop.submit(() -> {
            cut = value;
            if (!cut) {
                Set.copyOf(ends).forEach(end -> end.flush().read());
            }
        }).syncUninterruptibly();
    }

    boolean isCut() {
        return loop.submit(() -> cut).syncUninterruptibly().getNow();
    }

    /** Ends all that is under way, as the kernel does for a process that has died. */
    void reset() {
        loop.submit(() -> Set.copyOf(ends).forEach(Channel::close)).syncUninterruptibly();
    }

    void close() {
        door.close().syncUninterruptibly();
        reset();
    }

    /** Hands on what it reads to the other end, and reads more when that is gone. */
    private final class End extends ChannelInboundHandlerAdapter {
        private final Channel other;

        End(Channel other) {
            this.other = other;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            ends.add(context.channel());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            other.write(bytes).addListener(written -> readUnlessCut(context.channel()));
            // A read that was requested before the cut still completes. Its bytes wait until the link is healed.
            if (!cut) {
                other.flush();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            ends.remove(context.channel());
            other.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
