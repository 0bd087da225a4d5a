package org.lockstep.bench.machine;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** Measures what processes use from this object's creation on, as a mean per process. It does not wake them. */
@NullMarked
public final class CpuUsage {
    /** Linux rounds a process's user and system time down to 10 ms each. */
    private static final long ROUNDING_NANOS = 20_000_000;

    private static final Counters NEW_THREAD = new Counters("", 0, 0);

    private final List<Long> pids;
    private final Sample start;

    private record Counters(String name, long cpuNanos, long switches) {}

    private record Sample(long nanoTime, long processCpuNanos, Map<Path, Counters> threads) {}

    public CpuUsage(List<Long> pids) throws IOException {
        this.pids = pids;
        start = sample();
    }

    /** The threads' counters are exact, but only the coarser ones of the processes include threads that have ended. */
    public double millicores() throws IOException {
        Sample now = sample();
        long atLeastNanos = now.processCpuNanos() - start.processCpuNanos() - ROUNDING_NANOS * pids.size();
        return perSecond(now, Math.max(atLeastNanos, increase(now, "", Counters::cpuNanos))) / 1e6;
    }

    /** The CPU time of the threads whose name starts with {@code prefix}. */
    public double millicores(String prefix) throws IOException {
        Sample now = sample();
        return perSecond(now, increase(now, prefix, Counters::cpuNanos)) / 1e6;
    }

    /** The total CPU time of the threads whose name starts with {@code prefix}. */
    public long nanos(String prefix) throws IOException {
        return increase(sample(), prefix, Counters::cpuNanos);
    }

    /** The context switches of all threads. */
    public double wakeUpsPerSecond() throws IOException {
        Sample now = sample();
        return perSecond(now, increase(now, "", Counters::switches));
    }

    /** The total context switches of all threads of all processes. */
    public long wakeUps() throws IOException {
        return increase(sample(), "", Counters::switches);
    }

    private double perSecond(Sample now, long amount) {
        return amount * 1e9 / (now.nanoTime() - start.nanoTime()) / pids.size();
    }

    private long increase(Sample now, String prefix, ToLongFunction<Counters> counter) {
        return now.threads().entrySet().stream()
                .filter(thread -> thread.getValue().name().startsWith(prefix))
                .mapToLong(thread -> counter.applyAsLong(thread.getValue())
                        - counter.applyAsLong(start.threads().getOrDefault(thread.getKey(), NEW_THREAD)))
                .sum();
    }

    private Sample sample() throws IOException {
        long nanoTime = System.nanoTime();
        long cpuNanos = 0;
        Map<Path, Counters> threads = new HashMap<>();
        for (long pid : pids) {
            cpuNanos += ProcessHandle.of(pid)
                    .flatMap(process -> process.info().totalCpuDuration())
                    .map(Duration::toNanos)
                    .orElseThrow(() -> new IOException("server process " + pid + " has ended"));
            try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
                for (Path thread : tasks) {
                    read(thread, threads);
                }
            }
        }
        return new Sample(nanoTime, cpuNanos, threads);
    }

    private static void read(Path thread, Map<Path, Counters> threads) throws IOException {
        try {
            // The fields are the time on a CPU, the time waiting for one, and how often the thread got one.
            String[] fields =
                    Files.readString(thread.resolve("schedstat")).strip().split(" ", -1);
            String name = Files.readString(thread.resolve("comm"));
            threads.put(thread, new Counters(name, Long.parseLong(fields[0]), Long.parseLong(fields[2])));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
        }
    }
}
