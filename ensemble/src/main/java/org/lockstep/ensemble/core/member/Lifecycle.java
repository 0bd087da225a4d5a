package org.lockstep.ensemble.core.member;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input.CarryOver;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberStatus;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.election.DiskState;
import org.lockstep.ensemble.core.election.Election;
import org.lockstep.ensemble.core.election.Joining;
import org.lockstep.ensemble.core.election.Suspicion;
import org.lockstep.ensemble.core.election.ViewChoice;
import org.lockstep.ensemble.core.following.CurrentRole;
import org.lockstep.ensemble.core.following.Links;
import org.lockstep.ensemble.core.following.Outside;
import org.lockstep.ensemble.core.following.Probation;
import org.lockstep.ensemble.core.following.ReachableVoters;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.steady.Feeder;
import org.lockstep.ensemble.core.steady.OwnSlots;

/**
 * Moves this process along the chain of views. It is never told what to do by anyone; it only ever learns what was decided.
 *
 * <p>Invariants, checked on every tick:
 *
 * <ul>
 *   <li>A role in the view has an {@link ActiveView}, any other has an {@link Outside}, and an excluded process has neither.
 *   <li>The active view names this incarnation.
 *   <li>It is the newest decided view, or that view's predecessor while it is being installed.
 * </ul>
 *
 * <p>{@link CurrentRole} checks each change of role, and {@code Effects} the order of deliveries.
 */
final class Lifecycle {
    private final Context context;
    private final DiskState disk;
    private final Election election;
    private final Joining joining;
    private final OwnSlots own;
    private final AppliedSlots applied;
    private final Probation probation;
    private final CurrentRole role;
    private final StallWatch stall;
    private final ViewChangeCause causes;
    private ViewRecord decided;
    private ActiveView active;
    private Outside outside;
    private RoleHandler handler = RoleHandler.IDLE;
    private MemberStatus status;
    private boolean firstViewHeld;
    private boolean outvoted;
    private long earlierWaitNanos;
    private long stream;

    Lifecycle(Context context, DiskState disk, Election election, Joining joining, Recovered found) {
        this.context = context;
        this.disk = disk;
        this.election = election;
        this.joining = joining;
        own = new OwnSlots(context.options);
        applied = found.applied();
        probation = new Probation(context);
        role = new CurrentRole(context.out, context.options.isObserver(context.self.serverId()));
        stall = new StallWatch(context);
        causes = new ViewChangeCause(context, member -> handler.verdictOn(member));
        decided = found.decided();
        if (!isBlank()) {
            context.histories.bind();
        }
        context.electorate.decided(decided, context.now);
        context.followElectorate();
    }

    /** The only dispatch by role. Any call on the result may change the role, so do not keep it. */
    RoleHandler handler() {
        return handler;
    }

    /** Allocates only if something has changed. */
    MemberStatus status() {
        ViewRecord view = active == null ? null : active.record();
        boolean isChangingView = active != null && active.isWedged() && !active.isCutOff();
        boolean isFarBehind = outside != null && outside.isVoterFarBehind();
        List<Integer> voterIds = context.electorate.countedIds();
        MemberStatus last = status;
        if (last != null && last.role() == role.get() && last.view() == view && last.decided() == decided
                && last.isChangingView() == isChangingView && last.isVoterFarBehind() == isFarBehind
                && last.countedVoterIds() == voterIds) {
            return last;
        }
        status = new MemberStatus(role.get(), view, decided, isChangingView, isFarBehind, voterIds);
        return status;
    }

    void holdFirstView(boolean held) {
        firstViewHeld = held;
    }

    void inherit(CarryOver carried) {
        earlierWaitNanos = carried.waitedNanos();
        context.penalties.inherit(carried.strikes());
    }

    CarryOver carryOver() {
        return new CarryOver(outside == null ? 0 : outside.waitedNanos(), context.penalties.strikesOf(context.self.serverId()));
    }

    Role role() {
        return role.get();
    }

    /** Why this process has its role, as things stand now. */
    String cause() {
        if (role.get().equals(Role.CUT_OFF) && active.isCutOff()) {
            return new ReachableVoters(context, decided).explain();
        }
        return outside == null || isInstalling() ? role.cause() : outside.explain(role.get(), decided);
    }

