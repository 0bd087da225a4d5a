package org.lockstep.state.migration;

import org.lockstep.state.AclList;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.SystemNodes;
import org.lockstep.state.tree.Tree;

/** Deletes all nodes but those of the system, from the leaves up, and no more than a number of them at once. */
final class Clearing {
    private final Tree tree;
    private final NodeStore store;
    private int left;

    Clearing(Tree tree, int nodesMax) {
        this.tree = tree;
        this.store = tree.store;
        this.left = nodesMax;
    }

    void run() {
        LeavesFirst walk = new LeavesFirst(store, store.find("/"), entry -> true);
        while (left > 0 && walk.hasNext()) {
            Entry child = walk.next();
            Entry parent = walk.parent();
            if (!SystemNodes.isOne(child.path)) {
                left--;
                AclList acl = store.replace(child, null, parent).acl;
                tree.events.deleted(child, acl, parent);
            }
        }
    }
}
