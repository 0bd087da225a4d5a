package org.lockstep.replica.view;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.MainLoop;

/** Waits for this server to leave the view before a planned stop. On the main event loop. */
@NullMarked
public final class Departure {
    /** The others may be stopping too, and never agree. */
    private static final int WAIT_MILLIS = 500;

    /** While the view changes, this server's vote spares a slow standby two fsyncs. */
    private static final int VOTING_MILLIS_MAX = 4000;

    private final MainLoop loop;
    private final BooleanSupplier isChangingView;
    private final List<Runnable> waiting = new ArrayList<>();

    public Departure(MainLoop loop, BooleanSupplier isChangingView) {
        this.loop = loop;
        this.isChangingView = isChangingView;
    }

    /** {@code asked}: whether this server has asked the others to let it go. */
    public void begin(boolean asked, Runnable done) {
        waiting.add(done);
        if (asked) {
            waitOn(WAIT_MILLIS);
        } else {
            loop.schedule(this::finish, 0);
        }
    }

    private void waitOn(int untilMillis) {
        loop.schedule(
                () -> {
                    if (!waiting.isEmpty() && untilMillis < VOTING_MILLIS_MAX && isChangingView.getAsBoolean()) {
                        waitOn(untilMillis + WAIT_MILLIS);
                    } else {
                        finish();
                    }
                },
                WAIT_MILLIS);
    }

    /** This server has become standby. */
    public void left() {
        if (!waiting.isEmpty()) {
            loop.execute(this::finish);
        }
    }

    private void finish() {
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }
}
