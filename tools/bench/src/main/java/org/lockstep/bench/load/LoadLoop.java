package org.lockstep.bench.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.bench.client.Connection;
import org.lockstep.bench.client.Template;

/**
 * Keeps a fixed number of requests in flight on every connection, from the calling thread alone.
 *
 * <p>A closed loop: each answer is followed by one new request, so a server that stalls is asked less, and its stall counts once
 * for each request in flight and no more. For every burst of answers there is one read, one write, and two looks at the clock.
 *
 * <p>With a rate it is an open loop instead: requests fall due by a {@link Schedule}, and the depth is only a limit.
 */
public final class LoadLoop {
    private static final int NOTIFICATION_XID = -1;
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
    private static final int SELECT_MILLIS = 100;
    private static final long STALL_NANOS = 20_000_000_000L;
    private static final long DRAIN_NANOS = 5_000_000_000L;

    private final BenchOptions options;
    private final Workload workload;
    private final Meter meter;
    /** Null for none. Its connections come after those of the main workload. */
    private final MinorityLoad minority;
    private final List<Connection> connections = new ArrayList<>();
    private final Consumer<SelectionKey> onReady = this::onReady;

    /** Null in a closed loop. */
    private Schedule schedule;
    private long nextDue;
    private boolean issuing = true;
    private long requestsLeft;
    private long lastReplyNanos;
    private int nextMinority;
    private IOException failure;

    public LoadLoop(BenchOptions options, Workload workload, Meter meter) {
        this(options, workload, meter, null);
    }

    public LoadLoop(BenchOptions options, Workload workload, Meter meter, MinorityLoad minority) {
        this.minority = minority;
        this.options = options;
        this.workload = workload;
        this.meter = meter;
        requestsLeft = options.count() == 0 ? Long.MAX_VALUE : options.count();
    }

