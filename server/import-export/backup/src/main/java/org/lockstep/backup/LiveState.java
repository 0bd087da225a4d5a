package org.lockstep.backup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateOptions;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.zkfiles.StoredTree;

/** The state of a running server in its own form ({@link KeptState}): what follows in the order can be applied to it. */
public final class LiveState implements OutgoingCopy {
    /** The server's own reads wait while a part is read. */
    private static final int CHUNK_BYTES = 32 << 10;
    private static final int BUFFER_BYTES = 256 << 10;

    private final OutgoingState export;
    private final KeptState.Head head;
    private final long lastZxid;
    private final ViewRecord decided;

    private LiveState(OutgoingState export, KeptState.Head head, long lastZxid, ViewRecord decided) {
        this.export = export;
        this.head = head;
        this.lastZxid = lastZxid;
        this.decided = decided;
    }

    /**
     * The last checkpoint of {@code state}; null when that does not have transaction {@code zxid} yet. Any thread may ask.
     *
     * @param options of the server's state machine
     * @param timeMillis the clock of the log's batches
     */
    public static LiveState of(StateStore state, long zxid, StateOptions options, ViewRecord decided, LongSupplier timeMillis) {
        StateSnapshot snapshot = state.snapshot(LiveSnapshot.GROWTH_BYTES_MAX);
        OutgoingState export = null;
        LiveState copy = null;
        try {
            StoredTree tree = new StoredTree(snapshot);
            export = tree.lastZxid() < zxid ? null : state.export(CHUNK_BYTES, LiveSnapshot.GROWTH_BYTES_MAX);
            if (export != null && Arrays.equals(export.mark(), snapshot.mark())) { // else a checkpoint came in between
                KeptState.Head head = new KeptState.Head(timeMillis.getAsLong(), Positions.ofMark(export.mark()), options);
                copy = new LiveState(export, head, tree.lastZxid(), decided);
            }
            return copy;
        } finally {
            snapshot.close();
            if (copy == null && export != null) {
                export.close();
            }
        }
    }

    /** Where in the order it stands. */
    public Position position() {
        return head.position();
    }

    @Override
    public long length() {
        return -1;
    }

    @Override
    public Map<String, String> headers() {
        return Map.of("last_zxid", "0x" + Long.toHexString(lastZxid), "ensemble_id", decided.ensembleId().toString(),
                "view", ViewIdentity.of(decided).text());
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        BufferedOutputStream parts = new BufferedOutputStream(out, BUFFER_BYTES);
        KeptState.write(parts, head, export);
        parts.flush();
    }

    @Override
    public void close() {
        export.close();
    }
}
