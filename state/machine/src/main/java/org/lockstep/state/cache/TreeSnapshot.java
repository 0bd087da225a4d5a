package org.lockstep.state.cache;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.state.cache.ReadScope.Need;
import org.lockstep.wire.Paths;

/**
 * The znodes of a {@link ReadScope} as they were when this object was created. It copies nothing at first: a znode's
 * old version is kept when a write is about to replace it. Must be closed.
 */
@NullMarked
public final class TreeSnapshot {
    private final Overlay overlay;
    private final ReadScope scope;
    private final Consumer<String> beforeChange;
    private final Runnable costChanged;

    /** The entry of a znode that did not exist has no node. */
    private final Map<String, Entry> replaced = new HashMap<>();
    /** By parent, the names that have come or gone, and whether each existed at first. */
    private final Map<String, Map<String, Boolean>> changedNames = new HashMap<>();

    private long keptBytes;

    /**
     * @param beforeChange is told the path of each znode in the scope that is about to change, or whose children are
     * @param costChanged called after a write has changed {@link #costBytes}; may close this snapshot
     */
    public TreeSnapshot(Overlay overlay, ReadScope scope, Consumer<String> beforeChange, Runnable costChanged) {
        this.overlay = overlay;
        this.scope = scope;
        this.beforeChange = beforeChange;
        this.costChanged = costChanged;
        overlay.answers.addSnapshot(this);
    }

    /** Returns null if the znode did not exist. The entry is valid until the next write. */
    public @Nullable Entry find(String path) {
        Entry kept = replaced.isEmpty() ? null : replaced.get(path);
        if (kept == null) {
            return overlay.findToRead(path);
        }
        return kept.node() == null ? null : kept;
    }

    /** A znode that existed, possibly without its data. This leaves the cache alone, so a write may be in progress. */
    public @Nullable Node peek(String path) {
        Entry kept = replaced.get(path);
        return kept == null ? overlay.peek(path) : kept.node();
    }

    /** The names of the children of a znode that {@link #find} has returned. The stream must be closed. */
    public ChildStream children(Entry parent) {
        return new ChildStream(overlay, parent, changedNames.getOrDefault(parent.path, Map.of()), costChanged);
    }

    /** The entry is about to get another node, or none. */
    void follow(Entry entry, @Nullable Node next) {
        long before = keptBytes;
        if (scope.mayNeed(Need.ZNODE, entry.path)) {
            beforeChange.accept(entry.path);
            keep(entry, true);
        }
        if (scope.listsChildren() && entry.path.length() > 1) {
            followChild(Paths.parentOf(entry.path), entry, next);
        }
        if (keptBytes != before) {
            costChanged.run();
        }
    }

    private void followChild(String parent, Entry child, @Nullable Node next) {
        if (scope.mayNeed(Need.CHILD_KINDS, parent)) {
            keep(child, false);
        }
        boolean deleted = next == null;
        if (deleted == (child.node() == null) || !scope.mayNeed(Need.CHILD_NAMES, parent)) {
            return;
        }
        beforeChange.accept(parent);
        keptBytes += changedNames.containsKey(parent) ? 0 : Overlay.NODE_COST_BYTES + parent.length();
        Map<String, Boolean> names = changedNames.computeIfAbsent(parent, path -> new HashMap<>());
        String name = Paths.nameOf(child.path);
        Boolean existed = names.putIfAbsent(name, deleted);
        if (existed == null) {
            keptBytes += ChildNames.costBytes(name);
        } else if (deleted && !existed) {
            names.remove(name);
            keptBytes -= ChildNames.costBytes(name);
        }
    }

    private void keep(Entry entry, boolean withData) {
        if (replaced.containsKey(entry.path)) {
            return;
        }
        Node node = entry.node();
        if (node != null) { // a checkpoint may soon overwrite the values that are only in the store
            node = node.withValues(node.acl.loaded(), withData ? node.readData() : null, null);
            keptBytes += node.dataLength() + node.acl.costBytes();
        }
        keptBytes += Overlay.NODE_COST_BYTES + entry.path.length();
        replaced.put(entry.path, Entry.detached(entry.path, node));
    }

    /** The heap that this snapshot keeps alive. */
    public long costBytes() {
        return scope.costBytes() + keptBytes;
    }

    public void close() {
        overlay.answers.removeSnapshot(this);
    }
}
