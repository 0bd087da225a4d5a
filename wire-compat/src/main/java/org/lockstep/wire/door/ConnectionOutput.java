package org.lockstep.wire.door;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.JuteWriter;

/**
 * The output of a {@link ClientConnection}, which documents the operations. Frames are gathered in one buffer, so a
 * burst of replies costs one system call. While output is held, they are gathered but not sent. Runs on the main event
 * loop.
 *
 * <p>While the socket is congested, a flush is put off and the buffer keeps filling. Otherwise each small frame for a
 * client that does not read would keep a buffer of its own.
 */
@NullMarked
final class ConnectionOutput {
    private static final int INITIAL_BYTES = 2048;
    /** Small, because one write can cause an event for every connection. */
    private static final int INITIAL_EVENT_BYTES = 128;
    /** A socket is congested if its pending buffers take this much. */
    private static final int CONGESTED_BYTES = 8 * 1024;
    /** A congested socket gets buffers of this size, which is that of a full TLS record. */
    private static final int CHUNK_BYTES = 16 * 1024;
    /** This much goes to the socket even within a burst, so that its water marks notice a client that does not read. */
    private static final int GATHERED_BYTES_MAX = 256 * 1024;

    private static final int LAST_FLUSH_MILLIS_MAX = 5_000;

    private static final int REPLY_HEADER_BYTES = 16;

    private final ChannelHandlerContext context;
    private final ConnectionStats stats;
    private final Runnable onHeldFull;
    private final FramesInDoubt inDoubt = new FramesInDoubt();
    private @Nullable ByteBuf gathered;
    private boolean held;
    private boolean awaitsDrain;
    private boolean aborted;
    private long flushedBytes;
    private boolean halfClosed;

    /** @param onHeldFull called while too much output is held */
    ConnectionOutput(ChannelHandlerContext context, ConnectionStats stats, Runnable onHeldFull) {
        this.context = context;
        this.stats = stats;
        this.onHeldFull = onHeldFull;
    }

    long pendingBytes() {
        return socketBytes() + (gathered == null ? 0 : gathered.readableBytes());
    }

    long memoryBytes() {
        return aborted ? 0 : socketBytes() + (gathered == null ? 0 : BufferSizes.of(gathered));
    }

    /** The memory of the buffers that wait for the socket. */
    private long socketBytes() {
        ChannelOutboundBuffer sending = context.channel().unsafe().outboundBuffer();
        return sending == null ? 0 : sending.totalPendingWriteBytes();
    }

    long unsentBytes() {
        ChannelOutboundBuffer sending = context.channel().unsafe().outboundBuffer();
        return sending == null ? 0 : sending.totalPendingWriteBytes() - sending.currentProgress();
    }

    long totalBytes() {
        return flushedBytes + (gathered == null ? 0 : gathered.readableBytes());
    }

    long writtenBytes() {
        return totalBytes() - pendingBytes();
    }

    // ---- frames

    /** Returns the buffer, with room for this many more bytes. */
    ByteBuf reserve(int bytes) {
        return reserve(bytes, INITIAL_BYTES);
    }

    private ByteBuf reserve(int bytes, int initialBytes) {
        int limit = awaitsDrain && !held ? CHUNK_BYTES : GATHERED_BYTES_MAX;
        if (gathered != null && gathered.readableBytes() + bytes > limit) {
            if (held) {
                onHeldFull.run();
            } else {
                flushNow();
            }
        }
        if (gathered == null) {
            gathered = context.alloc().directBuffer(Math.max(initialBytes, bytes));
        }
        if (gathered.writableBytes() < bytes && gathered.capacity() < INITIAL_BYTES) {
            gathered.capacity(INITIAL_BYTES); // doubling would reallocate for nearly each of the first events
        }
        return gathered.ensureWritable(bytes);
    }

    /** Appends an event's frame, which has its length prefix. */
    void event(JuteWriter frame) {
        reserve(frame.length(), held ? INITIAL_BYTES : INITIAL_EVENT_BYTES)
                .writeBytes(frame.array(), 0, frame.length());
        stats.sentCount++;
    }

    void reply(int xid, long zxid, int error, @Nullable JuteWriter body) {
        int bodyBytes = body == null ? 0 : body.length();
        ByteBuf out = beginReply(xid, zxid, error, bodyBytes, bodyBytes);
        if (body != null) {
            out.writeBytes(body.array(), 0, bodyBytes);
        }
    }

    /** Leaves it to the socket's thread to copy {@code data}. Output must not be held. */
    void replySpliced(int xid, long zxid, JuteWriter body, int offset, byte[] data) {
        int bodyBytes = body.length() + data.length;
        ByteBuf head = beginReply(xid, zxid, 0, bodyBytes, offset).writeBytes(body.array(), 0, offset);
        gathered = null;
        ByteBuf tail = Unpooled.copiedBuffer(body.array(), offset, body.length() - offset);
        send(Unpooled.wrappedBuffer(head, Unpooled.wrappedBuffer(data), tail).asReadOnly());
    }

