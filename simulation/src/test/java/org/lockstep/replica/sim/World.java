package org.lockstep.replica.sim;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.lockstep.ensemble.core.Message;

/** Virtual time, and what is to happen in it. One thread. */
final class World {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1000 * MILLI;
    private static final long PATIENCE_NANOS = 120 * SECOND;
    private static final long PRIME = 0x9E3779B97F4A7C15L;

    final Passwords passwords = new Passwords();

    private final SplittableRandom random;
    private final PrintStream trace;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<Fiber> fibers = new ArrayList<>();
    private long now;
    private long sequence;
    private long hash = 1;

    private record Event(long at, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    /** @param trace where to print each step, or null */
    World(long seed, PrintStream trace) {
        this.random = new SplittableRandom(seed * PRIME + 7);
        this.trace = trace;
    }

    long now() {
        return now;
    }

    SplittableRandom random() {
        return random;
    }

    /** Up to {@code nanos}, and mostly much less. */
    long some(long nanos) {
        return 1 + random.nextLong(random.nextInt(4) == 0 ? nanos : 1 + nanos / 8);
    }

    boolean oneIn(int count) {
        return count > 0 && random.nextInt(count) == 0;
    }

    void at(long time, Runnable action) {
        events.add(new Event(Math.max(time, now), sequence++, action));
    }

    void after(long nanos, Runnable action) {
        at(now + nanos, action);
    }

    void runUntil(long time) {
        while (!events.isEmpty() && events.peek().at() <= time) {
            step();
        }
        now = Math.max(now, time);
    }

    /** Lets time pass until {@code condition} holds; false when it does not within {@code nanos}. */
    boolean runTo(BooleanSupplier condition, long nanos) {
        long end = now + nanos;
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || events.peek().at() > end) {
                return false;
            }
            step();
        }
        return true;
    }

    private void step() {
        Event event = events.poll();
        now = Math.max(now, event.at());
        event.action().run();
        if (!fibers.isEmpty()) {
            List.copyOf(fibers).stream().filter(Fiber::isReady).forEach(Fiber::resume);
            fibers.removeIf(Fiber::isOver);
        }
    }

    /** Runs {@code task}, which may {@link #await}. */
    void fork(Runnable task) {
        Fiber fiber = new Fiber(task);
        fiber.start();
        if (!fiber.isOver()) {
            fibers.add(fiber);
        }
    }

    /** In a task that was forked: lets time pass until {@code condition} holds; fails when that takes too long. */
    void await(BooleanSupplier condition, String what) {
        long end = now + PATIENCE_NANOS;
        if (!condition.getAsBoolean()) {
            Fiber.current().await(() -> now > end || condition.getAsBoolean());
        }
        SimulationFailure.require(condition.getAsBoolean(), "%s does not end", what);
    }

    /** Nothing more happens. */
    void end() {
        fibers.forEach(Fiber::abandon);
        fibers.clear();
    }

    /** Notes a step: two runs of one seed must have the same. */
    void trace(int serverId, String what, long detail) {
        hash = mix(mix(mix(hash, now), serverId * 31L + what.hashCode()), detail);
        if (trace != null) {
            trace.printf("%12.3f ms  %d %s %d%n", now / 1e6, serverId, what, detail);
        }
    }

    /** As {@link #trace}, of what one server tells another; what they say all the time is left out. */
    void traceMessage(int from, int to, Message message) {
        boolean chatter = message instanceof Message.Status || message instanceof Message.RowUpdate || message instanceof Message.Lease
                || message instanceof Message.Data || message instanceof Message.Feed || message instanceof Message.FeedAck
                || message instanceof Message.ClockQuery || message instanceof Message.ClockReading;
        if (trace != null && !chatter) {
            trace.printf("%12.3f ms  %d to %d: %s%n", now / 1e6, from, to, message);
        }
    }

    private static long mix(long h, long x) {
        long product = (h ^ x) * PRIME;
        return product ^ product >>> 29;
    }

    /** A hash of all steps. */
    long hash() {
        return mix(hash, sequence);
    }
}
