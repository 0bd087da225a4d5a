package org.lockstep.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.catchup.BaseTransfers;
import org.lockstep.replica.clock.ClockExchange;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.clock.SkewLog;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.Turn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incarnation of this server in the ensemble: hands the core what comes, and does what it asks, in order. Everything runs on
 * the main event loop.
 *
 * <p>A <b>turn</b> begins at the end of a round of the event loop in which something came. First what concerns peers and the log
 * is done, since others wait for it; the slots that became stable are applied when the own row has left.
 */
final class Incarnation implements TransportListener {
    private static final Logger LOG = LoggerFactory.getLogger(Incarnation.class);
    private static final int OWED_MILLIS = 1;
    /** After so long others get their turn: peers above all, who would take this server for dead. */
    private static final long APPLY_NANOS_MAX = 10_000_000;
    /** With so much stable and not applied no more is taken into the log, so that the others slow down. */
    private static final long STABLE_BYTES_MAX = 16 << 20;

    /** What the effects mean to the server behind the core. Called on the main event loop, from within a turn. */
    interface Host {
        /** A turn begins: what waits to be sent may be submitted. Called again whenever the window may have opened. */
        void offer();

        /** Whether {@code effect}, the next to be performed, can be now; if not, a turn is scheduled when it can. */
        boolean isReadyFor(Effect effect);

        /** The effect is one about the order, or the state, or what clients are told. */
        void perform(Effect effect);

        /** Applies a slot that is stable; false when {@code turn} has ended before it: it is delivered again then. */
        boolean deliver(Slot slot, boolean isOwn, Turn turn);

        /** Others are served before the rest of what is stable is applied. */
        void rests();

        /** All that could be applied is: replies may leave. */
        void turnDone();

        /** This incarnation is over: it sends, takes and answers nothing any more. */
        void excluded(Effect.Excluded effect);

        /**
         * Slots for the log. True when it is done with them on return, else {@link #logDone(List)} tells; {@link #secured} hears
         * before that when they are secured and not flushed yet. The list is reused.
         */
        boolean secure(List<Effect> slots);

        /** The own row goes out to another member. */
        void told(Row row);

        /** Whether what a follower is fed can be taken. What is passed over comes again, as it is not acknowledged. */
        boolean takesFeeds();

        /** Other effects that concern the log, behind the slots. The list is reused. */
        void addToLog(List<Effect> effects);

        /** The log has done this effect; before the core hears of it. */
        void logDone(Effect effect);
    }

    private final MainLoop loop;
    private final EnsembleMember core;
    private final ClockExchange clocks;
    private final Host host;
    private final FatalHandler fatal;
    private final List<Effect> secures = new ArrayList<>();
    private final List<Effect> records = new ArrayList<>();
    private final ArrayDeque<Effect> later = new ArrayDeque<>();
    private final ArrayDeque<Effect.Send> gated = new ArrayDeque<>();
    private final Runnable turnTask = this::onPolled;
    private final Runnable payTask = this::payRows;
    private final Runnable wakeTask = this::wake;
    private final Supplier<Turn> turns;
    private Transport transport;
    private BaseTransfers transfers;
    private Runnable endTicks;
    private long storedUpTo;
    private boolean turnScheduled;
    private boolean turnDue;
    private boolean inTurn;
    private boolean resting;
    /** The first of {@link #later} is a slot that is half applied. */
    private boolean inSlot;
    private long stableBytes;
    private int beginningViews;
    /** Effects in {@link #later} by which this process leaves the view, or joins it. */
    private int transitions;
    private boolean unflushed;
    private boolean over;

    Incarnation(MainLoop loop, EnsembleMember core, EnsembleClock clock, SkewLog skewLog, Host host, FatalHandler fatal) {
        this.loop = loop;
        this.turns = loop.newTurns();
        this.core = core;
        this.clocks = new ClockExchange(clock, skewLog, core.self().serverId(), core::countedVoterIds, this::sendClockMessage);
        this.host = host;
        this.fatal = fatal;
    }

    /** Begins with its connections, which report to this object already; null when nobody else is there. */
    void start(Transport connections, BaseTransfers moving) {
        transport = connections;
        transfers = moving;
        transfers.start(connections);
        loop.execute(this::tick);
        endTicks = loop.repeat(this::tick, core.tickMillis());
    }

    EnsembleMember core() {
        return core;
    }

    /** Whether this process is a live member of a view. */
    boolean isLive() {
        return !over && core.view() != null;
    }

    /** Whether the core has left the view or joined it, and the host has not followed yet. */
    boolean isInTransition() {
        return transitions > 0;
    }

