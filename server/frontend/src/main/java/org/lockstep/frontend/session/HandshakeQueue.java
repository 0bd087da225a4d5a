package org.lockstep.frontend.session;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.replica.apply.Pending;
import org.lockstep.state.Turn;

/**
 * Lets only so many handshakes for new sessions into the order at a time, as nothing overtakes there. So sessions that come back
 * go first: they never wait here, where their expiry could overtake them, and they take no place. On the main event loop.
 */
public final class HandshakeQueue implements BackgroundTasks.Task {
    public static final int UNDER_WAY_MAX = 256;
    private static final int STEPS_EACH = 4;

    private final Map<Connection, Runnable> line = new LinkedHashMap<>();
    private final Set<Pending> underWay = new HashSet<>();
    private final BackgroundTasks tasks;

    public HandshakeQueue(BackgroundTasks tasks) {
        this.tasks = tasks;
    }

    /** Runs {@code handshake} now, or when its turn has come. */
    public void enter(Connection connection, boolean returns, Runnable handshake) {
        if (returns || underWay.size() < UNDER_WAY_MAX && line.isEmpty()) {
            handshake.run();
        } else {
            line.put(connection, handshake);
        }
    }

    /** What to submit for {@code pending}: it takes a place until it is applied, even if its client hangs up before. */
    Pending counted(Pending pending) {
        underWay.add(pending);
        return reply -> {
            underWay.remove(pending);
            if (!line.isEmpty()) {
                tasks.add(this);
            }
            pending.onPlace(reply);
        };
    }

    public void closed(Connection connection) {
        line.remove(connection);
    }

    /** All clients are dropped; what they had under way may never be heard of again. */
    public void reset() {
        line.clear();
        underWay.clear();
    }

    @Override
    public boolean runFor(Turn turn) {
        while (underWay.size() < UNDER_WAY_MAX && !line.isEmpty()) {
            serveFirst();
            if (turn.isOver(STEPS_EACH)) {
                return false;
            }
        }
        return true;
    }

    private void serveFirst() {
        Connection first = line.keySet().iterator().next();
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
