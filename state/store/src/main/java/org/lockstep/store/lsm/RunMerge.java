package org.lockstep.store.lsm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.MergedCursor;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.Table;
import org.lockstep.store.table.TableWriter;

/** Combines neighbouring runs into one, so that a read has few runs to consider. */
@NullMarked
final class RunMerge implements Merge {
    private static final int WIDTH = 6;

    /** Above this many runs, even an uneven choice is better than none. */
    private static final int MANY_RUNS = 16;

    /** The largest run's share of an even choice. Combining only runs of similar size rewrites each entry rarely. */
    private static final double EVEN_SHARE = 0.3;

    private final List<Version.Run> inputs;
    private final MergedCursor cursor;
    private final TableWriter out;

    RunMerge(Versions versions, List<Version.Run> inputs, Pacing pacing) {
        this.inputs = inputs;
        List<Table> tables = inputs.stream().map(Version.Run::table).toList();
        cursor = new MergedCursor(tables, Keys.FIRST, null, pacing);
        out = versions.newTable(tables.stream().mapToLong(Table::filterKeys).sum(), pacing);
    }

    /**
     * The runs that should be combined now, newest first; empty for none.
     *
     * @param above only runs with a higher sequence are considered
     * @param smallBytes smaller runs count as this large
     * @param maxBytes a limit for their total size
     */
    static List<Version.Run> choose(Version version, long above, long smallBytes, long maxBytes) {
        List<Version.Run> runs =
                version.runs().stream().filter(run -> run.sequence() > above).toList();
        List<Version.Run> best = List.of();
        double bestShare = runs.size() > MANY_RUNS ? 1 : EVEN_SHARE;
        for (int first = 0; first + WIDTH <= runs.size(); first++) {
            List<Version.Run> window = runs.subList(first, first + WIDTH);
            long bytes = 0;
            long total = 0;
            long largest = 0;
            for (Version.Run run : window) {
                long counted = Math.max(smallBytes, run.table().bytes());
                bytes += run.table().bytes();
                total += counted;
                largest = Math.max(largest, counted);
            }
            if (bytes <= maxBytes && (double) largest / total < bestShare) {
                bestShare = (double) largest / total;
                best = window;
            }
        }
        return best;
    }

    @Override
    public long sequence() {
        return inputs.get(0).sequence();
    }

    @Override
    public boolean step(int bytes) throws IOException {
        long end = cursor.bytesRead() + bytes;
        while (cursor.bytesRead() < end) {
            Block entry = cursor.next();
            if (entry == null) {
                return true;
            }
            out.add(entry);
        }
        return false;
    }

    @Override
    public long writtenBytes() {
        return out.bytes();
    }

    @Override
    public Version finish(Version current) throws IOException {
        Version.Run combined = new Version.Run(
                Objects.requireNonNull(out.finish()),
                sequence(),
                inputs.stream().mapToLong(Version.Run::addedBytes).sum(),
                inputs.stream().mapToLong(Version.Run::deletedBytes).sum());
        List<Version.Run> runs = new ArrayList<>(current.runs());
        runs.set(runs.indexOf(inputs.get(0)), combined);
        runs.removeAll(inputs);
        return current.withRuns(runs);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
