package org.lockstep.frontend;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.state.Turn;

/**
 * Runs the tasks that each set one of {@link WatchPieces}, as one background task for all clients. A piece that is added by the one
 * before it goes first, so that clients finish one after the other, and a lost connection wastes little work.
 */
final class WatchSetting implements Executor, BackgroundTasks.Task {
    /** A client with more pieces than this lets the others go in between. */
    static final int IN_A_ROW_MAX = 200;

    private final ArrayDeque<Runnable> pieces = new ArrayDeque<>();
    private final BackgroundTasks tasks;
    private final Executor whenWhole;
    /** Only one waits for the end of a slot: all that do are run in one go. */
    private boolean waits;
    private boolean mayContinue;
    private int inARow;

    /** @param whenWhole runs a task when no slot is half applied */
    WatchSetting(BackgroundTasks tasks, Executor whenWhole) {
        this.tasks = tasks;
        this.whenWhole = whenWhole;
    }

    @Override
    public void execute(Runnable piece) {
        if (mayContinue) {
            mayContinue = false;
            inARow++;
            pieces.addFirst(piece);
        } else {
            pieces.add(piece);
        }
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
        int before = inARow;
        mayContinue = inARow + 1 < IN_A_ROW_MAX;
        pieces.poll().run();
        mayContinue = false;
        if (inARow == before) {
            inARow = 0;
        }
        tasks.add(this);
    }
}
