package org.lockstep.state.machine;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateBase;
import org.lockstep.state.membership.Membership;

/** Stores the servers of a new ensemble in a state that was made offline, as if a reconfig had listed them. */
@NullMarked
public final class InitialMembership implements Checkpoint {
    private static final String KEY = "membership";

    private final Membership membership;
    private final byte[] mark;

    /**
     * Takes the version and the position from {@code state}, which has no unwritten changes.
     *
     * @param serverLines the {@code server.N} lines
     */
    public InitialMembership(StateMachine state, String serverLines) {
        membership = new Membership(state.lastZxid(), serverLines.getBytes(StandardCharsets.UTF_8), null);
        mark = state.mark();
    }

    @Override
    public byte[] mark() {
        return mark.clone();
    }

    @Override
    public int nodeCount() {
        return 0;
    }

    @Override
    public void writeTo(Sink sink) {
        sink.entry(StateBase.Table.META, KEY.getBytes(StandardCharsets.US_ASCII), membership.encode());
    }
}
