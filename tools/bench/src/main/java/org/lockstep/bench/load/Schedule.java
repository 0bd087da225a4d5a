package org.lockstep.bench.load;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Background;

/** When the requests of an open loop fall due: evenly spaced, and dealt to the connections in turn. */
@NullMarked
final class Schedule {
    /** Limits the generator's wake-ups at high rates, where it sends several requests at once instead. */
    private static final long MIN_ALARM_NANOS = 100_000;

    private final long startNanos;
    private final double intervalNanos;
    private final int connections;
    private volatile boolean stopped;

    Schedule(long startNanos, double requestsPerSecond, int connections) {
        this.startNanos = startNanos;
        this.intervalNanos = 1e9 / requestsPerSecond;
        this.connections = connections;
    }

    /** How many requests of all connections have fallen due. */
    long dueInAll(long nowNanos) {
        return (long) ((nowNanos - startNanos) / intervalNanos) + 1;
    }

    /** How many requests of one connection have fallen due. */
    long due(int connection, long nowNanos) {
        return (dueInAll(nowNanos) - connection + connections - 1) / connections;
    }

    /** The planned time of a connection's request, counting from 0. */
    long plannedNanos(int connection, long number) {
        return startNanos + (long) ((number * connections + connection) * intervalNanos);
    }

    /** Calls {@code alarm} from another thread as requests fall due. A selector's own timeout is too coarse. */
    void startAlarm(Runnable alarm) {
        Background.run("open-loop-alarm", () -> ring(alarm));
    }

    void stopAlarm() {
        stopped = true;
    }

    private void ring(Runnable alarm) {
        while (!stopped) {
            long now = System.nanoTime();
            alarm.run();
            long next = startNanos + (long) (dueInAll(now) * intervalNanos);
            LockSupport.parkNanos(Math.max(next, now + MIN_ALARM_NANOS) - System.nanoTime());
        }
    }
}
