package org.lockstep.bench.machine;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What Linux has counted for a process. */
@NullMarked
public final class ProcessFigures {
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
        return number(Path.of("/proc/" + pid + "/io"), "write_bytes:");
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
        return number(Path.of("/proc/" + pid + "/status"), "RssAnon:") / 1024.0;
    }

    /** The total length of the files below {@code directory} whose names match the regular expression. */
    public static long fileBytes(Path directory, String names) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.map(Path::toFile)
                    .filter(file -> file.isFile() && file.getName().matches(names))
                    .mapToLong(File::length)
                    .sum();
        }
    }

    private static long number(Path file, String key) throws IOException {
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith(key)) {
                return Long.parseLong(line.replaceAll("\\D", ""));
            }
        }
        throw new IOException(file + " has no " + key);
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
}
