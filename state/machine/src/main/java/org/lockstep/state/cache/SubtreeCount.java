package org.lockstep.state.cache;

import java.util.HashMap;
import java.util.Map;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;

/**
 * The number of nodes below one, as the sum of the children that each has. A node's children are added when the walk enters it, and
 * from then on as they come and go. No parent is missed: either it has had children all the time, and the walk finds it, or a change
 * has told of it.
 */
public final class SubtreeCount extends Survey implements Subtree.Visitor {
    /** In place of a count, for a subtree beyond {@link Subtree#BYTES_MAX}. */
    public static final int TOO_LARGE = -1;

    private final Overlay overlay;
    /** Whether their children are in the sum; null when it is done. */
    private Map<String, Boolean> parents = new HashMap<>();
    private Subtree walk;
    private int count;

    /** @param path not the root */
    public SubtreeCount(Overlay overlay, String path) {
        super(path);
        this.overlay = overlay;
        walk = new Subtree(overlay, path, this);
    }

    @Override
    public boolean goOn(Turn turn) {
        if (walk != null && walk.goOn(turn)) {
            end(walk.isTooLarge() ? TOO_LARGE : count);
        }
        return isDone();
    }

    private void end(int result) {
        count = result;
        walk = null;
        parents = null;
    }

    @Override
    public boolean isDone() {
        return walk == null;
    }

    @Override
    void giveUp() {
        end(TOO_LARGE);
    }

    @Override
    public int count() {
        return count;
    }

    /** A child of {@code parent}, anywhere in the tree, has come or gone. False when this count is of no use any more. */
    boolean follow(String parent, boolean hasCome) {
        unaskedChanges++;
        if (parent.startsWith(path) && (parent.length() == path.length() || parent.charAt(path.length()) == '/')) {
            if (count == TOO_LARGE) {
                return hasCome;
            } else if (isDone() || parents.getOrDefault(parent, false)) {
                count += hasCome ? 1 : -1;
            } else {
                walk.addParent(parent);
            }
        }
        return !isOutworn();
    }

    @Override
    public void node(Node node) {
        // it is counted with its parent
    }

    @Override
    public boolean isNewParent(String parent) {
        return parents.putIfAbsent(parent, false) == null;
    }

    @Override
    public void enters(String parent) {
        parents.put(parent, true);
        Node node = overlay.peek(parent);
        count += node == null ? 0 : node.childCount;
    }
}
