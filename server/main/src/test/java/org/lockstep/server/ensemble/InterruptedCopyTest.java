package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.server.StartException;

/** A server is killed while {@code cp} writes a cold copy into its files. */
@Tag("slow")
class InterruptedCopyTest {
    private static final List<String> PARTS = List.of("log\\.mdb", "tail\\.[01]", "state\\..*", "applying");
    private static final List<String> PATHS = List.of("/copied", "/checkpointed", "/last");

    @TempDir
    private Path temp;

    private EmbeddedEnsemble standalone;
    private Path directory;
    private Map<String, byte[]> copy;
    private Map<String, byte[]> killed;

    @BeforeEach
    void copyAndRunOn() throws Exception {
        // Only lockstep-3 is put back to the moment of the kill, so later snapshots would give that away.
        standalone = new EmbeddedEnsemble(temp, "durable", 1).listing(1).with("snapshotIntervalMillis", "0");
        directory = standalone.dataDir(1).resolve("lockstep-3");
        standalone.start(1);
        standalone.create(1, "/copied");
        standalone.stop(1);
        copy = read();
        standalone.start(1);
        standalone.create(1, "/checkpointed");
        standalone.restart(1);
        standalone.create(1, "/last");
        standalone.await("the files are at rest", () -> {
            killed = read();
            return killed.keySet().equals(read().keySet());
        });
        standalone.stop(1);
    }

    @AfterEach
    void stopServer() {
        standalone.close();
    }

    @Test
    void whereverTheCopyStopsTheServerRefusesOrHasAllItsWrites() throws Exception {
        List<String> wrong = new ArrayList<>();
        for (int chosen = 0; chosen < 1 << PARTS.size(); chosen++) {
            List<String> parts = new ArrayList<>();
            for (int i = 0; i < PARTS.size(); i++) {
                if ((chosen >> i & 1) == 1) {
                    parts.add(PARTS.get(i));
                }
            }
            killDuringCopyOf(String.join("|", parts));
            try {
                standalone.start(1);
            } catch (StartException refused) {
                assertFalse(parts.isEmpty(), refused::getMessage);
                continue;
            }
            List<String> served = served();
            if (!served.equals(PATHS)) {
                wrong.add(parts + " gives " + served);
            }
            standalone.stop(1);
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void aCompleteCopyIsServedIfItHasNewFilesOrOnceTheMarkIsDeleted() throws Exception {
        killDuringCopyOf(".*");
        for (int starts = 0; starts < 2; starts++) {
            Exception refusal = assertThrows(StartException.class, () -> standalone.start(1));
            assertTrue(refusal.getMessage().contains("replaced only in part"), refusal::getMessage);
        }
        Files.delete(directory.resolve("PARTLY-REPLACED"));
        standalone.start(1);
        assertEquals(List.of("/copied"), served());

        Map<String, byte[]> running = read();
        standalone.stop(1);
        write(running, "RUN-.*");
        for (String name : copy.keySet()) { // as rsync does it
            Path draft = Files.write(temp.resolve("draft"), copy.get(name));
            Files.deleteIfExists(directory.resolve(name));
            Files.move(draft, directory.resolve(name));
        }
        standalone.start(1);
        assertEquals(List.of("/copied"), served());
    }

    private List<String> served() throws Exception {
        List<String> found = new ArrayList<>();
        for (String path : PATHS) {
            if (standalone.has(1, path)) {
                found.add(path);
            }
        }
        return found;
    }

    /** The files keep their inodes. */
    private void killDuringCopyOf(String names) throws IOException {
        DirectoryReplacement.deleteTree(directory.resolveSibling("version-2")); // a kill leaves no snapshot of a stop
        for (String name : read().keySet()) {
            if (!killed.containsKey(name)) {
                Files.delete(directory.resolve(name));
            }
        }
        write(killed, ".*");
        write(copy, names);
    }

    private void write(Map<String, byte[]> files, String names) throws IOException {
        for (String name : files.keySet()) {
            if (name.matches(names)) {
                Files.write(directory.resolve(name), files.get(name));
            }
        }
    }

    /** Leaves out the log's second name, and LMDB's lock file, whose lock a read would drop. */
    private Map<String, byte[]> read() throws IOException {
        while (true) {
            Map<String, byte[]> files = new TreeMap<>();
            try (Stream<Path> listed = Files.list(directory)) {
                for (Path file : listed.toList()) {
                    String name = file.getFileName().toString();
                    if (!name.matches("tail\\.keep\\..*|.*-lock")) {
                        files.put(name, Files.readAllBytes(file));
                    }
                }
                return files;
            } catch (NoSuchFileException checkpointHasRenamedIt) {
                files.clear();
            }
        }
    }
}
