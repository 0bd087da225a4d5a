package org.lockstep.ensemble.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the one hello that comes first on a connection, and never more than a few hundred bytes of what is none. Whoever takes
 * the connection over removes this handler; bytes behind the hello go to the next one.
 */
abstract class HelloReader extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(HelloReader.class);

    private final long timeoutMillis;
    private ScheduledFuture<?> timeout;
    private boolean over;

    HelloReader(long timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    /** A hello has come: the other end's, or its answer. */
    abstract void onHello(Channel channel, Hello hello);

    /** The other end is no server of this protocol and version, or its hello is damaged. The connection is open still. */
    abstract void onBad(Channel channel, Refusal refusal, String what);

    /** The connection ended before a hello came. */
    abstract void onLost(String why);

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        timeout = ctx.executor().schedule(() -> {
            if (end()) {
                ctx.close();
                onLost("no answer within " + timeoutMillis + " ms");
            }
        }, timeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        end();
    }

    /** False when it was over before. */
    final boolean end() {
        boolean first = !over;
        over = true;
        if (timeout != null) {
            timeout.cancel(false);
        }
        return first;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (over) {
            // Nothing may follow a hello before its answer.
            in.skipBytes(in.readableBytes());
            ctx.close();
            return;
        }
        int start = in.readerIndex();
        for (int i = 0; i < Math.min(Long.BYTES, in.readableBytes()); i++) {
            if (in.getByte(start + i) != (byte) (Hello.MAGIC >>> 56 - 8 * i)) {
                bad(ctx, in, Stranger.proves(in) ? Refusal.NO_PROOFS : Refusal.MALFORMED, Stranger.describe(in));
                return;
            }
        }
        if (in.readableBytes() < Hello.PREFIX_BYTES) {
            return;
        }
        int rest = in.getUnsignedShort(start + Hello.PREFIX_BYTES - Short.BYTES);
        int version = in.getUnsignedShort(start + Long.BYTES);
        if (rest > Hello.REST_BYTES_MAX) {
            bad(ctx, in, Refusal.OTHER_VERSION, Hello.mismatch(version, version) + ", in a hello of " + rest + " bytes");
        } else if (in.readableBytes() >= Hello.PREFIX_BYTES + rest) {
            byte[] whole = new byte[Hello.PREFIX_BYTES + rest];
            in.readBytes(whole);
            decode(ctx, in, whole, version);
        }
    }

    private void decode(ChannelHandlerContext ctx, ByteBuf in, byte[] whole, int version) {
        try {
            Hello hello = Hello.decode(whole);
            if (end()) {
                onHello(ctx.channel(), hello);
            }
        } catch (MalformedMessageException e) {
            boolean otherVersion = !Hello.isKnown(version);
            bad(ctx, in, otherVersion ? Refusal.OTHER_VERSION : Refusal.MALFORMED,
                    otherVersion ? Hello.mismatch(version, version) : e.getMessage());
        }
    }

    private void bad(ChannelHandlerContext ctx, ByteBuf in, Refusal refusal, String what) {
        in.skipBytes(in.readableBytes());
        if (end()) {
            onBad(ctx.channel(), refusal, what);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        if (end()) {
            onLost("the connection was closed before an answer arrived");
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent shaken && !shaken.isSuccess() && ctx.channel().isActive()) {
            unproven(ctx, shaken.cause());
        } else {
            super.userEventTriggered(ctx, event);
        }
    }

    private void unproven(ChannelHandlerContext ctx, Throwable cause) {
        if (end()) {
            onBad(ctx.channel(), Refusal.UNPROVEN, cause instanceof UnprovenException ? cause.getMessage()
                    : cause instanceof NotSslRecordException ? "it does not speak TLS" : "TLS handshake failed: "
                            + cause.getMessage());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        if (thrown instanceof DecoderException && thrown.getCause() instanceof IOException cause) {
            unproven(ctx, cause); // what guards the connection says so: nothing here decodes and throws that
            return;
        }
        if (thrown instanceof UnprovenException) {
            unproven(ctx, thrown);
            return;
        }
        ctx.close();
        if (!(thrown instanceof IOException || thrown instanceof NotYetConnectedException)) {
            LOG.error("Error during a handshake with another server", thrown);
        }
        if (end()) {
            onLost(Sockets.reason(thrown));
        }
    }

    /** Says no, and closes when that is sent. */
    static void refuse(Channel channel, Refusal refusal, String text) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(Hello.refused(refusal, text).encode()))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
