package org.lockstep.replica.replay;

import java.util.List;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.SessionEndStep;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.requests.RemovalBudget;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * Finds the recursive removals and session ends in slots, whose cost in memory does not follow from the size of the
 * slot.
 */
@NullMarked
final class RemovalScan {
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final JuteReader body = new JuteReader();
    private final WriteRecord write = new WriteRecord();
    private final LongToIntFunction ephemeralsOfSession;

    RemovalScan(LongToIntFunction ephemeralsOfSession) {
        this.ephemeralsOfSession = ephemeralsOfSession;
    }

    /**
     * How many of the first slots to apply before checking memory again; at least one, if there is any.
     *
     * @param stepBytes the step ends with the slot whose removals may take it to this much heap
     */
    int slotsPerStep(List<Slot> slots, long stepBytes) {
        int maxZnodes = Math.max(1, RemovalBudget.largestLimit(stepBytes));
        long znodes = 0;
        int count = 0;
        while (count < slots.size() && znodes < maxZnodes) {
            znodes += removableZnodes(slots.get(count++).payload());
        }
        return count;
    }

    private long removableZnodes(byte[] payload) {
        long znodes = 0;
        try {
            batch.wrap(payload, 0, payload.length);
            while (batch.next(command)) {
                znodes += removableByCommand();
            }
        } catch (MalformedRecordException e) {
            return znodes; // applying the slot reports this
        }
        return znodes;
    }

    private long removableByCommand() {
        if (command.opcode == OpCode.CLOSE_SESSION || command.opcode == OpCode.EXPIRE_SESSION) {
            return ephemeralsOfSession.applyAsInt(command.sessionId);
        }
        long znodes = 0;
        command.body(body);
        try {
            if (command.opcode == OpCode.DELETE_EPHEMERALS) {
                return SessionEndStep.readPaths(body).size();
            }
            if (command.opcode == OpCode.REMOVE_RECURSIVE) {
                write.read(command.opcode, body);
                return write.limit();
            }
            while (command.opcode == OpCode.MULTI && write.readPart(body)) {
                znodes += write.limit();
            }
            return znodes;
        } catch (MalformedRecordException e) {
            return 0; // the request fails
        }
    }
}
