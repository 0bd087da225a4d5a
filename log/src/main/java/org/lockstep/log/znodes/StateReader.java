package org.lockstep.log.znodes;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;
import org.lockstep.log.files.LmdbEnv;
import org.lockstep.state.Node;

/** Finds nodes and lists children within a read transaction that its caller holds. One thread at a time. */
final class StateReader {
    private final Dbi<ByteBuffer> nodes;
    private final NodeKeys keys = new NodeKeys();
    private final NodeRecords records;

    StateReader(LmdbEnv env, Dbi<ByteBuffer> nodes) {
        this.nodes = nodes;
        this.records = new NodeRecords(env.file());
    }

    Node find(Txn<ByteBuffer> txn, String path) {
        keys.set(path);
        ByteBuffer value = nodes.get(txn, keys.buffer());
        return value == null ? null : records.decode(keys, value);
    }

    /** Checks the checksum of every node. */
    void verify(Txn<ByteBuffer> txn) {
        try (Cursor<ByteBuffer> cursor = nodes.openCursor(txn)) {
            for (boolean more = cursor.first(); more; more = cursor.next()) {
                records.verify(cursor.key(), cursor.val());
            }
        }
    }

    /** See {@link LmdbState.Snapshot#children}. */
    Map<String, Node> children(Txn<ByteBuffer> txn, String path, String after, int bytesMax) {
        keys.setChildrenOf(path);
        byte[] parent = Arrays.copyOf(keys.bytes(), keys.length());
        String prefix = path.length() == 1 ? path : path + "/";
        if (after != null) {
            keys.set(after);
        }
        Map<String, Node> found = new LinkedHashMap<>();
        int bytes = 0;
        try (Cursor<ByteBuffer> cursor = nodes.openCursor(txn)) {
            boolean more = cursor.get(keys.buffer(), GetOp.MDB_SET_RANGE) && (after == null || cursor.next());
            while (more && bytes < bytesMax && NodeKeys.isBelow(parent, cursor.key())) {
                ByteBuffer value = cursor.val();
                String child = prefix
                        + (NodeKeys.isHashed(cursor.key()) ? records.longName(value) : NodeKeys.wholeName(cursor.key()));
                found.put(child, records.decode(keys.set(child), value));
                bytes += cursor.key().remaining() + value.remaining();
                more = cursor.next();
            }
        }
        return found;
    }

    void forEachChild(Txn<ByteBuffer> txn, String path, Consumer<String> visitor) {
        someChildren(txn, path, null, name -> {
            visitor.accept(name);
            return true;
        });
    }

    /** See {@link LmdbState#someChildren}. */
    String someChildren(Txn<ByteBuffer> txn, String path, String from, Predicate<String> visitor) {
        keys.setChildrenOf(path);
        byte[] parent = Arrays.copyOf(keys.bytes(), keys.length()); // the visitor may look for nodes, which changes the keys
        if (from != null) {
            keys.set((path.length() == 1 ? path : path + "/") + from);
        }
        try (Cursor<ByteBuffer> cursor = nodes.openCursor(txn)) {
            boolean wanted = true;
            boolean more = cursor.get(keys.buffer(), GetOp.MDB_SET_RANGE);
            while (more && NodeKeys.isBelow(parent, cursor.key())) {
                String name = NodeKeys.isHashed(cursor.key()) ? records.longName(cursor.val()) : NodeKeys.wholeName(cursor.key());
                if (!wanted) {
                    return name;
                }
                wanted = visitor.test(name);
                more = cursor.next();
            }
        }
        return null;
    }
}
