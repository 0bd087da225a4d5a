package org.lockstep.replica;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.MainLoop;

/** Waits for this server to leave the view before a planned stop. On the main event loop. */
@NullMarked
final class Departure {
    /** The others may be stopping too, and never agree. */
    private static final int WAIT_MILLIS_MAX = 500;

    private final MainLoop loop;
    private final List<Runnable> waiting = new ArrayList<>();

    Departure(MainLoop loop) {
        this.loop = loop;
    }

    /** {@code asked}: whether this server has asked the others to let it go. */
    void begin(boolean asked, Runnable done) {
        waiting.add(done);
        loop.schedule(this::finish, asked ? WAIT_MILLIS_MAX : 0);
    }

    /** This server has become standby. */
    void left() {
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
