package org.lockstep.state.cache;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.wire.Paths;

/**
 * Walks over a node and all below it, depth first and in turns. The heap holds one path, and a batch of names for the upper levels
 * of it, so the tree may be much larger than the heap. Not thread-safe.
 *
 * <p>If the tree changes between turns, {@link #hasVisited} tells which changes the walk will not see.
 */
public final class Subtree {
    /** A few dozen names. Without batches, each child with children would cost a seek to resume its parent's listing. */
    public static final long SMALL_BATCH_BYTES = 4 << 10;
    /** Once all levels together hold so many full batches, a batch has one name, and a level keeps none while the walk is below it. */
    private static final int FULL_BATCHES_MAX = 256;

    /** A node whose children are being listed. */
    private static final class Level {
        final int pathLength;
        /** The names of visited children whose own children are yet to be listed. */
        final List<String> batch = new ArrayList<>();
        /** Null once all children are listed. */
        ChildWalk children;
        long batchBytes;
        /** For the listing's position, and the names that it skips. */
        long listingBytes;

        Level(Overlay overlay, String path) {
            pathLength = path.length();
            children = new ChildWalk(overlay, path);
        }
    }

    private final Overlay overlay;
    private final long batchBytesMax;
    private final BiPredicate<String, Node> visitor;
    /** From the top down. */
    private final List<Level> levels = new ArrayList<>();
    /** Of the last level. */
    private String path;
    private long bytes;
    private boolean isStopped;

    /**
     * @param top not the root
     * @param visitor is given {@code top} at once if it exists, and later each node below it. If it returns false, the walk stops
     *     when the listing that it is in ends or yields
     */
    public Subtree(Overlay overlay, String top, long batchBytesMax, BiPredicate<String, Node> visitor) {
        this.overlay = overlay;
        this.batchBytesMax = batchBytesMax;
        this.visitor = visitor;
        path = top;
        levels.add(new Level(overlay, top));
        Node node = overlay.peek(top);
        isStopped = node != null && !visitor.test(top, node);
    }

    /** True when all nodes have been visited, or the visitor has stopped the walk. */
    public boolean goOn(Turn turn) {
        while (!isOver()) {
            Level level = lastLevel();
            if (level.children != null && (level.batch.isEmpty() || !level.children.isSetAside() && !isFull(level))) {
                if (!fillBatch(level, turn)) {
                    return false;
                }
            } else if (level.batch.isEmpty()) {
                ascend();
            } else {
                descend(level);
            }
            if (turn.isOver(1 + path.length() / Turn.BYTES_PER_STEP)) {
                break;
            }
        }
        return isOver();
    }

    private boolean isOver() {
        return isStopped || levels.isEmpty();
    }

    /** False if the turn has ended first. */
    private boolean fillBatch(Level level, Turn turn) {
        ChildWalk children = level.children;
        children.takeUp(path);
        int positionBefore = children.positionLength();
        if (children.goOn(steps -> turn.isOver(steps) || isFull(level), name -> visit(level, name, turn))) {
            level.children = null;
            chargeListing(level, -level.listingBytes);
            return true;
        }
        chargeListing(level, children.positionLength() - positionBefore);
        return isFull(level);
    }

    private boolean isFull(Level level) {
        return level.batchBytes >= batchBytesMax || level.batchBytes > 0 && bytes / FULL_BATCHES_MAX >= batchBytesMax;
    }

    private void visit(Level level, String name, Turn turn) {
        String child = level.children.pathOf(name);
        Node node = overlay.peek(child);
        if (node == null) {
            throw overlay.missing(child);
        }
        isStopped |= !visitor.test(child, node);
        if (node.childCount > 0 && !isStopped) {
            level.batch.add(name);
            chargeBatch(level, ChildNames.costBytes(name));
        }
        turn.isOver(node.dataLength() / Turn.BYTES_PER_STEP); // the walk over the children asks again
    }

    private void descend(Level level) {
        String name = level.batch.remove(level.batch.size() - 1);
        chargeBatch(level, -ChildNames.costBytes(name));
        if (level.children != null) {
            int positionBefore = level.children.positionLength();
            level.children.setAside(name);
            chargeListing(level, level.children.positionLength() - positionBefore);
        }
        path = path + '/' + name;
        levels.add(new Level(overlay, path));
    }

    private void ascend() {
        levels.remove(levels.size() - 1);
        Level level = levels.isEmpty() ? null : lastLevel();
        if (level != null && level.children != null) {
            int positionBefore = level.children.positionLength();
            level.children.returnFrom(Paths.nameOf(path));
            chargeListing(level, level.children.positionLength() - positionBefore);
        }
        path = Paths.parentOf(path);
    }

    private Level lastLevel() {
        return levels.get(levels.size() - 1);
    }

    private void chargeBatch(Level level, long delta) {
        level.batchBytes += delta;
        bytes += delta;
    }

    private void chargeListing(Level level, long delta) {
        level.listingBytes += delta;
        bytes += delta;
    }

    /**
     * Whether the unfinished walk is past this node, whose number of children is about to change. It must be called for every such
     * change at or below the top. A listing may miss a node that is new, so a node that gets its first child is skipped from then on,
     * with all below it. Every other node with children has been there since its level began.
     */
    boolean hasVisited(String changed, boolean hadChildren) {
        Level level = lastLevelAbove(changed);
        if (changed.length() == level.pathLength) {
            return true;
        }
        String name = childOnTheWay(level, changed);
        boolean isChild = changed.length() == level.pathLength + 1 + name.length();
        if (level.batch.contains(name)) {
            return isChild;
        }
        if (level.children == null || level.children.hasPassed(name, level == lastLevel() ? null : childOnTheWay(level, path))) {
            return true;
        }
        boolean skips = isChild && !hadChildren;
        if (skips) {
            level.children.skip(name);
            chargeListing(level, ChildNames.costBytes(name));
        }
        return skips;
    }

    private static String childOnTheWay(Level level, String descendant) {
        int slash = descendant.indexOf('/', level.pathLength + 1);
        return descendant.substring(level.pathLength + 1, slash < 0 ? descendant.length() : slash);
    }

    /** The deepest level whose node is {@code changed} or an ancestor of it. */
    private Level lastLevelAbove(String changed) {
        Level above = levels.get(0);
        for (Level level : levels) {
            int end = level.pathLength;
            if (!changed.regionMatches(above.pathLength, path, above.pathLength, end - above.pathLength)
                    || changed.length() > end && changed.charAt(end) != '/') {
                break;
            }
            above = level;
        }
        return above;
    }

    /** A guess of the heap that the names of all levels take. */
    long costBytes() {
        return bytes;
    }
}
