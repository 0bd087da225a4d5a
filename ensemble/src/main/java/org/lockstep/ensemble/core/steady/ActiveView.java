package org.lockstep.ensemble.core.steady;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Invariants;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.fsync.FsyncPolicy;

/**
 * The steady state of a view at one live member: slots go out in own places of the round robin, come in, are secured, become
 * stable, are delivered. No member waits for a leader; from any member a write costs two one-way hops and one flush.
 */
public final class ActiveView {
    private final Context context;
    private final ViewRecord record;
    private final FsyncPolicy policy;
    private final int me;
    private final int ranks;
    private final SharedTable table;
    private final Sequencer sequencer;
    private final OwnSlots own;
    private final Feeder feeder;
    private final boolean[] linked;
    private final long[] securedHere;
    private final long[] flushedHere;
    private final Consumer<Slot> deliver;
    private final OwnRow row;
    private long wedgedAt = Long.MAX_VALUE;
    private long claim = -1;
    private long lastDataIndex = -1;
    private long heartbeat;
    private long flushWantedUpTo = Order.NONE;
    private long flushAskedUpTo = Order.NONE;
    private long flushedEverywhere = Order.NONE;
    private long suspects;
    private long hears;
    private long silent;
    private boolean wedged;
    /** The rank and index of the slot whose fsync is being timed; the rank is -1 if there is none. */
    private int timedRank = -1;
    private long timedIndex;
    private long fsyncRequestedAt;
    /** When another member first reported its fsync of that slot; {@link Long#MAX_VALUE} until then. */
    private long fsyncedElsewhereAt;
    private int appliedUnsaidSlots;
    private long appliedUnsaidBytes;

    public ActiveView(Context context, ViewRecord record, OwnSlots own, Feeder feeder) {
        this.context = context;
        this.record = record;
        this.own = own;
        this.feeder = feeder;
        me = record.rankOf(context.self);
        ranks = record.members().size();
        policy = ViewRecord.policyOf(record, context.options.policy());
        // A majority of the voters must fsync a slot, so that any other majority finds it after a full-cluster restart.
        table = new SharedTable(ranks, policy.isLazy() ? 0 : Math.min(ranks, record.majority()));
        sequencer = new Sequencer(ranks);
        row = new OwnRow(ranks, me);
        linked = new boolean[ranks];
        securedHere = new long[ranks];
        Arrays.fill(securedHere, -1);
        flushedHere = securedHere.clone();
        deliver = this::deliver;
        hears = hearsNow();
    }

    private void deliver(Slot slot) {
        long appended = securedHere[slot.position().rank()];
        Invariants.check(slot.position().index() <= appended, "slot %s is delivered, but the log has its sender's slots only up to %s",
                slot.position().index(), appended);
        boolean mine = slot.position().rank() == me && !own.forwards().takeDelivered(slot.position().index());
        context.out.add(new Effect.Deliver(slot, mine));
        row.delivered(slot.position().rank());
        appliedUnsaidSlots++;
        appliedUnsaidBytes += slot.payload().length;
        feeder.delivered(slot);
        context.joinHorizon.delivered(slot);
    }

    /** The view is installed here: peers may write to this member from now on, and do so when they hear it. */
    public void begin() {
        for (int k = 0; k < ranks; k++) {
            askToResume(k);
        }
        pump();
    }

    public ViewRecord record() {
        return record;
    }

    public FsyncPolicy policy() {
        return policy;
    }

    public int me() {
        return me;
    }

    public SharedTable table() {
        return table;
    }

    public Sequencer sequencer() {
        return sequencer;
    }

    public boolean isWedged() {
        return wedged;
    }

    /** Whether slots flow to every other member. */
    public boolean isLinked() {
        for (int k = 0; k < ranks; k++) {
            if (k != me && !linked[k]) {
                return false;
            }
        }
        return true;
    }

    /** Non-durable policies: whether something is delivered that no fsync has been requested for. */
    public boolean lacksFlush() {
        return policy.isLazy() && sequencer.delivered() > Math.max(flushWantedUpTo, flushAskedUpTo);
    }

    public boolean mayTakeMore() {
        return !wedged && own.mayTakeMore();
    }

    public void submit(byte[] payload) {
        own.submit(payload);
        pump();
    }

