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

    DiskBudget(BooleanSupplier isUsedUp, BackgroundTasks tasks) {
        super(tasks, 1);
        this.isUsedUp = isUsedUp;
    }

    @Override
    boolean isOpen() {
        return !isUsedUp.getAsBoolean();
    }

    @Override
    public Outcome process(Request request) {
        boolean writesZnodes = request.opcode() == OpCode.MULTI || WriteOperation.of(request.opcode()) != null;
        return !writesZnodes || tryPass(request.connection) ? Outcome.NEXT : Outcome.NOT_YET;
    }
}
