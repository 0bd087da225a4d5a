package org.lockstep.frontend;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.OpCode;

/**
 * The stage that fetches the subtree of a {@code getAllChildrenNumber}, after {@link FetchStage} has fetched its top.
 * That can keep a thread for seconds, so it needs the permission to read the top, and only a few run at once.
 */
@NullMarked
final class CountFetches implements Stage {
    private static final int RUNNING_MAX = 4;

    private final RequestOrder order;
    private final StateMachine state;
    private final Set<Connection> waiting = new LinkedHashSet<>();
    private int running;

    CountFetches(RequestOrder order) {
        this.order = order;
        this.state = order.state();
    }

    @Override
    public Outcome process(Request read) {
        if (read.opcode() != OpCode.GET_ALL_CHILDREN_NUMBER || !state.mayNeedFetches()) {
            return Outcome.NEXT;
        }
        Runnable fetch =
                state.prepare(read.opcode(), read.identities, read.body()).fetchForCount();
        if (fetch == null) {
            return Outcome.NEXT;
        }
        if (running == RUNNING_MAX) {
            waiting.add(read.connection);
            return Outcome.NOT_YET;
        }
        running++;
        read.awaitsFetch = true;
        order.fetch(fetch, () -> fetched(read));
        return read.suspend();
    }

    /** The others go first, so that one client's next count does not overtake them. */
    private void fetched(Request read) {
        running--;
        waiting.forEach(Connection::resumeLater);
        waiting.clear();
        read.awaitsFetch = false;
        read.proceedLater();
    }
}
