package org.lockstep.frontend;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.state.Turn;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Preparation;
import org.lockstep.wire.OpCode;

/**
 * The stage that {@linkplain Preparation prepares} reads which would otherwise block the event loop, such as a listing of
 * very many children. Each gets a few time slices at first, which is enough for most. The rest are finished one after
 * the other, because each may take much of the heap until then. A large multiRead in Keeper's form is only
 * planned here, and then answered in time slices.
 */
@NullMarked
final class LongReads implements Stage {
    private static final int FIRST_SLICES = 8;

    private record Read(Request request, Predicate<Turn> goOn, Runnable abandon) {}

    private final StateMachine state;
    private final BackgroundTasks tasks;
    private final Lane newcomers = new Lane();
    private final Lane longest = new Lane();

    LongReads(StateMachine state, BackgroundTasks tasks) {
        this.state = state;
        this.tasks = tasks;
    }

    @Override
    public Outcome process(Request request) {
        if (!state.needsPreparation(request.opcode(), request.identities, request.buffer(), request.offset(), request.length())) {
            return Outcome.NEXT;
        }
        if (request.connection.queue.waitingCostlyReads() >= Pipeline.COSTLY_READS_MAX) {
            return Outcome.NOT_YET; // it could push their prepared results out of the cache
        }
        if (KeeperClients.opcodeOf(request) == OpCode.KEEPER_MULTI_READ && ReadStage.canSlice(request)) {
            request.plan = state.plan(OpCode.KEEPER_MULTI_READ, request.body());
            newcomers.add(new Read(request, request.plan::goOn, () -> {}));
        } else {
            Preparation preparation = state.prepare(request.opcode(), request.identities, request.body());
            Lane lane = preparation.mayBeginAtOnce() ? newcomers : longest;
            lane.add(new Read(request, preparation::goOn, preparation::abandon));
        }
        return request.suspend();
    }

    /** Abandons the read that is being prepared for the connection, if any. */
    void cancel(Connection connection) {
        newcomers.cancel(connection);
        longest.cancel(connection);
    }

    private final class Lane implements BackgroundTasks.Task {
        private final Map<Connection, Read> reads = new LinkedHashMap<>();
        private int slicesOfFirst;

        void add(Read read) {
            reads.put(read.request.connection, read);
            tasks.add(this);
        }

        void cancel(Connection connection) {
            if (!reads.isEmpty() && reads.keySet().iterator().next() == connection) {
                slicesOfFirst = 0;
            }
            Read read = reads.remove(connection);
            if (read != null) {
                read.abandon.run();
            }
        }

        @Override
        public boolean runFor(Turn turn) {
            if (!reads.isEmpty()) {
                Read first = reads.values().iterator().next();
                try {
                    prepare(first, turn);
                } catch (RuntimeException e) {
                    cancel(first.request.connection);
                    first.request.connection.channel.closeAfterError(e);
                }
            }
            return reads.isEmpty();
        }

        private void prepare(Read first, Turn turn) {
            if (first.goOn.test(turn)) {
                remove(first);
                first.request.proceed();
            } else if (this == newcomers && ++slicesOfFirst >= FIRST_SLICES) {
                remove(first);
                longest.add(first);
            }
        }

        private void remove(Read first) {
            slicesOfFirst = 0;
            reads.remove(first.request.connection);
        }
    }
}
