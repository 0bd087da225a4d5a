package org.lockstep.frontend.admission;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.WriteOperation;

/**
 * Holds writes to znodes back while those in flight may need all the disk space that they can have. Even a small one
 * makes a checkpoint rewrite its parent. They all queue here, so that a stream of writes cannot starve other clients.
 */
@NullMarked
final class DiskBudget extends Gate implements Stage {
    private final BooleanSupplier isUsedUp;
    private final Gate[] laterGates;

    /** @param laterGates also close while the budget is used up, so the writes that wait there must go first */
    DiskBudget(BooleanSupplier isUsedUp, BackgroundTasks tasks, Gate... laterGates) {
        super(tasks, 1);
        this.isUsedUp = isUsedUp;
        this.laterGates = laterGates;
    }

    @Override
    boolean isOpen() {
        return !isUsedUp.getAsBoolean();
    }

    @Override
    public Outcome process(Request request) {
        boolean writesZnodes = request.opcode() == OpCode.MULTI || WriteOperation.of(request.opcode()) != null;
        if (!writesZnodes) {
            return Outcome.NEXT;
        }
        for (Gate later : laterGates) {
            if (later.isDue() && !isWaiting(request.connection)) {
                later.signal();
                enqueue(request.connection);
            }
        }
        return tryPass(request.connection) ? Outcome.NEXT : Outcome.NOT_YET;
    }
}
