package org.lockstep.frontend.admission;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.state.Turn;
import org.lockstep.wire.OpCode;

/**
 * Holds writes back while the replica is short of memory. Pausing a connection after its write is not enough, because
 * thousands of connections could then each add one more. Small writes pass, except for multis: even a small one can
 * make a checkpoint rewrite megabytes of parents.
 */
@NullMarked
final class WriteBacklog extends Gate implements Stage {
    private static final int BYTES_MIN = 2 << 10;

    private final BooleanSupplier isShortOfMemory;

    WriteBacklog(BooleanSupplier isShortOfMemory, BackgroundTasks tasks) {
        super(tasks, BYTES_MIN / Turn.BYTES_PER_STEP);
        this.isShortOfMemory = isShortOfMemory;
    }

    @Override
    boolean isOpen() {
        return !isShortOfMemory.getAsBoolean();
    }

    @Override
    public Outcome process(Request request) {
        boolean isCostly = request.length() >= BYTES_MIN || request.opcode() == OpCode.MULTI;
        return !isCostly || tryPass(request.connection) ? Outcome.NEXT : Outcome.NOT_YET;
    }
}
