package org.lockstep.bench.load;

import static org.lockstep.wire.OpCode.CREATE;
import static org.lockstep.wire.OpCode.DELETE;
import static org.lockstep.wire.OpCode.GET_DATA;
import static org.lockstep.wire.OpCode.SET_DATA;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Connection;
import org.lockstep.bench.client.Template;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.wire.ErrorCode;

/**
 * One run of load on a {@link ChurnTree}, without allocating per request. Six connections write and six others read, so
 * that no get waits behind a write of its own session.
 */
@NullMarked
public final class Churn {
    /** As a rate: a closed loop with 240 requests in flight. */
    public static final int SATURATED = 0;

    private static final int WRITERS = 6;
    private static final int READERS = 6;
    private static final int CLOSED_LOOP_DEPTH = 240;
    private static final int OPEN_LOOP_DEPTH = 1 << 14;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int SELECT_MILLIS = 10;
    private static final int ERROR_OFFSET = 2 * Integer.BYTES + Long.BYTES;
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(40);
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
    private final Connection[] connections;
    private final Consumer<SelectionKey> onReadable = this::onReadable;
    private final Histogram writes = new Histogram(100, LATENCY_NANOS_MAX, 3);
    private final Histogram reads = new Histogram(100, LATENCY_NANOS_MAX, 3);
    private long startNanos;
    private long endNanos;
    private long lastReplyNanos;
    private long issued;
    private int inFlight;
    private long repliesInTime;
    private long missedGets;
    private long cpuNanos;

    /** @param rate requests a second of an open loop, where latency counts from a request's planned time */
    public Churn(ChurnTree tree, Mix mix, int rate) {
        this.tree = tree;
        this.mix = mix;
        this.rate = rate;
        depth = rate == SATURATED ? CLOSED_LOOP_DEPTH : OPEN_LOOP_DEPTH;
        connections = new Connection[mix == Mix.SETS ? WRITERS : WRITERS + READERS];
    }

    /**
     * Runs the load and waits for the last replies. The results leave out the run-in.
     *
     * @throws IOException if a connection is lost or a request fails
     */
    public Churn run(double runInSeconds, double seconds) throws IOException {
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < connections.length; i++) {
                InetSocketAddress server = tree.servers().get(i % tree.servers().size());
                connections[i] = new Connection(i, server, false, depth, ChurnTree.REQUEST_BYTES_MAX, TIMEOUT_MILLIS);
                connections[i].channel.register(selector, SelectionKey.OP_READ, connections[i]);
            }
            System.gc(); // now, rather than in the middle of the measurement
            lastReplyNanos = System.nanoTime();
            startNanos = lastReplyNanos + (long) (runInSeconds * 1e9);
            endNanos = startNanos + (long) (seconds * 1e9);
            cpuNanos = -processCpuNanos();
            if (rate == SATURATED) {
                closedLoop(selector);
            } else {
                openLoop(selector);
            }
            while (inFlight > 0) {
                exchange(selector);
            }
            cpuNanos += processCpuNanos();
            closeSessions();
        } finally {
            for (Connection connection : connections) {
                if (connection != null) {
                    connection.close();
                }
            }
        }
        // A get can overtake a create, or fall behind a delete, if the tree is small or a server lags.
        if (missedGets > issued / 10) {
            throw new IOException(missedGets + " gets of " + issued + " requests found no znode");
        }
        return this;
    }

    /** The server closes each connection once its session is gone. */
    private void closeSessions() throws IOException {
        Template close = Template.closeSession();
        for (Connection connection : connections) {
            close.append(connection.out, connection.nextXid());
        }
        flush();
        long deadline = System.nanoTime() + STALL_NANOS;
        for (Connection connection : connections) {
            while (connection.read() >= 0 && System.nanoTime() - deadline < 0) {
                Sleep.millis(1);
            }
        }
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

    private void closedLoop(Selector selector) throws IOException {
        for (long now = System.nanoTime(); now - endNanos < 0; now = System.nanoTime()) {
            while (inFlight < depth) {
                issue(now);
            }
            exchange(selector);
        }
    }

    /** A second thread sends, because a selector's timeout is too coarse, and waking it would delay the request. */
    private void openLoop(Selector selector) throws IOException {
        Schedule schedule = new Schedule(lastReplyNanos, rate, 1);
        Background<Long> sender = new Background<>("open-loop-sender", () -> sendOnTime(schedule));
        while (System.nanoTime() - endNanos < 0) {
            awaitReplies(selector);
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
        Connection connection = connections[(int) (opcode == GET_DATA ? WRITERS + znode % READERS : znode % WRITERS)];
        tree.putRequest(connection.out, connection.nextXid(), opcode, znode);
        connection.stamp(plannedNanos);
        inFlight++;
    }

    private void exchange(Selector selector) throws IOException {
        flush();
        awaitReplies(selector);
    }

    private void flush() throws IOException {
        for (Connection connection : connections) {
            if (connection.out.position() > 0) {
                connection.write(connection.out.flip());
                connection.out.compact();
            }
        }
    }

    private void awaitReplies(Selector selector) throws IOException {
        try {
            selector.select(onReadable, SELECT_MILLIS);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (System.nanoTime() - lastReplyNanos > STALL_NANOS) {
            throw new IOException("no reply for " + TimeUnit.NANOSECONDS.toSeconds(STALL_NANOS) + " s");
        }
    }

    private void onReadable(SelectionKey key) {
        try {
            receive((Connection) key.attachment());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void receive(Connection connection) throws IOException {
        if (connection.read() < 0) {
            throw new IOException("a client lost its connection");
        }
        countReplies(connection, System.nanoTime());
    }

    private synchronized void countReplies(Connection connection, long now) throws IOException {
        boolean isRead = connection.index >= WRITERS;
        ByteBuffer in = connection.in;
        int at = 0;
        while (in.position() - at >= Integer.BYTES && in.position() - at - Integer.BYTES >= in.getInt(at)) {
            long plannedNanos = connection.answered(in.getInt(at + Integer.BYTES));
            if (plannedNanos == -1) {
                throw new IOException("a reply came out of order");
            }
            int error = in.getInt(at + ERROR_OFFSET);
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
            at += Integer.BYTES + in.getInt(at);
        }
        connection.keepFrom(at);
        lastReplyNanos = now;
    }

    private void recordLatency(boolean isRead, long plannedNanos, long nowNanos) {
        if (plannedNanos - startNanos >= 0) {
            (isRead ? reads : writes).recordValue(Math.max(0, Math.min(nowNanos - plannedNanos, LATENCY_NANOS_MAX)));
        }
    }
}
