package org.lockstep.state.journal;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.AclList;

/**
 * One change of one znode. An ACL that lets everybody read is reported as {@link AclList#OPEN}.
 *
 * @param timeMillis the wall clock time of the request
 * @param sessionId 0 if the cause is {@link Cause#SERVER}
 * @param type {@code NODE_CREATED}, {@code NODE_DELETED} or {@code NODE_DATA_CHANGED} of {@code EventType}
 * @param acl the znode's ACL at the time
 * @param parentAcl the parent's ACL at the time; open for a change of data
 */
@NullMarked
public record JournalRecord(
        long zxid,
        long timeMillis,
        long sessionId,
        Cause cause,
        int type,
        String path,
        AclList acl,
        AclList parentAcl) {}
