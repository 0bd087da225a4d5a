package org.lockstep.ensemble.core.context;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;

/** Why the next view is not decided, as its coordinator has last said. Only operators depend on it. */
@NullMarked
public final class Obstacles {
    /** Longer than the pause between two attempts. */
    private static final int VALID_TIMEOUTS = 10;

    private final Context context;
    private Message.@Nullable Obstacle last;
    private long heardAt;

    Obstacles(Context context) {
        this.context = context;
    }

    /** This server is the coordinator. Every server logs and shows the text. */
    public void announce(Message.Obstacle obstacle) {
        context.broadcast(obstacle);
        receive(obstacle);
    }

    public void receive(Message.Obstacle obstacle) {
        if (concernsNextView(obstacle)) {
            if (!obstacle.equals(last)) {
                context.out.warn("is waiting for view " + obstacle.viewId() + ": " + obstacle.text());
            }
            last = obstacle;
            heardAt = context.running.now();
        }
    }

    private boolean concernsNextView(Message.Obstacle obstacle) {
        ViewRecord decided = context.electorate.decided();
        return obstacle.viewId() == (decided == null ? 1 : decided.viewId() + 1);
    }

    /** A clause, which may be followed by sentences of advice. */
    public Optional<String> current() {
        boolean isRecent = context.running.now() - heardAt < VALID_TIMEOUTS * context.options.failureTimeoutNanos();
        return last != null && isRecent && concernsNextView(last) ? Optional.of(last.text()) : Optional.empty();
    }

    /** {@code server 2} or {@code servers [2, 3]}. */
    public static String servers(List<Integer> ids) {
        return ids.size() == 1 ? "server " + ids.get(0) : "servers " + ids;
    }
}
