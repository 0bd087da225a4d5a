package org.lockstep.ensemble.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import org.lockstep.ensemble.core.MemberId;

/**
 * A connection between two processes on which nothing is said. When one of them dies, the kernel ends it in order, as nothing
 * unread is left; so the other can suspect it at once. That is no proof, since a proxy may close the connection in the
 * same way. Resets are ignored, because firewalls send them in the name of a process that lives.
 *
 * <p>The side that has dialed says one word when it has the other's answer: before that, it may have given up. Who lives and ends
 * the connection says another one, and resets it.
 */
final class Lifeline extends ChannelInboundHandlerAdapter {
    private final Peer peer;
    private final Channel channel;
    private final MemberId member;
    private boolean holds;
    private boolean broken;

    /** @param dialed by this side */
    Lifeline(Peer peer, Channel channel, MemberId member, boolean dialed) {
        this.peer = peer;
        this.channel = channel;
        this.member = member;
        this.holds = dialed;
    }

    Channel channel() {
        return channel;
    }

    /** The process at the other end. */
    MemberId member() {
        return member;
    }

    /** Says the one word. */
    void sayWord() {
        channel.writeAndFlush(Unpooled.buffer(1).writeByte(0));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf words = (ByteBuf) message;
        int count = words.readableBytes();
        words.release();
        broken |= holds && count > 0 || count > 1;
        holds |= count > 0;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        peer.lifelineEnded(this, holds && !broken);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        broken = true;
        end();
    }

    /** Ends it without letting the other side think that this process is dead. */
    void end() {
        broken = true;
        if (channel.isActive()) {
            channel.writeAndFlush(Unpooled.buffer(1).writeByte(0)).addListener(said -> reset());
        }
    }

    private void reset() {
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            channel.close();
        }
    }

    /** This process ends. */
    void letGo() {
        broken = true;
        channel.close();
    }
}
