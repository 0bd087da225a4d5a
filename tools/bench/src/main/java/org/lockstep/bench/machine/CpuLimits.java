package org.lockstep.bench.machine;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Sleep;

/** New cgroups (v1 or v2) that each limit a server's CPU time, as a container's limit does. */
@NullMarked
public final class CpuLimits implements Closeable {
    private static final Path V1_ROOT = Path.of("/sys/fs/cgroup/cpu");
    private static final Path V2_ROOT = Path.of("/sys/fs/cgroup");
    /** The default of Linux and Kubernetes. */
    private static final int PERIOD_MICROS = 100_000;

    private static final Duration REMOVAL_LIMIT = Duration.ofSeconds(60);
    private static final int POLL_MILLIS = 50;

    private final List<Path> groups = new ArrayList<>();
    private final Thread removeAtExit = new Thread(this::remove, "remove-cgroups");

    public CpuLimits(int count, double cores) throws IOException {
        boolean isV1 = Files.exists(V1_ROOT.resolve("cpu.cfs_quota_us"));
        Path root = isV1 ? V1_ROOT : V2_ROOT;
        String quota = Math.round(cores * PERIOD_MICROS) + (isV1 ? "" : " " + PERIOD_MICROS);
        Runtime.getRuntime().addShutdownHook(removeAtExit);
        try {
            for (int i = 0; i < count; i++) {
                Path group = Files.createDirectory(
                        root.resolve("zkBench-" + ProcessHandle.current().pid() + "-" + i));
                groups.add(group);
                Path limit = group.resolve(isV1 ? "cpu.cfs_quota_us" : "cpu.max");
                Files.writeString(limit, quota, StandardOpenOption.WRITE);
            }
        } catch (IOException e) {
            close();
            throw new IOException(
                    "cannot create a cgroup with a CPU limit in " + root + ". Run as root on a machine where that"
                            + " directory is writable and has the cpu controller (" + e + ")",
                    e);
        }
    }

    /** A command that enters one of the cgroups, and then runs the words that follow it. */
    public List<String> commandPrefix(int index) {
        Path processes = groups.get(index).resolve("cgroup.procs");
        return List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", processes.toString());
    }

    @Override
    public void close() {
        remove();
        Runtime.getRuntime().removeShutdownHook(removeAtExit);
    }

    /** Linux refuses to remove a cgroup until its last process has ended. */
    private void remove() {
        for (Path group : groups) {
            try {
                Sleep.until(REMOVAL_LIMIT, POLL_MILLIS, () -> group.toFile().delete() || !Files.exists(group));
                Files.deleteIfExists(group);
            } catch (IOException e) {
                System.err.println("zkBench: cannot remove a cgroup: " + e);
            }
        }
    }
}
