package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.lockstep.compat.servers.FastStart;

/** Runs a program that writes to a data directory in steps, and rebuilds what a power loss may leave. */
final class RecordedSteps {
    private static final String BOOT_ID = "lockstep.bootId";
    private static final String DONE = "done ";

    private final Path scratch;
    private final DiskImages images;
    private final long[] doneAt;

    /** Checks an image in which {@code done} steps were complete, and the next one may have been. */
    interface Check {
        void run(Path image, int done, String description);
    }

    private RecordedSteps(Path scratch, DiskImages images, long[] doneAt) {
        this.scratch = scratch;
        this.images = images;
        this.doneAt = doneAt;
    }

    /** The program calls this once before its first step, and after each step. */
    static void reportDone() {
        System.out.println(DONE + System.nanoTime());
    }

    /**
     * @param skipEach every such fsync does nothing; 0 for an honest disk
     * @param arguments follow the data directory on the program's command line
     */
    static RecordedSteps record(Path scratch, int skipEach, Class<?> program, String... arguments)
            throws IOException, InterruptedException {
        Path directory = Files.createDirectory(scratch.resolve("data")).toRealPath();
        Path trace = scratch.resolve("trace");
        List<String> flags =
                List.of("--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
        List<String> command = FastStart.ofTestClasses().command(flags, program.getName(), directory.toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        NativeShim.Options options =
                new NativeShim.Options(directory).trace(trace).delayFlush(200);
        builder.environment().putAll((skipEach == 0 ? options : options.skipFlush(skipEach)).environment());
        Path errors = scratch.resolve("errors");
        Process process = builder.redirectError(errors.toFile()).start();
        long[] doneAt = new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .filter(line -> line.startsWith(DONE))
                .mapToLong(line -> Long.parseLong(line.substring(DONE.length())))
                .toArray();
        assertEquals(0, process.waitFor(), Files.readString(errors));
        DiskImages images = new DiskImages(IoEvent.readTrace(trace));
        assertEquals(List.of(), images.differences(directory), "the trace rebuilds the real files byte for byte");
        return new RecordedSteps(scratch, images, doneAt);
    }

    int steps() {
        return doneAt.length - 1;
    }

    /** Checks {@code count} images, each under a new boot id. */
    void checkImages(long seed, int count, Check check) throws IOException {
        Random random = new Random(seed);
        int[] done = random.ints(count, 0, steps()).sorted().toArray();
        long cut = 0;
        try {
            for (int i = 0; i < count; i++) {
                int step = done[i];
                // Just after a step, or at any moment of the next one.
                long moment = i % 3 == 0 ? 1 : (long) (random.nextDouble() * (doneAt[step + 1] - doneAt[step]));
                cut = Math.max(cut, doneAt[step] + moment); // images are made in the order of time
                Loss.Kind kind = Loss.POWER.get(i % Loss.POWER.size());
                Path image = Files.createDirectory(scratch.resolve("image" + i));
                images.write(cut, new Loss(kind, i), image);
                System.setProperty(BOOT_ID, "after the power cut " + i);
                check.run(image, step, "image " + i + ", " + kind + " after step " + step);
            }
        } finally {
            System.clearProperty(BOOT_ID);
        }
    }
}
