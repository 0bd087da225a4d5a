package org.lockstep.state.migration;

import java.util.ArrayList;
import java.util.List;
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
        below(store.find("/"));
    }

    /** The names in one order: every server has to stop at the same node. */
    private void below(Entry parent) {
        List<String> names = new ArrayList<>();
        store.overlay.forEachChild(parent, names::add);
        names.sort(null);
        String prefix = parent.path.length() == 1 ? parent.path : parent.path + '/';
        for (int i = 0; i < names.size() && left > 0; i++) {
            Entry child = store.require(prefix + names.get(i));
            below(child);
            if (left > 0 && !SystemNodes.isOne(child.path)) {
                left--;
                AclList acl = store.replace(child, null, parent).acl;
                tree.events.deleted(child, acl, parent);
            }
        }
    }
}
