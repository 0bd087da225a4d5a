package org.lockstep.state.cache;

import org.lockstep.state.Turn;

/**
 * The number of nodes below one, as the sum of the children that each has. A node's children are added when the walk visits it, and
 * from then on as they come and go.
 */
public final class SubtreeCount extends Survey {
    /** In place of a count that was given up. */
    public static final int TOO_LARGE = -1;
    /** Bounds the names that the walk remembers, which are mostly those of parents that were created ahead of it. */
    private static final long BYTES_MAX = 32 << 20;

    /** Null when it is done. */
    private Subtree walk;
    private int count;

    /** @param path not the root */
    public SubtreeCount(Overlay overlay, String path) {
        super(path);
        walk = new Subtree(overlay, path, Subtree.SMALL_BATCH_BYTES, (visited, node) -> {
            count += node.childCount;
            return true;
        });
    }

    @Override
    public boolean goOn(Turn turn) {
        if (walk != null && walk.goOn(turn)) {
            walk = null;
        }
        giveUpIfTooLarge();
        return isDone();
    }

    private void giveUpIfTooLarge() {
        if (walk != null && walk.costBytes() > BYTES_MAX) {
            giveUp();
        }
    }

    @Override
    public boolean isDone() {
        return walk == null;
    }

    @Override
    void giveUp() {
        walk = null;
        count = TOO_LARGE;
    }

    @Override
    public int count() {
        return count;
    }

    /** The number of children of {@code parent}, anywhere in the tree, is changing. False when this count is of no use any more. */
    boolean follow(String parent, int before, int after) {
        unaskedChanges++;
        boolean isInside = parent.startsWith(path) && (parent.length() == path.length() || parent.charAt(path.length()) == '/');
        if (isInside && count != TOO_LARGE && (isDone() || walk.hasVisited(parent, before > 0))) {
            count += after - before;
            giveUpIfTooLarge();
        }
        return !isOutworn();
    }
}
