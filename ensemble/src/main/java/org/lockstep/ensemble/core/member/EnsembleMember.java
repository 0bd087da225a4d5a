package org.lockstep.ensemble.core.member;

import java.util.List;
import org.lockstep.ensemble.core.Effects;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.election.Acceptor;
import org.lockstep.ensemble.core.election.DiskState;
import org.lockstep.ensemble.core.election.Election;
import org.lockstep.ensemble.core.election.Joining;
import org.lockstep.ensemble.core.election.ViewChoice;
import org.lockstep.ensemble.core.following.Outside;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.steady.OwnSlots;

/**
 * One process of an ensemble as a deterministic machine: inputs in, effects out. No thread, no clock, no I/O, nothing random.
 * Every input method may add effects; after one or more inputs the driver calls {@link #endTurn}, does the effects in order
 * and clears them ({@link #effects}). One thread at a time.
 *
 * <p>{@link Role} lists the stages of its life. A process restart is another incarnation.
 */
public final class EnsembleMember {
    private static final int TICK_MILLIS = 25;
    private static final int LAG_TICK_MILLIS = 10;

    private final Context context;
    private final Election election;
    private final Joining joining;
    private final News news;
    private final DiskWatch diskWatch;
    private final OwnSlots own;
    private final Lifecycle lifecycle;
    private boolean firstViewHeld;

    public EnsembleMember(MemberId self, EnsembleOptions options, Recovered found) {
        context = new Context(self, options);
        DiskState disk = new DiskState(self, found);
        election = new Election(context, new Acceptor(context, disk, found.acceptor(), found.decided(), this::followed));
        joining = new Joining(context, disk, this::followed);
        news = new News(context);
        diskWatch = new DiskWatch(context);
        own = new OwnSlots(options);
        lifecycle = new Lifecycle(context, disk, election, own, found);
    }

    /** How far this process has applied the order from outside the view; {@link Position#START} in a view. */
    private Position followed() {
        return lifecycle.outside() == null ? Position.START : lifecycle.outside().applied();
    }

    /** How often this process was excluded of late, as {@link Role.Excluded} has said; to be told before the first tick. */
    public void setExclusions(int count) {
        lifecycle.setExclusions(count);
    }

    /** What {@link #setExclusions} is to be told when this process gives way to another, with a state that was copied. */
    public int exclusions() {
        return lifecycle.exclusions();
    }

    /**
     * While {@code held}, a blank server takes no part in founding an ensemble. It still joins an existing one that connects to it.
     */
    public void holdFirstView(boolean held) {
        firstViewHeld = held;
    }

    /** The voters among which majorities are counted; before the first view, the configured ones. */
    public List<Integer> countedVoterIds() {
        return context.electorate.countedIds();
    }

    /** The servers outside the roster that are connected to this one, ascending. */
    public List<Integer> guestIds() {
        return context.peers.guestIds();
    }

    /** Sets what this server's configuration asks for; until then it holds the ensemble at feature level 1. */
    public void configure(ServerSettings settings) {
        context.settings.configure(settings);
    }

    /** What the configuration of this server, or of another one, asks for; null if it is unreachable or has not said. */
    public ServerSettings settingsOf(int serverId) {
        return context.settings.of(serverId);
    }

    /** What the last inputs ask the driver to do. */
    public Effects effects() {
        return context.out;
    }

    public MemberId self() {
        return context.self;
    }

    /** The view this process is a live member of, or null. */
    public ViewRecord view() {
        return lifecycle.active() == null ? null : lifecycle.active().record();
    }

    /** The newest view known to be decided, or null. */
    public ViewRecord decided() {
        return lifecycle.decided();
    }

    /** What this process knows of the others. */
    public Standing standing() {
        return lifecycle.standing();
    }

    /** Whether this server was heard of late, wherever it stands; always true for the own one. */
    public boolean hears(int serverId) {
        return context.peers.hears(serverId, context.now);
    }

    /** The other processes that have sent something recently. */
    public List<MemberId> heardProcesses() {
        return context.peers.heardProcesses(context.now);
    }

    /** Whether that server has recently reported that it knows no view. Always true for the own one. */
    public boolean hearsWithoutView(int serverId) {
        return context.peers.hearsWithoutView(serverId, context.now);
    }

    /** The role after the last input. Clients go by {@code Effect.RoleChanged}, which may still wait behind deliveries. */
    public Role role() {
        return lifecycle.role();
    }

