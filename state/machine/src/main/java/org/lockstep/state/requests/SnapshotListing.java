package org.lockstep.state.requests;

import static java.util.Objects.requireNonNull;

import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.MultiReadLimits;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.ChildStream;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.ReplyPart;
import org.lockstep.state.cache.TreeSnapshot;
import org.lockstep.wire.JuteWriter;

/** The names of a znode's children in a snapshot: all of them, or those that pass a filter. */
@NullMarked
final class SnapshotListing implements ReplyPart {
    private final TreeSnapshot snapshot;
    private final ChildStream names;
    private final String prefix;
    private final byte filter;
    private final Predicate<Node> mayRead;

    private int count;
    private long length = Integer.BYTES;
    private long countedBytes;
    private boolean readable = true;
    private boolean countWritten;

    SnapshotListing(TreeSnapshot snapshot, Entry parent, byte filter, Predicate<Node> mayRead) {
        this.snapshot = snapshot;
        this.names = snapshot.children(parent);
        this.prefix = parent.path.length() == 1 ? parent.path : parent.path + '/';
        this.filter = filter;
        this.mayRead = mayRead;
        this.count = filter == ReadRequest.ALL ? parent.node().childCount : 0;
    }

    /** Whether {@link #write} and {@link #isReadable} need {@link #measure} first. */
    boolean isFiltered() {
        return filter != ReadRequest.ALL;
    }

    /** What counts against the {@link MultiReadLimits}, once it is measured. */
    long countedBytes() {
        return countedBytes;
    }

    /** A filter needs READ on every child. */
    boolean isReadable() {
        return readable;
    }

    @Override
    public boolean measure(Turn turn) {
        return names.continuePass(turn, name -> {
            if (passes(name, turn)) {
                count += isFiltered() ? 1 : 0;
                length += Integer.BYTES + name.length;
                countedBytes += Integer.BYTES + name.length - MultiReadLimits.uncountedBytes(name, 0, name.length);
            }
        });
    }

    private boolean passes(byte[] name, Turn turn) {
        if (!isFiltered()) {
            return true;
        }
        Node child = requireNonNull(snapshot.peek(prefix + new String(name, StandardCharsets.UTF_8)));
        turn.isOver(child.dataLength() / Turn.BYTES_PER_STEP); // the walk asks again
        readable &= mayRead.test(child);
        return Owner.isSession(child.owner) == (filter == ReadRequest.EPHEMERAL_ONLY);
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public boolean write(JuteWriter out, int bytesMax, Turn turn) {
        if (!countWritten) {
            countWritten = true;
            out.writeInt(count);
        }
        return names.continuePass(steps -> turn.isOver(steps) || out.length() >= bytesMax, name -> {
            if (passes(name, turn)) {
                out.writeBuffer(name);
            }
        });
    }

    @Override
    public long costBytes() {
        return names.costBytes();
    }

    @Override
    public void close() {
        names.close();
    }
}