    /** Why no write can commit here, or null. */
    String stall() {
        return isRunning() ? stall.cause(isInstalling(), decidedViewId()) : null;
    }

    WritePauses pauses() {
        return stall.pauses();
    }

    /** False before the first tick, and after an exclusion. */
    boolean isRunning() {
        return handler != RoleHandler.IDLE;
    }

    /** The view that this process is a live member of, or null. */
    ActiveView active() {
        return active;
    }

    /** What this process has applied from outside the view; nothing in a view. */
    AppliedSlots followed() {
        return outside == null ? AppliedSlots.NONE : outside.applied();
    }

    /** The slots that this server holds and knows to be stable. */
    AppliedSlots stable() {
        return active == null ? disk.knownStable(followed()) : active.deliveredSlots();
    }

    boolean isFlushedByMembers(Position position) {
        return active != null ? active.flushedByAll().compareTo(position) >= 0 : outside != null && outside.isFlushedByMembers(position);
    }

    /** The newest view known to be decided, or null. */
    ViewRecord decided() {
        return decided;
    }

    /** Its id, or 0. */
    long decidedViewId() {
        return decided == null ? 0 : decided.viewId();
    }

    /** What this process says of itself. */
    Message.Status greeting() {
        boolean idleObserver = outside != null && outside.onlyFollows() && !role.get().servesClients();
        return new Message.Status(active == null ? 0 : active.record().viewId(), decidedViewId(), isBlank(),
                active != null && active.isCutOff() || idleObserver, false, decided == null ? Lineage.NONE : decided.lineage());
    }

    void resume(long pauseNanos) {
        if (outside != null) {
            outside.resume(pauseNanos);
        }
    }

    /** Whether the decided view is being installed: until it is, nothing of an election counts. */
    boolean isInstalling() {
        return role.get() instanceof Role.Installing;
    }

    boolean isExcluded() {
        return role.get() instanceof Role.Excluded;
    }

    /** Whether messages about the election of that view count. None does during an install. */
    boolean isElecting(long viewId) {
        return !isExcluded() && !isInstalling() && viewId == election.viewId();
    }

    /** The first view is formed among the configured voters only: a guest's configuration has other majorities. */
    boolean ignoresFounder(MemberId from) {
        return decided == null && (firstViewHeld || !context.electorate.isVoter(from.serverId()));
    }

    boolean mayCoordinate() {
        return !election.coordinates() && !isInstalling() && !ignoresFounder(context.self);
    }

    /** Begins an election. The parameters are those of {@link ViewChoice}. */
    void coordinate(Suspicion suspicion, BooleanSupplier graceIsOver) {
        election.coordinate(decided, new ViewChoice(context, decided, active, suspicion, graceIsOver));
    }

    /** Whether this process has nothing of any ensemble. */
    boolean isBlank() {
        return decided == null && disk.isBlank() && applied.position().equals(Position.START);
    }

    void start() {
        goOutside(applied);
        outside.addEarlierWait(earlierWaitNanos);
        stall.tick(false);
        // A restored log can become the base by a repair after its promise. Installing would hide the log that it reported.
        if (decided != null && !disk.hasInstalled(decided) && !election.hasPromised()) {
            installOnDisk(decided, "the view was decided before this server restarted");
        }
    }

    private void goOutside(AppliedSlots slots) {
        outside = new Outside(context, role, slots, stream, new Links(context), probation, this::awaitsRestart);
        handler = new OutOfView(context, this, outside, joining);
    }

    /** To be called on every tick while this process runs. */
    void tick() {
        boolean holds = role.get().isInView()
                ? outside == null && active != null && active.record().rankOf(context.self) >= 0
                        && active.record().viewId() == decidedViewId() - (isInstalling() ? 1 : 0)
                : active == null && outside != null;
        if (!holds) {
            throw new IllegalStateException("the role " + role.get() + " does not fit the active view "
                    + (active == null ? null : active.record()) + " and the decided view " + decidedViewId());
        }
        if (isInstalling() && context.peers.newestDecided() > decidedViewId()) {
            context.diskPace.overtaken();
        }
        stall.tick(isInstalling() || active == null && context.peers.installReportedAt(decided) != Peers.NEVER);
    }

