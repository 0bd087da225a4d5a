package org.lockstep.search.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.ensemble.sim.SourceEdit;

class SearchCommandTest {
    /** Fails every seed, with a message that differs between seeds. */
    private static final SourceEdit BUG = new SourceEdit(
            SourceEdit.sourcesOf("replica").resolve("clock/EnsembleClock.java"),
            "public long stamp() {",
            "public long stamp() { if (true) { throw new IllegalStateException(\"planted \" + nanoTime.getAsLong()); }");

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, UTF_8);

    @Tag("slow")
    @Tag("planted")
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @Test
    void thePrintedCommandReplaysTheFailure(@TempDir Path classes) throws Exception {
        for (Map.Entry<String, byte[]> compiled :
                SourceEdit.compile(List.of(BUG)).entrySet()) {
            Path file = classes.resolve(compiled.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, compiled.getValue());
        }

        String search = runFailing("bin/simulate.sh --search 0s --only servers", classes);
        String replay = runFailing(lineAfter("Replay: ", search), classes);

        assertTrue(lineAfter("FAILED ", search).contains("planted"), search);
        assertEquals(lineAfter("FAILED ", search), lineAfter("FAILED ", replay));
    }

    @Test
    void theSearchContinuesAfterAFailure() throws Exception {
        Target failing = new Target("failing", 1, 1, seed -> {
            throw new StackOverflowError();
        });
        Target passing = new Target("passing", 1, 1, seed -> {});

        assertFalse(new SeedSearch(List.of(failing, passing), out).run(Duration.ZERO));

        assertEquals("bin/simulate.sh --replay failing:1", lineAfter("Replay: ", printed.toString(UTF_8)));
        assertTrue(lineAfter("Total: ", printed.toString(UTF_8)).startsWith("2 seeds, 1 failed"), printed::toString);
        assertTrue(new SeedSearch(List.of(passing), out).run(Duration.ZERO));
    }

    @ParameterizedTest
    @CsvSource({
        "--search, needs a value",
        "--search 15, such as 90s",
        "--search 1s --only disks, choose from ensemble",
        "--search 1s --seed 3, cannot be combined with --seed",
        "--replay 17, needs KIND:SEED",
        "--replay servers:10000000, must be from 1 to"
    })
    void anInvalidCommandLineIsExplained(String arguments, String explanation) throws Exception {
        assertEquals(2, SearchMain.run(List.of(arguments.split(" ")), out, out));
        assertTrue(printed.toString(UTF_8).contains(explanation), printed::toString);
    }

    private static String runFailing(String command, Path plantedClasses) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(new File(".."))
                .redirectErrorStream(true);
        String classPath = plantedClasses + File.pathSeparator + System.getProperty("java.class.path");
        builder.environment().put("ZK_SIMULATOR_CLASSPATH", classPath);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(1, process.waitFor(), output);
        return output;
    }

    private static String lineAfter(String prefix, String output) {
        return output.lines()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no line starts with " + prefix + "\n" + output))
                .substring(prefix.length());
    }
}
