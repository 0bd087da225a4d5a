package org.lockstep.frontend;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.lockstep.state.Turn;

/** Runs the tasks that each set one of {@link WatchPieces}, in their order, as one chore however many clients they are of. */
final class WatchSetting implements Executor, Chores.Chore {
    private final ArrayDeque<Runnable> pieces = new ArrayDeque<>();
    private final Chores chores;
    private final Executor whenWhole;
    /** Only one waits for the end of a slot: all that do are run in one go. */
    private boolean waits;

    /** @param whenWhole runs a task when no slot is half applied */
    WatchSetting(Chores chores, Executor whenWhole) {
        this.chores = chores;
        this.whenWhole = whenWhole;
    }

    @Override
    public void execute(Runnable piece) {
        pieces.add(piece);
        chores.add(this);
    }

    @Override
    public boolean goOn(Turn turn) {
        while (!waits && !pieces.isEmpty() && !turn.isOver(WatchPieces.PATHS_MAX)) {
            waits = true;
            whenWhole.execute(this::setFirst);
        }
        return waits || pieces.isEmpty();
    }

    private void setFirst() {
        waits = false;
        pieces.poll().run();
        chores.add(this);
    }
}
