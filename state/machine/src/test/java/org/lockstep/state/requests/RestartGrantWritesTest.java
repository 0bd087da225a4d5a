package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;

class RestartGrantWritesTest {
    private static final byte[] NONE = {};
    private static final byte[] FIRST = {1};
    private static final byte[] SECOND = {2};

    /** A grant touches neither the tree nor an ACL. */
    private final MembershipWrites writes = new MembershipWrites(null, null);

    @Test
    void aLateRequestDoesNotOverwriteAGrant() {
        assertEquals(ErrorCode.OK, replace(NONE, FIRST));
        assertEquals(ErrorCode.BAD_VERSION, replace(NONE, SECOND));
        assertArrayEquals(FIRST, writes.membership().restartGrant());
    }

    @Test
    void recoveryDropsTheGrant() {
        replace(NONE, FIRST);
        writes.forget();
        assertArrayEquals(NONE, writes.membership().restartGrant());
    }

    private int replace(byte[] expected, byte[] grant) {
        return writes.change(MembershipChange.recordRestartGrant(expected, grant), null, 0, 0, new JuteWriter());
    }
}
