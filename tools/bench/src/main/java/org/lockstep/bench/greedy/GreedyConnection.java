package org.lockstep.bench.greedy;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.lockstep.bench.client.Handshake;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** A session that keeps so many requests in flight. One thread sends; one of its own counts the answers and discards them. */
final class GreedyConnection implements Closeable {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int ERROR_AT = 12;
    private static final int HEADER_BYTES = 16;
    private static final int EVENT_XID = -1;
    private static final int PATIENCE_SECONDS = 60;

    private final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES).flip();
    private final SocketChannel socket;
    private final Semaphore room;
    private final int depth;
    private final Tally tally;

    /** Opens a session. Nothing more is read before {@link #reading}. */
    GreedyConnection(InetSocketAddress server, int depth, Tally tally) throws IOException {
        this.depth = depth;
        this.tally = tally;
        room = new Semaphore(depth);
        socket = SocketChannel.open(server);
        try {
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.write(ByteBuffer.wrap(Handshake.request()));
            skip(need(Integer.BYTES).getInt());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    GreedyConnection reading() {
        new Thread(this::discard, "greedy-answers").start();
        return this;
    }

    void send(List<ByteBuffer> frames) throws IOException {
        for (ByteBuffer frame : frames) {
            awaitRoom(1);
            socket.write(frame.duplicate());
            tally.offered().increment();
        }
    }

    /** Sends, and returns when everything is answered or the connection has ended. */
    void complete(List<ByteBuffer> frames) throws IOException {
        send(frames);
        awaitRoom(depth);
        room.release(depth);
    }

    private void awaitRoom(int requests) throws IOException {
        try {
            if (!room.tryAcquire(requests, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("no answer in " + PATIENCE_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private void discard() {
        try (socket) {
            while (true) {
                discardFrame();
            }
        } catch (IOException ended) {
            room.release(depth); // the sender finds the socket closed
        }
    }

    private void discardFrame() throws IOException {
        int length = need(Integer.BYTES).getInt();
        int at = need(Math.min(length, HEADER_BYTES + Integer.BYTES)).position();
        boolean isEvent = in.getInt(at) == EVENT_XID;
        // A multi tells of its failure in its first result.
        boolean failed = in.getInt(at + ERROR_AT) != ErrorCode.OK
                || length > HEADER_BYTES && in.getInt(at + HEADER_BYTES) == OpCode.ERROR;
        skip(length);
        if (!isEvent) {
            (failed ? tally.refused() : tally.served()).increment();
            room.release();
        }
    }

    private void skip(int bytes) throws IOException {
        for (int rest = bytes; rest > 0; ) {
            int step = Math.min(rest, need(1).remaining());
            in.position(in.position() + step);
            rest -= step;
        }
    }

    private ByteBuffer need(int bytes) throws IOException {
        while (in.remaining() < bytes) {
            if (socket.read(in.compact()) < 0) {
                throw new EOFException("closed by the server");
            }
            in.flip();
        }
        return in;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
