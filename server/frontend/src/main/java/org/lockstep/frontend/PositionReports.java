package org.lockstep.frontend;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Collects new event positions, and writes them to the log together: once a second, unless one has an earlier deadline.
 */
@NullMarked
final class PositionReports {
    private static final int INTERVAL_MILLIS = 1000;
    /** A deadline must hold although it is checked only at ticks, and the log takes its time. */
    private static final int MARGIN_MILLIS = 300;

    private static final int MAX_SESSIONS = 4000;
    /** How long a stopping server waits for the log. The others may be stopping too. */
    private static final int STOP_WAIT_MILLIS = 1000;

    private final RequestOrder order;
    private final FrontendClock clock;
    private final EventLoop loop;
    private final BooleanSupplier isServing;
    private final Map<Long, Long> unreported = new LinkedHashMap<>();
    private long dueMillis = Long.MAX_VALUE;
    private long nextRegularMillis = Long.MIN_VALUE;
    private boolean isScheduled;
    private boolean hasSubmitted;
    /** Whether a stopping server's first request has come back through the log in time. */
    private @Nullable CompletableFuture<Boolean> probe;

    PositionReports(RequestOrder order, FrontendClock clock, EventLoop loop, BooleanSupplier isServing) {
        this.order = order;
        this.clock = clock;
        this.loop = loop;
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
        } else if (!unreported.isEmpty()) {
            clock.requestTick();
        }
    }

    /** Submits when the sockets that are ready have been served, so that many connections share one entry. */
    void submitSoon() {
        if (!isScheduled && !unreported.isEmpty()) {
            isScheduled = true;
            runIn(0, () -> {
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
     * Runs a task once reports reach the log without delay, or at once if this server cannot write. A server that has
     * just left the view must first find a member to forward to.
     */
    void whenPrompt(Runnable task) {
        if (probe == null) {
            probe = isServing.getAsBoolean() ? sendProbe() : CompletableFuture.completedFuture(false);
        }
        probe.thenRun(() -> runIn(0, task));
    }

    private CompletableFuture<Boolean> sendProbe() {
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        order.submit(
                reply -> inTime.complete(true), OpCode.MARKER, 0, 0, 0, Identities.NONE.encoded(), new byte[0], 0, 0);
        runIn(STOP_WAIT_MILLIS, () -> inTime.complete(false));
        return inTime;
    }

    /** Submits what is left, and runs {@code done} once that is applied or has taken too long. It may run twice. */
    void flush(Runnable done) {
        submit();
        if (hasSubmitted && isServing.getAsBoolean() && (probe == null || probe.getNow(true))) {
            order.afterOwnWrites(reply -> done.run());
            runIn(STOP_WAIT_MILLIS, done);
        } else {
            done.run();
        }
    }

    private void runIn(int millis, Runnable task) {
        loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    }
}
