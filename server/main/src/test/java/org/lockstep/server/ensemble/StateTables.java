package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lockstep.store.table.Parity;

/** Damages the tables that hold a server's state. */
final class StateTables {
    private StateTables() {}

    static void await(EmbeddedEnsemble ensemble, int id) throws Exception {
        ensemble.await("the tables", () -> Files.exists(ensemble.dataDir(id).resolve("lockstep-3/state.manifest")));
    }

    /** Flips a bit of {@code data} in every table that has it, and deletes its parity. No merge may be running. */
    static void flip(Path dataDir, String data) throws IOException {
        boolean found = false;
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(dataDir.resolve("lockstep-3"), "state.*.table")) {
            for (Path table : tables) {
                int at = Files.readString(table, StandardCharsets.ISO_8859_1).indexOf(data);
                if (at >= 0) {
                    found = true;
                    Files.deleteIfExists(Parity.pathFor(table));
                    Files.createDirectory(Parity.pathFor(table)); // or a scrub could write it again
                    try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
                        file.seek(at);
                        file.write(data.charAt(0) ^ 0x40);
                    }
                }
            }
        }
        assertTrue(found, "no table has " + data);
    }
}
