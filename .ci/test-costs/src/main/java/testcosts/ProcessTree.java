package testcosts;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The CPU time of this JVM and of every process that descends from it. Linux adds a child's time to its parent's when
 * the parent waits for it. Nobody in the tree waits for a daemon, so the tree is also sampled. That misses a daemon's
 * last half second, and all of a daemon that detaches between two samples.
 */
@NullMarked
final class ProcessTree {
    static final ProcessTree OF_THIS_JVM = new ProcessTree();

    private static final double TICKS_PER_SECOND = 100;
    private static final long SAMPLE_INTERVAL_NANOS = 500_000_000;

    private record Sample(long pid, long parent, long ownTicks, long waitedForTicks) {
        long ticks() {
            return ownTicks + waitedForTicks;
        }
    }

    private Map<Long, Sample> members = new HashMap<>();
    private Set<Long> knownPids = Set.of();
    private long totalTicks;

    private ProcessTree() {
        read(ProcessHandle.current().pid()).ifPresent(self -> members.put(self.pid(), self));
        Thread sampler = new Thread(this::sampleForever, "test-costs");
        sampler.setDaemon(true);
        sampler.start();
    }

    synchronized double cpuSeconds() {
        sample();
        return totalTicks / TICKS_PER_SECOND;
    }

    private void sampleForever() {
        while (true) {
            LockSupport.parkNanos(SAMPLE_INTERVAL_NANOS);
            sample();
        }
    }

    private synchronized void sample() {
        Map<Long, Sample> alive = new HashMap<>();
        for (long pid : members.keySet()) {
            read(pid).ifPresent(process -> alive.put(pid, process));
        }
        addNewDescendants(alive);
        long ownGrowth = 0;
        for (Sample process : alive.values()) {
            Sample before = members.get(process.pid());
            ownGrowth += process.ownTicks() - (before == null ? 0 : before.ownTicks());
        }
        // When a daemon ends, its time leaves the sum.
        totalTicks += Math.max(sum(alive) - sum(members), ownGrowth);
        members = alive;
    }

    private static long sum(Map<Long, Sample> processes) {
        return processes.values().stream().mapToLong(Sample::ticks).sum();
    }

    /** Reads only processes that are new since the last sample, because reading all would be a cost of its own. */
    private void addNewDescendants(Map<Long, Sample> alive) {
        Set<Long> pids = new HashSet<>();
        List<Sample> newcomers = new ArrayList<>();
        for (String name : Objects.requireNonNullElse(new File("/proc").list(), new String[0])) {
            if (Character.isDigit(name.charAt(0))) {
                long pid = Long.parseLong(name);
                pids.add(pid);
                if (!knownPids.contains(pid)) {
                    read(pid).ifPresent(newcomers::add);
                }
            }
        }
        knownPids = pids;
        // Process ids wrap around, so a child may come before its parent.
        for (int before = -1; before != alive.size(); ) {
            before = alive.size();
            for (Sample process : newcomers) {
                if (alive.containsKey(process.parent())) {
                    alive.put(process.pid(), process);
                }
            }
        }
    }

    private static Optional<Sample> read(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
            // The name may contain spaces.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            // Numbered as in proc(5), where the first field after the name is the third.
            IntToLongFunction field = number -> Long.parseLong(fields[number - 3]);
            return Optional.of(new Sample(
                    pid,
                    field.applyAsLong(4),
                    field.applyAsLong(14) + field.applyAsLong(15),
                    field.applyAsLong(16) + field.applyAsLong(17)));
        } catch (IOException ended) {
            return Optional.empty();
        }
    }
}