    /** Why this process has its {@link #role}, as things stand now: a clause for operators. */
    public String cause() {
        return lifecycle.cause();
    }

    /**
     * Why no write has been able to commit for two and a half failure timeouts, or null. A process outside the view knows only of its
     * own stalled install.
     */
    public String stall() {
        return lifecycle.stall();
    }

    /** Whether its {@link #role} serves clients. */
    public boolean serves() {
        return role().servesClients();
    }

    /**
     * Whether this process certainly is in the newest view at the time {@code nowNanos} of {@link #tick}'s clock: it may read.
     */
    public boolean mayRead(long nowNanos) {
        return lifecycle.active() != null && context.leases.mayRead(nowNanos);
    }

    /** Whether a slot given now would go out at once: else the driver gathers a larger batch meanwhile. */
    public boolean mayTakeMore() {
        return lifecycle.mayTakeMore();
    }

    /**
     * Sends {@code payload} in the next own slot; it is carried over into later views until it is delivered or this process is
     * excluded. An observer or a standby has its feeder do so, and another feeder when that one fails. Any member may become
     * standby, so no other process may ever submit the same bytes. The array is the core's from here on.
     *
     * @throws IllegalArgumentException when it is larger than a slot may be
     * @throws IllegalStateException when this process is neither a live member nor an observer that {@link #serves}
     */
    public void submit(byte[] payload) {
        if (payload.length > context.options.slotBytesMax()) {
            throw new IllegalArgumentException("a slot holds at most " + context.options.slotBytesMax() + " bytes, not "
                    + payload.length);
        }
        if (lifecycle.active() != null) {
            own.submit(payload);
            lifecycle.active().pump();
        } else if (serves()) {
            lifecycle.outside().submit(payload);
        } else {
            throw new IllegalStateException("not a member of any view");
        }
    }

    /** Time passes; {@code nowNanos} is monotonic as far as the machine can do it, what runs backwards is ignored. */
    public void tick(long nowNanos) {
        if (lifecycle.isExcluded()) {
            return;
        }
        if (!lifecycle.isRunning()) {
            context.now = nowNanos;
            lifecycle.start();
        }
        long gap = nowNanos - context.now;
        context.now = Math.max(context.now, nowNanos);
        if (gap > context.options.failureTimeoutNanos() / 2) {
            diskWatch.forgive();
            lifecycle.forgive(gap);
        }
        context.peers.expireGuests(context.now);
        context.settings.tick(lifecycle.active() != null);
        context.lagMeter.tick(gap, view());
        election.tick();
        afterElection();
        if (lifecycle.isExcluded()) {
            return;
        }
        lifecycle.tick();
        diskWatch.tick();
        if (lifecycle.active() != null && diskWatch.isStuck()) {
            lifecycle.exclude("it timed out waiting for its disk");
        } else if (lifecycle.active() != null) {
            tickLive();
        } else if (lifecycle.isInstalling()) {
            // The others wait for it to begin the view: they are to hear that it lives.
            lifecycle.outside().greet(lifecycle.status());
        } else {
            tickOutside();
        }
    }

    private void tickLive() {
        lifecycle.duties().tick(lifecycle.status());
        lifecycle.checkMajority();
        if (!election.coordinates() && !lifecycle.isInstalling() && lifecycle.duties().succession().isDue()) {
            election.coordinate(lifecycle.decided(),
                    new ViewChoice(context, lifecycle.decided(), lifecycle.active(), lifecycle.duties().suspicion(),
                            context.now));
        }
    }

    private void tickOutside() {
        Outside.Wish wish = lifecycle.outside().tick(lifecycle.status(), lifecycle.decided());
        if (wish == Outside.Wish.COORDINATE && !election.coordinates() && !ignoresFounder(context.self)) {
            lifecycle.outside().backOff();
            election.coordinate(lifecycle.decided(),
                    new ViewChoice(context, lifecycle.decided(), null, null, lifecycle.outside().aloneSince()));
        }
    }

    private void afterElection() {
        if (election.takeFailure()) {
            if (lifecycle.active() != null) {
                lifecycle.duties().succession().failed();
            } else {
                lifecycle.outside().failed();
            }
        } else if (election.decided() != null) {
            lifecycle.learnDecided(election.decided());
        }
    }

    /** A message came from the process {@code from}, at about the time of the last tick. */
    public void message(MemberId from, Message message) {
        message(from, message, context.now);
    }

