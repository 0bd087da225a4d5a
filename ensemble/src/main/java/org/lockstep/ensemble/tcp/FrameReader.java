package org.lockstep.ensemble.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.zip.CRC32C;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cuts a stream into checked frames. What is no frame ends the connection; what comes after its end is dropped. */
abstract class FrameReader extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(FrameReader.class);

    private final int frameBytesMax;
    private final CRC32C crc = new CRC32C();
    private boolean heard = true;
    private long heardAt;
    /** How much of the incomplete frame was there at the last {@link #isAtSameFrame}; 0 once it is whole. */
    private int seenBytes;
    private int searchedBytes;

    FrameReader(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    /** One frame, from its type on. The buffer is the reader's and changes when this returns. */
    abstract void onFrame(int type, ByteBuffer frame) throws MalformedMessageException;

    /** Ends the connection for this reason; from now on {@link #isOver}. */
    abstract void end(String why);

    /** Whether nothing more is taken from this connection. */
    abstract boolean isOver();

    /** The connection is gone. */
    abstract void onInactive();

    /** Ends the connection because what it delivers is damaged, or incomplete. */
    void endBroken(String why) {
        end(why);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) throws Exception {
        heard = true;
        super.channelRead(ctx, bytes);
    }

    /** For how long no byte has come. Called often; {@code sleptNanos} is what this process missed itself. */
    final long silentNanos(long nowNanos, long sleptNanos) {
        heardAt = heard ? nowNanos : heardAt + sleptNanos;
        heard = false;
        return nowNanos - heardAt;
    }

    /** Ends a bulk stream that is silent. One that pauses between two frames may be waiting for a slow disk. */
    final void checkStream(long silentNanos, long silenceNanos, boolean expectsFrame) {
        boolean isDue = expectsFrame || actualReadableBytes() > 0;
        long limitNanos = silenceNanos * (isDue ? BulkStream.FRAME_SILENCES : BulkStream.IDLE_SILENCES);
        if (silentNanos > limitNanos) {
            endBroken((isDue ? "a frame is incomplete, and " : "") + "nothing was received for " + limitNanos / 1_000_000 + " ms");
        }
    }

    /** Whether a frame that was incomplete at the last call still is. */
    final boolean isAtSameFrame() {
        boolean same = seenBytes > 0;
        searchedBytes = same ? seenBytes : 0;
        seenBytes = actualReadableBytes();
        return same;
    }

    /** Whether {@code frame} has come as a part of the incomplete one, between the last two calls of {@link #isAtSameFrame}. */
    final boolean hasSwallowed(ByteBuf frame) {
        ByteBuf in = internalBuffer();
        int skipped = Math.max(0, searchedBytes - frame.readableBytes());
        boolean found = ByteBufUtil.indexOf(frame, in.slice(in.readerIndex() + skipped, seenBytes - skipped)) >= 0;
        frame.release();
        return found;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        try {
            while (!isOver() && in.readableBytes() >= Frames.HEADER_BYTES) {
                int start = in.readerIndex();
                int length = in.getInt(start);
                if (length < 1 || length > frameBytesMax) {
                    throw new MalformedMessageException("a frame must have 1 to " + frameBytesMax + " bytes, not " + length);
                }
                if (in.readableBytes() < Frames.HEADER_BYTES + length) {
                    return;
                }
                seenBytes = 0;
                ByteBuffer frame = in.internalNioBuffer(start + Frames.HEADER_BYTES, length);
                in.skipBytes(Frames.HEADER_BYTES + length);
                check(frame, in.getInt(start + Integer.BYTES));
                onFrame(frame.get(frame.position()) & 0xff, frame);
            }
        } catch (MalformedMessageException e) {
            endBroken("it sent a malformed message: " + e.getMessage());
        }
        if (isOver()) {
            in.skipBytes(in.readableBytes());
        }
    }

    private void check(ByteBuffer frame, int expected) throws MalformedMessageException {
        frame.mark();
        crc.reset();
        crc.update(frame);
        frame.reset();
        if ((int) crc.getValue() != expected) {
            throw new MalformedMessageException("the checksum of a frame of " + frame.remaining() + " bytes is wrong");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        onInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() instanceof IOException tls ? tls : thrown;
        if (cause instanceof Error) { // what was under way may be half done, and is not this connection's alone
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, cause);
        }
        if (isOver()) {
            return;
        }
        if (!(cause instanceof IOException)) {
            LOG.error("Error while handling a message from another server", cause);
        }
        end(cause instanceof ClosedChannelException ? "it was closed by the peer" : Sockets.reason(cause));
    }
}
