package org.lockstep.state.tree;

import org.lockstep.state.Node;

/** The digest of the tree as ZooKeeper 3.6 and later keep it, carried along with each change. Not thread-safe. */
public final class SourceDigest {
    private final NodeDigest digest = new NodeDigest();
    private long value;

    public SourceDigest(long value) {
        this.value = value;
    }

    public long value() {
        return value;
    }

    void changed(String path, Node from, Node to) {
        String named = path.length() == 1 ? "" : path;
        value += (to == null ? 0 : digest.of(named, to)) - (from == null ? 0 : digest.of(named, from));
    }
}
