package org.lockstep.backup;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.acl.ReadAccess;
import org.lockstep.zkfiles.StoredTree;

/** Ends the walk through a tree at the first znode that a caller may not read. */
@NullMarked
final class UnreadableZnode extends RuntimeException {
    private static final long serialVersionUID = 1;

    private UnreadableZnode(String path) {
        super(path, null, false, false);
    }

    /** Returns the path of that znode, or null if {@code reader} may read all. */
    static @Nullable String firstIn(StoredTree tree, ReadAccess reader) {
        try {
            tree.forEachNode((path, node) -> {
                if (!reader.mayRead(node.acl)) {
                    throw new UnreadableZnode(path);
                }
            });
            return null;
        } catch (UnreadableZnode found) {
            return found.getMessage();
        }
    }
}
