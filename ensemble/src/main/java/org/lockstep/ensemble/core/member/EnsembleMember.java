package org.lockstep.ensemble.core.member;

import java.util.function.Supplier;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Effects;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberStatus;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Row;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.election.Acceptor;
import org.lockstep.ensemble.core.election.DiskState;
import org.lockstep.ensemble.core.election.Election;
import org.lockstep.ensemble.core.election.Joining;

/**
 * One process of an ensemble as a deterministic machine: inputs in, effects out. No thread, no clock, no I/O, nothing random.
 * Every input method may add effects; after one or more inputs the driver calls {@link #endTurn}, does the effects in order
 * and clears them ({@link #effects}). One thread at a time.
 *
 * <p>This class handles what all roles share, above all the election. The rest goes to the {@link RoleHandler} of the current
 * {@link org.lockstep.ensemble.core.Role}. A process restart is another incarnation.
 */
public final class EnsembleMember {
    private final Context context;
    private final DiskState disk;
    private final Election election;
    private final Joining joining;
    private final News news;
    private final Lifecycle lifecycle;
    private final Supplier<AppliedSlots> stable;
    /** Whether an input has asked for a tick. That takes effect at the end of the turn, when the clock is up to date. */
    private boolean needsTick;

    public EnsembleMember(MemberId self, EnsembleOptions options, Recovered found) {
        context = new Context(self, options);
        disk = new DiskState(self, found);
        election = new Election(context, new Acceptor(context, disk, found.acceptor(), found.decided(), this::followed));
        joining = new Joining(context, disk, this::followed);
        news = new News(context);
        lifecycle = new Lifecycle(context, disk, election, joining, found);
        stable = lifecycle::stable;
    }

    private AppliedSlots followed() {
        return lifecycle.followed();
    }

    // ---- queries

    public MemberId self() {
        return context.self;
    }

    /** What the last inputs ask the driver to do. */
    public Effects effects() {
        return context.out;
    }

    /** Where this process stands. The same object is returned until that changes, so hot paths may call this. */
    public MemberStatus status() {
        return lifecycle.status();
    }

    /** What this process knows of the others. It is computed for each call. */
    public Standing standing() {
        return lifecycle.handler().standing(context.peers.contacts());
    }

    /** What the configuration of this server, or of another one, asks for; null if it is unreachable or has not said. */
    public ServerSettings settingsOf(int serverId) {
        return context.settings.of(serverId);
    }

    /** The fewest members that a view of the current voters may have. */
    public int minView() {
        return context.electorate.minView();
    }

    /** Why this process has its role, as things stand now: a clause for operators. */
    public String cause() {
        return lifecycle.cause();
    }

    /**
     * Why no write has been able to commit for two and a half failure timeouts, or null. A process outside the view knows only of a
     * stalled install.
     */
    public String stall() {
        return lifecycle.stall();
    }

    public WritePauses pauses() {
        return lifecycle.pauses();
    }

    /** Whether this process certainly is in the newest view at the time {@code nowNanos} of {@link #tick}'s clock: it may read. */
    public boolean mayRead(long nowNanos) {
        return lifecycle.active() != null && context.leases.mayRead(nowNanos);
    }

    /** How long before {@code nowNanos} this process was last certain to be in the newest view: 0 while it may read, huge if never. */
    public long uncertainNanos(long nowNanos) {
        return lifecycle.active() == null ? Long.MAX_VALUE / 2 : context.leases.uncertainNanos(nowNanos);
    }

    /** Whether this incarnation has ended because a majority serves another history. The next one needs an empty disk. */
    public boolean isOutvoted() {
        return lifecycle.isOutvoted();
    }

    /** What the next incarnation is to be told, once this one has ended. */
    public CarryOver carryOver() {
        return lifecycle.carryOver();
    }

    /** False before the first tick, and after an exclusion. */
    public boolean isRunning() {
        return lifecycle.isRunning();
    }

    /** When {@link #tick} is due. Each turn may bring that forward. Ticking earlier or more often does no harm. */
    public long nextTickAt() {
        return context.schedule.nextTickAt();
    }

    /** Whether an {@link Input.PayRows} would still send anything. If not, it may come at once. */
    public boolean owesRows() {
        return lifecycle.active() != null && lifecycle.active().owesRows();
    }

