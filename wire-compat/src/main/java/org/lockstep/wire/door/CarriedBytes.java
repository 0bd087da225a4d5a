package org.lockstep.wire.door;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import org.jspecify.annotations.NullMarked;

/** Puts the input and output of a {@link DetachedSocket} into its new pipeline, ahead of all other bytes. */
@NullMarked
final class CarriedBytes extends ChannelInboundHandlerAdapter {
    private final DetachedSocket carried;

    CarriedBytes(DetachedSocket carried) {
        this.carried = carried;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (carried.output().length > 0) {
            context.writeAndFlush(Unpooled.wrappedBuffer(carried.output()), context.voidPromise());
        }
        context.fireChannelActive();
        if (carried.input().length > 0) {
            context.fireChannelRead(Unpooled.wrappedBuffer(carried.input()));
            context.fireChannelReadComplete();
        }
        if (carried.hungUpFrom() != null) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
        context.pipeline().remove(this);
    }
}
