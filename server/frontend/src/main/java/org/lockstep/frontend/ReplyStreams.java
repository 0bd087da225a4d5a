package org.lockstep.frontend;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.state.Turn;
import org.lockstep.state.requests.StreamedReply;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.Refusal;

/**
 * Sends {@linkplain StreamedReply streamed replies}, one chunk per time slice and no faster than their clients read.
 * The oldest reply that can go on gets the slice, except that sliced reads rotate. A connection's later output is held
 * until its reply is complete.
 */
@NullMarked
final class ReplyStreams implements BackgroundTasks.Task {
    /** Each open listing slows down the writes to its znode, so further reads wait. */
    static final int OPEN_MAX = 64;

    /** A read cannot wait if its connection has a later write in flight, so the limit is then this much higher. */
    private static final int FACTOR_BEFORE_WRITES = 4;

    /**
     * Sliced reads with requests of this size run one after the other. They share one thread anyway, and side by side
     * each would be open for longer, and keep more old versions.
     */
    private static final int HUGE_REQUEST_BYTES = 512 << 10;

    /** After this long a huge read begins anyway, because ClickHouse waits only ten seconds. */
    private static final long HUGE_WAIT_NANOS = 6_000_000_000L;

    private static final int CHUNK_BYTES = 256 << 10;
    /** What the buffers of a stream take while its client does not read. */
    private static final int STALLED_BYTES = 4 * CHUNK_BYTES;

    private static final int HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES;

    private final BackgroundTasks tasks;
    private final FrontendClock clock;
    private final List<Stream> streams = new ArrayList<>();
    /** Any client can send many large multiReads in ZooKeeper's form, so they must not keep other replies waiting. */
    private final Pool multiReads;

    private final Pool others = new Pool(OPEN_MAX);
    private final JuteWriter chunk = new JuteWriter();

    /** @param outputBytesMax the limit on all clients' unsent output, of which multiReads get a quarter */
    ReplyStreams(BackgroundTasks tasks, FrontendClock clock, long outputBytesMax) {
        this.tasks = tasks;
        this.clock = clock;
        this.multiReads = new Pool((int) Math.max(2, Math.min(OPEN_MAX, outputBytesMax / 4 / STALLED_BYTES)));
    }

    private Pool poolOf(Request read) {
        return read.plan != null && KeeperClients.opcodeOf(read) == OpCode.MULTI_READ ? multiReads : others;
    }

    /** Takes over {@code reply}. If it returns false, the read is to be repeated when the connection is resumed. */
    boolean send(Request read, long zxid, StreamedReply reply) {
        Connection connection = read.connection;
        Pool pool = poolOf(read);
        if (pool.open >= pool.openMax && connection.queue.writesInFlight() == 0) {
            reply.close();
            pool.waiting.add(connection);
            return false;
        }
        if (pool.open >= FACTOR_BEFORE_WRITES * pool.openMax) {
            reply.close();
            read.close(Refusal.UNREAD_OUTPUT, "too many large responses are being sent");
            return false;
        }
        pool.waiting.remove(connection);
        pool.open++;
        streams.add(new Stream(read, zxid, reply, pool));
        clock.requestTick();
        connection.channel.stats().lastReplyBytes = 0; // the stream counts its size once that is known
        wake();
        return true;
    }

    /** To be asked before a sliced read is opened. If it must wait, its connection will be resumed. */
    boolean waitsForHugeRead(Request read) {
        Pool pool = poolOf(read);
        boolean waits = read.length() >= HUGE_REQUEST_BYTES
                && read.connection.queue.writesInFlight() == 0
                && clock.exactNanos() - read.receivedNanos() < HUGE_WAIT_NANOS
                && streams.stream()
                        .anyMatch(stream -> stream.pool == pool && stream.requestBytes >= HUGE_REQUEST_BYTES);
        if (waits) {
            pool.waiting.add(read.connection);
        }
        return waits;
    }

    private void wake() {
        tasks.add(this);
    }

    @Override
    public boolean runFor(Turn turn) {
        Stream stream = firstReady();
        if (stream == null) {
            return true;
        }
        try {
            if (stream.advance(turn)) {
                remove(stream); // first, so that the waiting reads go ahead of this connection's next one
                stream.connection.releaseStream(stream.mark);
            } else if (stream.reply.isSlicedRead() && streams.remove(stream)) {
                streams.add(stream); // it can take seconds, which the others should not wait for
            }
        } catch (RuntimeException e) {
            remove(stream);
            stream.connection.channel.closeAfterError(e);
        }
        return false;
    }

    private @Nullable Stream firstReady() {
        return streams.stream().filter(Stream::isReady).findFirst().orElse(null);
    }

