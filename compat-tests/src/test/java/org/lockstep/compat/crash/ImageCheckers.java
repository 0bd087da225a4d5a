package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.compat.servers.FastStart;
import org.lockstep.directory.DirectoryReplacement;

/** Runs {@link ImageChecker} in processes of their own, each with a share of the images. */
final class ImageCheckers {
    /** With fewer, starting a second process takes longer than it saves. */
    private static final int SHARED_IMAGES_MIN = 500;

    private ImageCheckers() {}

    /**
     * What came out.
     *
     * @param images how many were recovered
     * @param empty how many of them came up without any node of the workload
     * @param lossy how many of them had lost something acknowledged, whether they may or not
     * @param broken a line for each broken promise; also for a checker that died, with the image it died of
     */
    record Outcome(int images, int empty, int lossy, List<String> broken) {}

    /** Recovers {@code count} images of the recording; {@code mode} is {@code power} or {@code kill}. */
    static Outcome run(Recording recording, Path scratch, long seed, int count, String mode) throws IOException {
        Path images = ScratchDirectory.create("lockstep-images");
        try {
            List<Process> shares = new ArrayList<>();
            List<Path> outputs = new ArrayList<>();
            for (int share = 0; share < sharesOf(count); share++) {
                Path output = scratch.resolve("checker-" + mode + share + ".log");
                outputs.add(output);
                shares.add(start(recording, images, seed, count, share, mode, output));
            }
            List<String> broken = new ArrayList<>();
            int[] sums = new int[3];
            for (int share = 0; share < sharesOf(count); share++) {
                collect(shares.get(share), outputs.get(share), sums, broken);
            }
            return new Outcome(sums[0], sums[1], sums[2], broken);
        } finally {
            DirectoryReplacement.deleteTree(images);
        }
    }

    private static int sharesOf(int images) {
        return images < SHARED_IMAGES_MIN ? 1 : 2;
    }

    private static Process start(Recording recording, Path images, long seed, int count, int share, String mode, Path output)
            throws IOException {
        List<String> flags = List.of("-Xmx1g",
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "--add-opens", "java.base/java.nio=ALL-UNNAMED", "--add-opens", "java.base/sun.nio.ch=ALL-UNNAMED",
                "-XX:ErrorFile=" + output.resolveSibling("hs_err_%p.log"), "-XX:-CreateCoredumpOnCrash",
                "-Dlogback.configurationFile=" + logging(images, "WARN"));
        List<String> command = FastStart.ofTestClasses().command(flags, ImageChecker.class.getName(),
                recording.policy().key(), recording.trace().toString(), recording.history().toString(), images.toString(),
                String.valueOf(seed), String.valueOf(count), String.valueOf(share), String.valueOf(sharesOf(count)), mode);
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    }

    private static void collect(Process process, Path output, int[] sums, List<String> broken) throws IOException {
        int exit;
        try {
            exit = process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } finally {
            process.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(output, UTF_8);
        lines.stream().filter(line -> line.startsWith("BROKEN")).forEach(broken::add);
        String done = lines.stream().filter(line -> line.startsWith("DONE")).findFirst().orElse(null);
        if (exit != 0 || done == null) {
            List<String> images = lines.stream().filter(line -> line.startsWith("IMAGE")).toList();
            String last = images.isEmpty() ? "no image" : images.get(images.size() - 1);
            broken.add("BROKEN the checker died (" + exit + ") of " + last + ": "
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size())));
            return;
        }
        String[] fields = done.split(" ");
        for (int i = 0; i < sums.length; i++) {
            sums[i] += Integer.parseInt(fields[i + 1]);
        }
    }

    /** A configuration that has this and what is worse printed. */
    static Path logging(Path directory, String level) throws IOException {
        return Files.writeString(directory.resolve("logback.xml"), """
                <configuration>
                  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
                  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%%-5level %%logger{0} - %%msg%%n</pattern></encoder>
                  </appender>
                  <root level="%s"><appender-ref ref="OUT"/></root>
                </configuration>
                """.formatted(level));
    }
}
