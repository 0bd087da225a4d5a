package org.lockstep.state.cache;

import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * Which parts of the tree a read looks at. It is a Bloom filter, so that a million paths take only a few megabytes. A
 * wrong "yes" makes a {@link TreeSnapshot} keep something that nobody needs.
 */
@NullMarked
public final class ReadScope {
    /** What a read needs at a path. */
    public enum Need {
        ZNODE,
        CHILD_NAMES,
        /** The owner and the ACL of each child. */
        CHILD_KINDS
    }

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final int MIN_BITS = 1 << 10;

    private final BitSet bits;
    private final int size;
    private boolean listsChildren;

    /** @param size in bits; about 32 for each path */
    public ReadScope(int size) {
        this.size = Math.max(size, MIN_BITS);
        this.bits = new BitSet(this.size);
    }

    public void add(Need need, String path) {
        long hash = hash(need, path);
        bits.set(index(hash));
        bits.set(index(hash * MULTIPLIER));
        listsChildren |= need != Need.ZNODE;
    }

    boolean mayNeed(Need need, String path) {
        long hash = hash(need, path);
        return bits.get(index(hash)) && bits.get(index(hash * MULTIPLIER));
    }

    boolean listsChildren() {
        return listsChildren;
    }

    long costBytes() {
        return size / Byte.SIZE;
    }

    private static long hash(Need need, String path) {
        long hash = ((long) path.hashCode() << 2 | need.ordinal()) * MULTIPLIER;
        return (hash ^ hash >>> 32) * MULTIPLIER;
    }

    private int index(long hash) {
        return (int) ((hash >>> 32) * size >>> 32);
    }
}
