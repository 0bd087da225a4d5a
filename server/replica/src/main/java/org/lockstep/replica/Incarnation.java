package org.lockstep.replica;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.catchup.BaseTransfers;
import org.lockstep.replica.catchup.FollowedCopy;
import org.lockstep.replica.clock.ClockExchange;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.clock.SkewLog;
import org.lockstep.replica.fetch.SlotFetches;
import org.lockstep.replica.intake.RequestIntake;
import org.lockstep.replica.loop.Alarm;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.state.Turn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incarnation of this server in the ensemble: hands the core what comes, and passes each effect to the executor of its
 * family. Everything runs on the main event loop.
 *
 * <p>A <b>turn</b> begins at the end of a round of the event loop in which something came. First what concerns peers and the log
 * is done, since others wait for it; the slots that became stable are applied when the own row has left.
 */
final class Incarnation implements TransportListener {
    private static final Logger LOG = LoggerFactory.getLogger(Incarnation.class);
    /** After so long others get their turn: peers above all, who would take this server for dead. */
    private static final long APPLY_NANOS_MAX = 10_000_000;
    /** Applying goes on for this much longer if a new view or role waits behind the slots. */
    private static final long OVERTIME_NANOS_MAX = 90_000_000;
    /** With so much stable and not applied no more is taken into the log, so that the others slow down. */
    private static final long STABLE_BYTES_MAX = 16 << 20;

    private final MainLoop loop;
    private final EnsembleMember core;
    private final ClockExchange clocks;
    private final RequestIntake requests;
    private final FreshReads freshReads;
    private final LogEffects logEffects;
    private final ApplyEffects applyEffects;
    private final SlotFetches fetches;
    private final BooleanSupplier isHeldUp;
    private final Runnable afterTick;
    private final NetworkEffects network;
    private final FollowedCopy followed;
    private final FatalHandler fatal;
    private final ArrayDeque<Effect.Apply> later = new ArrayDeque<>();
    private final Runnable turnTask = this::onPolled;
    private final Runnable wakeTask = this::wake;
    private final Supplier<Turn> turns;
    private final Alarm nextTick;
    private final Alarm owedRows;

    private boolean turnScheduled;
    private boolean turnDue;
    private boolean inTurn;
    private boolean resting;
    /** Whether it rests in spite of {@link #mustNotRest}. */
    private boolean overtimeSpent;
    /** The first of {@link #later} is a slot that is half applied. */
    private boolean inSlot;
    private long stableBytes;
    private Position lastStable = Position.START;
    private int beginningViews;
    /** Effects in {@link #later} by which this process leaves the view, or joins it. */
    private int transitions;
    private boolean over;

    /** @param isHeldUp whether a backlog or a poison request keeps this server from applying more */
    Incarnation(MainLoop loop, EnsembleMember core, FollowedCopy followed, RequestIntake requests, LogEffects logEffects,
            ApplyEffects applyEffects, SlotFetches fetches, EnsembleClock clock, SkewLog skewLog, BooleanSupplier isHeldUp,
            Runnable afterTick, FatalHandler fatal) {
        this.loop = loop;
        this.requests = requests;
        this.freshReads = requests.freshReads();
        this.logEffects = logEffects;
        this.applyEffects = applyEffects;
        this.fetches = fetches;
        this.isHeldUp = isHeldUp;
        this.afterTick = afterTick;
        this.turns = loop.newTurns();
        this.core = core;
        this.followed = followed;
        this.nextTick = new Alarm(loop, this::tick);
        this.owedRows = new Alarm(loop, this::payRows);
        this.network = new NetworkEffects(core, freshReads, delayNanos -> owedRows.set(loop.nanoTime() + delayNanos));
        this.clocks = new ClockExchange(clock, skewLog, core.self().serverId(), () -> core.status().countedVoterIds(),
                network::sendClockMessage);
        this.fatal = fatal;
    }

    /** Prepares the parts that outlive an incarnation for this one, which found {@code found} on its disk. */
    void reset(Recovered found) {
        logEffects.useInstalled(found.installed());
        applyEffects.reset(found.decided());
    }

    /** Begins with its connections, which report to this object already; null when nobody else is there. */
    void start(Transport connections, BaseTransfers transfers) {
        network.start(connections, transfers);
        if (connections != null && connections.needsSteadyHeartbeat()) {
            core.handle(new Input.SteadyHeartbeat());
        }
        loop.execute(this::tick);
    }

    EnsembleMember core() {
        return core;
    }

    NetworkEffects network() {
        return network;
    }

    /** What this incarnation has stored of the log while it was outside the view. */
    FollowedCopy followed() {
        return followed;
    }

    /** Whether this process is a live member of a view. */
    boolean isLive() {
        return !over && core.status().role().isInView();
    }

    /** Whether the core has left the view or joined it, and the applied role has not followed yet. */
    boolean isInTransition() {
        return transitions > 0;
    }

    boolean isOver() {
        return over;
    }

