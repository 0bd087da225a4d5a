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
import java.util.concurrent.TimeUnit;
import org.lockstep.metrics.Meters;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last minutes, one sample a second: the page has them to draw when it is opened, and many open pages cost no more than one. */
final class Timeline {
    private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);
    private static final int SAMPLES_MAX = 300;
    private static final List<String> TIMERS =
            List.of("write.decode", "write.queue", "write.secure", "write.stable", "write.apply", "write.reply", "log.flush");
    /** What a sample tells of, in its order: all requests that read, and that took a zxid; then the timers. */
    static final List<String> MEASURED = concat(List.of("reads", "writes"), TIMERS);
    private static final List<Map.Entry<String, String>> IN_SHORT =
            List.of(Map.entry("reads", "reads"), Map.entry("writes", "writes"), Map.entry("log.flush", "flushes"));
    private static final double MICROS_PER_MILLI = 1e3;
    private static final double MICROS_PER_NANO = 1e-3;

    private final Facts facts;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("lockstep-timeline", true));
    private final Deque<List<Object>> samples = new ArrayDeque<>();
    private List<SummarySnapshot> previous;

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
        // With a delay: at a rate, a process that has stood still would take all that it missed at one and the same moment.
        thread.scheduleWithFixedDelay(this::takeOrEnd, 0, 1, TimeUnit.SECONDS);
        return this;
    }

    /** The thread that takes the samples: it has time for more. */
    ScheduledExecutorService thread() {
        return thread;
    }

    private void takeOrEnd() {
        try {
            take(System.currentTimeMillis());
        } catch (RuntimeException e) {
            LOG.error("Sampling failed: the charts on the admin server's page are no longer updated", e);
            throw e; // which ends the schedule
        }
    }

    void take(long timeMillis) {
        List<SummarySnapshot> now = measure();
        // Every second gets a sample, or the page would show the last one before an outage as the present.
        add(now != null && previous != null ? sample(timeMillis, now) : emptySample(timeMillis));
        previous = now;
    }

    private static List<Object> emptySample(long timeMillis) {
        List<Object> numbers = new ArrayList<>(List.of(timeMillis));
        MEASURED.forEach(name -> numbers.addAll(Arrays.asList(0L, null, null)));
        return Collections.unmodifiableList(numbers);
    }

    /** Null while the server does not serve. */
    private List<SummarySnapshot> measure() {
        List<SummarySnapshot> requests =
                facts.ask(server -> server.isServing() ? List.of(server.stats().reads(), server.stats().updates()) : null);
        MetricRegistry meters = facts.ask(ServerFacts::metrics);
        if (requests == null || meters == null) {
            return null;
        }
        List<SummarySnapshot> all = new ArrayList<>(requests);
        TIMERS.forEach(name -> all.add((SummarySnapshot) Meters.timer(meters, name).getSnapshot()));
        return all;
    }

    /** The time, and of each that is measured how often it was since the last sample, and p50 and p99 in µs: null for never. */
    private List<Object> sample(long timeMillis, List<SummarySnapshot> now) {
        List<Object> numbers = new ArrayList<>();
        numbers.add(timeMillis);
        for (int i = 0; i < now.size(); i++) {
            double micros = i < MEASURED.size() - TIMERS.size() ? MICROS_PER_MILLI : MICROS_PER_NANO;
            long before = previous.get(i).count();
            long count = now.get(i).count() - (now.get(i).count() < before ? 0 : before); // less: another life of the server
            Snapshot values = now.get(i).newest(count);
            numbers.add(count);
            numbers.add(count == 0 ? null : rounded(values.getMedian() * micros, micros));
            numbers.add(count == 0 ? null : rounded(values.get99thPercentile() * micros, micros));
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
        return samples.stream().filter(sample -> (long) sample.get(0) > timeMillis).toList();
    }
}
