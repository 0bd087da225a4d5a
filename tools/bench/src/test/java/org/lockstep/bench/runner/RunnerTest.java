package org.lockstep.bench.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.CommandLines;
import org.lockstep.bench.results.Tables;

class RunnerTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

    @Test
    void theSidesAlternateAndEachFindsAnEmptyDirectory() throws Exception {
        List<String> turns = new ArrayList<>();
        try (Runner runner = open("--rounds", "2")) {
            runner.rounds(round -> runner.inTurn(contender -> {
                Files.createFile(contender.directory().resolve("fails if it exists"));
                turns.add(contender.side() + " " + round);
            }));
        }
        assertEquals(List.of("APACHE 0", "LOCKSTEP 0", "APACHE 1", "LOCKSTEP 1"), turns);
        assertEquals(0, directory.toFile().list().length);
    }

    @Test
    void aFailureIsLoggedAndKeepsWhatWasMeasured() throws Exception {
        try (Runner runner = open()) {
            assertFalse(runner.attempt(
                    "gets",
                    unused -> runner.inTurn(contender -> {
                        if (!contender.isBaseline()) {
                            throw new IOException("no server");
                        }
                        contender.add("get", "ops/s", 7);
                    })));
            assertTrue(Tables.withRatios(runner.board().rows()).endsWith("| get (ops/s) | 7.00 | – | – |"));
        }
        assertTrue(progress.toString(StandardCharsets.UTF_8).contains("gets failed: java.io.IOException: no server"));
    }

    private Runner open(String... arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.addAll(List.of("--dir", directory.toString()));
        return Runner.open(CommandLines.comparison(words), new PrintStream(progress));
    }
}
