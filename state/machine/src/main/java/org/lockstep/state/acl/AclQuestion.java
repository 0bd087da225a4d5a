package org.lockstep.state.acl;

import java.util.List;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;

/**
 * What only an authentication provider can say that a user has plugged in: see {@link PluggedSchemes}.
 *
 * @param kind what is asked
 * @param part which request of a multi asks, counted from 0; 0 outside of one
 * @param id what it is about: an ACL's scheme and expression; only the scheme for {@link Kind#IS_AUTHENTICATED}
 * @param path of the node that the request names; for {@link Kind#MATCHES} only, like the rest
 * @param perms union of {@link org.lockstep.wire.Perms} bits, one of which is needed
 * @param newAcl what the request would have that node's ACL be; null when it does not set one
 */
public record AclQuestion(Kind kind, int part, Id id, String path, int perms, List<Acl> newAcl) {
    /**
     * In place of a part: the question is about any number of znodes below the path. One answer must do for all of them, so a
     * provider that decides by the path grants nothing.
     */
    public static final int DESCENDANTS = -2;
    /** One request cannot make a server keep more at a time. What is beyond is asked when it comes back. */
    public static final int MAX_PER_ROUND = 1000;

    /** What is asked. */
    public enum Kind {
        /** Whether an ACL may have this expression. */
        IS_VALID,
        /** Whether ids of this scheme prove who the user is, so that the ACL scheme {@code auth} stands for them. */
        IS_AUTHENTICATED,
        /** Whether the expression means somebody with the ids that the client holds of this scheme. */
        MATCHES
    }
}
