package org.lockstep.store.lsm;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.OutgoingState;
import org.lockstep.store.common.ChunkWriter;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.Pacing;

/** Reads one checkpoint as {@link StateChunks}, with large values in place, so that either format can import it. */
@NullMarked
final class TableExport implements OutgoingState {
    private final PinnedReader pinned;
    private final StateChunks.Header header;
    private final NodeRecords records;
    private final Pacing pacing;
    private final ChunkWriter chunks;

    private @Nullable Scan scan;

    /** The entry that did not fit into the last chunk. */
    private @Nullable Block entry;

    private boolean finished;

    TableExport(PinnedReader pinned, StateChunks.Header header, NodeRecords records, int chunkBytes, Pacing pacing) {
        this.pinned = pinned;
        this.header = header;
        this.records = records;
        this.pacing = pacing;
        this.chunks = new ChunkWriter(chunkBytes);
    }

    @Override
    public byte[] header() {
        return header.encode();
    }

    @Override
    public byte[] headerWithSize() {
        Version version = pinned.version();
        return header.encode(
                version.tableBytes() + version.sumOfValues(each -> each.file().bytes() - each.obsoleteBytes()));
    }

    @Override
    public byte[] mark() {
        return header.mark().clone();
    }

    @Override
    public byte @Nullable [] next() {
        return finished ? null : pinned.read(this::readChunk);
    }

    private byte[] readChunk(Version version) {
        if (scan == null) {
            scan = new Scan(version, Keys.FIRST, null, pacing);
            entry = scan.next();
        }
        while (entry != null && add(version, entry)) {
            entry = scan.next();
        }
        finished = chunks.isEmpty();
        return chunks.take();
    }

    private boolean add(Version version, Block next) {
        int table = Keys.tableOf(next);
        ByteBuffer key = Keys.inner(next);
        ByteBuffer value = next.value();
        LargeValue apart = table == EntrySink.ZNODES ? records.largeValueOf(key, value) : null;
        if (!chunks.hasRoom(key.limit(), value.limit() + (apart == null ? 0 : apart.length() - LargeValue.BYTES))) {
            return false;
        }
        chunks.add(table, key, apart == null ? value : records.inline(key, value, version.read(apart, pacing)));
        return true;
    }

    @Override
    public void close() {
        pinned.close();
    }
}
