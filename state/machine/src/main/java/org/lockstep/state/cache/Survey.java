package org.lockstep.state.cache;

import org.lockstep.state.Turn;

/** An answer about very many nodes that is put together in turns while the tree goes on changing, and follows it afterwards. */
public abstract class Survey {
    private static final int UNASKED_CHANGES_MIN = 10_000;

    public final String path;
    /** Nodes that came or went since somebody asked for it. */
    int unaskedChanges;
    /** Reads that have waited for it to be done, and not given up. */
    public int readers;

    Survey(String path) {
        this.path = path;
    }

    /** True when it {@link #isDone}. */
    abstract boolean goOn(Turn turn);

    /** Whether nothing is left to do: it has its answer, or has given up. */
    public abstract boolean isDone();

    /** Lets go of what it has; it is done then, without an answer. */
    abstract void giveUp();

    /** The number of nodes found. */
    abstract int count();

    /** Whether following the tree has cost more than beginning again would. */
    final boolean isOutworn() {
        return isDone() && unaskedChanges > Math.max(UNASKED_CHANGES_MIN, count());
    }
}
