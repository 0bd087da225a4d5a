package org.lockstep.wire.door;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Drops what follows a four-letter word on a TLS connection. A client that closes its sending side sends close_notify,
 * after which a TLS engine would no longer encrypt the answer.
 *
 * <p>Stands in front of the TLS handler and gives it one record at a time, until the {@link #observer} behind that
 * handler has seen the first four bytes. If they are no word, the gate leaves the pipeline.
 */
@NullMarked
final class FirstRecordGate extends ByteToMessageDecoder {
    private static final int HEADER_BYTES = 5;
    private static final int LENGTH_OFFSET = 3;

    private int firstBytes;
    private int firstByteCount;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (firstByteCount == Integer.BYTES) {
            if (FourLetters.text(firstBytes) == null) {
                context.pipeline().remove(this);
            } else {
                in.skipBytes(in.readableBytes());
            }
        } else if (in.readableBytes() >= HEADER_BYTES) {
            int length = HEADER_BYTES + in.getUnsignedShort(in.readerIndex() + LENGTH_OFFSET);
            if (in.readableBytes() >= length) {
                out.add(in.readRetainedSlice(length));
            }
        }
    }

    /** The handler that belongs right behind the TLS handler. */
    ChannelHandler observer() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                ByteBuf plain = (ByteBuf) message;
                for (int at = plain.readerIndex(); at < plain.writerIndex() && firstByteCount < Integer.BYTES; at++) {
                    firstBytes = firstBytes << Byte.SIZE | plain.getUnsignedByte(at);
                    firstByteCount++;
                }
                context.fireChannelRead(plain);
                if (firstByteCount == Integer.BYTES && !context.isRemoved()) {
                    context.pipeline().remove(this);
                }
            }
        };
    }
}
