package org.lockstep.auth;

import java.util.List;
import org.lockstep.wire.Acl;

/**
 * A provider of a user's own, as the server sees it. Every method runs the user's code: it may block, throw anything, and is
 * called by several threads at a time, as in ZooKeeper.
 */
public interface AuthProvider {
    /** The scheme that its ids and ACL entries have. */
    String scheme();

    /** Whether {@link #matches} looks at the request, not only at the two ids. */
    boolean looksAtRequests();

    /** Whether ids of this scheme prove who the user is, so that the ACL scheme {@code auth} stands for them. */
    boolean isAuthenticated();

    /** Whether an ACL may have this expression. */
    boolean isValid(String expression);

    /** What whoAmI reports for {@code id}. */
    String userName(String id);

    /**
     * Looks at a client's proof; what that has proven is among its {@link AuthClient#ids} then.
     *
     * @param proof may be null
     * @return an error code of ZooKeeper; 0 when the client is believed
     */
    int authenticate(AuthClient client, byte[] proof);

    /** Whether {@code expression} in an ACL means a client that holds {@code id}. */
    boolean matches(AuthClient client, Access access, String id, String expression);

    /**
     * What a client asks for.
     *
     * @param path the node that the request names
     * @param perms union of permission bits, one of which is needed
     * @param newAcl what the request would have that node's ACL be; null when it does not set one
     */
    record Access(String path, int perms, List<Acl> newAcl) {}
}