    void replyCopied(int xid, long zxid, JuteWriter body, int offset, byte[] data) {
        int bodyBytes = body.length() + data.length;
        beginReply(xid, zxid, 0, bodyBytes, bodyBytes)
                .writeBytes(body.array(), 0, offset)
                .writeBytes(data)
                .writeBytes(body.array(), offset, body.length() - offset);
    }

    /** @param gatheredBytes how much of the body the caller will write to the returned buffer */
    private ByteBuf beginReply(int xid, long zxid, int error, int bodyBytes, int gatheredBytes) {
        ByteBuf out = reserve(Integer.BYTES + REPLY_HEADER_BYTES + gatheredBytes);
        stats.lastReplyBytes = REPLY_HEADER_BYTES + bodyBytes;
        stats.sentCount++;
        return out.writeInt(REPLY_HEADER_BYTES + bodyBytes)
                .writeInt(xid)
                .writeLong(zxid)
                .writeInt(error);
    }

    void flush() {
        if (gathered == null || held) {
            return;
        }
        if (gathered.readableBytes() >= CHUNK_BYTES || socketBytes() < CONGESTED_BYTES) {
            flushNow();
        } else if (!awaitsDrain) {
            awaitsDrain = true;
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(this::onDrained);
        }
    }

    private void onDrained(Future<?> written) {
        awaitsDrain = false;
        if (written.isSuccess()) {
            flushNow();
        }
    }

    /** Flushes even if the socket is congested. */
    void flushNow() {
        if (gathered != null && !held && gathered.isReadable()) {
            ByteBuf out = gathered;
            gathered = null;
            send(out);
        }
    }

    private void send(ByteBuf bytes) {
        flushedBytes += bytes.readableBytes();
        context.writeAndFlush(bytes, context.voidPromise());
    }

    // ---- held output

    void hold() {
        flushNow();
        held = true;
    }

    void release() {
        held = false;
        flush();
    }

    boolean isHeld() {
        return held;
    }

    /** Puts the last {@code bytes} in doubt, and returns a number for {@link #settle}. With 0 it only sets a mark. */
    int doubtLast(int bytes) {
        return inDoubt.add(gathered == null || bytes == 0 ? reserve(0) : gathered, bytes);
    }

    void settle(int number, boolean stays) {
        inDoubt.settle(requireNonNull(gathered), number, stays);
    }

    /** Returns whether output is held, and there is room for more. */
    boolean sendSettled() {
        if (!held || gathered == null) {
            return false;
        }
        int bytes = inDoubt.settledBytes(gathered);
        if (bytes > 0) {
            // Tiny buffers would fill the heap with their objects before they reach the limit on direct memory.
            ByteBuf out = context.alloc().directBuffer(Math.max(INITIAL_BYTES, bytes));
            inDoubt.cut(gathered, bytes, out);
            send(out);
        }
        return gathered != null && gathered.readableBytes() < GATHERED_BYTES_MAX; // sending may close the connection
    }

    boolean isSentUpTo(int mark) {
        return inDoubt.isAtStart(requireNonNull(gathered), mark);
    }

    void sendAhead(JuteWriter bytes) {
        send(context.alloc().directBuffer(bytes.length()).writeBytes(bytes.array(), 0, bytes.length()));
    }

    // ---- closing

    /** Drops what has been gathered. */
    void discard() {
        if (gathered != null) {
            gathered.release();
            gathered = null;
        }
    }

    void close() {
        if (awaitsDrain) {
            flushNow(); // the socket may only have been waiting for its I/O thread
        }
        discard();
        context.close();
    }

    /** Bypasses the TLS handler, which would keep the pending output for seconds while it tries to send its alert. */
    void abort() {
        aborted = true;
        discard();
        requireNonNullElse(context.pipeline().firstContext(), context).close();
    }

    void closeAfterFlush() {
        held = false;
        ByteBuf out = gathered;
        if (out == null || !out.isReadable()) {
            discard();
            context.close();
            return;
        }
        gathered = null;
        ChannelFuture sent = context.writeAndFlush(out).addListener(ChannelFutureListener.CLOSE);
        if (!sent.isDone()) {
            closeIn(LAST_FLUSH_MILLIS_MAX);
        }
    }

    /** Sends the end of the stream after what has been flushed, and waits this long for the client's. */
    void closeGracefully(int lingerMillis) {
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (sent.isSuccess() && context.channel() instanceof DuplexChannel socket) {
                halfClosed = true;
                socket.shutdownOutput();
                closeIn(lingerMillis);
            } else {
                context.close();
            }
        });
    }

    boolean isHalfClosed() {
        return halfClosed;
    }

    private void closeIn(int millis) {
        context.executor().schedule(() -> context.close(), millis, TimeUnit.MILLISECONDS);
    }

    /** Removes and returns what has been flushed, but not written to the socket. Runs on the socket's thread. */
    byte[] takeUnsent() {
        ChannelOutboundBuffer sending = context.channel().unsafe().outboundBuffer();
        JuteWriter unsent = new JuteWriter(0);
        if (sending != null) {
            sending.addFlush();
            while (sending.current() instanceof ByteBuf buffer) {
                FrameQueue.copy(buffer, unsent);
                sending.remove();
            }
        }
        return unsent.toByteArray();
    }
}
