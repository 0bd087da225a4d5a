package org.lockstep.bench.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The machine on which a comparison runs.
 *
 * @param cpuModel as Linux names it
 * @param cores available to this JVM
 * @param busyShare share of CPU time, from 0 to 1, that other processes used just before the run
 * @param fileSystem type of the file system that holds the data directories
 */
@NullMarked
public record Machine(String cpuModel, int cores, double busyShare, String fileSystem) {
    private static final int SAMPLE_MILLIS = 2000;
    private static final double MAX_BUSY_SHARE = 0.1;

    /** Samples the CPU load, which takes two seconds. */
    public static Machine inspect(Path dataDirectory) throws IOException {
        String model = Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(System.getProperty("os.arch"));
        return new Machine(
                model,
                Runtime.getRuntime().availableProcessors(),
                Processors.busyShare(SAMPLE_MILLIS),
                Files.getFileStore(dataDirectory).type());
    }

    public String describe() {
        return String.format(
                Locale.ROOT,
                "%d cores (%s), %.0f %% busy before the run, data on %s",
                cores,
                cpuModel,
                100 * busyShare,
                fileSystem);
    }

    /** Reasons to distrust the results. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (busyShare > MAX_BUSY_SHARE) {
            warnings.add("WARNING: the machine was busy, so the results are unreliable. Repeat them on an idle one.");
        }
        if (fileSystem.equals("tmpfs") || fileSystem.equals("ramfs")) {
            warnings.add("WARNING: the data is in memory, where fsync costs nothing. Choose a disk with --dir.");
        }
        return warnings;
    }
}
