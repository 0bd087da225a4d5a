package org.lockstep.server.process;

import static org.lockstep.server.process.ResourceLimits.UNLIMITED;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Warns when the cgroup's limits change, as when a pod is resized in place. The JVM's flags cannot follow them. */
@NullMarked
public final class LimitWatch {
    private static final int PERIOD_SECONDS = 15;

    private final List<String> cgroups;
    private final Consumer<String> warn;
    private @Nullable ResourceLimits initial;
    private @Nullable ResourceLimits previous;

    /** The lowest limit in any of these directories applies. */
    LimitWatch(List<String> cgroups, Consumer<String> warn) {
        this.cgroups = cgroups;
        this.warn = warn;
    }

    /** Watches the directories that the start script found, until the process ends. */
    public static void start(Consumer<String> warn) {
        List<String> cgroups = System.getenv()
                .getOrDefault("LOCKSTEP_CGROUPS", "")
                .lines()
                .distinct()
                .toList();
        if (!cgroups.isEmpty()) {
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("lockstep-limits", true))
                    .scheduleWithFixedDelay(new LimitWatch(cgroups, warn)::check, 0, PERIOD_SECONDS, TimeUnit.SECONDS);
        }
    }

    void check() {
        ResourceLimits current;
        try {
            current = readLimits();
        } catch (IOException e) {
            return; // a failed read is not a change
        }
        if (initial == null) {
            initial = current;
        } else if (!current.equals(previous) && !current.equals(initial)) {
            warn.accept("The CPU and memory limits have changed from " + initial.amounts() + " to " + current.amounts()
                    + ". The JVM's flags were chosen for the old limits; restart this server to adapt them");
            current.heapWarning().ifPresent(warn);
        }
        previous = current;
    }

    private ResourceLimits readLimits() throws IOException {
        long millicores = UNLIMITED;
        long bytes = UNLIMITED;
        for (String cgroup : cgroups) {
            for (String file : List.of("memory.max", "memory.high", "memory.limit_in_bytes")) {
                bytes = Math.min(bytes, read(cgroup, file, 0));
            }
            long quota = Math.min(read(cgroup, "cpu.max", 0), read(cgroup, "cpu.cfs_quota_us", 0));
            if (quota != UNLIMITED) {
                long period = Math.min(read(cgroup, "cpu.max", 1), read(cgroup, "cpu.cfs_period_us", 0));
                millicores = Math.min(millicores, quota * 1000 / period);
            }
        }
        return new ResourceLimits(millicores, bytes == UNLIMITED ? UNLIMITED : bytes >> 20, "");
    }

    /** "No limit" is a missing file, a word, -1, or a number of 19 digits. */
    private static long read(String cgroup, String name, int column) throws IOException {
        Path file = Path.of(cgroup, name);
        String[] words =
                (Files.exists(file) ? Files.readString(file) : "").strip().split(" ");
        return column < words.length && words[column].matches("[1-9][0-9]{0,17}")
                ? Long.parseLong(words[column])
                : UNLIMITED;
    }
}