    /** A member serves only while it reaches a majority. */
    void checkMajority() {
        if (active.isCutOff() != role.get().servesClients()) {
            return;
        }
        Role next = active.isCutOff() ? Role.CUT_OFF : Role.MEMBER;
        if (role.get() instanceof Role.Installing installing) {
            role.become(new Role.Installing(installing.recordNumber(), next), role.cause(), decided);
        } else {
            role.become(next, active.isCutOff() ? new ReachableVoters(context, decided).explain()
                    : "it reaches a majority of the voters again", decided);
        }
    }

    /** That process has probably exited. */
    void processGone(MemberId process) {
        causes.exited(process);
    }

    private boolean awaitsRestart() {
        return disk.awaitsRestart(decidedViewId() + 1);
    }

    /**
     * A ballot must propose an accepted view again, even one that drops this server's writes. This server then treats it as it would if
     * another had decided it: as another history.
     */
    void ownBallotDecided(ViewRecord view) {
        if (view.lineage().drops(stable(), decidedViewId(), view.viewId())) {
            view.members().forEach(member -> context.out.send(member.serverId(), new Message.Decided(view)));
            election.giveUp();
            handler.ownAttemptFailed();
        } else {
            learnDecided(view);
        }
    }

    /** A view is decided: install it if it names this incarnation; who lived in the view before and is not named is out. */
    void learnDecided(ViewRecord view) {
        if (view.viewId() <= decidedViewId() || isInstalling() || isExcluded()) {
            return;
        }
        boolean follows = active != null && active.record().viewId() == view.viewId() - 1;
        boolean named = view.rankOf(context.self) >= 0;
        String cause = causes.explain(decided, view);
        if (!named) {
            context.out.note("is outside view " + view.viewId() + " of servers "
                    + view.members().stream().map(MemberId::serverId).toList() + ", which began because " + cause);
        }
        decided = view;
        context.schedule.unsettle();
        stall.viewDecided();
        election.reset(view);
        joining.mending().stop();
        context.broadcast(new Message.Decided(view));
        context.electorate.decided(view, context.now);
        context.followElectorate();
        context.histories.viewDecided(stable());
        if (view.isRestore()) {
            context.out.warn("continues from restored disks: view " + view.viewId() + " begins with the data of server "
                    + view.source().serverId() + ", which is the newest. Any later writes are lost (docs/tasks/restore-disks.md)");
        }
        if (active != null) {
            if (follows && named) {
                active.checkTrim(view.trim());
                context.penalties.viewChanged(active.record(), view, handler::verdictOn);
                install(view, context.self, Effect.Base.LOG, cause);
            } else if (mayStandBy(view)) {
                standBy(view);
            } else {
                exclude("it is not in view " + view.viewId());
            }
        } else {
            installOnDisk(view, cause);
            if (named && !isInstalling()) {
                exclude("it lacks the catch-up data for view " + view.viewId());
            }
        }
        storeDecided();
    }

    /** A peer names this view. An empty server talks to every ensemble, so it can pass on a view of another one. */
    void hearOf(MemberId from, ViewRecord view) {
        boolean isOwnEnsemble = decided == null || !context.histories.isBound() || view.ensembleId().equals(decided.ensembleId());
        if (isOwnEnsemble && (context.electorate.mayReportViews(from) || view.mayVote(from))) {
            learnDecided(view);
        }
    }

    /** This server is about to receive data from outside the view. */
    void bindToHistory() {
        if (!context.histories.isBound()) {
            context.histories.bind();
            storeDecided();
        }
    }

    /** The next process must know which history its state has followed. */
    private void storeDecided() {
        if (outside != null && !isInstalling() && context.histories.isBound() && decided != null) {
            election.storeDecided();
        }
    }

    /** A server of another history gets only a status, so that it notices the conflict too. */
    void onOtherHistory(MemberId from, Message message) {
        if (context.histories.isOutvoted()) {
            outvoted = context.histories.isBound();
            exclude("a majority of the voters serves another history");
        } else if (message instanceof Message.Status other && !other.answers()) {
            context.out.send(from.serverId(), greeting().asAnswer());
        }
    }

    boolean isOutvoted() {
        return outvoted;
    }

