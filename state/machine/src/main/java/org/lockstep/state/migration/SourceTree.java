package org.lockstep.state.migration;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Opening;
import org.lockstep.state.tree.SystemNodes;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Paths;

/**
 * The tree while it follows ZooKeeper's: takes nodes and transactions as they are given, and nothing can fail. What does not fit,
 * which happens only where the old ensemble is damaged, is made to fit as well as can be, and counted. Not thread-safe.
 */
final class SourceTree implements TransactionTarget {
    /** For a session that nobody has told of: as long as ZooKeeper's longest with its default tick. */
    private static final int TIMEOUT_UNKNOWN_MILLIS = 40_000;

    private final Tree tree;
    private final NodeStore store;
    /** Those of ZooKeeper's own providers. */
    private static final Set<String> KNOWN_SCHEMES = Set.of("world", "auth", "ip", "digest", "x509", "sasl", "super");
    private static final int FOREIGN_SCHEMES_MAX = 20;

    private final Set<String> foreignSchemes = new TreeSet<>();
    private AclList lastAcl = AclList.OPEN;
    private long misfits;
    private String lastParentPath;
    private Entry lastParent;

    SourceTree(Tree tree) {
        this.tree = tree;
        this.store = tree.store;
    }

    /** How many changes did not fit since the start of this process. */
    long misfits() {
        return misfits;
    }

    /** Schemes of ACLs that mean nobody here; the first few. */
    List<String> foreignSchemes() {
        return List.copyOf(foreignSchemes);
    }

    void restore(List<String> schemes) {
        lastAcl = AclList.OPEN;
        foreignSchemes.clear();
        foreignSchemes.addAll(schemes);
    }

    private void note(AclList acl) {
        if (acl == AclList.OPEN || acl == lastAcl) {
            return;
        }
        lastAcl = acl;
        for (Acl entry : acl.entries()) {
            String scheme = entry.id().scheme();
            if (scheme != null && !KNOWN_SCHEMES.contains(scheme) && foreignSchemes.size() < FOREIGN_SCHEMES_MAX) {
                foreignSchemes.add(scheme);
            }
        }
    }

    /** Another command is being applied: what an earlier one has found may have left the heap. */
    void commandBegins() {
        lastParentPath = null;
    }

    /** Puts a node in as it is, its count of children included; true when it is there. */
    boolean load(String path, Node node) {
        ensureOwner(node.owner);
        note(node.acl);
        Entry known = SystemNodes.isOne(path) ? store.find(path) : null;
        if (known != null) {
            store.replace(known, node);
            return true;
        }
        Entry parent = Paths.isValid(path) ? parentOf(path) : null;
        if (parent == null || Owner.isSession(parent.node().owner)) {
            misfits++;
            return false;
        }
        Entry entry = store.overlay.vacant(path);
        store.replace(entry, node, parent);
        tree.events.created(entry, node.acl, parent);
        return true;
    }

    private Entry parentOf(String path) {
        int end = Math.max(1, path.lastIndexOf('/'));
        if (lastParentPath == null || end != lastParentPath.length() || !path.startsWith(lastParentPath)) {
            lastParentPath = path.substring(0, end);
            lastParent = store.find(lastParentPath);
        }
        return lastParent;
    }

    private void ensureOwner(long owner) {
        if (Owner.isSession(owner) && store.sessions.get(owner) == null) {
            misfits++;
            createSession(owner, TIMEOUT_UNKNOWN_MILLIS);
        }
    }

    @Override
    public void createSession(long sessionId, int timeoutMillis) {
        if (!Owner.isSession(sessionId)) {
            misfits++;
            return;
        }
        Session known = store.sessions.get(sessionId);
        if (known == null) {
            store.addSession(new Session(sessionId, timeoutMillis, 0, SessionOwner.NOBODY));
        } else {
            known.timeoutMillis = timeoutMillis;
            known.owner = SessionOwner.NOBODY;
            known.highestVisibleZxid = Long.MAX_VALUE;
            known.attach++;
            store.sessionChanged(known);
        }
    }

    @Override
    public void closeSession(long sessionId, List<String> listed, long zxid) {
        for (String path : listed) {
            delete(path, zxid);
        }
        Session session = store.sessions.get(sessionId);
        if (session != null) {
            for (String path : session.sortedEphemerals()) {
                delete(path, zxid);
            }
            store.removeSession(sessionId);
        }
    }

    @Override
    public void create(String path, Node node, int parentCversion) {
        Entry parent = Paths.isValid(path) && path.length() > 1 ? store.find(Paths.parentOf(path)) : null;
        if (parent == null || Owner.isSession(parent.node().owner)) {
            misfits++;
            return;
        }
        ensureOwner(node.owner);
        note(node.acl);
        Entry before = store.find(path);
        if (before != null) {
            misfits++;
            remove(parent, before);
        }
        Node above = parent.node();
        int cversion = parentCversion == -1 ? above.cversion + 1 : parentCversion;
        boolean counts = cversion > above.cversion;
        tree.quotas.measure(path, Turn.ENDLESS);
        store.replace(parent, above.withChildren(counts ? cversion : above.cversion, 1, counts ? node.czxid : above.pzxid));
        Entry entry = store.overlay.vacant(path);
        store.replace(entry, node, parent);
        tree.quotas.created(entry);
        tree.quotas.account(path, 1, node.dataLength());
        tree.events.created(entry, node.acl, parent);
    }

    @Override
    public void delete(String path, long zxid) {
        boolean canGo = Paths.isValid(path) && path.length() > 1;
        Entry parent = canGo ? store.find(Paths.parentOf(path)) : null;
        Entry entry = canGo ? store.find(path) : null;
        if (parent == null || entry == null) {
            misfits++;
            return;
        }
        Node above = parent.node();
        store.replace(parent, above.withChildren(above.cversion, 0, Math.max(above.pzxid, zxid)));
        remove(parent, entry);
    }

    /** Removes a node and whatever is below it: how old servers had it, nobody can tell. */
    private void remove(Entry parent, Entry entry) {
        if (entry.node().childCount > 0) {
            LeavesFirst walk = new LeavesFirst(store, entry, this::countIfParent);
            while (walk.hasNext()) {
                Entry below = walk.next();
                removeLeaf(walk.parent(), below);
            }
        }
        removeLeaf(parent, entry);
    }

    /** Each removed znode that has children is a misfit. */
    private boolean countIfParent(Entry entry) {
        boolean isParent = entry.node().childCount > 0;
        misfits += isParent ? 1 : 0;
        return isParent;
    }

    private void removeLeaf(Entry parent, Entry entry) {
        Node above = parent.node();
        store.replace(parent, above.withChildren(above.cversion, -1, above.pzxid));
        Node node = store.replace(entry, null, parent);
        tree.quotas.account(entry.path, -1, -node.dataLength());
        tree.events.deleted(entry, node.acl, parent);
    }

    @Override
    public void setData(String path, byte[] data, int version, long zxid, long timeMillis) {
        if (path.equals(Opening.CONFIG_PATH)) {
            return; // it names the old servers
        }
        Entry entry = store.find(path);
        if (entry == null) {
            misfits++;
        } else {
            tree.setData(entry, data, version, zxid, timeMillis);
        }
    }

    @Override
    public void setAcl(String path, AclList acl, int aversion) {
        note(acl);
        Entry entry = store.find(path);
        if (entry == null) {
            misfits++;
        } else {
            tree.setAcl(entry, acl, aversion);
        }
    }
}
