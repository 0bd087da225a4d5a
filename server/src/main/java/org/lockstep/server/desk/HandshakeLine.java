package org.lockstep.server.desk;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.lockstep.replica.Pending;
import org.lockstep.state.Turn;

/**
 * Lets only so many handshakes into the order at a time, as nothing overtakes there. Of those that wait here, sessions that come
 * back go first: they have locks and ephemerals to lose. On the main event loop.
 */
final class HandshakeLine implements Chores.Chore {
    static final int UNDER_WAY_MAX = 256;
    /** After so many that came back a new one has its turn, so that those do not starve. */
    private static final int RETURNING_IN_A_ROW_MAX = 3;
    private static final int STEPS_EACH = 4;

    private final Map<DeskConnection, Runnable> returning = new LinkedHashMap<>();
    private final Map<DeskConnection, Runnable> newcomers = new LinkedHashMap<>();
    private final Set<Pending> underWay = new HashSet<>();
    private final Chores chores;
    private int returningInARow;

    HandshakeLine(Chores chores) {
        this.chores = chores;
    }

    /** Runs {@code handshake} now, or when its turn has come. */
    void enter(DeskConnection connection, boolean returns, Runnable handshake) {
        if (underWay.size() < UNDER_WAY_MAX && isEmpty()) {
            handshake.run();
        } else {
            (returns ? returning : newcomers).put(connection, handshake);
        }
    }

    /** What to submit for {@code pending}: it takes a place until it is applied, even if its client hangs up before. */
    Pending counted(Pending pending) {
        underWay.add(pending);
        return reply -> {
            underWay.remove(pending);
            if (!isEmpty()) {
                chores.add(this);
            }
            pending.onPlace(reply);
        };
    }

    void gone(DeskConnection connection) {
        returning.remove(connection);
        newcomers.remove(connection);
    }

    /** All clients are dropped; what they had under way may never be heard of again. */
    void drop() {
        returning.clear();
        newcomers.clear();
        underWay.clear();
    }

    private boolean isEmpty() {
        return returning.isEmpty() && newcomers.isEmpty();
    }

    @Override
    public boolean goOn(Turn turn) {
        while (underWay.size() < UNDER_WAY_MAX && !isEmpty()) {
            boolean returns = newcomers.isEmpty() || !returning.isEmpty() && returningInARow < RETURNING_IN_A_ROW_MAX;
            returningInARow = returns && !newcomers.isEmpty() ? returningInARow + 1 : 0;
            serveFirst(returns ? returning : newcomers);
            if (turn.isOver(STEPS_EACH)) {
                return false;
            }
        }
        return true;
    }

    private static void serveFirst(Map<DeskConnection, Runnable> line) {
        DeskConnection first = line.keySet().iterator().next();
        Runnable handshake = line.remove(first);
        try {
            if (first.channel.isOpen()) {
                handshake.run();
            }
        } catch (RuntimeException e) {
            first.channel.closeAfterError(e); // as for one that did not have to wait
        }
    }
}