    /** {@code arrivalNanos}, by the clock of {@link #tick}, is used only to measure round trips. */
    public void message(MemberId from, Message message, long arrivalNanos) {
        if (!lifecycle.isRunning()) {
            return;
        }
        if (from.serverId() != context.self.serverId()) {
            // An unlisted server is heard too, because it may be a removed member that still believes in an old view.
            if (context.peers.of(from.serverId()) == null && !context.peers.addGuest(from.serverId())) {
                return;
            }
            context.peers.heard(from, context.now);
        }
        if (message instanceof Message.Data || message instanceof Message.RowUpdate || message instanceof Message.Resume) {
            onViewMessage(from, message);
        } else if (message instanceof Message.Ping ping) {
            context.lagMeter.onPing(from, ping, arrivalNanos);
        } else if (message instanceof Message.Lag report) {
            context.lagReports.onReport(from.serverId(), report);
            checkLag();
        } else {
            onControl(from, message);
        }
    }

    /** A demotion does not wait for the next tick. */
    private void checkLag() {
        if (lifecycle.active() != null) {
            tickLive();
        }
    }

    /** The driver cannot take this feed now. It is sent again later. */
    public void skip(MemberId from, Message.Feed feed) {
        if (lifecycle.outside() != null) {
            lifecycle.outside().skip(from, feed);
        }
    }

    /**
     * This server is shutting down: it asks to become standby, and never to join again. Returns whether it is a member of a view
     * that can do without it.
     */
    public boolean leave() {
        context.lagReports.stop();
        checkLag();
        return lifecycle.active() != null && context.lagReports.of(context.self.serverId(), context.self.serverId()) == StandbyReason.STOPPING;
    }

    /** Whether this member's view has ended, and enough voters are reachable to decide the next. */
    public boolean isChangingView() {
        return lifecycle.active() != null && lifecycle.active().isWedged() && !lifecycle.active().isCutOff();
    }

    /** Whether this voter follows a member, and is too far behind to ask for admission. */
    public boolean isVoterFarBehind() {
        return lifecycle.outside() != null && lifecycle.outside().isVoterFarBehind();
    }

    /** How often {@link #tick} is to be called. */
    public int tickMillis() {
        return context.options.lag().isEnabled() ? LAG_TICK_MILLIS : TICK_MILLIS;
    }

    private void onViewMessage(MemberId from, Message message) {
        int rank = lifecycle.active() == null ? -1 : lifecycle.active().record().rankOf(from);
        if (message instanceof Message.Data data) {
            if (rank >= 0 && isOfView(data.slot().position().viewId())) {
                lifecycle.active().onData(rank, data);
            } else if (isOutside()) {
                joining.mending().onData(data);
            }
        } else if (message instanceof Message.RowUpdate update) {
            context.peers.livesIn(from.serverId(), update.row().viewId(), update.row().cutOff(), context.now);
            if (rank >= 0 && isOfView(update.row().viewId())) {
                lifecycle.active().onRow(rank, update.row());
            } else {
                news.compare(from, update.row().viewId(), lifecycle.decided(), lifecycle.status());
            }
        } else if (message instanceof Message.Resume resume && rank >= 0 && isOfView(resume.viewId())) {
            lifecycle.active().onResume(rank, resume);
        }
    }

    private boolean isOutside() {
        return lifecycle.outside() != null && !lifecycle.isInstalling();
    }

    private boolean isOfView(long viewId) {
        return lifecycle.active().record().viewId() == viewId;
    }

    private void onControl(MemberId from, Message message) {
        boolean ofFollower = lifecycle.active() != null ? lifecycle.duties().feeder().onMessage(from, message)
                : onFeederMessage(from, message);
        if (ofFollower || lifecycle.isExcluded()) {
            return;
        }
        if (message instanceof Message.Status status) {
            news.onStatus(from, status, lifecycle.decided(), lifecycle.status());
        } else if (message instanceof Message.Settings sent) {
            context.peers.of(from.serverId()).settings = sent.settings();
        } else if (message instanceof Message.JoinRequest request) {
            context.peers.asksToJoin(from.serverId(), request, context.now);
        } else if (message instanceof Message.Decided news) {
            lifecycle.learnDecided(news.view());
        } else if (message instanceof Message.TransferRequest request) {
            if (isElecting(request.value().viewId())) {
                joining.onRequest(request, lifecycle.active());
            }
        } else if (message instanceof Message.Lacking lacking) {
            if (isOutside()) {
                joining.mending().onLacking(from, lacking);
            }
        } else if (message instanceof Message.Transfer transfer) {
            if (lifecycle.active() == null && isElecting(transfer.value().viewId())) {
                joining.onTransfer(transfer);
            }
        } else {
            onElection(from, message);
        }
    }

