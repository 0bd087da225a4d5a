package org.lockstep.state.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Turn;

/**
 * Reads the records at and below a path, newest first, in as many turns as it takes. It checks no ACL. Records that are
 * added after its first turn are not included.
 */
@NullMarked
public final class BackwardScan {
    private final Journal journal;
    private final String root;
    private final long beforeZxid;
    private final PathFilter paths = new PathFilter(0);
    private long number;

    /** @param beforeZxid only records with a lower zxid are read; {@link Long#MAX_VALUE} for all */
    public BackwardScan(Journal journal, String root, long beforeZxid) {
        this.journal = journal;
        this.root = root;
        this.beforeZxid = beforeZxid;
        this.number = journal.numberAfter(beforeZxid - 1);
        paths.add(root.hashCode());
    }

    /**
     * Passes records to {@code visitor} until it returns false. A turn ends only between chunks.
     *
     * @return true if the scan is over, and false if the turn ended first
     */
    public boolean advance(Turn turn, Predicate<JournalRecord> visitor) {
        int[] hashes = {root.hashCode()};
        while (number >= journal.firstNumber()) {
            Chunk chunk = journal.chunk(number--);
            int steps = 1;
            if (chunk.mayHaveAny(hashes, turn)) {
                ChunkReader reader = new ChunkReader(chunk);
                List<JournalRecord> found = find(reader);
                for (int i = found.size() - 1; i >= 0; i--) {
                    if (!visitor.test(found.get(i))) {
                        number = Long.MIN_VALUE;
                        return true;
                    }
                }
                steps += reader.takeSteps();
            }
            if (turn.isOver(steps)) {
                break;
            }
        }
        return number < journal.firstNumber();
    }

    private List<JournalRecord> find(ChunkReader reader) {
        List<JournalRecord> found = new ArrayList<>();
        while (reader.next() && reader.zxid() < beforeZxid) {
            if (reader.mayBeWithin(paths)) {
                JournalRecord record = reader.record();
                if (isWithinRoot(record.path())) {
                    found.add(record);
                }
            }
        }
        return found;
    }

    private boolean isWithinRoot(String path) {
        return path.startsWith(root)
                && (root.length() == 1 || path.length() == root.length() || path.charAt(root.length()) == '/');
    }
}
