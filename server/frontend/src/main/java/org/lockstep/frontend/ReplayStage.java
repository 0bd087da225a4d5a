package org.lockstep.frontend;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.EventReceipts;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.state.Turn;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.watches.EventReplay;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/**
 * The stage that sends a reconnecting client the events that its persistent watches missed. It holds a {@code
 * setWatches2} request, and all requests behind it, until its {@link EventReplay} is over. The one-shot catch-up
 * and the reply follow in {@link ReadStage}.
 *
 * <p>Replays run in time slices, and no faster than their clients read. The one that is closest to the end of the
 * journal goes first. So a short cut is repaired at once, and a replay that has begun stays ahead of the chunks that
 * the journal drops. But every new replay gets a head start, so that the many that have little to send do not wait
 * for the few that send the whole journal.
 */
@NullMarked
public final class ReplayStage implements Stage, BackgroundTasks.Task {
    private static final int WINDOW_BYTES_MIN = 4 << 10;
    private static final int WINDOW_BYTES_MAX = 64 << 10;
    private static final int PARTS_OF_OUTPUT_LIMIT = 8;
    /** Sockets do not report that their output has left, so they are polled. */
    private static final int POLL_MILLIS = 2;

    /** A client queues events without limit, so the socket does not keep a replay from filling its heap. */
    static final int EVENTS_MAX = 50_000;

    private static final int STEPS_PER_FLUSH = 20;
    /** Enough to skip every chunk of a journal of the default size, and to read a few, for counting and for sending. */
    private static final int HEAD_START_STEPS = 4096;

    private final EventLoop loop;
    private final StateMachine state;
    private final BackgroundTasks tasks;
    private final BooleanSupplier isOn;
    private final ReplayGaps gaps;
    private final long outputBytesMax;
    private final FrontendClock clock;
    private final Counter events;
    private final Map<Connection, Job> jobs = new HashMap<>();
    private final TreeSet<Job> ready = new TreeSet<>(Comparator.comparing((Job job) -> !job.hasHeadStart())
            .thenComparingLong(job -> -job.position)
            .thenComparingLong(job -> job.number));
    /** The replays that wait for their clients to read. */
    private final Set<Job> blocked = new LinkedHashSet<>();

    private long jobCount;
    private boolean pollScheduled;

    private static final class Job {
        final long number;
        final Request request;
        final EventReplay replay;
        long position;
        long steps;
        long blockedSinceMillis;
        boolean gapReported;

        Job(long number, Request request, EventReplay replay) {
            this.number = number;
            this.request = request;
            this.replay = replay;
        }

        boolean hasHeadStart() {
            return steps < HEAD_START_STEPS;
        }
    }

    /**
     * @param isOn whether {@code eventReplay} is set
     * @param outputBytesMax the limit on the unsent output of all connections together
     */
    ReplayStage(
            EventLoop loop,
            StateMachine state,
            BackgroundTasks tasks,
            FrontendClock clock,
            BooleanSupplier isOn,
            ReplayGaps gaps,
            long outputBytesMax,
            MetricRegistry metrics) {
        this.loop = loop;
        this.state = state;
        this.tasks = tasks;
        this.isOn = isOn;
        this.gaps = gaps;
        this.outputBytesMax = outputBytesMax;
        this.clock = clock;
        this.events = metrics.counter("journal.replayed.events");
        register(metrics, "journal.bytes", state.journal()::bytes);
        register(metrics, "journal.reach.seconds", this::reachSeconds);
        register(metrics, "journal.replays.running", jobs::size);
    }

    /** Replaces the gauge of an earlier front end. Other threads read it, and may see a stale value. */
    private static void register(MetricRegistry metrics, String name, Gauge<Number> gauge) {
        metrics.remove(name);
        metrics.register(name, gauge);
    }

    private long reachSeconds() {
        long oldestMillis = state.journal().oldestTimeMillis();
        return oldestMillis == 0 ? 0 : Math.max(0, clock.wallOf(clock.nowMillis()) - oldestMillis) / 1000;
    }

    /**
     * The zxid for the reply to a setWatches. A client sends all of them with the zxid of its last reply. If their
     * replies advanced that zxid, a cut between two of them would lose the events of the second.
     */
    static long replyZxid(Request request, StateMachine state) {
        return Math.max(0, Math.min(relativeZxid(request), state.lastZxid()));
    }

    static boolean isSetWatches(Request request) {
        return request.opcode() == OpCode.SET_WATCHES || request.opcode() == OpCode.SET_WATCHES2;
    }

    private static long relativeZxid(Request request) {
        boolean hasZxid = request.length() >= Long.BYTES && request.refusal() == ErrorCode.OK;
        return hasZxid ? ByteBuffer.wrap(request.buffer()).getLong(request.offset()) : Long.MAX_VALUE;
    }

    @Override
    public Outcome process(Request request) {
        if (!isSetWatches(request)) {
            return Outcome.NEXT;
        }
        Connection connection = request.connection;
        // A kept connection has seen no disconnect, so it needs its events whatever the setting is.
        boolean getsReplays = state.journal().isEnabled() && (request.silent || isOn.getAsBoolean());
        EventReceipts receipts = connection.receipts;
        if (receipts == null) {
            return Outcome.NEXT; // it has no persistent watch
        }
        if (getsReplays && request.previous() != null) {
            return Outcome.NOT_YET; // an earlier request's reply would overtake the events that the replay holds back
        }
        EventReplay replay;
        try {
            replay = state.replay(request.body(), connection, scopeOf(request, receipts));
        } catch (MalformedRecordException e) {
            return Outcome.NEXT; // the read stage sends the error
        }
        if (!getsReplays) {
            if (replay.hasWatches() && replay.afterZxid() < state.lastZxid()) {
                gaps.countWithoutReplay();
                if (request.silent) { // a write has passed it in an earlier stage
                    closeAfterMissedEvents(connection);
                    return Outcome.DONE;
                }
            }
            endRestore(request);
            return Outcome.NEXT;
        }
        if (replay.hasGap() && gaps.expireIfConfigured(connection, replay)) {
            return Outcome.DONE;
        }
        Job job = new Job(jobCount++, request, replay);
        jobs.put(request.connection, job);
        makeReady(job);
        request.keepsReading = true;
        return request.suspend();
    }

