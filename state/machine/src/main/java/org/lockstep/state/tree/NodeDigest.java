package org.lockstep.state.tree;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import org.lockstep.state.Node;

/** What a node adds to the digest of its tree, as ZooKeeper 3.6 and later keep it. ACLs are not in it. Not thread-safe. */
public final class NodeDigest {
    private static final String SYSTEM = "/zookeeper/";

    private final CRC32 crc = new CRC32();
    private final ByteBuffer stat = ByteBuffer.allocate(6 * Long.BYTES + 3 * Integer.BYTES);

    /** What {@code node} adds; {@code path} is empty for the root. */
    public long of(String path, Node node) {
        if (path.startsWith(SYSTEM)) {
            return 0;
        }
        crc.reset();
        crc.update(path.getBytes(StandardCharsets.UTF_8));
        byte[] data = node.readData();
        if (data != null) {
            crc.update(data);
        }
        stat.clear().putLong(node.czxid).putLong(node.mzxid).putLong(node.pzxid).putLong(node.ctimeMillis).putLong(node.mtimeMillis)
                .putInt(node.version).putInt(node.cversion).putInt(node.aversion).putLong(node.owner);
        crc.update(stat.array());
        return crc.getValue();
    }
}
