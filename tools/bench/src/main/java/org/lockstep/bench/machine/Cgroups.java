package org.lockstep.bench.machine;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.IntStream;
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

    private final int count;
    /** The directories that contain the new cgroups. In v1, each controller has its own. */
    private final Set<Path> parents = new CopyOnWriteArraySet<>();

    private final Thread removeAtExit = new Thread(this::remove, "remove-cgroups");

    private Cgroups(int count) {
        this.count = count;
        Runtime.getRuntime().addShutdownHook(removeAtExit);
    }

    public static Cgroups withCpuLimit(int count, double cores) throws IOException {
        String quota = Long.toString(Math.round(cores * PERIOD_MICROS));
        return Files.exists(ROOT.resolve("cpu/cpu.cfs_quota_us"))
                ? new Cgroups(count).limit(ownV1Group("cpu"), "cpu.cfs_quota_us", quota)
                : new Cgroups(count).limit(ROOT, "cpu.max", quota + " " + PERIOD_MICROS);
    }

    /** One cgroup. */
    public static Cgroups withMemoryLimit(int mebibytes) throws IOException {
        return new Cgroups(1).limitMemory(mebibytes);
    }

    /** Call this before a process enters. The limit covers the heap, and the page cache that the server fills. */
    public Cgroups limitMemory(int mebibytes) throws IOException {
        return Files.exists(ROOT.resolve("memory/memory.limit_in_bytes"))
                ? limit(ownV1Group("memory"), "memory.limit_in_bytes", mebibytes + "M")
                : limit(ROOT, "memory.max", mebibytes + "M");
    }

    private Cgroups limit(Path parent, String file, String limit) throws IOException {
        parents.add(parent);
        try {
            for (int index = 0; index < count; index++) {
                Path group = Files.createDirectories(group(parent, index));
                Files.writeString(group.resolve(file), limit, StandardOpenOption.WRITE);
            }
            return this;
        } catch (IOException e) {
            close();
            throw new IOException(
                    "cannot create a cgroup with " + file + " in " + parent + ". Run as root on a machine where that"
                            + " directory is writable and has the controller (" + e + ")",
                    e);
        }
    }

    private static Path group(Path parent, int index) {
        return parent.resolve("zkBench-" + ProcessHandle.current().pid() + "-" + index);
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
        List<String> words = new ArrayList<>();
        for (Path parent : parents) {
            Path processes = group(parent, index).resolve("cgroup.procs");
            words.addAll(List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", processes.toString()));
        }
        return words;
    }

    /** Moves a running process into one of the cgroups. */
    public void add(int index, long pid) throws IOException {
        for (Path parent : parents) {
            Path processes = group(parent, index).resolve("cgroup.procs");
            Files.writeString(processes, Long.toString(pid), StandardOpenOption.WRITE);
        }
    }

    @Override
    public void close() {
        remove();
        Runtime.getRuntime().removeShutdownHook(removeAtExit);
    }

    /** Linux refuses to remove a cgroup until its last process has ended. */
    private void remove() {
        List<Path> groups = parents.stream()
                .flatMap(parent -> IntStream.range(0, count).mapToObj(index -> group(parent, index)))
                .toList();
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
