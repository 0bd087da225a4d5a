package org.lockstep.store.common;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.StateBase;

/** Checks and unpacks the {@link StateChunks} of one state. Every failure is a {@link StateTransferException}. */
@NullMarked
public final class ChunkReader {
    private static final int TABLES = StateBase.Table.values().length + 1;

    private final StateChunks.Header header;
    private long nextChunk = 1;
    private long entries;

    public ChunkReader(byte[] headerBytes) {
        header = StateChunks.Header.decode(headerBytes);
    }

    public StateChunks.Header header() {
        return header;
    }

    /** Passes the entries of the next chunk to {@code sink}. Returns false for the chunk that ends the state. */
    public boolean read(byte[] chunk, EntrySink sink) {
        if (StateChunks.kind(chunk) == StateChunks.END) {
            ByteBuffer end = StateChunks.open(chunk, StateChunks.END, nextChunk);
            if (end.remaining() != Long.BYTES || end.getLong() != entries || entries != header.entries()) {
                throw new StateTransferException(
                        "received " + entries + " state entries, expected " + header.entries());
            }
            return false;
        }
        ByteBuffer in = StateChunks.open(chunk, StateChunks.DATA, nextChunk);
        while (in.hasRemaining()) {
            readEntry(in, sink);
            entries++;
        }
        nextChunk++;
        return true;
    }

    private static void readEntry(ByteBuffer in, EntrySink sink) {
        if (in.remaining() < StateChunks.ENTRY_BYTES) {
            throw invalidEntry();
        }
        int table = in.get();
        int keyLength = in.getShort();
        int valueLength = in.getInt();
        boolean validKey = keyLength > 0 && keyLength <= NodeKeys.KEY_BYTES_MAX;
        if (table < 0 || table >= TABLES || !validKey || valueLength < 0 || valueLength > in.remaining() - keyLength) {
            throw invalidEntry();
        }
        byte[] key = new byte[keyLength];
        in.get(key);
        sink.add(table, key, in.slice(in.position(), valueLength));
        in.position(in.position() + valueLength);
    }

    private static StateTransferException invalidEntry() {
        return new StateTransferException("a state chunk has an invalid entry");
    }
}
