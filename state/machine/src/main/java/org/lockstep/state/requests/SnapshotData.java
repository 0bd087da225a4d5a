package org.lockstep.state.requests;

import static java.util.Objects.requireNonNull;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.ReplyPart;
import org.lockstep.state.cache.TreeSnapshot;
import org.lockstep.wire.JuteWriter;

/**
 * A znode's data in a snapshot. It is loaded only when it is written. While memory is short, it is loaded again for
 * each chunk, so that a reply which waits for its client holds none of it.
 */
@NullMarked
final class SnapshotData implements ReplyPart {
    /** Smaller data is not worth a second lookup. */
    static final int BYTES_MIN = 32 << 10;

    /** Larger data has so many chunks that it is kept. */
    private static final int RELOADED_BYTES_MAX = 1 << 20;

    private final TreeSnapshot snapshot;
    private final String path;
    private final int length;
    private final BooleanSupplier memoryIsShort;
    private byte @Nullable [] data;
    private int position;

    SnapshotData(TreeSnapshot snapshot, Entry entry, BooleanSupplier memoryIsShort) {
        this.snapshot = snapshot;
        this.path = entry.path;
        this.length = entry.node().dataLength();
        this.memoryIsShort = memoryIsShort;
    }

    @Override
    public boolean measure(Turn turn) {
        return true;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public boolean write(JuteWriter out, int bytesMax, Turn turn) {
        byte[] bytes =
                data != null ? data : requireNonNull(snapshot.find(path)).node().readData();
        int count = Math.min(length - position, Math.max(0, bytesMax - out.length()));
        out.writeRaw(bytes, position, count);
        position += count;
        data = length <= RELOADED_BYTES_MAX && memoryIsShort.getAsBoolean() ? null : bytes;
        return position == length;
    }

    @Override
    public long costBytes() {
        return data == null ? 0 : length;
    }
}
