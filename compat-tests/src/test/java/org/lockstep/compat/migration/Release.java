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
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.FeatureLevelMark;

/** An earlier release that docs/reference/releases.md names, built from the git history into {@code home}. */
public record Release(String commit, Path home) {
    private static final int EXIT_DATA_DIRECTORY = 3;

    /** All releases, oldest first. Only tests that are tagged {@code release} may use those before the last. */
    static List<Release> all() throws IOException, InterruptedException {
        return build("../.ci/build-releases");
    }

    /** Builds the releases that are missing. */
    private static List<Release> build(String... command) throws IOException, InterruptedException {
        Process build = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, build.waitFor(), output);
        return output.lines()
                .filter(line -> line.matches("[0-9a-f]+ /.*"))
                .map(line -> line.split(" ", 2))
                .map(words -> new Release(words[0], Path.of(words[1])))
                .toList();
    }

    /** All but the last, oldest first. */
    static List<Release> older() throws IOException, InterruptedException {
        List<Release> all = all();
        return all.subList(0, all.size() - 1);
    }

    static Release first() throws IOException, InterruptedException {
        return all().get(0);
    }

    /** The last release that knows only feature level 1. */
    static Release lastOfLevel1() throws IOException, InterruptedException {
        return all().get(1);
    }

    /** The last release that keeps its state in {@code state.mdb}. */
    static Release lastOfLevel2() throws IOException, InterruptedException {
        return all().get(2);
    }

    /** The last release that lacks feature level 4. */
    public static Release lastOfLevel3() throws IOException, InterruptedException {
        return all().get(3);
    }

    /** The last release that lacks feature level 5. */
    public static Release lastOfLevel4() throws IOException, InterruptedException {
        return all().get(4);
    }

    /** The last release that lacks feature level 6. */
    public static Release lastOfLevel5() throws IOException, InterruptedException {
        return all().get(5);
    }

    /** The last release that lacks feature level 7. */
    public static Release lastOfLevel6() throws IOException, InterruptedException {
        return all().get(6);
    }

    /** The last release that lacks feature level 8. */
    public static Release lastOfLevel7() throws IOException, InterruptedException {
        return all().get(7);
    }

    public static Release latest() throws IOException, InterruptedException {
        return build("../.ci/build-releases", "--last").get(0);
    }

    /** Makes the next start of a server run this release. */
    public ServerOptions install(ServerOptions options) {
        // The server's module was server/ before 982d3cb0.
        Path module = home.resolve(Files.isDirectory(home.resolve("server/main")) ? "server/main" : "server");
        return options.lockstepJars(module.resolve("target/lockstep-server.jar").toString());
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
                server.logTail().matches("(?s).*lockstep-([4-9]|1[01]) was written by another version.*"),
                server.logTail());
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

    /** Waits until tables have replaced the server's {@code state.mdb}. */
    static void awaitTables(ServerProcess server) throws Exception {
        Path files = server.dataDir().resolve("lockstep-3");
        TwoEnsembles.until("state.mdb is gone", () -> {
            assertTrue(server.isAlive(), server::logTail);
            return Files.notExists(files.resolve("state.mdb"));
        });
        assertTrue(Files.exists(files.resolve("state.manifest")));
        assertTrue(FeatureLevelMark.read(server.dataDir()) >= SharedSettings.LEVEL_TABLES);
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
