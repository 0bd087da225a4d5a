package org.lockstep.replica.view;

import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** The real {@link FreshReads}, with a test in the place of the replica. No read waits until the test says so. */
public final class ScriptedReads {
    public final FreshReads reads;
    private boolean leased = true;
    private long announced;
    private long applied;

    public ScriptedReads(LongSupplier clock, Consumer<Runnable> marker) {
        reads = new FreshReads(clock, false, now -> leased, marker, (opcode, body, offset, length, mayEnd) -> true);
    }

    /** Makes this server a member of a view of two. */
    public void joinView() {
        UUID first = new UUID(0, 1);
        UUID second = new UUID(0, 2);
        reads.roleChanged(Role.MEMBER);
        reads.viewBegan(new ViewRecord(
                1,
                new UUID(1, 1),
                List.of(new MemberId(1, first, 1), new MemberId(2, second, 1)),
                List.of(new Voter(1, first), new Voter(2, second)),
                ViewRecord.Origin.BOOTSTRAP,
                null,
                null));
    }

    public void leaveView() {
        reads.roleChanged(new Role.Standby(StandbyReason.STALLED));
    }

    public void setLeased(boolean value) {
        leased = value;
    }

    /** Another server's write to {@code path} has arrived, and may have been acknowledged there. */
    public void announceWrite(String path) {
        JuteWriter body = new JuteWriter().writeString(path).writeBuffer(null).writeInt(-1);
        BatchWriter batch = new BatchWriter();
        batch.begin(0);
        batch.add(OpCode.SET_DATA, 1, 0, 0, Identities.NONE.encoded(), body.array(), 0, body.length());
        reads.received(List.of(new Effect.Secure(new Slot(new Position(1, announced++, 1), batch.toByteArray()))));
        reads.servedBehind(Position.START); // the position matters only to a sole voter
    }

    /** The oldest announced write counts as applied. */
    public void applyWrite() {
        reads.applied(new Position(1, applied++, 1));
        look();
    }

    public void look() {
        reads.look();
    }
}
