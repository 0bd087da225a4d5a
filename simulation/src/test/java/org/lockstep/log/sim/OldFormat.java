package org.lockstep.log.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.Txn;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.ChunkReader;

/** Writes a {@code state.mdb}, as releases did below feature level 3. None of its calls is a crash point. */
final class OldFormat {
    private OldFormat() {}

    static void write(Path file, String diskId, ExpectedState state) {
        try (Env<ByteBuffer> env = Env.builder()
                .mapSize(64 << 20)
                .maxDbs(8)
                .flags(EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOSYNC)
                .open(file)) {
            List<Dbi<ByteBuffer>> tables = Stream.of(
                            "nodes", "meta", "sessions", "ephemerals", "reapables", "quotas", "system")
                    .map(name -> env.dbiBuilder()
                            .name(name)
                            .defaultComparator()
                            .flags(DbiFlags.MDB_CREATE)
                            .open())
                    .toList();
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                List<byte[]> chunks = state.chunks(64 << 10);
                ChunkReader reader = new ChunkReader(chunks.getFirst());
                for (byte[] chunk : chunks.subList(1, chunks.size())) {
                    reader.read(chunk, (table, key, value) -> put(txn, tables.get(table), key, value));
                }
                putChecked(txn, tables.getLast(), "disk", diskId.getBytes(UTF_8));
                putChecked(txn, tables.getLast(), "mark", state.mark());
                txn.commit();
            }
        }
    }

    private static void putChecked(Txn<ByteBuffer> txn, Dbi<ByteBuffer> table, String name, byte[] content) {
        byte[] key = name.getBytes(UTF_8);
        put(txn, table, key, CheckedValues.wrap(key, content));
    }

    private static void put(Txn<ByteBuffer> txn, Dbi<ByteBuffer> table, byte[] key, ByteBuffer value) {
        table.reserve(txn, ByteBuffer.allocateDirect(key.length).put(0, key), value.remaining())
                .put(value.duplicate());
    }
}
