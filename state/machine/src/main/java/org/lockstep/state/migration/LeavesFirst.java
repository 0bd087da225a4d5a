package org.lockstep.state.migration;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.tree.NodeStore;

/**
 * Walks the znodes below one znode, each after its children, so that the caller may delete them as they come. Siblings
 * come in the order of their names, which is the same on every server. It does not recurse, because a tree may be
 * deeper than a thread's stack.
 */
@NullMarked
final class LeavesFirst {
    private record Level(Entry entry, Iterator<String> names) {}

    private final NodeStore store;
    private final Predicate<Entry> descendsInto;
    private final Deque<Level> ancestors = new ArrayDeque<>();

    /** @param descendsInto asked once about each znode, {@code top} included, before its children are listed */
    LeavesFirst(NodeStore store, Entry top, Predicate<Entry> descendsInto) {
        this.store = store;
        this.descendsInto = descendsInto;
        enter(top);
    }

    boolean hasNext() {
        return ancestors.size() > 1 || ancestors.element().names.hasNext();
    }

    Entry next() {
        for (Level level = ancestors.element(); level.names.hasNext(); level = ancestors.element()) {
            String parent = level.entry.path;
            enter(store.require((parent.length() == 1 ? "" : parent) + '/' + level.names.next()));
        }
        return ancestors.pop().entry;
    }

    /** The parent of the znode that {@link #next} has returned. */
    Entry parent() {
        return ancestors.element().entry;
    }

    private void enter(Entry entry) {
        List<String> names = new ArrayList<>();
        if (descendsInto.test(entry)) {
            store.overlay.forEachChild(entry, names::add);
            names.sort(null);
        }
        ancestors.push(new Level(entry, names.iterator()));
    }
}
