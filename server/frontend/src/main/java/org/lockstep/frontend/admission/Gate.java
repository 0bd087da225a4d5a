package org.lockstep.frontend.admission;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.state.Turn;

/**
 * Holds back the connections whose next request needs a scarce resource, and resumes them in the order in which they
 * came. A subclass says when the resource is available, and counts what its requests hold of it.
 */
@NullMarked
abstract class Gate implements BackgroundTasks.Task {
    private final Set<Connection> waiting = new LinkedHashSet<>();
    private final BackgroundTasks tasks;
    private final int stepsPerRequest;
    /** The connection whose turn it is, while it is being resumed. */
    private @Nullable Connection admitted;

    /** @param stepsPerRequest what admitting one request costs of a {@link Turn} */
    Gate(BackgroundTasks tasks, int stepsPerRequest) {
        this.tasks = tasks;
        this.stepsPerRequest = stepsPerRequest;
    }

    /** Whether one more request may take the resource. */
    abstract boolean isOpen();

    /** Whether the connection may take the resource now. If not, it waits and is resumed when its turn comes. */
    final boolean tryPass(Connection connection) {
        if (connection == admitted) {
            admitted = null;
            return true;
        }
        if (waiting.isEmpty() && isOpen()) {
            return true;
        }
        waiting.add(connection);
        return false;
    }

    /** Whether the connection has had to wait and has not passed yet. */
    final boolean isWaiting(Connection connection) {
        return connection == admitted || waiting.contains(connection);
    }

    /** Whether a waiting connection could pass now, and only needs its turn. */
    final boolean isDue() {
        return !waiting.isEmpty() && isOpen();
    }

    /** Makes the connection wait for its turn, even if the gate is open. */
    final void enqueue(Connection connection) {
        waiting.add(connection);
        signal();
    }

    final int waitingCount() {
        return waiting.size();
    }

    /** Forgets a closed connection, and returns whether it was waiting. */
    final boolean remove(Connection connection) {
        return waiting.remove(connection);
    }

    /** The resource may have become available. */
    final void signal() {
        if (!waiting.isEmpty()) {
            tasks.add(this);
        }
    }

    @Override
    public final boolean runFor(Turn turn) {
        while (!waiting.isEmpty() && isOpen()) {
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
