package org.lockstep.server.sasl;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.lockstep.ensemble.tcp.UnprovenException;
import org.lockstep.wire.ClientText;

/**
 * One end of the conversation in which a server proves to another one who it is, before anything else is said on their connection.
 * A word is a kind (1 byte), a length (4) and its content. On the event loop; tokens are made and checked where waiting is allowed.
 */
abstract class ProofTalk extends ChannelDuplexHandler {
    /** The mechanism's name; comes first. */
    static final int MECHANISM = 1;
    static final int TOKEN = 2;
    /** The last token, which may be empty: the dialer is believed. */
    static final int PROVEN = 3;
    static final int REFUSED = 4;

    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    /** Kerberos may put long lists of groups into a token. */
    private static final int READ_BYTES_MAX = 128 << 10;

    private final Executor helpers;
    private final ByteBuf read = Unpooled.buffer();
    private boolean thinking;
    private boolean over;

    /** @param helpers where tokens are made and checked */
    ProofTalk(Executor helpers) {
        this.helpers = helpers;
    }

    /** False as long as what has come is not enough to tell that words follow. */
    abstract boolean isBegun(ChannelHandlerContext ctx, ByteBuf in);

    abstract void onWord(ChannelHandlerContext ctx, int kind, byte[] content);

    /** It failed, and the connection is about to be closed. */
    abstract void onFailure(ChannelHandlerContext ctx);

    /** What is wrong with an other end that says something else. */
    abstract String stranger();

    @Override
    public final void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean fits = read.readableBytes() + bytes.readableBytes() <= READ_BYTES_MAX;
        if (fits && !over) {
            read.writeBytes(bytes);
        }
        bytes.release();
        if (!fits) {
            fail(ctx, stranger());
        }
        readWords(ctx);
    }

    private void readWords(ChannelHandlerContext ctx) {
        while (!over && !thinking && isBegun(ctx, read) && read.readableBytes() >= HEAD_BYTES) {
            int kind = read.getByte(read.readerIndex());
            int length = read.getInt(read.readerIndex() + 1);
            if (kind < MECHANISM || kind > REFUSED || length < 0 || length > READ_BYTES_MAX - HEAD_BYTES) {
                fail(ctx, stranger());
                return;
            }
            if (read.readableBytes() < HEAD_BYTES + length) {
                return;
            }
            byte[] content = new byte[length];
            read.skipBytes(HEAD_BYTES).readBytes(content);
            onWord(ctx, kind, content);
        }
    }

    static void say(ChannelHandlerContext ctx, int kind, byte[] content) {
        ctx.writeAndFlush(Unpooled.buffer(HEAD_BYTES + content.length).writeByte(kind).writeInt(content.length).writeBytes(content));
    }

    /** Has {@code work} done where it may wait, and then, back on the event loop, {@code next}. Nothing more is heard meanwhile. */
    final <T> void think(ChannelHandlerContext ctx, Callable<T> work, Consumer<T> next) {
        thinking = true;
        helpers.execute(() -> {
            if (!ctx.channel().isActive()) {
                return;
            }
            Runnable outcome;
            try {
                T result = work.call();
                outcome = () -> next.accept(result);
            } catch (Exception e) { // the mechanisms of the JDK meet strange tokens with more than they declare
                Throwable cause = e.getCause() == null ? e : e.getCause();
                outcome = () -> fail(ctx, "SASL authentication failed: " + ClientText.shown(cause.getMessage()));
            }
            Runnable then = outcome;
            ctx.executor().execute(() -> {
                thinking = false;
                if (!over && ctx.channel().isActive()) {
                    then.run();
                    readWords(ctx);
                }
            });
        });
    }

    /** @param why as {@link UnprovenException} has it */
    final void fail(ChannelHandlerContext ctx, String why) {
        if (!over) {
            over = true;
            read.clear();
            onFailure(ctx);
            ctx.fireExceptionCaught(new UnprovenException(why));
        }
    }

    /** Leaves the connection to the others; they get what is not read yet. */
    final void end(ChannelHandlerContext ctx) {
        over = true;
        ctx.pipeline().remove(this);
        if (read.isReadable()) {
            ctx.fireChannelRead(read);
            ctx.fireChannelReadComplete();
        }
    }
}
