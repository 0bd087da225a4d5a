package org.lockstep.frontend;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.Pending;
import org.lockstep.replica.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Collects new event positions, and writes them to the log together: once a second, unless one has an earlier deadline. */
@NullMarked
final class PositionReports {
    private static final int INTERVAL_MILLIS = 1000;
    /** A deadline must hold although it is checked only at ticks, and the log takes its time. */
    private static final int MARGIN_MILLIS = 300;

    private static final int MAX_SESSIONS = 4000;

    private final RequestOrder order;
    private final FrontendClock clock;
    private final Executor later;
    private final BooleanSupplier isServing;
    private final Map<Long, Long> unreported = new LinkedHashMap<>();
    private final List<Runnable> awaitingPrompt = new ArrayList<>();
    private long dueMillis = Long.MAX_VALUE;
    private long nextRegularMillis = Long.MIN_VALUE;
    private boolean isScheduled;
    private boolean hasSubmitted;
    private boolean isPrompt;

    PositionReports(RequestOrder order, FrontendClock clock, Executor later, BooleanSupplier isServing) {
        this.order = order;
        this.clock = clock;
        this.later = later;
        this.isServing = isServing;
    }

    /** @param deadlineMillis when the position should be in the log */
    void add(long sessionId, long zxid, long deadlineMillis) {
        unreported.merge(sessionId, zxid, Math::max);
        dueMillis = Math.min(dueMillis, Math.min(nextRegularMillis, deadlineMillis - MARGIN_MILLIS));
        tick();
    }

    void tick() {
        if (dueMillis <= clock.nowMillis()) {
            submitSoon();
        }
    }

    /** Submits when the sockets that are ready have been served, so that many connections share one entry. */
    void submitSoon() {
        if (!isScheduled && !unreported.isEmpty()) {
            isScheduled = true;
            later.execute(() -> {
                isScheduled = false;
                submit();
            });
        }
    }

    private void submit() {
        List<Map.Entry<Long, Long>> positions = new ArrayList<>(unreported.entrySet());
        for (int from = 0; from < positions.size() && isServing.getAsBoolean(); from += MAX_SESSIONS) {
            var part = positions.subList(from, Math.min(positions.size(), from + MAX_SESSIONS));
            JuteWriter body = new JuteWriter().writeInt(part.size());
            part.forEach(position -> body.writeLong(position.getKey()).writeLong(position.getValue()));
            order.submit(
                    reply -> {},
                    OpCode.EVENTS_READ,
                    0,
                    0,
                    0,
                    Identities.NONE.encoded(),
                    body.array(),
                    0,
                    body.length());
            hasSubmitted = true;
        }
        unreported.clear();
        dueMillis = Long.MAX_VALUE;
        nextRegularMillis = clock.nowMillis() + INTERVAL_MILLIS;
    }

    /**
     * Runs a task once reports reach the log without delay, or at once if this server cannot write. A server that has just
     * left the view must first find a member to forward to.
     */
    void whenPrompt(Runnable task) {
        if (isPrompt || !isServing.getAsBoolean()) {
            task.run();
            return;
        }
        awaitingPrompt.add(task);
        if (awaitingPrompt.size() == 1) {
            Pending probe = reply -> later.execute(() -> {
                isPrompt = true;
                awaitingPrompt.forEach(Runnable::run);
                awaitingPrompt.clear();
            });
            order.submit(probe, OpCode.MARKER, 0, 0, 0, Identities.NONE.encoded(), new byte[0], 0, 0);
        }
    }

    void flush(Runnable done) {
        submit();
        if (hasSubmitted && isServing.getAsBoolean()) {
            order.afterOwnWrites(reply -> done.run());
        } else {
            done.run();
        }
    }
}
