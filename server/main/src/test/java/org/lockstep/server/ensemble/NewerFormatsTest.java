package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;
import org.lockstep.files.LmdbEnv;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.serving.TestClient;

/** A member quarantines damaged files. Sound files of a later release must instead stop it, and stay where they are. */
@Tag("slow")
class NewerFormatsTest {
    private static final int CRC_BYTES = 4;
    private static final byte NEWER = 9;

    @TempDir
    Path directory;

    private EmbeddedEnsemble ensemble;

    private interface Rewrite {
        void apply(Path file) throws IOException;
    }

    @Test
    void aMemberNamesTheFormatThatItCannotReadAndKeepsItsFiles() throws Exception {
        try (EmbeddedEnsemble three = new EmbeddedEnsemble(directory, "no-sync", 3).patient()) {
            ensemble = three;
            // Checkpoints would let the log delete its slots.
            three.with("checkpointMillis", "3600000").form();
            write("/first");
            three.stop(3);

            assertRefused(
                    "FORMAT", "format 99", file -> Files.writeString(file, "lockstep data directory, format 99\n"));
            assertRefused(
                    "log.mdb", "format 9", record("records", "member.view", value -> value.put(CRC_BYTES, NEWER)));
            assertRefused("log.mdb", "format 9", NewerFormatsTest::rewriteFirstSlot);
            assertRefused("tail.0", "format 0x4c545739", NewerFormatsTest::rewriteFirstWriteAheadRecord);
            assertRefused("log.mdb", "LMDB data format 9", NewerFormatsTest::rewriteHeaderPages);

            three.start(3);
            three.awaitView(2, 1, 2, 3);
            write("/second");
        }
    }

    @Test
    void aMemberKeepsTablesOfANewerFormat() throws Exception {
        try (EmbeddedEnsemble three = new EmbeddedEnsemble(directory, "no-sync", 3).patient()) {
            ensemble = three;
            three.form();
            write("/first");
            three.stop(3);

            assertRefused("state.manifest", "manifest format 9", NewerFormatsTest::rewriteManifest);

            three.start(3);
            assertTrue(three.has(3, "/first"));
            assertFalse(three.startedOver(3), "its tables were deleted");
        }
    }

    private static void rewriteManifest(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).putInt(Long.BYTES, NEWER);
        int length = bytes.limit() - CRC_BYTES;
        Files.write(file, bytes.putInt(length, checksum(bytes.slice(0, length))).array());
    }

    private void write(String path) throws Exception {
        try (TestClient client = ensemble.client(3)) {
            assertEquals(0, client.create(path, "data").err());
        }
    }

    private void assertRefused(String name, String version, Rewrite rewrite) throws IOException {
        Path file = ensemble.dataDir(3).resolve("lockstep-3").resolve(name);
        byte[] original = Files.readAllBytes(file);
        rewrite.apply(file);
        byte[] newer = Files.readAllBytes(file);

        StartException refusal = assertThrows(StartException.class, () -> ensemble.start(3), name);
        assertEquals(ExitCode.UNABLE_TO_ACCESS_DATADIR, refusal.exitCode(), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("another version of Lockstep"), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(version), refusal.getMessage());
        assertArrayEquals(newer, Files.readAllBytes(file), name);
        try (Stream<Path> files = Files.list(ensemble.dataDir(3))) {
            assertFalse(files.anyMatch(each -> each.getFileName().toString().startsWith("damaged-")), name);
        }
        Files.write(file, original);
    }

    /** Changes a value that starts with a checksum of its key and the rest. */
    private static Rewrite record(String table, String name, Consumer<ByteBuffer> change) {
        return file -> rewriteEntry(file, table, name.getBytes(StandardCharsets.UTF_8), (key, value) -> {
            change.accept(value);
            value.putInt(0, checksum(key.duplicate(), value.duplicate().position(CRC_BYTES)));
        });
    }

    private static void rewriteFirstSlot(Path file) {
        rewriteEntry(file, "slots", new byte[1], (key, value) -> {
            value.put(0, NEWER);
            value.putInt(
                    16,
                    checksum(
                            key.duplicate(),
                            value.slice(0, 16),
                            value.duplicate().position(20)));
        });
    }

    private static void rewriteFirstWriteAheadRecord(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        bytes.put(11, (byte) '9');
        bytes.putInt(0, checksum(bytes.slice(CRC_BYTES, bytes.getInt(CRC_BYTES) - CRC_BYTES)));
        Files.write(file, bytes.array());
    }

    private static void rewriteHeaderPages(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        int pageBytes = bytes.getInt(40);
        Files.write(file, bytes.putInt(20, NEWER).putInt(pageBytes + 20, NEWER).array());
    }

    /** Changes the first entry at or after {@code from}. */
    private static void rewriteEntry(Path file, String name, byte[] from, BiConsumer<ByteBuffer, ByteBuffer> change) {
        try (LmdbEnv env = LmdbEnv.open(file, 1L << 30)) {
            Dbi<ByteBuffer> table = env.table(name);
            try (Txn<ByteBuffer> txn = env.write()) {
                try (Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
                    assertTrue(cursor.get(copy(ByteBuffer.wrap(from)), GetOp.MDB_SET_RANGE), name + " is empty");
                    ByteBuffer key = copy(cursor.key());
                    ByteBuffer value = copy(cursor.val());
                    change.accept(key, value);
                    cursor.put(key, value);
                }
                txn.commit();
            }
        }
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocateDirect(bytes.remaining())
                .put(bytes.duplicate())
                .flip();
    }

    private static int checksum(ByteBuffer... parts) {
        CRC32C crc = new CRC32C();
        Stream.of(parts).forEach(crc::update);
        return (int) crc.getValue();
    }
}
