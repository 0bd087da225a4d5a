package org.lockstep.state.journal;

import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Turn;

/**
 * Reads the records after a zxid, oldest first, while the journal goes on growing. Between two calls it holds only a
 * position, so a slow reader keeps no dropped chunk on the heap.
 */
@NullMarked
public final class ForwardScan {
    private static final int FILTER_BITS_PER_PATH = 64;
    private static final int HASHES_PER_STEP = 256;

    private final Journal journal;
    private final long afterZxid;
    private int[] pathHashes = {};
    private PathFilter paths = new PathFilter(0);
    private long number;
    /** The records of the current chunk up to this offset have been read. */
    private int offset;

    private boolean hasGap;

    public ForwardScan(Journal journal, long afterZxid) {
        this.journal = journal;
        this.afterZxid = afterZxid;
        this.number = journal.numberAfter(afterZxid);
        this.hasGap = afterZxid < journal.completeAfterZxid();
    }

    /** Selects the records at or below these paths. Some others may be passed to the visitor too. */
    public void select(Collection<String> roots) {
        pathHashes = roots.stream().mapToInt(String::hashCode).toArray();
        paths = new PathFilter(FILTER_BITS_PER_PATH * pathHashes.length);
        for (int hash : pathHashes) {
            paths.add(hash);
        }
    }

    /** Returns true when it has read the newest record, and false if the turn ended first. */
    public boolean advance(Turn turn, Consumer<JournalRecord> visitor) {
        if (number < journal.firstNumber()) {
            hasGap = true;
            number = journal.firstNumber();
            offset = 0;
        }
        while (number < journal.openNumber()) {
            Chunk chunk = journal.chunk(number);
            if (chunk.mayHaveAny(pathHashes, turn) && !read(chunk, turn, visitor)) {
                return false;
            }
            number++;
            offset = 0;
            if (turn.isOver(1 + pathHashes.length / HASHES_PER_STEP)) {
                return false;
            }
        }
        Chunk open = journal.chunk(number);
        return open.lastZxid <= afterZxid || read(open, turn, visitor);
    }

    private boolean read(Chunk chunk, Turn turn, Consumer<JournalRecord> visitor) {
        ChunkReader reader = new ChunkReader(chunk);
        while (reader.next()) {
            if (reader.position() <= offset || reader.zxid() <= afterZxid) {
                continue;
            }
            offset = reader.position();
            if (reader.mayBeWithin(paths)) {
                visitor.accept(reader.record());
            }
            int steps = reader.takeSteps();
            if (steps > 0 && turn.isOver(steps) && offset < chunk.records.length) {
                return false;
            }
        }
        return true;
    }

    /** Whether records after the zxid were dropped before this scan could read them. */
    public boolean hasGap() {
        return hasGap;
    }

    /** The number of the chunk that is read next. */
    public long position() {
        return number;
    }
}
