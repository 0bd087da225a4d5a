package org.lockstep.store.common;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** Packs the entries of one state into {@link StateChunks}. */
@NullMarked
public final class ChunkWriter {
    private final int chunkBytes;
    private ByteBuffer out;
    private long number = 1;
    private long entries;

    /** @param chunkBytes the size of a full chunk; only a chunk with a single entry can be larger */
    public ChunkWriter(int chunkBytes) {
        this.chunkBytes = chunkBytes;
        this.out = ByteBuffer.allocate(chunkBytes + StateChunks.LEAD_BYTES);
    }

    public boolean isEmpty() {
        return out.position() == 0;
    }

    public boolean hasRoom(int keyBytes, int valueBytes) {
        return isEmpty() || out.position() + StateChunks.ENTRY_BYTES + keyBytes + valueBytes <= chunkBytes;
    }

    public void add(int table, ByteBuffer key, ByteBuffer value) {
        if (isEmpty()) {
            int bytes = StateChunks.LEAD_BYTES + StateChunks.ENTRY_BYTES + key.remaining() + value.remaining();
            if (out.capacity() < bytes) {
                out = ByteBuffer.allocate(bytes);
            }
            StateChunks.begin(out, StateChunks.DATA, number++);
        }
        out.put((byte) table).putShort((short) key.remaining()).putInt(value.remaining());
        out.put(key.duplicate()).put(value.duplicate());
        entries++;
    }

    /** The chunk with the entries since the last call. Without any, it is the chunk that ends the state. */
    public byte[] take() {
        if (isEmpty()) {
            ByteBuffer end = ByteBuffer.allocate(StateChunks.LEAD_BYTES + Long.BYTES);
            return StateChunks.end(
                    StateChunks.begin(end, StateChunks.END, number).putLong(entries));
        }
        byte[] chunk = StateChunks.end(out);
        out.clear();
        return chunk;
    }
}