    private EventReplay.Scope scopeOf(Request request, EventReceipts receipts) {
        return new EventReplay.Scope(
                request.opcode() == OpCode.SET_WATCHES2,
                receipts.startZxid(state.eventPosition(request.connection.sessionId())),
                request.silent ? Integer.MAX_VALUE : EVENTS_MAX);
    }

    private static void endRestore(Request request) {
        if (request.opcode() == OpCode.SET_WATCHES2) {
            requireNonNull(request.connection.receipts).endRestore(!request.silent);
        }
    }

    private void makeReady(Job job) {
        job.position = job.replay.position();
        ready.add(job);
        tasks.add(this);
    }

    @Override
    public boolean runFor(Turn turn) {
        while (!ready.isEmpty() && !turn.isOver(STEPS_PER_FLUSH)) {
            Job job = requireNonNull(ready.pollFirst());
            Connection connection = job.request.connection;
            try {
                if (connection.isOpen()) { // the watches of a closed connection must not come back
                    advance(job, turn);
                }
            } catch (RuntimeException e) {
                connection.channel.closeAfterError(e);
            }
        }
        return ready.isEmpty();
    }

    private void advance(Job job, Turn turn) {
        Connection connection = job.request.connection;
        boolean hadHeadStart = job.hasHeadStart();
        boolean over = job.replay.advance(steps -> {
            job.steps += steps;
            return turn.isOver(steps)
                    || job.hasHeadStart() != hadHeadStart
                    || isWindowFull(job)
                    || !connection.isOpen();
        });
        events.inc(job.replay.takeEventCount());
        connection.channel.flush();
        reportGap(job);
        if (!connection.isOpen()) {
            return;
        }
        if (over) {
            finish(job);
        } else if (isWindowFull(job)) {
            job.blockedSinceMillis = clock.nowMillis();
            blocked.add(job);
            schedulePoll();
        } else {
            makeReady(job);
        }
    }

    /** Does not wait for the replay's end, which a client that reads slower than others write never reaches. */
    private void reportGap(Job job) {
        if (job.replay.hasGap() && !job.gapReported) {
            job.gapReported = true;
            Connection connection = job.request.connection;
            if (gaps.expireIfConfigured(connection, job.replay)) {
                return;
            }
            gaps.report(connection, job.replay);
            if (job.request.silent) {
                closeAfterMissedEvents(connection);
            }
        }
    }

    /** For a connection that was kept across a restart: only a disconnect makes its caches reload. */
    private static void closeAfterMissedEvents(Connection connection) {
        connection.close(Refusal.NOT_SERVING, "it has missed watch events during the restart");
    }

    /** All replays together fill only a part of the output limit, so that they get no client disconnected. */
    private boolean isWindowFull(Job job) {
        long share = outputBytesMax / PARTS_OF_OUTPUT_LIMIT / Math.max(1, jobs.size());
        long window = Math.max(WINDOW_BYTES_MIN, Math.min(WINDOW_BYTES_MAX, share));
        return job.request.connection.channel.pendingOutputBytes() >= window;
    }

    private void finish(Job job) {
        Request request = job.request;
        Connection connection = request.connection;
        jobs.remove(connection);
        request.keepsReading = false;
        if (job.replay.wasRefused()) {
            request.logRefusal(Refusal.WATCHES, ReadStage.NO_ROOM_FOR_WATCHES);
            if (!request.silent) {
                connection.channel.reply(request.xid(), replyZxid(request, state), ErrorCode.BAD_ARGUMENTS, null);
            }
            connection.closeAfterOutput(); // clients assume that their watches are set, whatever the reply says
        } else {
            endRestore(request);
            request.proceed();
        }
    }

    private void schedulePoll() {
        if (!pollScheduled && !blocked.isEmpty()) {
            pollScheduled = true;
            loop.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        pollScheduled = false;
        List<Connection> stalled = new ArrayList<>();
        for (Iterator<Job> each = blocked.iterator(); each.hasNext(); ) {
            Job job = each.next();
            if (!isWindowFull(job)) {
                each.remove();
                makeReady(job);
            } else if (isStalled(job)) {
                stalled.add(job.request.connection);
            }
        }
        for (Connection connection : stalled) {
            connection.close(Refusal.UNREAD_OUTPUT, "it has read no replayed events for a whole session timeout");
        }
        schedulePoll();
    }

    /**
     * A session does not expire while the server leaves its socket unread, as it does when many requests wait behind a
     * replay. Reading the events is then the client's only sign of life.
     */
    private boolean isStalled(Job job) {
        Connection connection = job.request.connection;
        long blockedMillis = clock.nowMillis() - job.blockedSinceMillis;
        return blockedMillis > connection.session().timeoutMillis() && connection.isKeptWaiting();
    }

    void closed(Connection connection) {
        Job job = jobs.remove(connection);
        if (job != null) {
            ready.remove(job);
            blocked.remove(job);
        }
    }
}
