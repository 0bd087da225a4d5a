package org.lockstep.bench.load;

import java.io.IOException;
import org.lockstep.bench.client.Connection;
import org.lockstep.bench.client.ConnectionLoop;

/**
 * Keeps a fixed number of requests in flight on every connection, from the calling thread alone.
 *
 * <p>A closed loop: each answer is followed by one new request, so a server that stalls is asked less, and its stall counts once
 * for each request in flight and no more. For every burst of answers there is one read, one write, and two looks at the clock.
 *
 * <p>With a rate it is an open loop instead: requests fall due by a {@link Schedule}, and the depth is only a limit.
 */
public final class LoadLoop extends ConnectionLoop {
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
    private static final int STALL_SECONDS = 20;
    private static final int DRAIN_SECONDS = 5;

    private final BenchOptions options;
    private final Workload workload;
    private final Meter meter;
    /** Null for none. Its connections come after those of the main workload. */
    private final MinorityLoad minority;

    /** Null in a closed loop. */
    private Schedule schedule;
    private long nextDue;
    private long requestsLeft;
    private int nextMinority;

    public LoadLoop(BenchOptions options, Workload workload, Meter meter, MinorityLoad minority) throws IOException {
        super(STALL_SECONDS);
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
        try (this) {
            for (int i = 0; i < options.connections() + (minority == null ? 0 : minority.connections()); i++) {
                add(new Connection(i, options.servers().get(i % options.servers().size()), options.tls(),
                        options.depth(), workloadOf(i).requestBytesMax(), CONNECT_TIMEOUT_MILLIS));
            }
            long startNanos = System.nanoTime();
            meter.start(startNanos);
            if (options.rate() > 0) {
                schedule = new Schedule(startNanos, options.rate(), options.connections());
                schedule.startAlarm(selector::wakeup);
            }
            if (minority != null) {
                minority.meter().start(startNanos);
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
                now = select();
            }
            if (schedule != null) {
                countUnanswered(now);
            }
            BenchResult result = meter.result(now, workload.operationsPerRequest());
            leave(DRAIN_SECONDS);
            return result;
        } finally {
            if (schedule != null) {
                schedule.stopAlarm();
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

    @Override
    protected void onNotification() {
        meter.notification();
    }

    @Override
    protected void onReply(Connection connection, int at, int length, long sentNanos, long now) {
        long begun = schedule == null ? sentNanos : schedule.plannedNanos(connection.index, connection.in.getInt(at) - 1);
        int error = workloadOf(connection.index).errorOf(connection.in, at, length);
        (isMinority(connection.index) ? minority.meter() : meter).reply(now - begun, error, length);
    }

    /** Fills the pipeline up and writes as much as the socket takes. */
    @Override
    protected void send(Connection connection) throws IOException {
        int room = options.depth() - connection.inFlight();
        if (isMinority(connection.index)) {
            room = minority.take(room, meter.repliesInAll());
        }
        if (schedule != null) {
            room = (int) Math.min(room, schedule.due(connection.index, System.nanoTime()) - connection.sent());
        }
        Workload.Requests own = workloadOf(connection.index).requests();
        for (; room > 0 && requestsLeft > 0; room--, requestsLeft--) {
            own.append(connection.out, connection.index, connection.nextXid());
        }
        connection.stamp(System.nanoTime());
        connection.flush();
    }
}
