package org.lockstep.frontend.stats;

import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;

/**
 * Counts whose requests come, and for what, over the last seconds. Of many requests a part is looked at, drawn by chance, so that
 * the time this takes has a limit: what most of the others pay is one subtraction. Belongs to the event loop.
 */
public final class Traffic {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Of a longer path the nodes above are counted. Shown whole, as a line of the log takes more letters. */
    private static final int PATH_BYTES_MAX = 180;
    private static final int PATH_DEPTH_MAX = 10;

    private final RequestPath path = new RequestPath();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
    private TrafficWindow current;
    private TrafficWindow previous;
    private int samplesPerSecond;
    /** One of so many requests is looked at, and stands for all of them. */
    private int stride = 1;
    private int untilNext;
    private long secondBegan;
    private int samplesInSecond;

    /** @param samplesPerSecond about so many requests a second are looked at; 0 for none */
    public Traffic(int samplesPerSecond, long nowNanos) {
        this.current = new TrafficWindow(nowNanos);
        this.previous = new TrafficWindow(nowNanos);
        this.secondBegan = nowNanos;
        setSamplesPerSecond(samplesPerSecond);
    }

    public void setSamplesPerSecond(int value) {
        if (value != samplesPerSecond) {
            samplesPerSecond = value;
            stride = 1;
            untilNext = 1;
        }
    }

    /**
     * A request has come.
     *
     * @param address the client's, as {@link java.net.InetAddress#getAddress} has it
     * @param record the request without its header is in it, {@code length} bytes from {@code offset} on
     * @param nowNanos monotonic, when the burst began that brought it
     */
    public void heard(byte[] address, long sessionId, int opcode, byte[] record, int offset, int length, long nowNanos) {
        if (--untilNext <= 0 && samplesPerSecond > 0) {
            int weight = stride;
            draw(nowNanos);
            if (opcode != OpCode.PING && RequestType.of(opcode).isFromClients()) {
                rotate(nowNanos);
                count(address, sessionId, opcode, record, offset, length, weight);
            }
        }
    }

    /** Says how many requests to let pass: on average, as many as the next one stands for. */
    private void draw(long nowNanos) {
        if (nowNanos - secondBegan >= SECOND_NANOS) {
            secondBegan = nowNanos;
            samplesInSecond = 0;
            stride = Math.max(1, stride / 2);
        } else if (++samplesInSecond >= samplesPerSecond) {
            samplesInSecond = 0;
            stride = Math.min(stride * 2, 1 << 20);
        }
        untilNext = stride == 1 ? 1 : ThreadLocalRandom.current().nextInt(1, 2 * stride);
    }

    private void count(byte[] address, long sessionId, int opcode, byte[] record, int offset, int length, int weight) {
        current.requests += weight;
        current.addresses.add(address, 0, address.length, weight);
        current.sessions.add(number.putLong(0, sessionId).array(), 0, Long.BYTES, weight);
        current.operations.add(number.putInt(0, opcode).array(), 0, Integer.BYTES, weight);
        if (path.find(opcode, record, offset, length)) {
            countPath(record, path.start(), path.length(), weight);
        }
    }

    /** The node counts, and so does each above it. */
    private void countPath(byte[] record, int start, int length, int weight) {
        current.paths.add(record, start, 1, weight);
        int end = start + Math.min(length, PATH_BYTES_MAX + 1);
        int depth = 0;
        for (int i = start + 2; i <= end && depth < PATH_DEPTH_MAX; i++) {
            if (i == start + length || i < end && record[i] == '/') {
                current.paths.add(record, start, i - start, weight);
                depth++;
            }
        }
    }

    private void rotate(long nowNanos) {
        long age = nowNanos - current.beganNanos;
        if (age < WINDOW_NANOS) {
            return;
        }
        TrafficWindow oldest = previous;
        previous = current;
        current = oldest;
        if (age >= 2 * WINDOW_NANOS) {
            previous.begin(nowNanos - WINDOW_NANOS); // what it has is too old
        }
        current.begin(nowNanos);
    }

    /** What was counted in the last ten to twenty seconds. A copy; it is put together where {@link HotSpots} are made of it. */
    public TrafficCounts counts(long nowNanos) {
        rotate(nowNanos);
        return TrafficCounts.of(previous, current, nowNanos);
    }
}
