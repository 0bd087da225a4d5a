package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.wire.door.FreePorts;

/** The {@code .out} file that {@code zkServer.sh} gives a server. */
@Tag("slow")
@Tag("release")
class OutputFileTest {
    @TempDir
    Path directory;

    private ScriptRunner runner;
    private Path config;

    private Run run(String... arguments) throws Exception {
        String[] options = Stream.concat(Stream.of(arguments).skip(1), Stream.of(config.toString()))
                .toArray(String[]::new);
        Run run = runner.start(arguments[0], arguments[0], options).await();
        assertEquals(0, run.code(), run::toString);
        return run;
    }

    /** Truncates the file as logrotate's copytruncate does, and has the server log a line. */
    private void assertTruncationLeavesNoHole() throws Exception {
        Path out;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.resolve("logs"), "*.out")) {
            out = files.iterator().next();
        }
        assertTrue(Files.size(out) > 0);
        Files.write(out, new byte[0]);
        run("reload");
        String text = Files.readString(out);
        assertTrue(text.contains("Configuration read again"), text);
        assertFalse(text.contains("\0"), "the file has a hole");
    }

    @Test
    void logrotateCanTruncateIt() throws Exception {
        runner = new ScriptRunner(directory, "zkServer.sh");
        runner.jvmFlags("-Dlockstep.handover.skipWarmUp=true");
        config = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("data"),
                        "clientPort=" + FreePorts.next(),
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false"));
        try {
            run("start");
            assertTruncationLeavesNoHole();
            Run restart = run("restart", "--keep-clients");
            assertTrue(restart.out().contains("Handing clients over ... STARTED"), restart::toString);
            assertTruncationLeavesNoHole();
        } finally {
            run("stop");
        }
    }
}