    /** Whether a slot given now would go out at once: else the driver gathers a larger batch meanwhile. */
    public boolean mayTakeMore() {
        return !lifecycle.isInstalling() && lifecycle.handler().mayTakeMore();
    }

    /** How far this member has fsynced all that it has delivered, which limits a checkpoint. {@link Position#START} outside a view. */
    public Position flushedUpTo() {
        return lifecycle.active() == null ? Position.START : lifecycle.active().flushedUpTo();
    }

    /**
     * How far every member has fsynced the log; {@link Position#START} outside a view. Later slots must stay in the log, because after a
     * power loss of all, a member that lacks some gets them from the others.
     */
    public Position flushedByMembers() {
        return lifecycle.active() == null ? Position.START : lifecycle.active().flushedByAll();
    }

    /** Whether every member has fsynced this slot. Under {@code durable}, a follower knows that only of a majority of the voters. */
    public boolean isFlushedByMembers(Position position) {
        return lifecycle.isFlushedByMembers(position);
    }

    /** Followers may still ask for the slots after this position; null if there are no followers. */
    public Position neededByFollowers() {
        return lifecycle.handler().neededByFollowers();
    }

    // ---- inputs

    /**
     * Sends {@code payload} in the next own slot; it is carried over into later views until it is delivered or this process is
     * excluded. An observer or a standby has its feeder do so, and another feeder when that one fails. Any member may become
     * standby, so no other process may ever submit the same bytes. The array is the core's from here on.
     *
     * @throws IllegalArgumentException when it is larger than a slot may be
     * @throws IllegalStateException when this process is not a live member, and does not serve clients from outside the view
     */
    public void submit(byte[] payload) {
        if (payload.length > context.options.slotBytesMax()) {
            throw new IllegalArgumentException("a slot holds at most " + context.options.slotBytesMax() + " bytes, not "
                    + payload.length);
        }
        lifecycle.handler().submit(payload);
    }

    /** A read needs a lease at this time. Returns whether that has caused effects, or an earlier tick. */
    public boolean wantLease(long nowNanos) {
        context.leases.countRead();
        if (lifecycle.active() == null || !context.leases.isRenewalDue(nowNanos)) {
            return false;
        }
        advance(nowNanos);
        context.leases.renewIfDue();
        return true;
    }

    /**
     * Time passes; {@code nowNanos} is monotonic as far as the machine can do it, what runs backwards is ignored. Ticks can be far
     * apart, so the driver calls this before each message and each {@link #endTurn}.
     */
    public void advance(long nowNanos) {
        long pauseNanos = lifecycle.isRunning() ? context.advance(nowNanos) : 0;
        if (pauseNanos > 0) {
            lifecycle.resume(pauseNanos);
            context.schedule.unsettle();
        }
    }

    /** Does what is due at this time. */
    public void tick(long nowNanos) {
        if (lifecycle.isExcluded()) {
            return;
        }
        if (!lifecycle.isRunning()) {
            context.now = nowNanos;
            lifecycle.start();
        }
        advance(nowNanos);
        context.schedule.beginTick();
        context.peers.expireGuests();
        ViewRecord view = status().view();
        context.settings.tick(view != null);
        context.lagMeter.tick(view);
        context.penalties.tick(view);
        election.tick();
        afterElection();
        if (lifecycle.isExcluded()) {
            return;
        }
        lifecycle.tick();
        context.diskPace.tick();
        lifecycle.handler().tick(context.diskPace.isStuck());
        context.schedule.endTick();
    }

    /** A message has come from the process {@code from}. A lease is granted as of {@code nowNanos}, which must not be before its arrival. */
    public void message(MemberId from, Message message, long nowNanos) {
        advance(nowNanos);
        message(from, message);
    }

    /** The same where no time has passed since the last {@link #advance}. */
    public void message(MemberId from, Message message) {
        if (!lifecycle.isRunning()) {
            return;
        }
        if (!isRoutine(from, message)) {
            context.schedule.unsettle();
        }
        if (from.serverId() != context.self.serverId()) {
            // An unlisted server is heard too, because it may be a removed member that still believes in an old view.
            if (context.peers.of(from.serverId()) == null && !context.peers.addGuest(from.serverId())) {
                return;
            }
            if (!context.histories.admits(from, message, stable)) {
                lifecycle.onOtherHistory(from, message);
                return;
            }
            context.peers.heard(from);
        }
        dispatch(from, message);
    }