    /** What comes while a view is being installed is not used: if no view begins here it is asked for again. */
    private boolean onFeederMessage(MemberId from, Message message) {
        if (lifecycle.isInstalling()) {
            if (message instanceof Message.Feed feed) {
                skip(from, feed);
            }
            return false;
        }
        boolean taken = lifecycle.outside().onMessage(from, message, lifecycle.decided());
        if (lifecycle.outside().newestView() != null) {
            lifecycle.learnDecided(lifecycle.outside().newestView());
        }
        return taken;
    }

    /** Nothing of an election counts during an install. */
    private boolean isElecting(long viewId) {
        return !lifecycle.isExcluded() && !lifecycle.isInstalling() && viewId == election.viewId();
    }

    private void onElection(MemberId from, Message message) {
        if (context.options.isObserver(context.self.serverId()) || ignoresFounder(from)) {
            return;
        }
        if (message instanceof Message.Prepare prepare) {
            if (prepare.previous() != null) {
                lifecycle.learnDecided(prepare.previous());
            }
            if (isCurrent(from, prepare.viewId())) {
                election.onPrepare(from, prepare, lifecycle.active());
                attemptOfOther(from);
            }
        } else if (message instanceof Message.Accept accept) {
            if (isCurrent(from, accept.viewId())) {
                election.onAccept(from, accept, lifecycle.active());
                attemptOfOther(from);
            }
        } else {
            election.onAnswer(from, message);
            afterElection();
        }
    }

    /** The first view is formed among the configured voters only: a guest's configuration has other majorities. */
    private boolean ignoresFounder(MemberId from) {
        return lifecycle.decided() == null && (firstViewHeld || !context.electorate.isVoter(from.serverId()));
    }

    private void attemptOfOther(MemberId from) {
        if (!from.equals(context.self) && lifecycle.active() != null) {
            lifecycle.duties().succession().activity();
        } else if (!from.equals(context.self)) {
            lifecycle.outside().backOff();
        }
    }

    /** Whether an election message is of the election under way here; who is behind is told. */
    private boolean isCurrent(MemberId from, long viewId) {
        if (viewId <= lifecycle.decidedViewId()) {
            context.out.send(from.serverId(), new Message.Decided(lifecycle.decided()));
            return false;
        }
        return isElecting(viewId);
    }

    /** What {@code Effect.Stage} asked for is on the medium. */
    public void staged(Message.Transfer transfer) {
        if (lifecycle.active() == null && isElecting(transfer.value().viewId())) {
            joining.onStaged(transfer);
        }
    }

    /** The state that {@code Effect.FetchState} asked for cannot be had from that feeder; the own is as it was. */
    public void stateNotFetched(long stream) {
        if (lifecycle.outside() != null) {
            lifecycle.outside().onFetchFailed(stream);
        }
    }

    /** What {@code Effect.ReadLog} asked for, from behind its {@code after}, without a gap. */
    public void logRead(int followerId, long stream, LogRange range) {
        if (lifecycle.active() != null) {
            lifecycle.duties().feeder().onRead(followerId, stream, range);
        }
    }

    /**
     * What {@code Effect.ReadMissing} asked for.
     *
     * @param slots of each sender those behind what the other one has, without a gap
     */
    public void missingRead(int serverId, Message.Lacking lacking, List<Slot> slots) {
        if (!isOutside()) {
            return;
        }
        long[] last = lacking.has().toArray();
        for (Slot slot : slots) {
            int rank = slot.position().rank();
            context.out.send(serverId, new Message.Data(slot, last[rank]));
            last[rank] = slot.position().index();
        }
    }

    /** The log does not reach back to where {@code Effect.ReadLog} asks, or that is no place of the order. */
    public void logTooShort(int followerId, long stream) {
        logRead(followerId, stream, null);
    }

    /** Followers may still ask for what comes behind this place; null: there are none. The log may be deleted up to here. */
    public Position neededByFollowers() {
        return lifecycle.active() == null ? null : lifecycle.duties().feeder().needed();
    }

