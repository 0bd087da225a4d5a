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

/** New cgroups (v1 or v2) that each limit a server's CPU time or memory, as a container's limit does. */
@NullMarked
public final class Cgroups implements Closeable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    /** The default of Linux and Kubernetes. */
    private static final int PERIOD_MICROS = 100_000;

    private static final Duration REMOVAL_LIMIT = Duration.ofSeconds(60);
    private static final int POLL_MILLIS = 50;

    private final List<Path> groups = new ArrayList<>();
    private final Thread removeAtExit = new Thread(this::remove, "remove-cgroups");

    private Cgroups(int count, Path parent, String file, String limit) throws IOException {
        Runtime.getRuntime().addShutdownHook(removeAtExit);
        try {
            for (int i = 0; i < count; i++) {
                Path group = Files.createDirectory(
                        parent.resolve("zkBench-" + ProcessHandle.current().pid() + "-" + i));
                groups.add(group);
                Files.writeString(group.resolve(file), limit, StandardOpenOption.WRITE);
            }
        } catch (IOException e) {
            close();
            throw new IOException(
                    "cannot create a cgroup with " + file + " in " + parent + ". Run as root on a machine where that"
                            + " directory is writable and has the controller (" + e + ")",
                    e);
        }
    }

    public static Cgroups withCpuLimit(int count, double cores) throws IOException {
        String quota = Long.toString(Math.round(cores * PERIOD_MICROS));
        return Files.exists(ROOT.resolve("cpu/cpu.cfs_quota_us"))
                ? new Cgroups(count, ownV1Group("cpu"), "cpu.cfs_quota_us", quota)
                : new Cgroups(count, ROOT, "cpu.max", quota + " " + PERIOD_MICROS);
    }

    /** One cgroup. The limit covers the heap, and the page cache that the server fills. */
    public static Cgroups withMemoryLimit(int mebibytes) throws IOException {
        return Files.exists(ROOT.resolve("memory/memory.limit_in_bytes"))
                ? new Cgroups(1, ownV1Group("memory"), "memory.limit_in_bytes", mebibytes + "M")
                : new Cgroups(1, ROOT, "memory.max", mebibytes + "M");
    }

    /** Below this process's group, its own limits still apply. In a container, that group is mounted as the root. */
    private static Path ownV1Group(String controller) throws IOException {
        Path root = ROOT.resolve(controller);
        return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .map(line -> line.split(":", 3))
                .filter(fields -> List.of(fields[1].split(",", -1)).contains(controller))
                .map(fields -> Path.of(root + fields[2]))
                .filter(Files::isDirectory)
                .findFirst()
                .orElse(root);
    }

    /** A command that enters one of the cgroups, and then runs the words that follow it. */
    public List<String> commandPrefix(int index) {
        Path processes = groups.get(index).resolve("cgroup.procs");
        return List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", processes.toString());
    }

    /** Moves a running process into one of the cgroups. */
    public void add(int index, long pid) throws IOException {
        Files.writeString(groups.get(index).resolve("cgroup.procs"), Long.toString(pid), StandardOpenOption.WRITE);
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