    /** Takes one of the less frequent inputs. A role ignores those that do not concern it. */
    public void handle(Input input) {
        needsTick |= !(input instanceof Input.PayRows || input instanceof Input.Barrier || input instanceof Input.RequestFlush);
        switch (input) {
            case Input.OfMember ofMember -> lifecycle.handler().handle(ofMember);
            case Input.OfOutsider ofOutsider -> lifecycle.handler().handle(ofOutsider);
            case Input.SteadyHeartbeat _ -> context.schedule.keepHeartbeatSteady();
            case Input.Configure configure -> context.settings.configure(configure.settings());
            case Input.Adopt adopt -> adopt(adopt.roster());
            case Input.HoldFirstView hold -> lifecycle.holdFirstView(hold.held());
            case Input.LowDisk lowDisk -> context.lowDisk = lowDisk;
            case Input.WarmingUp warmingUp -> context.isWarmingUp = warmingUp.active();
            case Input.Found found -> disk.found(found);
            case CarryOver carried -> lifecycle.inherit(carried);
            case Input.ProcessGone gone -> {
                lifecycle.processGone(gone.process());
                lifecycle.handler().onProcessGone(gone.process());
            }
            case Input.Connection connection -> onConnection(connection.serverId(), connection.up());
        }
    }

    private void adopt(Roster roster) {
        if (!lifecycle.isExcluded()) {
            context.electorate.adopt(roster, context.now);
            context.followElectorate();
            context.tellPeers(); // servers that stay may have moved
        }
    }

    private void onConnection(int serverId, boolean up) {
        if (!lifecycle.isRunning()) {
            return;
        }
        if (up) {
            context.settings.sendTo(serverId, 0);
        } else {
            context.peers.disconnected(serverId);
            context.peers.forgetIfGuest(serverId);
        }
        lifecycle.handler().onConnection(serverId, up);
    }

    /** The log has appended the slot at this position, and all that it was given before. */
    public void secured(Position position) {
        lifecycle.handler().secured(position);
    }

    /**
     * The log has done {@code effect} and fsynced it. For a slot this follows {@link #secured}, and only {@code durable} needs it. Before
     * an {@link Effect.FlushAll}, every earlier slot must have been reported as secured.
     */
    public void logDone(Effect.Log effect) {
        switch (effect) {
            case Effect.Secure secure -> lifecycle.handler().onFlushed(secure.slot().position());
            case Effect.Flush flush -> lifecycle.handler().onFlushed(flush);
            case Effect.Store store -> recordStored(store.recordNumber());
            case Effect.Install install -> recordStored(install.recordNumber());
            case Effect.FlushAll flush -> {
                context.diskPace.flushedAll(flush.token());
                lifecycle.handler().onFlushedAll(flush.token());
                if (!lifecycle.isExcluded()) {
                    election.onFlushedAll(flush.token(), lifecycle.active());
                }
            }
        }
    }

    /**
     * This server is shutting down: it asks to become standby, and never to join again. Returns whether it is a member of a view
     * that can do without it.
     */
    public boolean leave() {
        context.lagReports.stop();
        needsTick = true;
        return lifecycle.handler().leave();
    }

    /**
     * Ends a turn of one or more inputs: what changed in the own row of the shared table is sent, once, behind the data it
     * describes. To be called before the effects of the turn are taken.
     */
    public void endTurn() {
        if (needsTick) {
            needsTick = false;
            context.schedule.unsettle();
        }
        lifecycle.handler().endTurn();
    }

    // ---- what all roles share

    /** Whether a settled ensemble sends such messages. Any other one is followed by a tick. */
    private boolean isRoutine(MemberId from, Message message) {
        if (message instanceof Message.RowUpdate update) {
            return update.row().suspects() == 0 && !update.row().wedged();
        }
        if (message instanceof Message.Status) {
            return !context.electorate.isToVote(from.serverId()) || !context.electorate.isToVote(context.self.serverId());
        }
        return message instanceof Message.Data || message instanceof Message.Lease || message instanceof Message.Ping
                || message instanceof Message.Settings || message instanceof Message.Feed || message instanceof Message.FeedAck
                || message instanceof Message.Forward;
    }

