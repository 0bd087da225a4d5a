package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigQuery;
import org.lockstep.server.config.ServerConfig;

@Tag("slow")
class RecoverCommandTest {
    @TempDir
    private Path temp;

    private record Result(int code, String text) {
        void assertIs(int expectedCode, String... parts) {
            assertEquals(expectedCode, code, text);
            for (String part : parts) {
                assertTrue(text.contains(part), () -> "no '" + part + "' in:\n" + text);
            }
        }
    }

    private Result recover(String... options) {
        StringWriter text = new StringWriter();
        String[] line = Stream.concat(Stream.of("recover", "--config", temp.toString()), Arrays.stream(options))
                .toArray(String[]::new);
        PrintWriter writer = new PrintWriter(text);
        int code = Lockstep.commandLine().setOut(writer).setErr(writer).execute(line);
        return new Result(code, text.toString());
    }

    private Result recoverOnTerminal(String typed) {
        InputStream before = System.in;
        System.setProperty("lockstep.terminal", "true");
        System.setIn(new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)));
        try {
            return recover();
        } finally {
            System.setIn(before);
            System.clearProperty("lockstep.terminal");
        }
    }

    /** A hash of each file, except the locks. */
    private static Map<Path, Integer> contents(Path root) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.toString().endsWith("lock")) {
                    hashes.put(root.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return hashes;
    }

    @Test
    void nothingChangesUntilTheOperatorConfirms() throws Exception {
        Path data = temp.resolve("data");
        Path zooCfg = Files.write(
                temp.resolve("zoo.cfg"), List.of("dataDir=" + data, "clientPort=0", "clientPortAddress=127.0.0.1"));
        recover("--yes").assertIs(17, "does not exist");
        Files.createDirectory(data);
        recover("--yes").assertIs(17, "contains no Lockstep data");
        assertFalse(DataDirectory.exists(data));

        LockstepServer server = LockstepServer.start(ServerConfig.of(ConfigQuery.values(zooCfg)), (what, cause) -> {});
        try {
            recover("--yes").assertIs(1, "is in use by", "stop that server first");
        } finally {
            server.close();
        }
        Map<Path, Integer> before = contents(data);

        recover().assertIs(2, "no terminal", "--yes");
        recover("--yes", "--join", "17").assertIs(2, "Invalid --join '17'");
        recover("--yes", "--join", "0badcafe-0000-0000-0000-000000000000").assertIs(2, "lists no other server");
        recover("--dry-run").assertIs(0, "Member of that view  yes", "Machine rebooted     no", "nothing was changed");
        recoverOnTerminal("y\n").assertIs(1, "Type yes", "not confirmed");
        assertEquals(before, contents(data));

        Result done = recoverOnTerminal("yes\n");
        done.assertIs(0, "standalone server", "Recovered as ensemble");
        Path backup = Path.of(done.text().replaceFirst("(?s).*The old data is in ([^\r\n]*).*", "$1"));
        Map<Path, Integer> kept = contents(backup);
        contents(data.resolve("version-2"))
                .forEach((file, sum) -> kept.put(Path.of("version-2").resolve(file), sum));
        assertEquals(before, kept, "the snapshots stay where they are");
        assertNotEquals(before, contents(data));
    }
}
