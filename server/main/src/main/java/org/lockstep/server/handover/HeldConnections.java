package org.lockstep.server.handover;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;

/**
 * Keeps clients connected until the new process serves. There is no event loop yet, so a thread polls their sockets.
 * It closes a connection when its client has just enough time left to find another server. Thread-safe.
 */
@NullMarked
final class HeldConnections {
    private static final long POLL_NANOS = 50_000_000;
    private static final int BUFFER_BYTES = 64 << 10;
    /** Further input stays in the sockets, and so do the pings behind it. */
    private static final long READ_BYTES_MAX = 32 << 20;

    private final List<HeldConnection> held = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private long readBytes;
    private boolean dismissing;
    private volatile boolean closed;

    void startPolling() {
        Thread thread = new Thread(this::pollUntilClosed, "lockstep-held-clients");
        thread.setDaemon(true);
        thread.start();
    }

    private void pollUntilClosed() {
        while (!closed) {
            LockSupport.parkNanos(POLL_NANOS);
            poll();
        }
    }

    synchronized void add(KeptConnection connection) {
        held.add(new HeldConnection(connection));
    }

    synchronized void poll() {
        held.removeIf(connection -> {
            boolean stays = serve(connection);
            if (!stays) {
                connection.close();
            }
            return !stays;
        });
    }

    private boolean serve(HeldConnection connection) {
        KeptSession session = connection.session();
        if (session != null && session.remainingWaitNanos(System.nanoTime()) <= 0) {
            return false;
        }
        readBytes += connection.serve(buffer, readBytes < READ_BYTES_MAX);
        boolean canMove = !connection.hasHungUp() && (session == null || !session.isReadOnly());
        return !connection.isFinished() && !(dismissing && canMove);
    }

    /** From now on, closes the connections of the clients that another server can take. */
    synchronized void dismiss() {
        dismissing = true;
        poll();
    }

    synchronized List<KeptSession> sessions() {
        return held.stream()
                .map(HeldConnection::session)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Removes the connections whose session, which may be null, passes the test. */
    synchronized List<KeptConnection> take(Predicate<@Nullable KeptSession> test) {
        poll(); // finds the clients that have just hung up
        List<KeptConnection> taken = new ArrayList<>();
        held.removeIf(connection -> test.test(connection.session()) && taken.add(connection.release()));
        return taken;
    }

    boolean isClosed() {
        return closed;
    }

    /** Closes the connections that are left. */
    synchronized void close() {
        closed = true;
        held.forEach(HeldConnection::close);
        held.clear();
    }
}