    /** Whether a read may be answered at this time. If the lease is missing or ends soon, this asks for the next. */
    boolean mayRead(long nowNanos) {
        if (!over && core.wantLease(nowNanos)) {
            scheduleTurn();
        }
        return core.mayRead(nowNanos) && !isInTransition();
    }

    /** Payload bytes that are stable and not applied. */
    long stableBytes() {
        return stableBytes;
    }

    /** Whether applying lags so far behind that no more should be taken, be it secured or stable. */
    boolean isBehind() {
        return stableBytes >= STABLE_BYTES_MAX;
    }

    /** Ends at once: nothing more is sent, taken or applied. */
    void end() {
        over = true;
        nextTick.clear();
        owedRows.clear();
        network.end();
        logEffects.clear();
        fetches.close();
        later.clear();
        stableBytes = 0;
        beginningViews = 0;
        transitions = 0;
    }

    /** Ends, possibly in the middle of a turn, and forgets every unanswered request. */
    void abort() {
        end();
        applyEffects.abort();
    }

    // ---- inputs

    private void tick() {
        if (over) {
            return;
        }
        try {
            if (core.status().decided() != null) {
                network.setFeatureLevel(core.status().decided().featureLevel());
            }
            clocks.tick();
            core.tick(loop.nanoTime());
            turn();
            afterTick.run();
        } catch (Throwable e) {
            fatal.onFatal("the ensemble's timer failed", e);
        }
    }

    @Override
    public void onMessage(MemberId from, Message message) {
        if (!over && message instanceof Message.Feed feed && !(takesFeeds() && followed.admits(feed))) {
            core.handle(new Input.SkippedFeed(from, feed));
        } else if (!over) {
            if (message instanceof Message.Follow && network.transfers() != null && isLive()) {
                network.transfers().followRequested();
            }
            hear(from, message);
            scheduleTurn();
        }
    }

    /** A feed that is passed over comes again, as it is not acknowledged. */
    private boolean takesFeeds() {
        return !isInTransition() && !isBehind() && !followed.isBehind() && !isHeldUp.getAsBoolean();
    }

    private void hear(MemberId from, Message message) {
        try {
            if (message instanceof Message.Follow) {
                freshReads.followRequested();
            }
            if (message instanceof Message.Clock clock) {
                clocks.onMessage(from.serverId(), clock);
            } else {
                core.message(from, message, loop.nanoTime());
            }
        } catch (Throwable e) {
            fatal.onFatal("handling a message from server " + from.serverId() + " failed", e);
        }
    }

    @Override
    public void onPolledMessage(MemberId from, Message message) {
        if (!over) {
            hear(from, message);
            turnDue = true;
        }
    }

    /** The turn that the messages asked for: at once, since the loop would go round before it came to a task. */
    @Override
    public void onPolled() {
        if (turnDue || turnScheduled) {
            turnGuarded();
        }
    }

    @Override
    public void onConnection(int serverId, boolean up) {
        if (!over) {
            try {
                if (up) {
                    clocks.query(serverId);
                }
                core.advance(loop.nanoTime());
                core.handle(new Input.Connection(serverId, up));
                if (up && network.transfers() != null) {
                    network.transfers().connected(serverId);
                }
            } catch (Throwable e) {
                fatal.onFatal("handling a connection event for server " + serverId + " failed", e);
            }
            scheduleTurn();
        }
    }

    @Override
    public void onProcessGone(MemberId member) {
        if (!over) {
            try {
                core.advance(loop.nanoTime());
                core.handle(new Input.ProcessGone(member));
            } catch (Throwable e) {
                fatal.onFatal("handling the exit of server " + member.serverId() + " failed", e);
            }
            scheduleTurn();
        }
    }

    @Override
    public BulkReceiver onBulk(MemberId from, byte[] head, BulkReceiver.Stream stream) {
        return over || network.transfers() == null ? null : network.transfers().onBulk(from, head, stream);
    }

    /** Brings the core's clock up to date. */
    void advance() {
        core.advance(loop.nanoTime());
    }

    /** The log has these slots; under {@code durable} they may have to be flushed yet. */
    void secured(List<Effect> slots) {
        if (over) {
            return;
        }
        for (int i = 0; i < slots.size(); i++) {
            core.secured(((Effect.Secure) slots.get(i)).slot().position());
        }
        if (!inTurn) {
            scheduleTurn();
        }
    }

    /** A {@code sync} that waits for every medium was applied at {@code position}. */
    void barrier(Position position) {
        core.handle(new Input.Barrier(position.viewId(), Order.of(position.index(), position.rank())));
    }

    /** Asks for the medium to catch up with {@code position}, which is applied. */
    void requestFlush(Position position) {
        core.handle(new Input.RequestFlush(position.viewId(), Order.of(position.index(), position.rank())));
    }

    // ---- turns

    /** A turn will be taken at the end of this round of the event loop. */
    void scheduleTurn() {
        if (!turnScheduled) {
            turnScheduled = true;
            loop.execute(turnTask);
        }
    }

    private void payRows() {
        if (!over) {
            core.handle(new Input.PayRows());
            scheduleTurn();
        }
    }

