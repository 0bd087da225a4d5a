package org.lockstep.frontend;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.lockstep.state.Turn;

/** The desk's long work. Each time the event loop has gone round its sockets one chore has a turn, and then it is the last in line. */
final class Chores {
    /** Work that can stop and go on. */
    interface Chore {
        /** True when nothing is left to do. */
        boolean goOn(Turn turn);
    }

    private final Executor afterOthers;
    private final Supplier<Turn> turns;
    private final Set<Chore> line = new LinkedHashSet<>();
    private boolean scheduled;

    /** @param afterOthers runs a task when everybody whose socket is ready has been served */
    Chores(Executor afterOthers, Supplier<Turn> turns) {
        this.afterOthers = afterOthers;
        this.turns = turns;
    }

    /** Unless it is in line already. */
    void add(Chore chore) {
        line.add(chore);
        schedule();
    }

    private void schedule() {
        if (!scheduled && !line.isEmpty()) {
            scheduled = true;
            afterOthers.execute(this::giveTurn);
        }
    }

    private void giveTurn() {
        Chore first = line.iterator().next();
        line.remove(first);
        if (!first.goOn(turns.get())) {
            line.add(first);
        }
        scheduled = false;
        schedule();
    }
}
