package org.lockstep.state.tables;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Digest;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.wire.MalformedRecordException;

/**
 * Recomputes the {@link ContentDigest} from the znodes of one checkpoint, and compares it with the one stored there.
 * That reveals missing and outdated znodes, whose own checksums are valid. Not thread-safe.
 */
@NullMarked
public final class ContentCheck {
    private long nodeSum;
    private @Nullable Meta counters;
    private byte @Nullable [] stored;

    /**
     * The outcome of a check.
     *
     * @param mismatch whether the checkpoint has a digest that its znodes do not add up to
     * @param correction the argument for {@code StateMachine.calibrateContentDigest}
     */
    public record Result(boolean mismatch, long correction) {}

    /** What a znode adds to the digest. The root's name is empty. */
    public static long hashOf(String name, Node node) {
        return hashOf(name, node, node.dataHash());
    }

    /** The same for a znode whose data is stored elsewhere, and has this {@link Digest#hash hash}. */
    public static long hashOf(String name, Node node, long dataHash) {
        return ContentDigest.hash(ContentDigest.nameHash(name), node, dataHash);
    }

    /** Counts a znode by its {@link #hashOf hash}. Call it once for each, in any order. */
    public void addNode(long hash) {
        nodeSum += hash;
    }

    /** Takes an entry of the table {@link StateBase.Table#META}. */
    public void addMetaEntry(byte[] key, byte[] value) throws MalformedRecordException {
        if (Meta.isCounters(key)) {
            counters = Meta.read(value);
        }
    }

    /** Takes what was stored of {@link Checkpoint#contentDigest}. */
    public void setStoredDigest(byte[] value) {
        stored = value;
    }

    /** Call it after all znodes and entries were added. */
    public Result result() throws MalformedRecordException {
        if (counters == null) {
            return new Result(false, 0); // no checkpoint yet
        }
        StoredContent expected = StoredContent.read(stored, counters);
        long difference = nodeSum - expected.nodeSum();
        return expected.known() ? new Result(difference != 0, 0) : new Result(false, difference);
    }
}