    /** A member that has lost its vote may have to change its role. */
    private boolean mayStandBy(ViewRecord view) {
        return view.memberOn(context.self.serverId()) == null
                && view.listsDisk(context.self.serverId(), context.self.diskId());
    }

    /** Leaves the view as the same incarnation, and follows the log from where it has delivered. */
    private void standBy(ViewRecord view) {
        StandbyReason reason = probation.demoted();
        role.become(new Role.Standby(reason), reason.description(), view);
        context.leases.giveBack();
        context.schedule.setWaiting(false);
        disk.supersede();
        goOutside(active.deliveredSlots());
        outside.standBy(active.leave());
        active = null;
        stall.watch(null, null);
        context.electorate.lives(false);
        context.followElectorate();
    }

    /** A process outside: installs what its disk can, as the member that the view lists, be it this incarnation or a past one. */
    private void installOnDisk(ViewRecord view, String cause) {
        Effect.Base base = disk.baseFor(view);
        if (base == null) {
            return;
        }
        MemberId as = view.memberOf(context.self);
        if (!as.equals(context.self)) {
            // First, as the next process would find a view installed, nothing lost since, and take that for all there ever was.
            election.freeze(new Report(view.viewId(), as, Trim.nothing(view.members().size()), keptOfPast(as), Order.NONE));
        }
        install(view, as, base, cause);
    }

    private void install(ViewRecord view, MemberId as, Effect.Base base, String cause) {
        disk.checkInstall(view);
        context.histories.bind();
        // The log is cut at the trim, because no slot above it will ever be delivered.
        long recordNumber = context.out.install(view, as, base);
        role.become(new Role.Installing(recordNumber, role.get()), cause, view);
    }

    void exclude(String why) {
        if (active != null) {
            context.penalties.strike(context.self);
        }
        role.become(new Role.Excluded(), why, decided);
        active = null;
        outside = null;
        handler = RoleHandler.IDLE;
    }

    /** The record {@code number} is on the medium. */
    void recordStored(long number) {
        if (!(role.get() instanceof Role.Installing installing) || number != installing.recordNumber()) {
            return;
        }
        MemberId as = decided.memberOf(context.self);
        boolean lives = context.self.equals(as);
        disk.installed(decided, as, lives ? Kept.ALL : keptOfPast(as));
        joining.viewInstalled();
        if (lives && ViewRecord.isOutdated(decided)) {
            exclude("view " + decided.viewId() + " has feature level " + decided.featureLevel() + ". " + SharedSettings.UPGRADE_ADVICE);
        } else if (lives) {
            beginView(installing);
        } else {
            role.become(installing.meanwhile(), outside.explain(installing.meanwhile(), decided), decided);
        }
    }

    /**
     * A past process of this server was to live in the view, and the disk knew of no view begun. So it never did, and has secured
     * nothing; unless the disk is an older copy, put back. Were that believed to have everything, others that did lose something
     * would pass for whole: so this disk vouches for no more than one that has lost its power. Only the mark of that
     * process's orderly stop proves that it never began the view.
     */
    private Kept keptOfPast(MemberId past) {
        if (disk.wasClosedBy(past)) {
            return Kept.ALL;
        }
        return ViewRecord.policyOf(decided, context.options.policy()).isLazy() ? Kept.STABLE : Kept.FLUSHED;
    }

    private void beginView(Role.Installing installing) {
        boolean fromDisk = active == null;
        if (fromDisk) {
            outside.end();
            stream = outside.stream();
            probation.admitted();
            if (decided.origin() == ViewRecord.Origin.SURVIVORS) {
                context.lagMeter.joined();
            }
            outside = null;
        } else {
            active.end(decided.trim());
        }
        context.electorate.lives(true);
        context.followElectorate();
        context.out.add(new Effect.BeginView(decided, fromDisk));
        role.become(fromDisk ? Role.MEMBER : installing.meanwhile(), role.cause(), decided);
        InView before = fromDisk ? null : (InView) handler;
        Feeder feeder = fromDisk ? new Feeder(context, own) : before.feeder();
        active = new ActiveView(context, decided, own, feeder);
        InView inView = new InView(context, this, active, feeder, before);
        handler = inView;
        stall.watch(active, inView.monitor());
        feeder.viewBegan(active, !fromDisk);
        active.begin();
        inView.greetOthers(); // a new standby needs a feeder
    }
}
