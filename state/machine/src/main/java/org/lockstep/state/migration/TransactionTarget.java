package org.lockstep.state.migration;

import java.util.List;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;

/** What {@link Transactions} change: a tree and its sessions. Results are given, not requests: nothing is checked, nothing refused. */
public interface TransactionTarget {
    /** A session has begun. */
    void createSession(long sessionId, int timeoutMillis);

    /** A session has ended. The {@code listed} nodes go with it, and whatever else it owns. */
    void closeSession(long sessionId, List<String> listed, long zxid);

    /**
     * A node was made.
     *
     * @param node as its creation leaves it
     * @param parentCversion what the parent's cversion becomes; -1 where the transaction does not tell, and it is one more
     */
    void create(String path, Node node, int parentCversion);

    /** A node was deleted. */
    void delete(String path, long zxid);

    /** A node got other data, and with it this version. */
    void setData(String path, byte[] data, int version, long zxid, long timeMillis);

    /** A node got another ACL, and with it this version of it. */
    void setAcl(String path, AclList acl, int aversion);
}
