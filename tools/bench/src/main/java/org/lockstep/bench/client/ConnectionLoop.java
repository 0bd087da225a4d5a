package org.lockstep.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Pipelined connections on one selector. It matches replies to requests, and leaves the sending to its subclass. */
@NullMarked
public abstract class ConnectionLoop implements Closeable {
    /** Bytes before the body in a reply: xid, zxid, err. */
    public static final int REPLY_HEADER_BYTES = 16;

    public static final int ERROR_AT = 12;
    private static final int NOTIFICATION_XID = -1;
    private static final int SELECT_MILLIS = 100;

    protected final List<Connection> connections = new ArrayList<>();
    protected final Selector selector = Selector.open();
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final int stallSeconds;
    private long lastReplyNanos;
    private boolean leaving;
    private @Nullable IOException failure;

    /** @param stallSeconds a longer time without a reply fails the run */
    protected ConnectionLoop(int stallSeconds) throws IOException {
        this.stallSeconds = stallSeconds;
    }

    /** The reply lies at {@code at} in the connection's input, without its length. Called with this object's lock. */
    protected abstract void onReply(Connection connection, int at, int length, long sentNanos, long nowNanos)
            throws IOException;

    protected void onNotification() {}

    /** The connection has received replies, or its socket takes more bytes. */
    protected void send(Connection connection) throws IOException {}

    protected final void add(Connection connection) throws IOException {
        connections.add(connection);
        connection.key = connection.channel.register(selector, SelectionKey.OP_READ, connection);
        lastReplyNanos = System.nanoTime();
    }

    /** Waits briefly for replies, handles them, and returns the time. */
    protected final long select() throws IOException {
        selector.select(onReady, SELECT_MILLIS);
        if (failure != null) {
            throw failure;
        }
        long now = System.nanoTime();
        if (now - lastReplyNanos > TimeUnit.SECONDS.toNanos(stallSeconds)) {
            throw new IOException("no answer for " + stallSeconds + " s");
        }
        return now;
    }

    protected final boolean idle() {
        for (Connection connection : connections) {
            if (connection.inFlight() > 0) {
                return false;
            }
        }
        return true;
    }

    /** Lets the requests in flight come back unreported, then closes the sessions, so that a run leaves none behind. */
    protected final void leave(int limitSeconds) throws IOException {
        leaving = true;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds);
        awaitIdle(deadline);
        Template close = Template.closeSession();
        for (Connection connection : connections) {
            if (connection.inFlight() == 0 && connection.key.isValid()) {
                close.append(connection.out, connection.nextXid());
                connection.flush();
            }
        }
        // The answer says that the session is gone; a socket closed before that could take the request back.
        awaitIdle(deadline);
    }

    private void awaitIdle(long deadline) throws IOException {
        while (!idle() && System.nanoTime() < deadline) {
            select();
        }
    }

    private void onReady(SelectionKey key) {
        Connection connection = (Connection) key.attachment();
        try {
            for (boolean more = key.isReadable(); more; more = connection.hasUnread()) {
                if (connection.read() < 0) {
                    throw new IOException("closed by the server with " + connection.inFlight() + " requests in flight");
                }
                takeFrames(connection, System.nanoTime());
            }
            if (leaving) {
                connection.flush();
            } else {
                send(connection);
            }
        } catch (IOException e) {
            if (leaving && connection.inFlight() == 0) {
                key.cancel(); // its session is closed, as was asked for
            } else if (failure == null) {
                failure = new IOException("connection " + connection.index + ": " + e.getMessage(), e);
            }
        }
    }

    private synchronized void takeFrames(Connection connection, long now) throws IOException {
        ByteBuffer in = connection.in;
        int at = 0;
        while (in.position() - at >= Integer.BYTES) {
            int length = in.getInt(at);
            if (length < REPLY_HEADER_BYTES) {
                throw new IOException("received an invalid frame of " + length + " bytes");
            }
            if (in.position() - at - Integer.BYTES < length) {
                break;
            }
            onFrame(connection, at + Integer.BYTES, length, now);
            at += Integer.BYTES + length;
        }
        connection.keepFrom(at);
    }

    private void onFrame(Connection connection, int at, int length, long now) throws IOException {
        int xid = connection.in.getInt(at);
        if (xid == NOTIFICATION_XID) {
            onNotification();
            return;
        }
        long sent = connection.answered(xid);
        if (sent == -1) {
            throw new IOException("answer " + xid + " is out of order");
        }
        lastReplyNanos = now;
        if (!leaving) {
            onReply(connection, at, length, sent, now);
        }
    }

    @Override
    public final void close() throws IOException {
        selector.close();
        for (Connection connection : connections) {
            connection.close();
        }
    }
}
