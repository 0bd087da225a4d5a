package org.lockstep.zkfiles;

import java.util.Map;
import java.util.function.BiConsumer;
import org.lockstep.state.Node;

/** A tree with its sessions that does not change while it is written down. */
public interface WholeTree {
    /** The zxid of the last transaction in it. */
    long lastZxid();

    /** Timeouts in milliseconds by session id. */
    Map<Long, Integer> sessions();

    /** Hands out every node, parents before their children; may be called again, with the same result. */
    void forEachNode(BiConsumer<String, Node> visitor);
}
