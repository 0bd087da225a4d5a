package org.lockstep.state.tree;

import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.watches.Events;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Paths;

/**
 * Changes of the tree as requests make them: each keeps parent, quota statistics and watch events in step. The caller has made
 * all checks. Not thread-safe.
 */
public final class Tree {
    public final NodeStore store;
    public final Quotas quotas;
    public final Events events;
    public final BarrierPaths barrierPaths = new BarrierPaths();

    public Tree(NodeStore store, Quotas quotas, Events events) {
        this.store = store;
        this.quotas = quotas;
        this.events = events;
    }

    /** Returns the node as the request made it, which is what its answer shows. */
    public Node create(Entry parent, String path, byte[] data, AclList acl, long owner, long zxid, long timeMillis) {
        Entry entry = store.overlay.vacant(path);
        store.replace(parent, parent.node().withChild(1, 1, zxid));
        Node node = new Node(zxid, zxid, zxid, timeMillis, timeMillis, 0, 0, 0, 0, owner, acl, data);
        store.replace(entry, node, parent);
        quotas.created(entry);
        quotas.account(path, 1, data == null ? 0 : data.length);
        events.created(entry, acl, parent);
        return node;
    }

    public void delete(Entry parent, Entry entry, long zxid) {
        store.replace(parent, parent.node().withChild(0, -1, zxid));
        vanish(parent, entry);
    }

    /** What a deletion is but for the parent's own node. */
    public void vanish(Entry parent, Entry entry) {
        barrierPaths.onWrite(entry.path); // also for ephemerals and containers, which no request names
        Node node = store.replace(entry, null, parent);
        quotas.account(entry.path, -1, -node.dataLength());
        events.deleted(entry, node.acl, parent);
    }

    /** Returns the node as the request left it. */
    public Node setData(Entry entry, byte[] data, int version, long zxid, long timeMillis) {
        Node before = entry.node();
        Node after = before.withData(data, version, zxid, timeMillis);
        store.replace(entry, after);
        quotas.account(entry.path, 0, after.dataLength() - before.dataLength());
        events.dataChanged(entry, entry.node().acl);
        return after;
    }

    public void setAcl(Entry entry, AclList acl, int aversion) {
        store.replace(entry, entry.node().withAcl(acl, aversion));
    }

    /** Deletes a container or TTL node that is still as the reaper found it. */
    public int reap(String path, long pzxidSeen, long zxid, long timeMillis) {
        Entry entry = path == null ? null : store.find(path);
        if (entry == null) {
            return ErrorCode.NO_NODE;
        }
        Node node = entry.node();
        if (node.childCount > 0) {
            return ErrorCode.NOT_EMPTY;
        }
        boolean due = Owner.isContainer(node.owner)
                || (Owner.isTtl(node.owner) && timeMillis - node.mtimeMillis > Owner.ttlMillis(node.owner));
        if (!due || node.pzxid != pzxidSeen) {
            return ErrorCode.BAD_VERSION;
        }
        delete(store.require(Paths.parentOf(path)), entry, zxid);
        return ErrorCode.OK;
    }
}
