package org.lockstep.state.tree;

import java.util.ArrayList;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.Entry;

/** The nodes that were replaced since a multi began, oldest first. */
final class UndoLog {
    private final ArrayList<Entry> entries = new ArrayList<>();
    private final ArrayList<Node> before = new ArrayList<>();
    private final ArrayList<Entry> parents = new ArrayList<>();

    /** Puts one node back. */
    @FunctionalInterface
    interface Restorer {
        void restore(Entry entry, Node before, Entry parent);
    }

    void add(Entry entry, Node node, Entry parent) {
        entries.add(entry);
        before.add(node);
        parents.add(parent);
    }

    /** Hands out what was added, newest first, and forgets it; false when the turn has ended before. */
    boolean unwind(Restorer restorer, Turn turn) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            Entry parent = parents.remove(i);
            restorer.restore(entries.remove(i), before.remove(i), parent);
            if (parent == null && turn.isOver(1)) { // never between a child and the parent that counts it
                return false;
            }
        }
        return true;
    }

    void clear() {
        entries.clear();
        before.clear();
        parents.clear();
    }
}
