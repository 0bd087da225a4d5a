package org.lockstep.state.cache;

import org.lockstep.state.Node;
import org.lockstep.state.Turn;
import org.lockstep.wire.Paths;

/** The names of the children of a node that has too many for {@link ChildNames}. */
public final class Listing extends Survey {
    private static final int COST_BYTES = 600;
    /** One that was too large is tried again when one in this many of the children that fitted has gone. */
    private static final int RETRY_PARTS = 16;

    final boolean withKinds;
    private final Overlay overlay;
    private final long bytesMax;
    private ChildKinds kinds;
    /** Null when it has given up. */
    private EncodedNames names = new EncodedNames();
    private ChildWalk walk;
    private int removalsUntilRetry;

    /**
     * @param bytesMax beyond which it gives up
     * @param withKinds whether it also reads each child, for {@link #kinds}
     */
    Listing(Overlay overlay, String path, long bytesMax, boolean withKinds) {
        super(path);
        this.overlay = overlay;
        this.bytesMax = bytesMax;
        this.withKinds = withKinds;
        kinds = withKinds ? new ChildKinds() : null;
        walk = new ChildWalk(overlay, path);
    }

    @Override
    boolean goOn(Turn turn) {
        if (walk != null && walk.goOn(steps -> turn.isOver(steps) || names == null, name -> found(name, turn))) {
            walk = null;
        }
        return isDone();
    }

    private void found(String name, Turn turn) {
        if (kinds != null) {
            Node child = overlay.peek(walk.pathOf(name));
            kinds.update(name, child);
            turn.isOver(child == null ? 0 : child.dataLength() / Turn.BYTES_PER_STEP); // the walk asks again
        }
        add(name);
    }

    private void add(String name) {
        names.add(name);
        giveUpIfTooLarge();
    }

    private void giveUpIfTooLarge() {
        if (costBytes() > bytesMax) {
            removalsUntilRetry = 1 + count() / RETRY_PARTS;
            giveUp();
        }
    }

    /** This child has come or gone, or has got another ACL. */
    void followKind(String childPath, Node child) {
        if (kinds != null) {
            kinds.update(Paths.nameOf(childPath), child);
            giveUpIfTooLarge();
        }
    }

    /** This child has come or gone. */
    void follow(Entry child) {
        unaskedChanges++;
        removalsUntilRetry += child.node() == null ? -1 : 1;
        followKind(child.path, child.node());
        if (names != null && child.node() == null) {
            names.remove(Paths.nameOf(child.path));
        } else if (names != null) {
            add(Paths.nameOf(child.path));
        }
    }

    /** Whether it was too large, and may fit now. That matters only with kinds: the names alone can be streamed. */
    boolean isWorthRetrying() {
        return withKinds && names == null && removalsUntilRetry <= 0;
    }

    @Override
    public boolean isDone() {
        return walk == null;
    }

    @Override
    void giveUp() {
        names = null;
        kinds = null;
        walk = null;
    }

    @Override
    public int count() {
        return names == null ? 0 : names.count();
    }

    /** All of them once it is done; null when it has given up. */
    public EncodedNames names() {
        return names;
    }

    /** Complete once it is done; null when it has given up, or was made without. */
    public ChildKinds kinds() {
        return kinds;
    }

    public long costBytes() {
        return COST_BYTES + path.length() + (names == null ? 0 : names.costBytes()) + (kinds == null ? 0 : kinds.costBytes());
    }
}
