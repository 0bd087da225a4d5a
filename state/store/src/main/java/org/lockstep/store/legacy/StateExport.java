package org.lockstep.store.legacy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.MetaPages;
import org.lockstep.state.OutgoingState;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.ChunkWriter;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.common.StateTransferException;

/**
 * The state of one checkpoint, in chunks, for another server's {@link StateImport}: one read transaction, so it stays what it was
 * while checkpoints go on. The caller sends {@link #header}, then what {@link #next} gives until that is null, and throttles by
 * calling it late. When a connection breaks, the copy begins anew.
 *
 * <p><b>What it costs.</b> An open export keeps the pages of its checkpoint from being used again, so the state's file grows by
 * about what changes meanwhile: close it soon. When the file has grown by more than the bound given, or its map has to move, the
 * export is ended from outside; {@link #next} then throws {@link StateTransferException}, and the transfer begins anew with
 * another. While a chunk is read the state machine's reads wait, so chunks should be small.
 *
 * <p>The log must keep what follows {@link #mark} until the other side has it. One thread at a time.
 */
public final class StateExport implements OutgoingState {
    private final Object readLock;
    private final Txn<ByteBuffer> txn;
    private final List<Dbi<ByteBuffer>> tables;
    private final DeltaReader deltas;
    private final LargeValueReader largeValues;
    private final NodeRecords records;
    private final Runnable onClose;
    private final Function<Throwable, RuntimeException> onFailure;
    private final Path file;
    private final StateChunks.Header header;
    private final ChunkWriter chunks;
    private final long usedBytesMax;
    private final long liveBytes;
    private int table;
    private byte[] lastKey;
    private boolean ended;
    private boolean finished;

    /**
     * What an export reads from: the state's.
     *
     * @param onFailure is told what reading has thrown, and says what to throw
     */
    record Source(Object readLock, Txn<ByteBuffer> txn, List<Dbi<ByteBuffer>> tables, Deltas deltas, LargeValues largeValues, Path file,
            Runnable onClose, Function<Throwable, RuntimeException> onFailure) {}

    StateExport(Source source, String diskId, byte[] mark, int chunkBytes, long usedBytesMax, long liveBytes) {
        this.liveBytes = liveBytes;
        readLock = source.readLock();
        txn = source.txn();
        tables = source.tables();
        file = source.file();
        deltas = new DeltaReader(file);
        deltas.begin(txn, source.deltas());
        largeValues = new LargeValueReader(file);
        largeValues.begin(txn, source.largeValues());
        records = new NodeRecords(file);
        onClose = source.onClose();
        onFailure = source.onFailure();
        chunks = new ChunkWriter(chunkBytes);
        this.usedBytesMax = usedBytesMax;
        long count = 0;
        for (Dbi<ByteBuffer> each : tables) {
            count += each.stat(txn).entries;
        }
        header = new StateChunks.Header(diskId, txn.id(), count, mark);
    }

    /** Starts after this key of this table, or with the table's first key if it is null. Only before the first chunk. */
    public void skipThrough(int tableNumber, byte[] key) {
        table = tableNumber;
        lastKey = key;
    }

    /** Names this state; the same for every export of one checkpoint. To be sent first. */
    @Override
    public byte[] header() {
        return header.encode();
    }

    @Override
    public byte[] headerWithSize() {
        return header.encode(liveBytes);
    }

    /** The mark of the checkpoint: where in the order this state stands. */
    @Override
    public byte[] mark() {
        return header.mark().clone();
    }

    /**
     * The next chunk, of about the bytes wanted, more only when one entry is larger; null behind the last.
     *
     * @throws StateTransferException when the export was ended
     * @throws DataDirectoryException when an entry is damaged
     */
    @Override
    public byte[] next() {
        synchronized (readLock) {
            if (ended) {
                throw new StateTransferException("the export was aborted: the state file has outgrown its growth "
                        + "limit or its memory map");
            }
            if (finished) {
                return null;
            }
            try {
                while (table < tables.size() && read(tables.get(table))) {
                    table++;
                    lastKey = null;
                }
            } catch (RuntimeException | InternalError e) {
                throw onFailure.apply(e);
            }
            finished = chunks.isEmpty();
            return chunks.take();
        }
    }

    /** Adds the entries after the last key to the chunk, until it is full. Returns true at the end of the table. */
    private boolean read(Dbi<ByteBuffer> from) {
        try (Cursor<ByteBuffer> cursor = from.openCursor(txn)) {
            for (boolean more = lastKey == null ? cursor.first() : behind(cursor); more; more = cursor.next()) {
                byte[] key = KnownGaps.Gap.copyOf(cursor.key());
                ByteBuffer updated = table == 0 ? deltas.find(txn, key, key.length) : null;
                ByteBuffer value = updated != null ? updated : cursor.val();
                LargeValue apart = table == 0 ? records.largeValueOf(cursor.key(), value) : null;
                if (!chunks.hasRoom(key.length, value.remaining() + (apart == null ? 0 : apart.length() - LargeValue.BYTES))) {
                    return false;
                }
                lastKey = key;
                ByteBuffer whole = apart == null ? value : records.inline(cursor.key(), value, largeValues.apply(apart));
                verify(cursor.key(), whole);
                chunks.add(table, cursor.key(), whole);
            }
            return true;
        }
    }

    private boolean behind(Cursor<ByteBuffer> cursor) {
        ByteBuffer key = ByteBuffer.allocateDirect(lastKey.length).put(lastKey).flip();
        boolean found = cursor.get(key, GetOp.MDB_SET_RANGE);
        boolean same = found && cursor.key().equals(ByteBuffer.wrap(lastKey));
        return same ? cursor.next() : found;
    }

    /** Every value of the state leads with a CRC32C over its key and what follows. */
    private void verify(ByteBuffer key, ByteBuffer value) {
        if (!CheckedValues.isValid(key, value)) {
            throw MetaPages.damaged(file, "the checksum of an entry is wrong");
        }
    }

    /** Ends an export that keeps too many pages; called with the state's lock held. */
    void endIfOutgrown(long usedBytes) {
        if (usedBytes > usedBytesMax) {
            end();
        }
    }

    /** Ends the export; called with the state's lock held. */
    void end() {
        if (!ended) {
            ended = true;
            txn.close();
            onClose.run();
        }
    }

    @Override
    public void close() {
        synchronized (readLock) {
            end();
        }
    }
}
