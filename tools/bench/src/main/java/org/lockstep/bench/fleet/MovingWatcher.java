package org.lockstep.bench.fleet;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * A client that restores its watches on each connection, with the timing of ZooKeeper's Java client. It pings, gives
 * up on a silent server, and tries the next within a second. Real clients would need gigabytes for 10 million watches.
 */
@NullMarked
final class MovingWatcher {
    private static final int SESSION_MILLIS = 30_000;
    private static final long SESSION_NANOS = TimeUnit.MILLISECONDS.toNanos(SESSION_MILLIS);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int INPUT_BYTES = 16 * 1024;
    private static final int SUFFIX_DIGITS = 4;
    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;
    private static final int SESSION_AT = 8;
    private static final int PASSWORD_AT = 20;
    private static final int ERROR_AT = 12;

    /** The {@code setWatches} requests of a client that has seen this zxid. */
    record Restore(ByteBuffer frames, int requests, long zxid) {}

    private enum State {
        DISCONNECTED,
        CONNECTING,
        CONNECTED,
        EXPIRED
    }

    private final Selector selector;
    private final List<InetSocketAddress> servers;
    private final Restore restore;
    private final ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES);
    private final byte[] password = new byte[16];
    private final BitSet firedWatches = new BitSet();
    private ByteBuffer output = ByteBuffer.allocate(0);
    private @Nullable SocketChannel channel;
    private State state = State.DISCONNECTED;
    private long sessionId;
    private int acceptedRequests;
    private int disconnects;
    /** When to connect, or to give up on the connection. */
    private long deadlineNanos = System.nanoTime();

    private long sentNanos;

    MovingWatcher(Selector selector, List<InetSocketAddress> servers, Restore restore) {
        this.selector = selector;
        this.servers = servers;
        this.restore = restore;
    }

    /** How the path of the watch with this number must end. */
    static String suffix(int number) {
        return String.format(Locale.ROOT, "%0" + SUFFIX_DIGITS + "d", number);
    }

    boolean isWatching() {
        return acceptedRequests == restore.requests();
    }

    boolean isAtFirstServer() {
        return disconnects % servers.size() == 0;
    }

    boolean isExpired() {
        return state == State.EXPIRED;
    }

    int disconnects() {
        return disconnects;
    }

    /** How many different watches have fired. */
    int fired() {
        return firedWatches.cardinality();
    }

    void checkTimers(long nowNanos) throws IOException {
        boolean isDue = nowNanos - deadlineNanos >= 0;
        if (channel == null) {
            if (isDue && !isExpired()) {
                connect(nowNanos);
            }
        } else if (isDue) {
            disconnect();
        } else if (state == State.CONNECTED && !output.hasRemaining() && nowNanos - sentNanos > SESSION_NANOS / 3) {
            output = bytes(FrameSocket.newFrame().writeInt(PING_XID).writeInt(OpCode.PING));
            channel.keyFor(selector).interestOpsOr(SelectionKey.OP_WRITE);
        }
    }

    private void connect(long nowNanos) throws IOException {
        state = State.CONNECTING;
        deadlineNanos = nowNanos + SESSION_NANOS / servers.size();
        input.clear();
        output = bytes(FrameSocket.handshake(restore.zxid(), SESSION_MILLIS, sessionId, password));
        channel = SocketChannel.open().setOption(StandardSocketOptions.TCP_NODELAY, true);
        try {
            channel.configureBlocking(false);
            boolean isConnected = channel.connect(servers.get(disconnects % servers.size()));
            channel.register(selector, isConnected ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT, this);
        } catch (IOException refused) {
            disconnect();
        }
    }

    void onReady(SelectionKey key) {
        SocketChannel socket = (SocketChannel) key.channel();
        try {
            if (socket.finishConnect()) {
                read(socket);
                if (output.hasRemaining() && socket.write(output) > 0) {
                    sentNanos = System.nanoTime();
                }
                key.interestOps(SelectionKey.OP_READ | (output.hasRemaining() ? SelectionKey.OP_WRITE : 0));
            }
        } catch (IOException lost) {
            disconnect();
        }
    }

    private void read(SocketChannel socket) throws IOException {
        if (socket.read(input) < 0) {
            throw new EOFException();
        }
        input.flip();
        while (input.remaining() >= Integer.BYTES
                && input.remaining() - Integer.BYTES >= input.getInt(input.position())) {
            int length = input.getInt();
            onFrame(input.position(), input.position() + length);
            input.position(input.position() + length);
        }
        if (input.position() > 0) {
            deadlineNanos = System.nanoTime() + SESSION_NANOS * 2 / 3;
        }
        input.compact();
    }

    private void onFrame(int start, int end) throws IOException {
        if (state == State.CONNECTING) {
            sessionId = input.getLong(start + SESSION_AT);
            if (sessionId == 0) {
                state = State.EXPIRED;
                throw new IOException("the session has expired");
            }
            input.get(start + PASSWORD_AT, password);
            state = State.CONNECTED;
            output = restore.frames().duplicate();
        } else if (input.getInt(start) == EVENT_XID) {
            int number = 0;
            for (int at = end - SUFFIX_DIGITS; at < end; at++) {
                number = 10 * number + input.get(at) - '0';
            }
            firedWatches.set(number);
        } else if (input.getInt(start) != PING_XID && input.getInt(start + ERROR_AT) == ErrorCode.OK) {
            acceptedRequests++;
        }
    }

    void disconnect() {
        if (channel == null) {
            return;
        }
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = null;
        state = isExpired() ? State.EXPIRED : State.DISCONNECTED;
        acceptedRequests = 0;
        disconnects++;
        deadlineNanos = System.nanoTime() + ThreadLocalRandom.current().nextLong(MAX_BACKOFF_NANOS);
    }

    private static ByteBuffer bytes(JuteWriter frame) {
        return ByteBuffer.wrap(FrameSocket.sealed(frame).toByteArray());
    }
}