    /**
     * Runs warm-up and measurement.
     *
     * @throws IOException when a connection cannot be opened, is lost, answers out of order, or the server falls silent
     */
    public BenchResult run() throws IOException {
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < options.connections() + (minority == null ? 0 : minority.connections()); i++) {
                Connection connection = new Connection(i, options.servers().get(i % options.servers().size()), options.tls(),
                        options.depth(), workloadOf(i).requestBytesMax(), CONNECT_TIMEOUT_MILLIS);
                connections.add(connection);
                connection.key = connection.channel.register(selector, SelectionKey.OP_READ, connection);
            }
            lastReplyNanos = System.nanoTime();
            meter.start(lastReplyNanos);
            if (options.rate() > 0) {
                schedule = new Schedule(lastReplyNanos, options.rate(), options.connections());
                schedule.startAlarm(selector::wakeup);
            }
            if (minority != null) {
                minority.meter().start(lastReplyNanos);
            }
            for (Connection connection : connections) {
                send(connection);
            }
            long now = System.nanoTime();
            while (meter.tick(now) && !(requestsLeft == 0 && idle())) {
                if (minority != null) { // its requests fall due without a reply on its connections
                    minority.meter().tick(now);
                    nextMinority = (nextMinority + 1) % minority.connections();
                    send(connections.get(options.connections() + nextMinority));
                }
                if (schedule != null) {
                    sendDue(now);
                }
                now = select(selector);
            }
            if (schedule != null) {
                countUnanswered(now);
            }
            BenchResult result = meter.result(now, workload.operationsPerRequest());
            leave(selector);
            return result;
        } finally {
            if (schedule != null) {
                schedule.stopAlarm();
            }
            for (Connection connection : connections) {
                connection.close();
            }
        }
    }

    /** Visits the connections that have a request newly due. One that is at its depth catches up when replies arrive. */
    private void sendDue(long now) throws IOException {
        long due = schedule.dueInAll(now);
        for (nextDue = Math.max(nextDue, due - options.connections()); nextDue < due; nextDue++) {
            send(connections.get((int) (nextDue % options.connections())));
        }
    }

    private void countUnanswered(long now) {
        for (Connection connection : connections) {
            long due = Math.min(schedule.due(connection.index, now), connection.sent() + Math.min(requestsLeft, Integer.MAX_VALUE));
            for (long number = connection.sent() - connection.inFlight(); number < due; number++) {
                meter.unanswered(now - schedule.plannedNanos(connection.index, number));
            }
        }
    }

    private boolean isMinority(int connection) {
        return connection >= options.connections();
    }

    private Workload workloadOf(int connection) {
        return isMinority(connection) ? minority.workload() : workload;
    }

    private long select(Selector selector) throws IOException {
        selector.select(onReady, SELECT_MILLIS);
        if (failure != null) {
            throw failure;
        }
        long now = System.nanoTime();
        if (now - lastReplyNanos > STALL_NANOS) {
            throw new IOException("no answer for " + STALL_NANOS / 1_000_000_000L + " s");
        }
        return now;
    }

    private boolean idle() {
        for (Connection connection : connections) {
            if (connection.inFlight() > 0) {
                return false;
            }
        }
        return true;
    }

    /** Lets the requests in flight come back, then closes the sessions, so that a run leaves none behind. */
    private void leave(Selector selector) throws IOException {
        issuing = false;
        long deadline = System.nanoTime() + DRAIN_NANOS;
        while (!idle() && System.nanoTime() < deadline) {
            select(selector);
        }
        Template close = Template.closeSession();
        for (Connection connection : connections) {
            if (connection.inFlight() == 0) {
                ByteBuffer frame = ByteBuffer.allocate(close.length());
                close.append(frame, connection.nextXid());
                connection.write(frame.flip());
            }
        }
        // The answer says that the session is gone; a socket closed before that could take the request back.
        while (!idle() && System.nanoTime() < deadline) {
            select(selector);
        }
    }

    private void onReady(SelectionKey key) {
        Connection connection = (Connection) key.attachment();
        try {
            if (key.isReadable()) {
                receive(connection);
            }
            send(connection);
        } catch (IOException e) {
            if (!issuing && connection.inFlight() == 0) {
                key.cancel(); // its session is closed, as was asked for
            } else if (failure == null) {
                failure = new IOException("connection " + connection.index + ": " + e.getMessage(), e);
            }
        }
    }

    private void receive(Connection connection) throws IOException {
        do {
            receiveOnce(connection);
        } while (connection.hasUnread());
    }

    private void receiveOnce(Connection connection) throws IOException {
        if (connection.read() < 0) {
            throw new IOException("closed by the server with " + connection.inFlight() + " requests in flight");
        }
        long now = System.nanoTime();
        ByteBuffer in = connection.in;
        int end = in.position();
        int at = 0;
        while (end - at >= Integer.BYTES) {
            int length = in.getInt(at);
            if (length < Workload.REPLY_HEADER_BYTES) {
                throw new IOException("received an invalid frame of " + length + " bytes");
            }
            if (end - at - Integer.BYTES < length) {
                break;
            }
            onFrame(connection, in, at + Integer.BYTES, length, now);
            at += Integer.BYTES + length;
        }
        connection.keepFrom(at);
    }

    private void onFrame(Connection connection, ByteBuffer in, int at, int length, long now) throws IOException {
        int xid = in.getInt(at);
        if (xid == NOTIFICATION_XID) {
            meter.notification();
            return;
        }
        long sent = connection.answered(xid);
        if (sent < 0) {
            throw new IOException("answer " + xid + " is out of order");
        }
        if (schedule != null) {
            sent = schedule.plannedNanos(connection.index, xid - 1);
        }
        lastReplyNanos = now;
        if (issuing) {
            int error = workloadOf(connection.index).errorOf(in, at, length);
            (isMinority(connection.index) ? minority.meter() : meter).reply(now - sent, error, length);
        }
    }

    /** Fills the pipeline up and writes as much as the socket takes. */
    private void send(Connection connection) throws IOException {
        ByteBuffer out = connection.out;
        if (issuing) {
            int room = options.depth() - connection.inFlight();
            if (isMinority(connection.index)) {
                room = minority.take(room, meter.repliesInAll());
            }
            if (schedule != null) {
                room = (int) Math.min(room, schedule.due(connection.index, System.nanoTime()) - connection.sent());
            }
            Workload own = workloadOf(connection.index);
            for (; room > 0 && requestsLeft > 0; room--, requestsLeft--) {
                own.append(out, connection.index, connection.nextXid());
            }
            connection.stamp(System.nanoTime());
        }
        if (out.position() == 0 && !connection.hasUnsent()) {
            return;
        }
        out.flip();
        boolean all = connection.write(out);
        out.compact();
        int interest = all ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        if (connection.key.interestOps() != interest) {
            connection.key.interestOps(interest);
        }
    }

    /** As {@link #run}, but an error reply fails the run. */
    public BenchResult runWithoutErrors() throws IOException {
        return run().requireNoErrors("the servers");
    }
}
