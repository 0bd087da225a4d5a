package org.lockstep.frontend.admission;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.state.Turn;

/** The connections whose next request waits for a shared resource. They are served in the order in which they came. */
@NullMarked
final class WaitList implements BackgroundTasks.Task {
    private final Set<Connection> waiting = new LinkedHashSet<>();
    private final BooleanSupplier isAvailable;
    private final BackgroundTasks tasks;
    private final int stepsPerRequest;
    /** The connection whose turn it is, while it is being resumed. */
    private @Nullable Connection admitted;

    /** @param stepsPerRequest what admitting one request costs of a {@link Turn} */
    WaitList(BooleanSupplier isAvailable, BackgroundTasks tasks, int stepsPerRequest) {
        this.isAvailable = isAvailable;
        this.tasks = tasks;
        this.stepsPerRequest = stepsPerRequest;
    }

    /**
     * Whether the connection may take the resource now. If not, it joins the list and is resumed when its turn comes.
     */
    boolean tryPass(Connection connection) {
        if (connection == admitted) {
            admitted = null;
            return true;
        }
        if (waiting.isEmpty() && isAvailable.getAsBoolean()) {
            return true;
        }
        waiting.add(connection);
        return false;
    }

    /** Whether the connection has joined the list and has not passed yet. */
    boolean contains(Connection connection) {
        return connection == admitted || waiting.contains(connection);
    }

    int size() {
        return waiting.size();
    }

    /** Returns whether the connection was waiting. */
    boolean remove(Connection connection) {
        return waiting.remove(connection);
    }

    /** The resource may have become available. */
    void signal() {
        if (!waiting.isEmpty()) {
            tasks.add(this);
        }
    }

    @Override
    public boolean runFor(Turn turn) {
        while (!waiting.isEmpty() && isAvailable.getAsBoolean()) {
            Connection first = waiting.iterator().next();
            waiting.remove(first);
            admitted = first;
            first.resume();
            admitted = null;
            if (turn.isOver(stepsPerRequest)) {
                return false;
            }
        }
        return true;
    }
}
