package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs programs for the tests. Output is standard output and standard error together. */
final class Commands {
    private static final Path SCRIPTS = Build.DIST.resolve("src/test/scripts");
    private static final int TIMEOUT_MINUTES = 20;

    record Result(int exitCode, String output) {}

    private Commands() {}

    /** Runs a script of src/test/scripts through scratch-machine.sh, which explains the arguments. Needs root. */
    static String onScratchMachine(String script, List<Path> directories, Path... files) throws Exception {
        List<String> command = new ArrayList<>(List.of(script("scratch-machine.sh")));
        directories.forEach(directory -> command.addAll(List.of("--with", directory.toString())));
        command.add(script(script));
        Stream.of(files).map(Path::toString).forEach(command::add);
        return succeed(command);
    }

    /** Runs a script of src/test/scripts where Podman has the image; see podman.sh. Needs root. */
    static String withImage(String script) throws Exception {
        return succeed(List.of(script("podman.sh"), script(script)));
    }

    /** Runs a script of src/test/scripts on a system that systemd has booted; see systemd.sh. Needs root. */
    static String underSystemd(String script, Path... files) throws Exception {
        List<String> command = new ArrayList<>(List.of(script("systemd.sh"), script(script), script("common.sh")));
        Stream.of(files).map(Path::toString).forEach(command::add);
        return succeed(command);
    }

    /** Runs shell commands, and throws away their changes to the checkout and to Maven's repository. Needs root. */
    static String onOverlay(String commands) throws Exception {
        return succeed(List.of(
                script("overlay.sh"), Build.ROOT.toString(), Build.LOCAL_REPOSITORY.toString(), "--", commands));
    }

    static String changeDirectory(Path directory) {
        return "cd '" + directory.toString().replace("'", "'\\''") + "'";
    }

    /** Returns the output of a command that must exit with 0, and copies it to the test's report. */
    static String succeed(List<String> command) throws Exception {
        Result result = run(command);
        System.out.println(result.output());
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }

    static Result run(List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile("lockstep-dist", ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        // A nested Maven uses this build's repository. It does not run long enough to gain from the optimizing JIT.
        String options = "-Dmaven.repo.local=" + Build.LOCAL_REPOSITORY + " -XX:TieredStopAtLevel=1";
        builder.environment().merge("MAVEN_OPTS", options, (given, ours) -> given + " " + ours);
        Process process = builder.start();
        try {
            boolean ended = process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
            String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
            assertTrue(ended, "Still running after " + TIMEOUT_MINUTES + " minutes: " + command + "\n" + output);
            return new Result(process.exitValue(), output);
        } finally {
            process.destroyForcibly();
            Files.delete(log);
        }
    }

    static String script(String name) {
        return SCRIPTS.resolve(name).toString();
    }
}
