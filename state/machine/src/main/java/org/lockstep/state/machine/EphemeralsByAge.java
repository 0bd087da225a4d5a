package org.lockstep.state.machine;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.state.cache.Overlay;

/**
 * Hands out a session's ephemerals, newest first. When they are deleted in that order, a lock outlasts everything that
 * its holder created under it. There may be millions, so they are sorted in short runs, which are then merged. The tree
 * may change between calls.
 */
@NullMarked
public final class EphemeralsByAge {
    private static final int RUN_LENGTH_MAX = 2048;
    /** Finding a znode may read its data. */
    private static final long RUN_DATA_BYTES_MAX = 8 << 20;

    private record Ephemeral(long czxid, String path) {}

    /** A sorted range of the arrays. */
    private record Run(int start, int end) {}

    private final Overlay overlay;
    private final @Nullable String[] paths;
    private final long[] czxids;
    private final PriorityQueue<Run> runs;
    private int sorted;

    EphemeralsByAge(Overlay overlay, Collection<String> ephemerals) {
        this.overlay = overlay;
        paths = ephemerals.toArray(new String[0]);
        czxids = new long[paths.length];
        runs = new PriorityQueue<>(Comparator.comparingLong(run -> -czxids[run.start()]));
    }

    public boolean isSorted() {
        return sorted == paths.length;
    }

    /** The znodes that the next call of {@link #sortMore} may read. */
    public List<String> nextToSort() {
        return List.copyOf(Arrays.asList(paths).subList(sorted, Math.min(paths.length, sorted + RUN_LENGTH_MAX)));
    }

    /** Does a few milliseconds of work. To be called until {@link #isSorted}. */
    public void sortMore() {
        List<Ephemeral> run = new ArrayList<>();
        long bytesBefore = overlay.bytesRead();
        for (String path : nextToSort()) {
            Node node = overlay.peek(path);
            run.add(new Ephemeral(node == null ? 0 : node.czxid, path));
            if (overlay.bytesRead() - bytesBefore >= RUN_DATA_BYTES_MAX) {
                break;
            }
        }
        run.sort(Comparator.comparingLong(Ephemeral::czxid).reversed());
        int start = sorted;
        for (Ephemeral ephemeral : run) {
            czxids[sorted] = ephemeral.czxid();
            paths[sorted++] = ephemeral.path();
        }
        runs.add(new Run(start, sorted));
    }

    /** Requires {@link #isSorted}. */
    public boolean hasNext() {
        return !runs.isEmpty();
    }

    public String next() {
        Run run = runs.remove();
        if (run.start() + 1 < run.end()) {
            runs.add(new Run(run.start() + 1, run.end()));
        }
        String path = requireNonNull(paths[run.start()]);
        paths[run.start()] = null;
        return path;
    }
}
