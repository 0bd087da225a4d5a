package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.admin.ScriptRunner.Running;
import org.lockstep.compat.clients.Await;

/**
 * Two scripts start in a fresh clone. A stand-in for Maven holds the first build at a chosen step.
 * Like the real build, it ends by running a script.
 */
@Tag("slow")
@Tag("scripts")
class FirstBuildTest {
    private static final String MAVEN = """
            #!/bin/sh
            step() {
                touch "at-$1"
                while [ -e "hold-$1" ]; do sleep 0.05; done
            }
            echo build >>builds
            step start
            mkdir -p server/main/target tools/cli/target
            touch server/main/target/lockstep-server.jar tools/cli/target/lockstep-cli.jar
            step jars
            bash -c '. "$0" && require_server' "$ZKENV" && touch libraries
            """;

    @TempDir
    Path clone;

    @ParameterizedTest
    @CsvSource({"start, require_cli", "jars, require_cli", "jars, require_server"})
    void theSecondScriptWaitsForTheBuildOfTheFirst(String step, String function) throws Exception {
        Files.createFile(clone.resolve("pom.xml"));
        assertTrue(Files.writeString(clone.resolve("mvn"), MAVEN).toFile().setExecutable(true));
        Path hold = Files.createFile(clone.resolve("hold-" + step));
        try (Running first = start("first", "require_server")) {
            Await.until("the first build", () -> Files.exists(clone.resolve("at-" + step)));
            try (Running second = start("second", function)) {
                Await.until("a message", () -> !second.said().isEmpty());
                assertTrue(second.said().startsWith("Waiting for another build"), second.said());
                Files.delete(hold);
                assertEquals("libraries\n", first.await().out());
                assertEquals("libraries\n", second.await().out());
            }
        }
        assertEquals(List.of("build"), Files.readAllLines(clone.resolve("builds")));
    }

    private Running start(String name, String function) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", ". \"$ZKENV\" && " + function + " && ls libraries");
        builder.environment().keySet().removeIf(key -> key.startsWith("LOCKSTEP") || key.startsWith("ZOO"));
        builder.environment().put("LOCKSTEP_HOME", clone.toString());
        builder.environment().put("ZKENV", ScriptRunner.BIN.resolve("zkEnv.sh").toString());
        builder.environment().put("PATH", clone + ":" + System.getenv("PATH"));
        Path out = clone.resolve(name + ".stdout");
        Path err = clone.resolve(name + ".stderr");
        builder.directory(clone.toFile()).redirectOutput(out.toFile()).redirectError(err.toFile());
        return new Running(name, builder.start(), out, err);
    }
}
