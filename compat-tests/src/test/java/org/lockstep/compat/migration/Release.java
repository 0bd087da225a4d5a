package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** The last release that docs/reference/releases.md names, built from the git history into {@code home}. */
public record Release(String commit, Path home) {
    private static final int EXIT_DATA_DIRECTORY = 3;

    /** Builds it if it is missing. */
    public static Release latest() throws IOException, InterruptedException {
        Process build = new ProcessBuilder("../.ci/build-releases")
                .redirectErrorStream(true)
                .start();
        String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, build.waitFor(), output);
        String[] words = output.lines().toList().getLast().split(" ", 2);
        return new Release(words[0], Path.of(words[1]));
    }

    /** Makes the next start of a server run this release. */
    public ServerOptions install(ServerOptions options) {
        return options.lockstepJars(
                home.resolve("server/main/target/lockstep-server.jar").toString());
    }

    /** Makes the next start of a server run the build under test. */
    static ServerOptions installThisBuild(ServerOptions options) {
        return options.lockstepJars(null);
    }

    /** Starts one of this release's scripts. The caller ends the process. */
    Process startScript(Path output, String name, String... arguments) throws IOException {
        List<String> command = Stream.concat(
                        Stream.of(home.resolve("bin").resolve(name).toString()), Stream.of(arguments))
                .toList();
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder.redirectOutput(output.toFile()).start();
    }

    /** Runs one of this release's scripts, and returns its exit code. */
    int runScript(Path output, String name, String... arguments) throws IOException, InterruptedException {
        Process script = startScript(output, name, arguments);
        try {
            assertTrue(script.waitFor(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS), name + " does not end");
            return script.exitValue();
        } finally {
            script.destroyForcibly();
        }
    }

    /** Checks that this release refuses the directory of a stopped server by its format, and changes no file in it. */
    void assertRefusesDirectory(ServerProcess server, ServerOptions options) throws IOException {
        Map<Path, Integer> before = contents(server.dataDir());
        install(options);
        server.launch();
        assertEquals(EXIT_DATA_DIRECTORY, server.awaitExit(ServerProcess.PATIENCE), server.logTail());
        assertTrue(
                server.logTail().matches("(?s).*lockstep-[0-9]+ was written by another version.*"), server.logTail());
        assertEquals(before, contents(server.dataDir()));
    }

    /** A hash of every file but the lock, which holds the pid of the last process. */
    private static Map<Path, Integer> contents(Path dataDir) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(dataDir)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        hashes.remove(dataDir.resolve("lockstep.lock"));
        return hashes;
    }

    /** A value of {@code mntr}, or -1 if the server does not report it now. */
    static long metric(ServerProcess server, String name) throws IOException {
        Map<String, String> values = server.mntr();
        return Long.parseLong(values.getOrDefault(name, "-1"));
    }

    @Override
    public String toString() {
        return commit;
    }
}
