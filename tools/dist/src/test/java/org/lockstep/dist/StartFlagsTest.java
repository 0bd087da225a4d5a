package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JVM that {@code zkServer.sh} starts in a built clone. Its zoo.cfg is empty, so the server exits at once. */
@Tag("slow")
@Tag("scripts")
class StartFlagsTest {
    private static final Path SCRIPT = Path.of("../../bin/zkServer.sh");

    @TempDir
    private Path directory;

    @Test
    void oneCpuGetsG1() throws Exception {
        String said = start("-XX:ActiveProcessorCount=1 -Xlog:gc -version");
        assertTrue(said.contains("Using G1"), said);
        assertFalse(said.contains("warning"), said);
    }

    @Test
    void onlyAnEnsembleGetsLessInlining() throws Exception {
        Path ensemble = Files.writeString(directory.resolve("ensemble.cfg"), "server.1=127.0.0.1:2888:3888\n");
        String flags = "-XX:+PrintCommandLineFlags -version";
        String said = run(flags, "bash", SCRIPT.toString(), "start-foreground", ensemble.toString());
        assertTrue(said.contains("-XX:FreqInlineSize="), said);
        assertTrue(said.contains("-XX:Tier4InvocationThreshold="), said);
        assertFalse(start(flags).contains("Inline"));
    }

    @Tag("release")
    @Test
    void theInitialHeapYieldsToTheUsersFlags() throws Exception {
        String flags = "-XX:+PrintCommandLineFlags -version";
        String ours = "-XX:MinHeapSize=" + (96 << 20);

        assertTrue(start(flags).contains(ours));
        for (String given : List.of("-Xmx64m", "-mx64m", "-XX:InitialHeapSize=32m", "-XX:InitialRAMPercentage=1")) {
            String said = start(given + " " + flags);
            assertTrue(said.contains("Runtime Environment") && !said.contains(ours), said);
        }
        String quoted = "_JAVA_OPTIONS=\"-Xmx64m\"";
        String said = run(flags, "env", quoted, "bash", SCRIPT.toString(), "start-foreground", emptyConfig());
        assertTrue(said.contains("Runtime Environment"), said);
    }

    @Test
    void theServerAndTheToolsRunWithoutBase64Intrinsics() throws Exception {
        String flags = "-XX:+PrintCommandLineFlags -version";
        String lockstep = SCRIPT.resolveSibling("lockstep").toString();
        for (String said : List.of(start(flags), run(flags, lockstep, "cli"), run(flags, lockstep, "backup"))) {
            assertTrue(said.contains("-XX:-UseBASE64Intrinsics"), said);
        }
    }

    @Test
    void theUsersCollectorHeapAndArchiveDoNotCollideWithOurs() throws Exception {
        String said = start("-XX:+UseParallelGC -Xmx16m -XX:ArchiveClassesAtExit=" + directory.resolve("own.jsa")
                + " -Xlog:gc -version");
        assertTrue(said.contains("Using Parallel") && said.contains("Runtime Environment"), said);
    }

    @Test
    void theServerAndTheToolsIgnoreUnknownFlagsAndNameThem() throws Exception {
        String flags = "-XX:+UseConcMarkSweepGC -XX:MaxGCPauseMillis=50 -Xincgc -Xmx64m -xmx4g -dname=value"
                + " --add-opens java.base/java.io=ALL-UNNAMED --add-opnes=a/b=c -ea:org.example... -version";
        String lockstep = SCRIPT.resolveSibling("lockstep").toString();
        for (String said : List.of(start(flags), run(flags, lockstep, "cli"), run(flags, lockstep, "backup"))) {
            List<String> named = said.lines()
                    .filter(line -> line.startsWith("Warning: Java "))
                    .map(line -> line.replaceAll(".* the flag (.*), so it is ignored.", "$1"))
                    .toList();
            assertEquals(
                    List.of("-XX:+UseConcMarkSweepGC", "-Xincgc", "-xmx4g", "-dname=value", "--add-opnes=a/b=c"),
                    named,
                    said);
            assertTrue(said.contains("Runtime Environment"), said);
        }
    }

    @Test
    void theJarStartsInACloneAndInAPackage() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path packaged = Build.DIST.resolve("target/lockstep-%1$s/lockstep-%1$s/lib".formatted(Build.VERSION));
        for (Path lib : List.of(Build.ROOT.resolve("server/main/target"), packaged)) {
            String said = run("", java, "-jar", lib + "/lockstep-server.jar", emptyConfig());
            assertTrue(said.matches("(?s).*\\nlockstep: [^\\n]*dataDir.*"), said);
        }
    }

    private String start(String jvmFlags) throws Exception {
        return run(jvmFlags, "bash", SCRIPT.toString(), "start-foreground", emptyConfig());
    }

    private String emptyConfig() throws Exception {
        return Files.writeString(directory.resolve("zoo.cfg"), "").toString();
    }

    private String run(String jvmFlags, String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("JVMFLAGS", jvmFlags);
        builder.environment().put("ZOO_LOG_DIR", directory.toString());
        Process process = builder.redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }
}
