package org.lockstep.frontend;

import org.lockstep.state.membership.Membership;
import org.lockstep.state.membership.MembershipChange;

/** What lists of an ensemble's servers mean. Lists are server lines, as {@link Membership} has them. */
public interface ServerLists {
    /** What the record of a client's reconfig comes to, as things stand. */
    MembershipChange plan(byte[] record, int offset, int length, Membership now);

    /** Whether the last decided view was made for this version of the membership, though it may leave this server out. */
    boolean isInForce(long version);
}