    /**
     * Sends what waits, as far as the window allows, and raises the claim over what stays empty.
     *
     * <p>Both are worth a row of their own only when no report of the log is to come: until that row, with what is secured, no
     * slot that the claim is for can be stable.
     */
    public void pump() {
        if (wedged) {
            return;
        }
        long needed = claimNeeded();
        while (own.maySend()) {
            sendNext(Math.max(claim + 1, needed));
        }
        if (needed > claim) {
            claim = needed;
            if (!awaitsLog() && !row.isHolding()) {
                row.hasNews();
            }
        }
        table.setOwnClaim(me, claim, lastDataIndex);
        sequencer.raiseClaim(me, claim);
    }

    private void sendNext(long index) {
        Slot slot = new Slot(new Position(record.viewId(), index, me), own.takeNext(index));
        context.out.add(new Effect.Secure(slot));
        Message data = new Message.Data(slot, lastDataIndex);
        for (int k = 0; k < ranks; k++) {
            if (k != me && linked[k]) {
                context.out.send(serverId(k), data);
            }
        }
        sequencer.addOwn(slot);
        own.sent(slot);
        lastDataIndex = index;
        claim = index;
    }

    private boolean awaitsLog() {
        for (int k = 0; k < ranks; k++) {
            if (securedHere[k] < sequencer.received(k)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The claim that lets others deliver what they sent. Data at (c, s) waits for claims of c from the ranks below s and of c
     * - 1 from those above, so that is all an idle member says; and an idle ensemble says nothing.
     */
    private long claimNeeded() {
        long needed = -1;
        for (int k = 0; k < ranks; k++) {
            if (k != me) {
                needed = Math.max(needed, me < k ? sequencer.claim(k) : sequencer.claim(k) - 1);
            }
        }
        return needed;
    }

    public void onData(int rank, Message.Data data) {
        Slot slot = data.slot();
        boolean isNext = data.previousIndex() == sequencer.received(rank)
                && slot.position().index() > sequencer.received(rank);
        if (!isNext || wedged) {
            return;
        }
        sequencer.add(slot);
        context.out.add(new Effect.Secure(slot));
        takeClaim(rank);
        progress();
    }

    public void onRow(int rank, Row told) {
        if (told.secured()[me] > table.secured(rank, me)) {
            row.acknowledged(rank, told.flushed()[me] >= told.secured()[me]);
        }
        if (timedRank >= 0 && told.flushed()[timedRank] >= timedIndex) {
            fsyncedElsewhereAt = Math.min(fsyncedElsewhereAt, context.awake.now());
        }
        table.update(rank, told);
        takeClaim(rank);
        progress();
    }

    /** A claim counts only once all data before it is here. Otherwise a slot in flight would be skipped here and delivered elsewhere. */
    private void takeClaim(int rank) {
        if (sequencer.received(rank) >= table.lastDataIndex(rank)) {
            sequencer.raiseClaim(rank, table.claim(rank));
        }
    }

    /**
     * The log has this slot. An own slot also counts only from now on, because any member can be the only survivor. After the wedge
     * nothing more counts, because a slot beyond this member's report must never become stable.
     */
    public void onSecured(int rank, long index) {
        securedHere[rank] = Math.max(securedHere[rank], index);
        if (timedRank < 0 && !policy.isLazy()) {
            timedRank = rank;
            timedIndex = index;
            fsyncedElsewhereAt = Long.MAX_VALUE;
            fsyncRequestedAt = context.awake.now();
        }
        if (!wedged) {
            table.raiseSecured(me, rank, index);
            if (policy.isLazy()) {
                table.raiseFlushed(me, rank, index);
            }
            if (rank == me) {
                row.appendedOwn();
            } else if (policy.isLazy()) {
                row.hasNews();
            } else {
                row.hasFirstNews();
            }
            progress();
        }
    }

    /** {@code durable}: this member's medium has the slot, and all that its log was given before. */
    public void onFlushed(int rank, long index) {
        flushedHere[rank] = Math.max(flushedHere[rank], index);
        if (rank == timedRank && index >= timedIndex) {
            timedRank = -1;
            long waitedNanos = context.awake.now() - fsyncRequestedAt;
            context.diskPace.finished(waitedNanos);
            row.fsyncTook(waitedNanos, Math.max(0, context.awake.now() - fsyncedElsewhereAt));
        }
        // What was secured after the report is nowhere in the table.
        table.raiseFlushed(me, rank, Math.min(flushedHere[rank], table.secured(me, rank)));
        if (rank == me && !table.needsEveryFsync()) {
            row.fsyncedOwn();
        } else {
            row.hasNews();
        }
        progress();
    }

    /** For how long this member has waited for the fsync that is being timed; 0 if there is none. */
    public long fsyncWaitNanos() {
        boolean waits = policy.isLazy() ? flushAskedUpTo > table.flushedMarks()[me] : timedRank >= 0;
        return waits ? context.awake.now() - fsyncRequestedAt : 0;
    }

    /** Lazy policies: the stable order up to here is on this member's medium. */
    public void onFlushed(long upTo) {
        table.raiseFlushed(me, upTo);
        context.diskPace.finished(context.awake.now() - fsyncRequestedAt);
        row.changed();
        flushIfWanted();
        progress();
    }

    /** Delivers, opens the window, claims, sends. Late rows may still deliver when wedged: that is harmless. */
    private void progress() {
        sequencer.deliverStable(table, deliver);
        if (sequencer.delivered() > table.applied(me)) {
            table.setApplied(me, sequencer.delivered());
            if (isAppliedDue()) {
                row.changed();
            }
        }
        if (!policy.isLazy()) {
            table.raiseFlushed(me, flushedOrder());
        }
        noteFlushedEverywhere();
        own.forgetUpTo(table.appliedByAll());
        pump();
    }

    /** The last place of the order before which this member's medium lacks nothing that is delivered. */
    private long flushedOrder() {
        long order = sequencer.delivered();
        for (int k = 0; k < ranks; k++) {
            if (flushedHere[k] < sequencer.delivered(k)) {
                order = Math.min(order, Order.of(flushedHere[k] + 1, k) - 1);
            }
        }
        return order;
    }

    /**
     * What is applied only opens the others' windows, so it goes along with the next row there is, a heartbeat's at the latest,
     * unless a fair part of a window hangs on it.
     */
    private boolean isAppliedDue() {
        return appliedUnsaidSlots > context.options.windowSlots() / 4
                || appliedUnsaidBytes > context.options.windowBytes() / 8;
    }

    public Position flushedUpTo() {
        return Position.of(record.viewId(), table.flushedMarks()[me]);
    }

    /** The place up to which no member's medium lacks anything, as far as it is known here. */
    public Position flushedByAll() {
        return Position.of(record.viewId(), table.flushedByAll());
    }

    private void noteFlushedEverywhere() {
        long least = policy.isLazy() ? table.flushedByAll() : sequencer.delivered();
        if (least > flushedEverywhere) {
            flushedEverywhere = least;
            feeder.flushedEverywhere(least);
            context.out.add(new Effect.FlushedEverywhere(record.viewId(), least));
        }
    }

    /**
     * Asks for the medium to catch up with {@code upTo}, if that is delivered. One flush is under way at a time; it takes all
     * along.
     */
    public void requestFlush(long upTo) {
        if (policy.isLazy() && upTo <= sequencer.delivered()) {
            flushWantedUpTo = Math.max(flushWantedUpTo, upTo);
            flushIfWanted();
        }
    }

    private void flushIfWanted() {
        boolean underWay = flushAskedUpTo > table.flushedMarks()[me];
        if (!wedged && !underWay && flushWantedUpTo > flushAskedUpTo) {
            flushAskedUpTo = sequencer.delivered();
            fsyncRequestedAt = context.awake.now();
            context.out.add(new Effect.Flush(record.viewId(), flushAskedUpTo));
        }
    }

    public void onConnection(int rank, boolean up) {
        linked[rank] = false;
        if (up) {
            askToResume(rank);
        }
    }

    private void askToResume(int rank) {
        if (rank != me) {
            context.out.send(serverId(rank), new Message.Resume(record.viewId(), sequencer.received(rank), true));
        }
    }

    /** The peer has installed this view and has a known part of the own slots: the rest follows, then each as it is sent. */
    public void onResume(int rank, Message.Resume resume) {
        if (resume.ask()) {
            context.out.send(serverId(rank), new Message.Resume(record.viewId(), sequencer.received(rank), false));
        }
        if (wedged || linked[rank]) { // a slow peer sends several of these, and the first has put everything on its way
            return;
        }
        long previous = resume.received();
        for (Slot slot : own.sent()) {
            if (slot.position().index() > resume.received()) {
                context.out.send(serverId(rank), new Message.Data(slot, previous));
                previous = slot.position().index();
            }
        }
        linked[rank] = true;
        row.changed();
    }

    public void onHeartbeat() {
        heartbeat++;
        long heard = hearsNow();
        // While writes cause rows anyway, the next of those carries the heartbeat.
        if (heard != hears || !row.hasSentNewsToAll()) {
            row.changed();
        }
        hears = heard;
        row.beat();
        for (int k = 0; k < ranks; k++) {
            if (!linked[k] && !wedged) {
                askToResume(k);
            }
        }
    }

    /** Publishes which ranks are held for failed. */
    public void publishSuspects(long mask) {
        if (mask != suspects) {
            suspects = mask;
            row.changed();
        }
    }

    /** {@code Long.MAX_VALUE} until it is wedged. */
    public long wedgedAt() {
        return wedgedAt;
    }

    /** Stops sending, receiving and securing in this view for good. What the log was given before still reports. */
    public void wedge() {
        wedgedAt = wedged ? wedgedAt : context.now;
        wedged = true;
        row.changed();
    }

    /** What the log has of each sender; final once the view is wedged and everything asked of the log before has reported. */
    public Trim securedHere() {
        Invariants.check(wedged, "server %s reports on view %s, which is still open (rule 4)", context.self.serverId(), record.viewId());
        return Trim.of(securedHere);
    }

    /** Checks a trim that carries this member into the next view. It must lie between what is delivered and what is appended here. */
    public void checkTrim(Trim trim) {
        Trim appended = securedHere();
        Invariants.check(appended.reaches(trim), "the trim %s is beyond the own log, which ends at %s", trim, appended);
        Trim delivered = sequencer.deliveredIndexes();
        Invariants.check(trim.reaches(delivered), "the trim %s drops slots that are delivered up to %s", trim, delivered);
    }

    /** The view is over: delivers the rest of its final sequence; own slots that it left out wait for the next. */
    public void end(Trim trim) {
        sequencer.deliverRest(trim, deliver);
        own.endView(sequencer.pending(me));
    }

    /** This member is not in the next view. Returns its undelivered writes in order, sent ones too: the trim may cut them. */
    public List<byte[]> leave() {
        return own.leave(sequencer.pending(me));
    }

    public AppliedSlots deliveredSlots() {
        return new AppliedSlots(record.viewId(), sequencer.deliveredIndexes(), false);
    }

    /** The position of the last slot delivered here, or the beginning of the view. */
    public Position delivered() {
        return Position.of(record.viewId(), sequencer.delivered());
    }

    /** Ends a step: what changed in the own row goes out, once, to those who need it now. */
    public void publish() {
        sendRow(row.take(underWay(), awaitsLog()));
        if (row.takeAsk()) {
            context.out.add(new Effect.OweRows(row.delayNanos()));
        }
    }

    /** The row goes to whoever is owed it. */
    public void payRows() {
        sendRow(row.takeOwed());
    }

    public boolean owesRows() {
        return row.owesAny();
    }

    private long underWay() {
        long mask = 0;
        for (int k = 0; k < ranks; k++) {
            mask |= sequencer.hasPending(k) ? 1L << k : 0;
        }
        return mask;
    }

    private void sendRow(long mask) {
        if (mask == 0) {
            return;
        }
        appliedUnsaidSlots = 0;
        appliedUnsaidBytes = 0;
        Message update = new Message.RowUpdate(new Row(record.viewId(), heartbeat, claim, lastDataIndex, table.securedRow(me),
                table.flushedRow(me), table.applied(me), table.flushedMarks()[me], suspects, hears, wedged, isCutOff()));
        for (int k = 0; k < ranks; k++) {
            if ((mask >> k & 1) != 0) {
                context.out.send(serverId(k), update);
            }
        }
    }

    /** Whether this member hears less than a majority of the voters. */
    public boolean isCutOff() {
        return !context.peers.hearsMajority();
    }

    /** No rows come from these members, whatever else may come: rows may have a way of their own, which is broken. */
    public void noteSilent(long mask) {
        silent = mask;
    }

    private long hearsNow() {
        long mask = 0;
        for (int k = 0; k < ranks; k++) {
            mask |= context.peers.hears(serverId(k)) ? 1L << k : 0;
        }
        return mask & ~silent;
    }

    public int serverId(int rank) {
        return record.members().get(rank).serverId();
    }
}
