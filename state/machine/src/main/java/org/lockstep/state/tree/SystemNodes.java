package org.lockstep.state.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;

/** The nodes that every tree has, as a fresh one has them. */
public final class SystemNodes {
    /** How many they are. */
    public static final int COUNT = 4;
    private static final String SYSTEM = "/zookeeper";

    private SystemNodes() {}

    /** Adds them to an empty store. */
    static void plant(NodeStore store) {
        forEach((path, node) -> store.replace(store.overlay.vacant(path), node, path.equals("/") ? null
                : store.overlay.find(Paths.parentOf(path))));
    }

    /** Makes them as they were; nothing else is in the tree. */
    public static void reset(NodeStore store) {
        forEach((path, node) -> store.replace(store.find(path), node));
    }

    /** The digest of a tree that has only them. */
    public static SourceDigest digest(NodeStore store) {
        SourceDigest digest = new SourceDigest(0);
        forEach((path, fresh) -> digest.changed(path, null, store.find(path).node()));
        return digest;
    }

    public static boolean isOne(String path) {
        return path.equals("/") || path.equals(SYSTEM) || path.equals(NodeStore.QUOTA_ROOT) || path.equals(Opening.CONFIG_PATH);
    }

    private static void forEach(BiConsumer<String, Node> visitor) {
        List<Acl> readOnly = new ArrayList<>();
        readOnly.add(new Acl(Perms.READ, new Id("world", "anyone")));
        visitor.accept("/", fresh(AclList.OPEN, 0, 1));
        visitor.accept(SYSTEM, fresh(AclList.OPEN, 0, 2));
        visitor.accept(NodeStore.QUOTA_ROOT, fresh(AclList.OPEN, 0, 0));
        visitor.accept(Opening.CONFIG_PATH, fresh(AclList.of(readOnly), -1, 0));
    }

    private static Node fresh(AclList acl, int aversion, int childCount) {
        return new Node(0, 0, 0, 0, 0, 0, 0, aversion, childCount, Owner.PERSISTENT, acl, new byte[0]);
    }
}