    boolean isOver() {
        return over;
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
        if (endTicks != null) {
            endTicks.run();
        }
        if (transfers != null) {
            transfers.end();
        }
        secures.clear();
        records.clear();
        later.clear();
        stableBytes = 0;
        beginningViews = 0;
        transitions = 0;
        gated.clear();
    }

    // ---- inputs

    private void tick() {
        if (over) {
            return;
        }
        try {
            if (transport != null && core.decided() != null) {
                transport.setFeatureLevel(core.decided().featureLevel());
            }
            clocks.tick();
            core.tick(loop.nanoTime());
            turn();
        } catch (Throwable e) {
            fatal.onFatal("the ensemble's timer failed", e);
        }
    }

    @Override
    public void onMessage(MemberId from, Message message) {
        if (!over && message instanceof Message.Feed feed && (isInTransition() || !host.takesFeeds())) {
            core.skip(from, feed);
        } else if (!over) {
            if (message instanceof Message.Follow && transfers != null && isLive()) {
                transfers.followRequested();
            }
            hear(from, message);
            scheduleTurn();
        }
    }

    private void hear(MemberId from, Message message) {
        try {
            if (!clocks.onMessage(from.serverId(), message)) {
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
                core.connection(serverId, up);
                if (up && transfers != null) {
                    transfers.connected(serverId);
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
                core.processGone(member);
            } catch (Throwable e) {
                fatal.onFatal("handling the exit of server " + member.serverId() + " failed", e);
            }
            scheduleTurn();
        }
    }

    @Override
    public BulkReceiver onBulk(MemberId from, byte[] head, BulkReceiver.Stream stream) {
        return over || transfers == null ? null : transfers.onBulk(from, head, stream);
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

    /** The log has done these, in order. */
    void logDone(List<Effect> effects) {
        if (over) {
            return;
        }
        for (int i = 0; i < effects.size(); i++) {
            logDone(effects.get(i));
        }
    }

    private void logDone(Effect effect) {
        host.logDone(effect);
        if (effect instanceof Effect.Secure secure) {
            core.flushed(secure.slot().position());
        } else if (effect instanceof Effect.Flush flush) {
            core.flushed(flush.viewId(), flush.upTo());
        } else if (effect instanceof Effect.FlushAll all) {
            core.flushedAll(all.token());
        } else if (effect instanceof Effect.Store store) {
            recordStored(store.recordNumber());
        } else if (effect instanceof Effect.Install install) {
            recordStored(install.recordNumber());
        }
    }

    private void recordStored(long number) {
        storedUpTo = Math.max(storedUpTo, number);
        core.recordStored(number);
        while (!over && !gated.isEmpty() && gated.peek().afterRecord() <= storedUpTo) {
            send(gated.poll());
        }
    }

    /** A {@code sync} that waits for every medium was applied at {@code position}. */
    void barrier(Position position) {
        core.barrier(position.viewId(), Order.of(position.index(), position.rank()));
    }

    /** Asks for the medium to catch up with {@code position}, which is applied. */
    void requestFlush(Position position) {
        core.requestFlush(position.viewId(), Order.of(position.index(), position.rank()));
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
            core.payRows();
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

    /** Takes turns until all that is stable is applied. */
    void turnToTheEnd() {
        do {
            resting = false;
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
            do {
                host.offer();
                performAll();
                flushPeers();
                applyLater();
            } while (!over && (!core.effects().list().isEmpty() || canApply()));
            if (!over) {
                flushPeers();
            }
        } finally {
            inTurn = false;
        }
    }

    /** Until the core asks for nothing that concerns peers or the log; ends with the own row. */
    private void performAll() {
        List<Effect> asked = core.effects().list();
        boolean more = true;
        while (more && !over) {
            for (int i = 0; i < asked.size(); i++) {
                perform(asked.get(i));
            }
            core.effects().clear();
            handToLog();
            if (asked.isEmpty() && !over) {
                core.endTurn();
            }
            more = !asked.isEmpty();
        }
    }

    private void perform(Effect effect) {
        if (effect instanceof Effect.Send send) {
            if (send.afterRecord() <= storedUpTo) {
                send(send);
            } else {
                gated.add(send);
            }
        } else if (effect instanceof Effect.Secure) {
            secures.add(effect);
        } else if (effect instanceof Effect.Note note) {
            if (note.isWarning()) {
                LOG.warn("This server {}", note.text());
            } else {
                LOG.info("This server {}", note.text());
            }
        } else if (isForLog(effect)) {
            records.add(effect);
        } else if (effect instanceof Effect.Peers peers) {
            if (transport != null) {
                flushPeers(); // who leaves is to hear why
                transport.setPeers(peers.addresses());
            }
        } else if (effect instanceof Effect.OweRows) {
            loop.schedule(payTask, OWED_MILLIS);
        } else if (effect instanceof Effect.SendTransfer transfer) {
            transfers.send(transfer);
        } else if (effect instanceof Effect.Stage stage) {
            transfers.stage(stage);
        } else if (effect instanceof Effect.FetchState fetch) {
            transfers.fetch(fetch);
            later.add(effect); // behind what was delivered before
        } else if (effect instanceof Effect.StopFetching) {
            transfers.stopFetching();
        } else if (effect instanceof Effect.ReadLog read) {
            transfers.read(read);
        } else if (effect instanceof Effect.ReadMissing read) {
            transfers.read(read);
        } else {
            later.add(effect);
            count(effect, 1);
        }
    }

    /** An effect has come that waits to be applied, or ({@code change} is -1) waits no more. */
    private void count(Effect effect, int change) {
        if (effect instanceof Effect.Deliver deliver) {
            stableBytes += change * (long) deliver.slot().payload().length;
        } else if (effect instanceof Effect.BeginView begin) {
            beginningViews += change;
            transitions += begin.fromDisk() ? change : 0;
        } else if (effect instanceof Effect.Standby) {
            beginningViews += change;
            transitions += change;
        }
    }

    private static boolean isForLog(Effect effect) {
        return effect instanceof Effect.Flush || effect instanceof Effect.FlushAll || effect instanceof Effect.Store
                || effect instanceof Effect.Install;
    }

    private void send(Effect.Send send) {
        if (send.message() instanceof Message.RowUpdate update) {
            host.told(update.row());
        }
        if (send.serverId() == core.self().serverId()) {
            core.message(core.self(), send.message());
        } else {
            transport.send(send.serverId(), transfers.outgoing(send.message()));
            unflushed = true;
        }
    }

    /** It leaves with the next turn. */
    private void sendClockMessage(int serverId, Message message) {
        if (transport != null) {
            transport.send(serverId, message);
            unflushed = true;
        }
    }

    /** Slots go first: nothing else that may be asked in the same turn is to come before them. */
    private void handToLog() {
        if (!secures.isEmpty()) {
            flushPeers(); // the slots are on their way while the own log takes them
            boolean flushed = host.secure(secures);
            for (int i = 0; flushed && i < secures.size(); i++) {
                logDone(secures.get(i));
            }
            secures.clear();
        }
        if (!records.isEmpty()) {
            host.addToLog(records);
            records.clear();
        }
    }

    private void flushPeers() {
        if (unflushed && !over) {
            unflushed = false;
            transport.flush();
        }
    }

    private boolean canApply() {
        // A read that comes between two views would be measured by the slots of the next, and miss the end of the last.
        return !over && (!resting || beginningViews > 0) && !later.isEmpty() && host.isReadyFor(later.peek());
    }

    private void applyLater() {
        boolean any = canApply();
        long end = any ? loop.nanoTime() + APPLY_NANOS_MAX : 0;
        Turn turn = any ? turns.get() : null;
        while (canApply()) {
            if (later.peek() instanceof Effect.Excluded excluded) {
                end();
                host.excluded(excluded);
                return;
            }
            boolean wasInSlot = inSlot; // some wait for its end, and are served before the next one is half applied
            applyFirst(beginningViews > 0 ? Turn.ENDLESS : turn);
            if (!later.isEmpty() && !resting && (inSlot || wasInSlot || loop.nanoTime() > end)) {
                resting = true;
                loop.schedule(wakeTask, 0);
            }
        }
        if (resting) {
            host.rests();
        }
        if (any) {
            host.turnDone();
        }
    }

    private void wake() {
        resting = false;
        turnGuarded();
    }

    private void applyFirst(Turn turn) {
        Effect effect = later.poll();
        count(effect, -1);
        if (effect instanceof Effect.Deliver deliver) {
            inSlot = !host.deliver(deliver.slot(), deliver.own(), turn);
            if (inSlot && !over) {
                later.addFirst(effect);
                count(effect, 1);
            }
            return;
        }
        if (transport != null && effect instanceof Effect.BeginView begin) {
            transport.setEnsembleId(begin.view().ensembleId());
            transport.beginView(begin.view());
        } else if (transport != null && effect instanceof Effect.Standby standby) {
            transport.beginView(standby.view());
        } else if (transport != null && effect instanceof Effect.FollowView follow) {
            // An old view may have another id: a standalone server draws a new one when it takes another server id.
            transport.setEnsembleId((core.decided() == null ? follow.view() : core.decided()).ensembleId());
        } else if (transport != null && effect instanceof Effect.StandsIn standsIn) {
            transport.setEnsembleId(standsIn.view().ensembleId());
        }
        host.perform(effect);
    }
}
