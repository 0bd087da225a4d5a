package org.lockstep.state.migration;

import org.lockstep.state.tree.NodeDigest;

/**
 * What ZooKeeper has written down of its tree, to compare with.
 *
 * @param zxid behind which transaction the tree had it
 * @param value see {@link NodeDigest}
 */
public record TreeDigest(long zxid, long value) {
    /** How it is computed; older versions wrote others. */
    public static final int VERSION = 2;
}
