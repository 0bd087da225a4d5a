package org.lockstep.bench.machine;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** What Linux has counted for a process. */
@NullMarked
public final class ProcessFigures {
    private static final String WRITTEN = "write_bytes: ";

    private static final int READS_FIELD = 0;
    private static final int READ_SECTORS_FIELD = 2;
    private static final int WRITTEN_SECTORS_FIELD = 6;
    private static final int SECTOR_BYTES = 512;

    private ProcessFigures() {}

    /**
     * The bytes written to the block device that holds {@code directory}, by anybody. Without such a device, the bytes
     * that the process has dirtied in the page cache, which can be several times what reaches the disk.
     */
    public static long writtenBytes(long pid, Path directory) throws IOException {
        Path counters = deviceCounters(directory);
        if (Files.isReadable(counters)) {
            return bytes(counters, WRITTEN_SECTORS_FIELD);
        }
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/io"))) {
            if (line.startsWith(WRITTEN)) {
                return Long.parseLong(line.substring(WRITTEN.length()));
            }
        }
        throw new IOException("/proc/" + pid + "/io has no " + WRITTEN);
    }

    /** The bytes read from the block device that holds {@code directory}, by anybody. */
    public static long readBytes(Path directory) throws IOException {
        return bytes(deviceCounters(directory), READ_SECTORS_FIELD);
    }

    /** The read requests that the block device of {@code directory} has completed. */
    public static long reads(Path directory) throws IOException {
        return counter(deviceCounters(directory), READS_FIELD);
    }

    /** The anonymous memory of a process, which excludes the page cache and shared mappings. */
    public static double privateMebibytes(long pid) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
            if (line.startsWith("RssAnon:")) {
                return Long.parseLong(line.replaceAll("\\D", "")) / 1024.0;
            }
        }
        throw new IOException("/proc/" + pid + "/status has no RssAnon");
    }

    /** The CPU time of a JVM without its JIT compilers, whose work ends in a server that runs for long. */
    public static long cpuNanosWithoutCompilers(long pid) throws IOException {
        return cpuNanos(pid, "") - cpuNanos(pid, "C1 Compiler") - cpuNanos(pid, "C2 Compiler");
    }

    /** The CPU time of the threads whose name starts with {@code prefix}. */
    public static long cpuNanos(long pid, String prefix) throws IOException {
        long nanos = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                nanos += cpuNanos(thread, prefix);
            }
        }
        return nanos;
    }

    private static Path deviceCounters(Path directory) throws IOException {
        long device = (Long) Files.getAttribute(directory, "unix:dev");
        long major = device >> 8 & 0xfff;
        long minor = device & 0xff | device >> 12 & 0xfff00;
        return Path.of("/sys/dev/block/" + major + ":" + minor + "/stat");
    }

    private static long bytes(Path counters, int field) throws IOException {
        return SECTOR_BYTES * counter(counters, field);
    }

    private static long counter(Path counters, int field) throws IOException {
        return Long.parseLong(Files.readString(counters).strip().split("\\s+", -1)[field]);
    }

    private static long cpuNanos(Path thread, String prefix) throws IOException {
        try {
            boolean matches = Files.readString(thread.resolve("comm")).startsWith(prefix);
            return matches
                    ? Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
                    : 0;
        } catch (NoSuchFileException threadHasEnded) {
            return 0;
        }
    }
}
