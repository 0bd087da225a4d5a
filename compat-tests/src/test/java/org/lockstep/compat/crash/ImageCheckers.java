package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.lockstep.compat.servers.FastStart;
import org.lockstep.directory.DirectoryReplacement;

/**
 * Runs {@link ImageChecker} in processes of their own, each with a share of the images. A process serves one recording after the
 * other, because a new JVM costs as much as dozens of images. One that has died is replaced.
 */
final class ImageCheckers implements AutoCloseable {
    /** With fewer, starting a second process takes longer than it saves. */
    private static final int SHARED_IMAGES_MIN = 500;

    private final Process[] processes = new Process[2];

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
    Outcome run(Recording recording, Path scratch, long seed, int count, String mode) throws IOException {
        Path images = ScratchDirectory.create("lockstep-images");
        try {
            int shares = count < SHARED_IMAGES_MIN ? 1 : processes.length;
            List<CompletableFuture<List<String>>> outputs = new ArrayList<>();
            for (int share = 0; share < shares; share++) {
                Process process = running(share, images);
                String arguments = String.join("\t", recording.policy().key(), recording.trace().toString(),
                        recording.history().toString(), images.toString(), String.valueOf(seed), String.valueOf(count),
                        String.valueOf(share), String.valueOf(shares), mode);
                outputs.add(CompletableFuture.supplyAsync(() -> check(process, arguments)));
            }
            List<String> broken = new ArrayList<>();
            int[] sums = new int[3];
            for (int share = 0; share < shares; share++) {
                List<String> lines = outputs.get(share).join();
                Files.write(scratch.resolve("checker-" + mode + share + ".log"), lines);
                collect(processes[share], lines, sums, broken);
            }
            return new Outcome(sums[0], sums[1], sums[2], broken);
        } finally {
            DirectoryReplacement.deleteTree(images);
        }
    }

    private Process running(int share, Path images) throws IOException {
        if (processes[share] == null || !processes[share].isAlive()) {
            List<String> flags = List.of("-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                    "--add-opens", "java.base/java.nio=ALL-UNNAMED", "--add-opens", "java.base/sun.nio.ch=ALL-UNNAMED",
                    "-XX:ErrorFile=" + Path.of("target", "hs_err_%p.log"), "-XX:-CreateCoredumpOnCrash",
                    "-Dlogback.configurationFile=" + logging(Files.createTempDirectory(images, "logging"), "WARN"));
            List<String> command = FastStart.ofTestClasses().command(flags, ImageChecker.class.getName());
            processes[share] = new ProcessBuilder(command).redirectErrorStream(true).start();
        }
        return processes[share];
    }

    /** Returns what the process prints until it is done with these arguments, or has ended. */
    private static List<String> check(Process process, String arguments) {
        try {
            process.outputWriter(UTF_8).append(arguments).append('\n').flush();
            BufferedReader output = process.inputReader(UTF_8);
            List<String> lines = new ArrayList<>();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                if (line.startsWith("DONE")) {
                    break;
                }
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void collect(Process process, List<String> lines, int[] sums, List<String> broken) {
        lines.stream().filter(line -> line.startsWith("BROKEN")).forEach(broken::add);
        String done = lines.stream().filter(line -> line.startsWith("DONE")).findFirst().orElse(null);
        if (done == null) {
            List<String> images = lines.stream().filter(line -> line.startsWith("IMAGE")).toList();
            String last = images.isEmpty() ? "no image" : images.get(images.size() - 1);
            broken.add("BROKEN the checker died (" + process.onExit().join().exitValue() + ") of " + last + ": "
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size())));
            return;
        }
        String[] fields = done.split(" ");
        for (int i = 0; i < sums.length; i++) {
            sums[i] += Integer.parseInt(fields[i + 1]);
        }
    }

    @Override
    public void close() {
        Stream.of(processes).filter(Objects::nonNull).forEach(process -> process.destroyForcibly().onExit().join());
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
