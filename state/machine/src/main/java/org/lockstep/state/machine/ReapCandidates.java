package org.lockstep.state.machine;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.tree.NodeStore;

/** Container and TTL nodes whose time has come. Looking changes nothing that is replicated. */
final class ReapCandidates {
    /** Nodes looked at per call, whatever the limit, so that a call stays short. */
    private static final int SCAN_MAX = 20_000;

    private final NodeStore store;

    ReapCandidates(NodeStore store) {
        this.store = store;
    }

    /** The paths that the next {@link #find} may look at. */
    List<String> next() {
        return store.reapables.stream().limit(SCAN_MAX).toList();
    }

    void find(long nowMillis, long maxNeverUsedMillis, int limit, StateMachine.ReapVisitor visitor) {
        List<String> seen = new ArrayList<>();
        int found = 0;
        for (Iterator<String> it = store.reapables.iterator(); it.hasNext() && found < limit && seen.size() < SCAN_MAX;) {
            String path = it.next();
            seen.add(path);
            Node node = store.overlay.peek(path);
            if (node == null) {
                throw store.overlay.inconsistency("container or TTL node " + path + " is listed but missing");
            }
            if (isDue(node, nowMillis, maxNeverUsedMillis)) {
                visitor.due(path, node.pzxid);
                found++;
            }
        }
        // To the end of the queue, so that the next call looks at the others.
        for (String path : seen) {
            store.reapables.remove(path);
            store.reapables.add(path);
        }
    }

    private static boolean isDue(Node node, long nowMillis, long maxNeverUsedMillis) {
        if (node.childCount > 0) {
            return false;
        }
        long idleMillis = nowMillis - node.mtimeMillis;
        if (Owner.isTtl(node.owner)) {
            return idleMillis > Owner.ttlMillis(node.owner);
        }
        return node.cversion > 0 || (maxNeverUsedMillis != 0 && idleMillis > maxNeverUsedMillis);
    }
}
