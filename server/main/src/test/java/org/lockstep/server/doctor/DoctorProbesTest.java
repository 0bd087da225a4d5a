package org.lockstep.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

/** {@code doctor} tries the real thing, and reports the error that it got. */
class DoctorProbesTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(said, true, UTF_8);

    private Path configure(int id, String... lines) throws IOException {
        Path data = Files.createDirectory(directory.resolve("data" + id));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        List<String> all = new ArrayList<>(List.of(
                "dataDir=" + data,
                "clientPort=" + FreePorts.next(),
                "clientPortAddress=127.0.0.1",
                "admin.enableServer=false"));
        all.addAll(List.of(lines));
        return Files.write(directory.resolve(id + ".cfg"), all);
    }

    private void assertSays(String line) {
        String text = said.toString(UTF_8);
        assertTrue(text.lines().anyMatch(each -> each.matches(line)), line + " is not in\n" + text);
        assertFalse(text.contains("Exception"), text);
    }

    @Test
    void aRunningPeerReturnsALargeMessage() throws Exception {
        String[] servers = {
            "server.1=127.0.0.1:" + FreePorts.next() + ":1", "server.2=127.0.0.1:" + FreePorts.next() + ":1"
        };
        try (LockstepServer _ = LockstepServer.start(ServerConfig.load(configure(2, servers)))) {
            Doctor.examine(out, configure(1, servers).toString());
        }
        assertSays("ok +other servers +server 2 at .* 256 KiB came back intact");
    }

    @Test
    void eachDirectoryIsWrittenAndTheErrorIsThatOfTheSystem() throws IOException {
        Path log = Files.createFile(directory.resolve("file")).resolve("log");
        assertFalse(Doctor.examine(out, configure(1, "dataLogDir=" + log).toString()));
        assertSays("ok +disk +fsync on .*/data1 takes .*");
        assertSays("FAIL +disk +cannot create, write and fsync a file in .*/file: Not a directory");
    }

    @Test
    void aCheckThatThrowsIsReportedInWords() {
        new Report(out).attempt("disk", () -> {
            throw new UncheckedIOException(new AccessDeniedException("/data"));
        });
        assertSays("FAIL +disk +the check failed: permission denied on /data");
    }
}
