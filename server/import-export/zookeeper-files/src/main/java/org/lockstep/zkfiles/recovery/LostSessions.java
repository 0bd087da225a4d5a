package org.lockstep.zkfiles.recovery;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.Owner;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * Makes up for lost log entries that opened or reconnected a session. A replay would otherwise refuse all of its later
 * writes. A session that is known to have ended stays so.
 */
@NullMarked
final class LostSessions {
    private final StateMachine state;
    private final Set<Long> seen = new HashSet<>();

    LostSessions(StateMachine state) {
        this.state = state;
        state.forEachSession(seen::add);
    }

    /** Call this before each slot is applied. */
    void prepare(Slot slot, boolean isAfterGap) {
        Command command = new Command();
        try {
            BatchReader batch = new BatchReader().wrap(slot.payload(), 0, slot.payload().length);
            while (batch.next(command)) {
                long id = command.sessionId;
                boolean lacksOpening = seen.add(id) && command.opcode != OpCode.CREATE_SESSION;
                boolean lacksAttach = state.hasSession(id) && state.attach(id) < command.attach;
                if (isAfterGap && Owner.isSession(id) && (lacksOpening || lacksAttach)) {
                    state.presumeSession(id, command.attach);
                }
            }
        } catch (MalformedRecordException _) {
            // Applying the slot reports it.
        }
    }
}
