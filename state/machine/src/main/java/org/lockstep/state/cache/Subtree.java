package org.lockstep.state.cache;

import java.util.ArrayDeque;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;

/** Walks over all nodes below one, in turns, with little of them in the heap: the tree may be larger. Not thread-safe. */
public final class Subtree {
    /**
     * What the paths of nodes with children may take, all together: those wait in the heap. The same on every server, as an
     * ordered request may depend on it, and the sum does not depend on the order in which nodes are found.
     */
    static final long BYTES_MAX = 32 << 20;
    private static final int PATH_COST_BYTES = 100;

    /** Hears what is found. */
    public interface Visitor {
        void node(Node node);

        /** Whether the children of this node are yet to be gone through. */
        default boolean isNewParent(String path) {
            return true;
        }

        /** The children of this node come next. */
        default void enters(String path) {}
    }

    private final Overlay overlay;
    private final Visitor visitor;
    private final ArrayDeque<String> open = new ArrayDeque<>();
    private ChildWalk children;
    private long bytes;

    /** {@code visitor} will hear of all that is below {@code top}. */
    public Subtree(Overlay overlay, String top, Visitor visitor) {
        this.overlay = overlay;
        this.visitor = visitor;
        addParent(top);
    }

    /** True when all nodes were handed out, or it has turned out that there are {@linkplain #isTooLarge too many}. */
    public boolean goOn(Turn turn) {
        while ((children != null || !open.isEmpty()) && !isTooLarge()) {
            if (children == null) {
                visitor.enters(open.getLast());
                children = new ChildWalk(overlay, open.removeLast());
            }
            if (!children.goOn(turn, name -> visit(children.pathOf(name), turn))) {
                return false;
            }
            children = null;
            if (turn.isOver(1)) {
                return open.isEmpty();
            }
        }
        return true;
    }

    private void visit(String path, Turn turn) {
        Node node = overlay.peek(path);
        if (node == null) {
            throw overlay.missing(path);
        }
        visitor.node(node);
        if (node.childCount > 0) {
            addParent(path);
        }
        turn.isOver(node.dataLength() / Turn.BYTES_PER_STEP); // the walk over the children asks again
    }

    /** What is below {@code path} is to be walked over. */
    void addParent(String path) {
        if (!isTooLarge() && visitor.isNewParent(path)) {
            open.add(path);
            bytes += PATH_COST_BYTES + path.length();
        }
    }

    public boolean isTooLarge() {
        return bytes > BYTES_MAX;
    }
}
