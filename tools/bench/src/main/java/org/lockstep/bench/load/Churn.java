package org.lockstep.bench.load;

import static org.lockstep.wire.OpCode.CREATE;
import static org.lockstep.wire.OpCode.DELETE;
import static org.lockstep.wire.OpCode.GET_DATA;
import static org.lockstep.wire.OpCode.SET_DATA;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Connection;
import org.lockstep.bench.client.ConnectionLoop;
import org.lockstep.bench.support.Background;
import org.lockstep.wire.ErrorCode;

/**
 * One run of load on a {@link ChurnTree}, without allocating per request. Six connections write and six others read, so
 * that no get waits behind a write of its own session.
 */
@NullMarked
public final class Churn extends ConnectionLoop {
    /** As a rate: a closed loop with 240 requests in flight. */
    public static final int SATURATED = 0;

    private static final int WRITERS = 6;
    private static final int READERS = 6;
    private static final int CLOSED_LOOP_DEPTH = 240;
    private static final int OPEN_LOOP_DEPTH = 1 << 14;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int STALL_SECONDS = 40;
    private static final long LATENCY_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    public enum Mix {
        /** 50 % gets, 10 % sets, 20 % creates and 20 % deletes. */
        CHURN(GET_DATA, CREATE, GET_DATA, DELETE, GET_DATA, SET_DATA, GET_DATA, CREATE, GET_DATA, DELETE),
        SETS(SET_DATA);

        private final int[] opcodes;

        Mix(int... opcodes) {
            this.opcodes = opcodes;
        }

        private int opcode(long request) {
            return opcodes[(int) (request % opcodes.length)];
        }
    }

    private final ChurnTree tree;
    private final Mix mix;
    private final int rate;
    private final int depth;
    private final Histogram writes = new Histogram(100, LATENCY_NANOS_MAX, 3);
    private final Histogram reads = new Histogram(100, LATENCY_NANOS_MAX, 3);
    private long startNanos;
    private long endNanos;
    private long issued;
    private int inFlight;
    private long repliesInTime;
    private long missedGets;
    private long cpuNanos;

    /** @param rate requests a second of an open loop, where latency counts from a request's planned time */
    public Churn(ChurnTree tree, Mix mix, int rate) throws IOException {
        super(STALL_SECONDS);
        this.tree = tree;
        this.mix = mix;
        this.rate = rate;
        depth = rate == SATURATED ? CLOSED_LOOP_DEPTH : OPEN_LOOP_DEPTH;
    }

    /**
     * Runs the load and waits for the last replies. The results leave out the run-in.
     *
     * @throws IOException if a connection is lost or a request fails
     */
    public Churn run(double runInSeconds, double seconds) throws IOException {
        try (this) {
            for (int i = 0; i < (mix == Mix.SETS ? WRITERS : WRITERS + READERS); i++) {
                InetSocketAddress server = tree.servers().get(i % tree.servers().size());
                add(new Connection(i, server, false, depth, ChurnTree.REQUEST_BYTES_MAX, TIMEOUT_MILLIS));
            }
            System.gc(); // now, rather than in the middle of the measurement
            long now = System.nanoTime();
            startNanos = now + (long) (runInSeconds * 1e9);
            endNanos = startNanos + (long) (seconds * 1e9);
            cpuNanos = -processCpuNanos();
            if (rate == SATURATED) {
                closedLoop();
            } else {
                openLoop(new Schedule(now, rate, 1));
            }
            while (inFlight > 0) {
                exchange();
            }
            cpuNanos += processCpuNanos();
            leave(STALL_SECONDS);
        }
        // A get can overtake a create, or fall behind a delete, if the tree is small or a server lags.
        if (missedGets > issued / 10) {
            throw new IOException(missedGets + " gets of " + issued + " requests found no znode");
        }
        return this;
    }

    public double requestsPerSecond() {
        return repliesInTime * 1e9 / (endNanos - startNanos);
    }

    public double writeMillis(double percentile) {
        return writes.getValueAtPercentile(percentile) / 1e6;
    }

    public double readMillis(double percentile) {
        return reads.getValueAtPercentile(percentile) / 1e6;
    }

    public double generatorMicrosPerRequest() {
        return cpuNanos / 1e3 / issued;
    }

    private static long processCpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toNanos();
    }

    private void closedLoop() throws IOException {
        for (long now = System.nanoTime(); now - endNanos < 0; now = System.nanoTime()) {
            while (inFlight < depth) {
                issue(now);
            }
            exchange();
        }
    }

    /** A second thread sends, because a selector's timeout is too coarse, and waking it would delay the request. */
    private void openLoop(Schedule schedule) throws IOException {
        Background<Long> sender = new Background<>("open-loop-sender", () -> sendOnTime(schedule));
        while (System.nanoTime() - endNanos < 0) {
            select();
        }
        long stoppedNanos = sender.join();
        // If the server fell far behind, the requests that were never sent count with their wait so far.
        for (long unsent = issued; unsent < schedule.dueInAll(endNanos); unsent++) {
            recordLatency(mix.opcode(unsent) == GET_DATA, schedule.plannedNanos(0, unsent), stoppedNanos);
        }
    }

    /** Returns the time at which it stopped. */
    private long sendOnTime(Schedule schedule) throws IOException {
        while (true) {
            long now = System.nanoTime();
            boolean isOver = now - endNanos >= 0;
            long due = schedule.dueInAll(isOver ? endNanos : now);
            synchronized (this) {
                while (issued < due && inFlight < depth) {
                    issue(schedule.plannedNanos(0, issued));
                }
            }
            flush();
            if (isOver) {
                return now;
            }
            LockSupport.parkNanos(schedule.plannedNanos(0, due) - System.nanoTime());
        }
    }

    private void issue(long plannedNanos) {
        int opcode = mix.opcode(issued++);
        long znode = tree.choose(opcode);
        // All writes to one znode share a connection, which keeps them in order.
        Connection connection =
                connections.get((int) (opcode == GET_DATA ? WRITERS + znode % READERS : znode % WRITERS));
        tree.putRequest(connection.out, connection.nextXid(), opcode, znode);
        connection.stamp(plannedNanos);
        inFlight++;
    }

    private void exchange() throws IOException {
        flush();
        select();
    }

    private void flush() throws IOException {
        for (Connection connection : connections) {
            if (connection.out.position() > 0) {
                connection.write(connection.out.flip());
                connection.out.compact();
            }
        }
    }

    @Override
    protected void onReply(Connection connection, int at, int length, long plannedNanos, long now) throws IOException {
        boolean isRead = connection.index >= WRITERS;
        int error = connection.in.getInt(at + ERROR_AT);
        if (isRead && error == ErrorCode.NO_NODE) {
            missedGets++;
        } else if (error != ErrorCode.OK) {
            throw new IOException("a request failed with error " + error);
        }
        recordLatency(isRead, plannedNanos, now);
        if (now - startNanos >= 0 && now - endNanos < 0) {
            repliesInTime++;
        }
        inFlight--;
    }

    private void recordLatency(boolean isRead, long plannedNanos, long nowNanos) {
        if (plannedNanos - startNanos >= 0) {
            (isRead ? reads : writes).recordValue(Math.max(0, Math.min(nowNanos - plannedNanos, LATENCY_NANOS_MAX)));
        }
    }
}
