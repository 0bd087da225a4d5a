package org.lockstep.frontend.admission;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.state.Turn;
import org.lockstep.wire.OpCode;

/**
 * Lets only a few large writes into the log at a time, enough to keep it busy. The others wait here, where the small
 * writes of other connections can pass them. In the log, a small write would have to wait for all of them.
 */
@NullMarked
final class LargeWrites extends Gate implements Stage {
    private static final int BYTES_MIN = 16 << 10;
    private static final long WEIGHT_MAX = 2 << 20;
    /** A byte of a multi takes this many times longer to apply than a byte of data. */
    private static final int MULTI_WEIGHT = 4;

    private long weight;

    LargeWrites(BackgroundTasks tasks) {
        super(tasks, BYTES_MIN / Turn.BYTES_PER_STEP);
    }

    @Override
    boolean isOpen() {
        return weight < WEIGHT_MAX;
    }

    @Override
    public Outcome process(Request request) {
        if (request.length() < BYTES_MIN || !request.type().changesNodes()) {
            return Outcome.NEXT;
        }
        if (!tryPass(request.connection)) {
            return Outcome.NOT_YET;
        }
        request.largeWriteWeight = (long) request.length() * (request.opcode() == OpCode.MULTI ? MULTI_WEIGHT : 1);
        weight += request.largeWriteWeight;
        return Outcome.NEXT;
    }

    void release(Request request) {
        if (request.largeWriteWeight > 0) {
            weight -= request.largeWriteWeight;
            request.largeWriteWeight = 0;
            signal();
        }
    }
}
