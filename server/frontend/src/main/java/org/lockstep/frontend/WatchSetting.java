package org.lockstep.frontend;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.state.Turn;

/** Runs the tasks that each set one of {@link WatchPieces}, in their order, as one chore however many clients they are of. */
final class WatchSetting implements Executor, BackgroundTasks.Task {
    private final ArrayDeque<Runnable> pieces = new ArrayDeque<>();
    private final BackgroundTasks tasks;
    private final Executor whenWhole;
    /** Only one waits for the end of a slot: all that do are run in one go. */
    private boolean waits;

    /** @param whenWhole runs a task when no slot is half applied */
    WatchSetting(BackgroundTasks tasks, Executor whenWhole) {
        this.tasks = tasks;
        this.whenWhole = whenWhole;
    }

    @Override
    public void execute(Runnable piece) {
        pieces.add(piece);
        tasks.add(this);
    }

    @Override
    public boolean runFor(Turn turn) {
        while (!waits && !pieces.isEmpty() && !turn.isOver(WatchPieces.PATHS_MAX)) {
            waits = true;
            whenWhole.execute(this::setFirst);
        }
        return waits || pieces.isEmpty();
    }

    private void setFirst() {
        waits = false;
        pieces.poll().run();
        tasks.add(this);
    }
}