    private void recordStored(long number) {
        context.diskPace.stored(number);
        lifecycle.recordStored(number);
    }

    /** The most frequent messages come first, because a pattern switch tries its cases in order. */
    private void dispatch(MemberId from, Message message) {
        RoleHandler role = lifecycle.handler();
        switch (message) {
            case Message.Data data -> role.onData(from, data);
            case Message.RowUpdate(Row row) -> {
                context.peers.livesIn(from.serverId(), row.viewId(), row.cutOff());
                if (!role.onRow(from, row)) {
                    news.compare(from, row.viewId(), lifecycle.decided(), lifecycle.greeting());
                }
            }
            case Message.Ping ping -> context.lagMeter.onPing(from, ping);
            case Message.Lease lease -> {
                if (votesWith(from)) {
                    election.onLease(from, lease);
                }
            }
            case Message.ToFeeder toFeeder -> role.onToFeeder(from, toFeeder);
            case Message.ToFollower toFollower -> role.onToFollower(from, toFollower);
            case Message.Resume resume -> role.onResume(from, resume);
            case Message.Lacking lacking -> role.onLacking(from, lacking);
            case Message.Transfer transfer -> role.onTransfer(transfer);
            case Message.Lag report -> {
                context.lagReports.onReport(from.serverId(), report);
                role.onLagReport();
            }
            case Message.Status status -> {
                role.onStatus(from, status);
                news.onStatus(from, status, lifecycle.decided(), lifecycle.greeting());
            }
            case Message.Settings sent -> context.peers.of(from.serverId()).settings = sent.settings();
            case Message.CommitLimit limit -> context.peers.of(from.serverId()).commitLimitNanos = limit.nanos();
            case Message.JoinRequest request -> context.peers.asksToJoin(from.serverId(), request);
            case Message.Decided decided -> lifecycle.hearOf(from, decided.view());
            case Message.Obstacle obstacle -> context.obstacles.receive(obstacle);
            case Message.TransferRequest request -> {
                if (lifecycle.isElecting(request.value().viewId())) {
                    joining.onRequest(request, lifecycle.active());
                }
            }
            case Message.Prepare prepare -> onPrepare(from, prepare);
            case Message.Accept accept -> {
                if (votesWith(from) && isCurrent(from, accept.viewId())) {
                    election.onAccept(from, accept, lifecycle.active());
                    attemptOf(from);
                }
            }
            case Message.Answer answer -> {
                if (votesWith(from)) {
                    election.onAnswer(from, answer);
                    afterElection();
                }
            }
            case Message.Clock _ -> {}
        }
    }

    private boolean votesWith(MemberId other) {
        return !context.options.isObserver(context.self.serverId()) && !lifecycle.ignoresFounder(other);
    }

    private void onPrepare(MemberId from, Message.Prepare prepare) {
        if (!votesWith(from)) {
            return;
        }
        if (prepare.previous() != null) {
            lifecycle.hearOf(from, prepare.previous());
        }
        if (isCurrent(from, prepare.viewId())) {
            election.onPrepare(from, prepare, lifecycle.active());
            attemptOf(from);
        }
    }

    /** Whether a message belongs to the election that is under way here. A sender that is behind is sent the newest view. */
    private boolean isCurrent(MemberId from, long viewId) {
        if (viewId <= lifecycle.decidedViewId()) {
            context.out.send(from.serverId(), new Message.Decided(lifecycle.decided()));
            return false;
        }
        return lifecycle.isElecting(viewId);
    }

    private void attemptOf(MemberId coordinator) {
        if (!coordinator.equals(context.self)) {
            lifecycle.handler().rivalIsActive();
        }
    }

    private void afterElection() {
        if (election.takeFailure()) {
            lifecycle.handler().ownAttemptFailed();
        } else if (election.decided() != null) {
            lifecycle.ownBallotDecided(election.decided());
        }
    }
}