    private void turnGuarded() {
        turnScheduled = false;
        turnDue = false;
        try {
            turn();
        } catch (Throwable e) {
            fatal.onFatal("the main loop failed", e);
        }
    }

    /** Takes turns until all that is stable is applied. From now on the loop itself waits for the disk. */
    void turnToTheEnd() {
        fetches.close();
        do {
            resting = false;
            overtimeSpent = false;
            turn();
        } while (resting && !over);
    }

    /** Takes a turn; within one it does nothing, since that one will see what came. */
    void turn() {
        if (inTurn || over) {
            return;
        }
        inTurn = true;
        try {
            core.advance(loop.nanoTime());
            do {
                requests.offerBatches();
                performAll();
                flushPeers();
                applyLater();
            } while (!over && (!core.effects().list().isEmpty() || canApply()));
            flushPeers();
            setAlarms();
        } finally {
            inTurn = false;
        }
    }

    private void setAlarms() {
        if (over || !core.isRunning()) {
            return;
        }
        nextTick.set(core.nextTickAt());
        if (owedRows.isSet() && !core.owesRows()) {
            owedRows.clear();
            core.handle(new Input.PayRows()); // sends nothing, but lets the core ask again
        }
    }

    /** Until the core asks for nothing that concerns peers or the log; ends with the own row. */
    private void performAll() {
        List<Effect> asked = core.effects().list();
        boolean more = true;
        while (more && !over) {
            for (int i = 0; i < asked.size(); i++) {
                switch (asked.get(i)) {
                    case Effect.Network effect -> network.execute(effect);
                    case Effect.Log effect -> logEffects.add(effect);
                    case Effect.Apply effect -> applyInTurn(effect);
                    case Effect.Note note -> note(note);
                }
            }
            core.effects().clear();
            logEffects.handOver();
            if (asked.isEmpty() && !over) {
                core.endTurn();
            }
            more = !asked.isEmpty();
        }
    }

    private void applyInTurn(Effect.Apply effect) {
        if (effect instanceof Effect.Deliver deliver) {
            lastStable = deliver.slot().position();
            fetches.add(deliver.slot());
        }
        later.add(effect);
        count(effect, 1);
    }

    private void note(Effect.Note note) {
        if (note.isWarning()) {
            Events.warn(LOG, EventTag.PEER, "This server {}", note.text());
        } else {
            LOG.info("This server {}", note.text());
        }
    }

    /** An effect has come that waits to be applied, or ({@code change} is -1) waits no more. */
    private void count(Effect.Apply effect, int change) {
        switch (effect) {
            case Effect.Deliver deliver -> stableBytes += change * (long) deliver.slot().payload().length;
            case Effect.BeginView _ -> beginningViews += change;
            case Effect.RoleChanged role -> transitions += role.joinsView() || role.leavesView() ? change : 0;
            case Effect.FollowView _, Effect.StandsIn _, Effect.FlushedEverywhere _ -> {}
        }
    }

    /** Sends what is queued for the other servers. */
    void flushPeers() {
        if (!over) {
            network.flush();
        }
    }

    /** Writes wait between two views, and so do this server's reads while it joins or leaves one. */
    private boolean mustNotRest() {
        return beginningViews > 0 || isInTransition();
    }

    private boolean canApply() {
        return !over && (!resting || mustNotRest() && !overtimeSpent) && !later.isEmpty() && !awaitsFetches()
                && applyEffects.isReadyFor(later.peek());
    }

    private boolean awaitsFetches() {
        return later.peek() instanceof Effect.Deliver deliver && fetches.holds(deliver.slot());
    }

    private void applyLater() {
        boolean any = canApply();
        long end = any ? loop.nanoTime() + APPLY_NANOS_MAX : 0;
        Turn turn = any ? turns.get() : null;
        while (canApply()) {
            boolean wasInSlot = inSlot; // some wait for its end, and are served before the next one is half applied
            applyFirst(turn);
            if (over && core.status().role() instanceof Role.Excluded) {
                return;
            }
            if (!later.isEmpty() && !resting && (inSlot || wasInSlot || loop.nanoTime() > end)) {
                resting = true;
                loop.schedule(wakeTask, 0);
            } else if (resting && later.peek() instanceof Effect.Deliver) {
                overtimeSpent = loop.nanoTime() - end > OVERTIME_NANOS_MAX;
            }
            overtimeSpent |= inSlot; // reads need their leases renewed while a long request goes on
        }
        if (resting || awaitsFetches()) {
            freshReads.servedBehind(lastStable);
        }
        if (any) {
            applyEffects.turnDone();
            requests.resumeBatches();
        }
    }

    private void wake() {
        resting = false;
        overtimeSpent = false;
        turnGuarded();
    }

    private void applyFirst(Turn turn) {
        Effect.Apply effect = later.poll();
        count(effect, -1);
        inSlot = !applyEffects.execute(effect, turn);
        if (inSlot && !over) {
            later.addFirst(effect);
            count(effect, 1);
        }
    }
}