    private void remove(Stream stream) {
        stream.reply.close();
        if (streams.remove(stream)) {
            stream.pool.open--;
            stream.connection.channel.countKeptRequest(-stream.requestBytes);
        }
        stream.pool.resumeWaiting();
    }

    /** Closes the connections whose reply cannot be finished. */
    void tick() {
        if (streams.isEmpty() && multiReads.waiting.isEmpty() && others.waiting.isEmpty()) {
            return;
        }
        clock.requestTick();
        for (Stream stream : List.copyOf(streams)) {
            stream.closeIfStuck(clock.nowMillis());
        }
        multiReads.resumeWaiting();
        others.resumeWaiting();
        if (firstReady() != null) {
            wake();
        }
    }

    void closed(Connection connection) {
        multiReads.waiting.remove(connection);
        others.waiting.remove(connection);
        for (Stream stream : List.copyOf(streams)) {
            if (stream.connection == connection) {
                remove(stream);
            }
        }
    }

    /** The open replies of one kind, and the connections that wait for one of them to end. */
    private static final class Pool {
        private final int openMax;
        private final Set<Connection> waiting = new LinkedHashSet<>();
        private int open;

        Pool(int openMax) {
            this.openMax = openMax;
        }

        void resumeWaiting() {
            Iterator<Connection> next = waiting.iterator();
            for (int free = openMax - open; free > 0 && next.hasNext(); free--) {
                next.next().resumeLater();
                next.remove();
            }
        }
    }

    private final class Stream {
        private final Pool pool;
        private final Connection connection;
        private final int xid;
        private final RequestType type;
        private final long zxid;
        private final StreamedReply reply;
        /** The size of the request, if the reply needs it until the end. */
        private final int requestBytes;

        private final int mark;
        private boolean measured;
        private boolean headerSent;
        private long writableMillis = clock.nowMillis();

        Stream(Request read, long zxid, StreamedReply reply, Pool pool) {
            this.pool = pool;
            this.connection = read.connection;
            this.xid = read.xid();
            this.type = read.type();
            this.zxid = zxid;
            this.reply = reply;
            this.requestBytes = reply.isSlicedRead() ? read.length() : 0;
            this.mark = connection.holdForStream(ReplyStreams.this::wake);
            connection.channel.countKeptRequest(requestBytes);
        }

        boolean isReady() {
            return connection.isOpen()
                    && !reply.isClosed()
                    && (!measured || connection.channel.isWritable() && connection.channel.isSentUpTo(mark));
        }

        /** Returns true when the whole frame has been handed to the socket. */
        boolean advance(Turn turn) {
            if (!measured) {
                measured = reply.measure(turn);
                return false;
            }
            chunk.reset();
            boolean done = !headerSent && !writeHeader() || reply.write(chunk, CHUNK_BYTES, turn);
            writableMillis = clock.nowMillis();
            connection.channel.sendAhead(chunk);
            return done;
        }

        /** Returns whether a body follows. */
        private boolean writeHeader() {
            headerSent = true;
            boolean fits = HEADER_BYTES + reply.length() <= Integer.MAX_VALUE;
            if (!fits) {
                connection.logRefusal(
                        Refusal.ANSWER_SIZE,
                        type,
                        "the response exceeds the protocol's limit of 2 GiB; read fewer znodes at once"
                                + " (in ClickHouse, lower max_block_size)");
            }
            String refusal = reply.refusal();
            if (refusal != null) {
                connection.logRefusal(Refusal.ANSWER_SIZE, type, refusal);
            }
            if (reply.hasRefusedWatch()) {
                connection.logRefusal(Refusal.WATCHES, type, ReadStage.NO_ROOM_FOR_WATCHES);
            }
            int error = fits ? reply.error() : ErrorCode.MARSHALLING_ERROR;
            int frameBytes = HEADER_BYTES + (error == ErrorCode.OK ? (int) reply.length() : 0);
            chunk.writeInt(frameBytes).writeInt(xid).writeLong(zxid).writeInt(error);
            connection.countStreamed(frameBytes);
            return error == ErrorCode.OK;
        }

        void closeIfStuck(long nowMillis) {
            if (reply.isClosed()) {
                connection.close(
                        Refusal.UNREAD_OUTPUT,
                        "large responses have reached their memory limit, and its own held the most; raise the heap,"
                                + " or read less at once (in ClickHouse, lower max_block_size)");
            } else if (connection.channel.isWritable()) {
                writableMillis = nowMillis;
            } else if (nowMillis - writableMillis > connection.session().timeoutMillis()) {
                connection.close(Refusal.UNREAD_OUTPUT, "it has not read its large response for a session timeout");
            }
        }
    }
}
