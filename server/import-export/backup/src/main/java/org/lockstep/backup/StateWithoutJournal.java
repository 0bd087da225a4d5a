package org.lockstep.backup;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase;
import org.lockstep.state.journal.JournalChanges;
import org.lockstep.store.common.ChunkReader;
import org.lockstep.store.common.ChunkWriter;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.StateChunks;

/**
 * A state without its event journal, for a caller who is subject to ACLs. The journal has the paths and ACLs of deleted
 * znodes, which the check of the tree does not cover.
 */
@NullMarked
final class StateWithoutJournal implements OutgoingState {
    private static final int META = EntrySink.numberOf(StateBase.Table.META);

    private final OutgoingState whole;
    private final ChunkReader reader;
    private final ChunkWriter writer;
    private final Queue<byte[]> ready = new ArrayDeque<>();
    private long journalEntries;
    private boolean ended;

    /** @param checkpoint the one that {@code whole} exports */
    StateWithoutJournal(OutgoingState whole, StateBase checkpoint, int chunkBytes) {
        this.writer = new ChunkWriter(chunkBytes);
        this.whole = whole;
        this.reader = new ChunkReader(whole.header());
        checkpoint.forEach(StateBase.Table.META, (key, value) -> journalEntries += JournalChanges.isKey(key) ? 1 : 0);
    }

    @Override
    public byte[] header() {
        StateChunks.Header header = reader.header();
        return new StateChunks.Header(header.diskId(), header.txnId(), header.entries() - journalEntries, header.mark())
                .encode();
    }

    @Override
    public byte[] mark() {
        return whole.mark();
    }

    @Override
    public byte @Nullable [] next() {
        while (ready.isEmpty() && !ended) {
            ended = !reader.read(whole.next(), this::copy);
            if (!writer.isEmpty()) {
                ready.add(writer.take());
            }
            if (ended) {
                ready.add(writer.take()); // the end of the state
            }
        }
        return ready.poll();
    }

    private void copy(int table, byte[] key, ByteBuffer value) {
        if (table == META && JournalChanges.isKey(key)) {
            return;
        }
        if (!writer.hasRoom(key.length, value.remaining())) {
            ready.add(writer.take());
        }
        writer.add(table, ByteBuffer.wrap(key), value);
    }

    @Override
    public void close() {
        whole.close();
    }
}