    /**
     * The place up to which the medium of every member of the view has all of the order. What comes behind it must stay in the
     * log: should all lose their power, a member that lacks some of it gets it from the others' logs. {@link Position#START}
     * outside of views.
     */
    public Position flushedByMembers() {
        return lifecycle.active() == null ? Position.START : lifecycle.active().flushedByAll();
    }

    /** The record {@code number} ({@code Effect.Store}, {@code Effect.Install}) is on the medium. */
    public void recordStored(long number) {
        diskWatch.stored(number);
        lifecycle.recordStored(number);
    }

    /** This member's log has secured the slot at (view, index) of the sender of this rank, and all given to it before. */
    public void secured(Position position) {
        if (lifecycle.active() != null && isOfView(position.viewId())) {
            lifecycle.active().onSecured(position.rank(), position.index());
        }
    }

    /**
     * {@code durable}: the slot at (view, index) of the sender of this rank is on the medium, and all that the log was given
     * before it. To be called after {@link #secured}.
     */
    public void flushed(Position position) {
        if (lifecycle.active() != null && isOfView(position.viewId())) {
            lifecycle.active().onFlushed(position.rank(), position.index());
        }
    }

    /**
     * The place up to which nothing that was delivered in this view is missing on the medium of this member: what may be
     * written of the state. {@link Position#START} outside of views.
     */
    public Position flushedUpTo() {
        ActiveView active = lifecycle.active();
        return active == null ? Position.START
                : Position.of(active.record().viewId(), active.table().flushedMarks()[active.me()]);
    }

    /** Lazy policies: the stable prefix of the view up to {@code upTo} ({@code Order}) is on the medium. */
    public void flushed(long viewId, long upTo) {
        if (lifecycle.active() != null && isOfView(viewId)) {
            lifecycle.active().onFlushed(upTo);
        }
    }

    /** What {@code Effect.FlushAll} asked for is done, and everything secured before was reported. */
    public void flushedAll(long token) {
        diskWatch.flushedAll(token);
        if (isOutside()) {
            joining.flushedAll(token);
        }
        lifecycle.flushedAll(token);
    }

    /**
     * A barrier was delivered at {@code upTo}: the medium is to catch up now. All members call it for the same slot; whose
     * medium stands still meanwhile is voted out.
     */
    public void barrier(long viewId, long upTo) {
        if (lifecycle.active() != null && isOfView(viewId)) {
            lifecycle.duties().suspicion().barrier(upTo);
            lifecycle.active().requestFlush(upTo);
        }
    }

    /** Too much has been delivered, up to {@code upTo}, that is not on this member's medium: let it catch up now. */
    public void requestFlush(long viewId, long upTo) {
        if (lifecycle.active() != null && isOfView(viewId)) {
            lifecycle.active().requestFlush(upTo);
        }
    }

    /** The connection to a server was made or lost. */
    public void connection(int serverId, boolean up) {
        if (!lifecycle.isRunning()) {
            return;
        }
        if (!up) {
            context.peers.disconnected(serverId);
            context.peers.forgetIfGuest(serverId);
        } else {
            context.settings.sendTo(serverId, 0);
        }
        if (lifecycle.active() != null) {
            lifecycle.duties().onConnection(serverId, up);
        } else {
            lifecycle.outside().onConnection(serverId, up);
        }
    }

    /** The process {@code member} has probably exited: it is suspected at once, but its lease is waited out. */
    public void processGone(MemberId member) {
        lifecycle.processGone(member);
    }

    /**
     * Who belongs to the ensemble, as the order says up to where this process has applied it. The voters change with the next view,
     * which is made for that; what this process itself is, only with its next start.
     */
    public void adopt(Roster roster) {
        if (!lifecycle.isExcluded()) {
            context.electorate.adopt(roster, context.now);
            context.followElectorate();
            context.tellPeers(); // servers that stay may have moved
        }
    }

    /** Ends this view and begins the next with the same members, for instance because its zxids run out. */
    public void planViewChange() {
        if (lifecycle.active() != null) {
            lifecycle.duties().succession().plan();
        }
    }

    /**
     * Ends a turn of one or more inputs: what changed in the own row of the shared table is sent, once, behind the data it
     * describes. To be called before the effects of the turn are taken.
     */
    public void endTurn() {
        if (lifecycle.active() != null) {
            lifecycle.duties().endTurn();
        }
    }

    /** What {@code Effect.OweRows} asked for: the own row goes to whoever has not got it yet. */
    public void payRows() {
        if (lifecycle.active() != null) {
            lifecycle.active().payRows();
        }
    }
}
