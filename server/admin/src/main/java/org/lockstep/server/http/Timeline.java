package org.lockstep.server.http;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Snapshot;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.lockstep.metrics.Meters;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.server.admin.Facts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last minutes, one sample a second: the page has them to draw when it is opened, and many open pages cost no more than one. */
final class Timeline {
    private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);
    private static final int SAMPLES_MAX = 300;
    /** While nobody watches and nothing is written, one measurement is spread over this many samples. */
    private static final int IDLE_SECONDS = 5;
    private static final long WATCHED_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final List<String> TIMERS =
            List.of("write.decode", "write.queue", "write.secure", "write.stable", "write.apply", "write.reply", "log.flush");
    /** What a sample tells of, in its order: all requests that read, and that took a zxid; then the timers. */
    static final List<String> MEASURED = concat(List.of("reads", "writes"), TIMERS);
    private static final List<Map.Entry<String, String>> IN_SHORT =
            List.of(Map.entry("reads", "reads"), Map.entry("writes", "writes"), Map.entry("log.flush", "flushes"));
    private static final int WRITES = MEASURED.indexOf("writes");
    private static final double MICROS_PER_MILLI = 1e3;
    private static final double MICROS_PER_NANO = 1e-3;

    private final Facts facts;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("lockstep-timeline", true));
    private final Deque<List<Object>> samples = new ArrayDeque<>();
    private List<SummarySnapshot> previous;
    private long takenMillis;
    private long takenNanos;
    private long watchedNanos = System.nanoTime() - WATCHED_NANOS;
    private boolean hadWrites;
    /** The next measurement, if it is more than a second after the last. */
    private ScheduledFuture<?> postponed;
    private volatile int plannedSeconds = 1;

    private record Measured(List<SummarySnapshot> requests, MetricRegistry meters) {}

    Timeline(Facts facts) {
        this.facts = facts;
    }

    private static List<String> concat(List<String> first, List<String> second) {
        List<String> all = new ArrayList<>(first);
        all.addAll(second);
        return List.copyOf(all);
    }

    /** Takes samples for as long as the process lives. */
    Timeline start() {
        thread.execute(this::takeOrEnd);
        return this;
    }

    /** The thread that takes the samples: it has time for more. */
    ScheduledExecutorService thread() {
        return thread;
    }

    private void takeOrEnd() {
        try {
            take(System.currentTimeMillis());
            scheduleNext();
        } catch (RuntimeException e) {
            LOG.error("Sampling failed: the charts on the admin server's page are no longer updated", e);
        }
    }

    private synchronized void scheduleNext() {
        takenNanos = System.nanoTime();
        boolean idle = !hadWrites && takenNanos - watchedNanos >= WATCHED_NANOS;
        plannedSeconds = idle ? IDLE_SECONDS : 1;
        ScheduledFuture<?> next = thread.schedule(this::takeOrEnd, plannedSeconds, TimeUnit.SECONDS);
        postponed = idle ? next : null;
    }

    private synchronized void noteWatcher() {
        watchedNanos = System.nanoTime();
        if (postponed != null && postponed.getDelay(TimeUnit.NANOSECONDS) > SECOND_NANOS && postponed.cancel(false)) {
            long elapsedNanos = watchedNanos - takenNanos;
            plannedSeconds = (int) (elapsedNanos / SECOND_NANOS) + 1;
            thread.schedule(this::takeOrEnd, SECOND_NANOS - elapsedNanos % SECOND_NANOS, TimeUnit.NANOSECONDS);
        }
        postponed = null;
    }

    void take(long timeMillis) {
        List<SummarySnapshot> now = measure();
        boolean comparable = now != null && previous != null;
        int parts = plannedSeconds;
        // Every second gets a sample, or the page would show the last one before an outage as the present.
        for (int part = 0; part < parts; part++) {
            long partMillis = timeMillis - (timeMillis - takenMillis) * (parts - 1 - part) / parts;
            add(comparable ? sample(partMillis, now, part, parts) : emptySample(partMillis));
        }
        hadWrites = !comparable || now.get(WRITES).count() != previous.get(WRITES).count();
        previous = now;
        takenMillis = timeMillis;
    }

    private static List<Object> emptySample(long timeMillis) {
        List<Object> numbers = new ArrayList<>(List.of(timeMillis));
        MEASURED.forEach(name -> numbers.addAll(Arrays.asList(0L, null, null)));
        return Collections.unmodifiableList(numbers);
    }

    /** Null while the server does not serve. */
    private List<SummarySnapshot> measure() {
        Measured found = facts.ask(server ->
                server.isServing() ? new Measured(List.of(server.stats().reads(), server.stats().updates()), server.metrics()) : null);
        if (found == null) {
            return null;
        }
        List<SummarySnapshot> all = new ArrayList<>(found.requests);
        TIMERS.forEach(name -> all.add((SummarySnapshot) Meters.timer(found.meters, name).getSnapshot()));
        return all;
    }

    /** The time, and of each that is measured how often it was since the last sample, and p50 and p99 in µs: null for never. */
    private List<Object> sample(long timeMillis, List<SummarySnapshot> now, int part, int parts) {
        List<Object> numbers = new ArrayList<>();
        numbers.add(timeMillis);
        for (int i = 0; i < now.size(); i++) {
            double micros = i < MEASURED.size() - TIMERS.size() ? MICROS_PER_MILLI : MICROS_PER_NANO;
            long before = previous.get(i).count();
            long count = now.get(i).count() - (now.get(i).count() < before ? 0 : before); // less: another life of the server
            long share = (count + part) / parts; // the shares add up to the count
            Snapshot values = share == 0 ? null : now.get(i).newest(count);
            numbers.add(share);
            numbers.add(values == null ? null : rounded(values.getMedian() * micros, micros));
            numbers.add(values == null ? null : rounded(values.get99thPercentile() * micros, micros));
        }
        return Collections.unmodifiableList(numbers);
    }

    /** Requests are timed in whole ms, and 0 says so; of the timers, everything takes a microsecond at least. */
    private static long rounded(double value, double micros) {
        return micros == MICROS_PER_MILLI ? (long) value : Math.max(1, Math.round(value));
    }

    private synchronized void add(List<Object> sample) {
        samples.add(sample);
        if (samples.size() > SAMPLES_MAX) {
            samples.remove();
        }
    }

    /** The last second of reads, writes and flushes of the log: how many, p50 and p99 in µs. Empty before there is one. */
    synchronized Map<String, Object> newest() {
        noteWatcher();
        Map<String, Object> newest = new LinkedHashMap<>();
        List<Object> sample = samples.peekLast();
        if (sample != null) {
            IN_SHORT.forEach(entry -> {
                int at = 1 + 3 * MEASURED.indexOf(entry.getKey());
                Map<String, Object> numbers = new LinkedHashMap<>();
                numbers.put("per_second", sample.get(at));
                numbers.put("p50_us", sample.get(at + 1));
                numbers.put("p99_us", sample.get(at + 2));
                newest.put(entry.getValue(), numbers);
            });
        }
        return newest;
    }

    /** The samples that are newer than {@code timeMillis}, oldest first. */
    synchronized List<List<Object>> after(long timeMillis) {
        noteWatcher();
        return samples.stream().filter(sample -> (long) sample.get(0) > timeMillis).toList();
    }
}
