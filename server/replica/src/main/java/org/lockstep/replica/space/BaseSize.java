package org.lockstep.replica.space;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** Adds up the parts of a view's base as they arrive. */
@NullMarked
final class BaseSize {
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final JuteReader body = new JuteReader();
    private long bytes;
    private long createBytes;

    void add(LogRange part) {
        bytes += part.slots().isEmpty() ? 0 : part.bytes();
        part.slots().forEach(this::countCreates);
    }

    long bytes() {
        return bytes;
    }

    /** All but the overwrites. Applying may store this much, even if the znodes are deleted again later. */
    long createBytes() {
        return createBytes;
    }

    private void countCreates(Slot slot) {
        try {
            batch.wrap(slot.payload(), 0, slot.payload().length);
            while (batch.next(command)) {
                command.body(body);
                createBytes += command.opcode == OpCode.SET_DATA ? 0 : body.remaining();
            }
        } catch (MalformedRecordException e) {
            createBytes += slot.payload().length; // applying the slot reports this
        }
    }
}
