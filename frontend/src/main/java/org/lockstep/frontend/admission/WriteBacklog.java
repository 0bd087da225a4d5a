package org.lockstep.frontend.admission;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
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
final class WriteBacklog implements Stage {
    private static final int BYTES_MIN = 2 << 10;

    private final WaitList waitList;

    WriteBacklog(BooleanSupplier isShortOfMemory, BackgroundTasks tasks) {
        this.waitList = new WaitList(() -> !isShortOfMemory.getAsBoolean(), tasks, BYTES_MIN / Turn.BYTES_PER_STEP);
    }

    @Override
    public Outcome process(Request request) {
        boolean isCostly = request.length() >= BYTES_MIN || request.opcode() == OpCode.MULTI;
        return !isCostly || waitList.tryPass(request.connection) ? Outcome.NEXT : Outcome.NOT_YET;
    }

    /** The replica may have freed memory. */
    void signal() {
        waitList.signal();
    }

    void closed(Connection connection) {
        waitList.remove(connection);
    }
}
