package org.lockstep.frontend.connection;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.lockstep.state.Turn;

/** The front end's long-running work. One task gets a time slice per iteration of the event loop, in rotation. */
public final class BackgroundTasks {
    /** Work that can stop and go on. */
    public interface Task {
        /** True when nothing is left to do. */
        boolean runFor(Turn turn);
    }

    private final Executor afterOthers;
    private final Supplier<Turn> turns;
    private final Set<Task> line = new LinkedHashSet<>();
    private boolean scheduled;

    /** @param afterOthers runs a task when everybody whose socket is ready has been served */
    public BackgroundTasks(Executor afterOthers, Supplier<Turn> turns) {
        this.afterOthers = afterOthers;
        this.turns = turns;
    }

    /** Unless it is in line already. */
    public void add(Task task) {
        line.add(task);
        schedule();
    }

    private void schedule() {
        if (!scheduled && !line.isEmpty()) {
            scheduled = true;
            afterOthers.execute(this::giveTurn);
        }
    }

    private void giveTurn() {
        Task first = line.iterator().next();
        line.remove(first);
        if (!first.runFor(turns.get())) {
            line.add(first);
        }
        scheduled = false;
        schedule();
    }
}
