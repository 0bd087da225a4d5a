package org.lockstep.ensemble.core.member;

import java.util.List;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.election.DiskState;
import org.lockstep.ensemble.core.election.Election;
import org.lockstep.ensemble.core.following.Links;
import org.lockstep.ensemble.core.following.Outside;
import org.lockstep.ensemble.core.following.Probation;
import org.lockstep.ensemble.core.steady.ActiveView;
import org.lockstep.ensemble.core.steady.Feeder;
import org.lockstep.ensemble.core.steady.OwnSlots;

/**
 * Where this process stands in the chain of views: outside, live in a view, outside again as a standby, or excluded for good. It is never told what to do by
 * anyone; it only ever learns what was decided.
 */
final class Lifecycle {
    private final Context context;
    private final DiskState disk;
    private final Election election;
    private final OwnSlots own;
    private final Position applied;
    private final Probation probation;
    private ViewRecord decided;
    private ActiveView active;
    private MemberDuties duties;
    private Outside outside;
    private long installing;
    private boolean excluded;
    private int exclusions;
    private long liveSince;
    private long stream;

    Lifecycle(Context context, DiskState disk, Election election, OwnSlots own, Recovered found) {
        this.context = context;
        this.disk = disk;
        this.election = election;
        this.own = own;
        applied = found.applied();
        probation = new Probation(context);
        decided = found.decided();
        context.electorate.decided(decided, context.now);
        context.followElectorate();
    }

    int exclusions() {
        return exclusions;
    }

    void setExclusions(int count) {
        exclusions = count;
    }

    /** The view that this process is a live member of, or null. */
    ActiveView active() {
        return active;
    }

    /** What it does there; null outside. */
    MemberDuties duties() {
        return duties;
    }

    /** What it does outside; null before the first tick and in a view. */
    Outside outside() {
        return outside;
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
    Message.Status status() {
        boolean idleObserver = outside != null && outside.onlyFollows() && !outside.serves();
        return new Message.Status(active == null ? 0 : active.record().viewId(), decidedViewId(), isBlank(),
                active != null && active.isCutOff() || idleObserver);
    }

    /** Whether clients are served here. */
    boolean serves() {
        if (active != null) {
            return !excluded && !duties.isCutOff();
        }
        return outside != null && outside.serves();
    }

    /** Whether a slot given now would go out at once. */
    boolean mayTakeMore() {
        if (active != null) {
            return !excluded && !isInstalling() && active.mayTakeMore();
        }
        return outside != null && !isInstalling() && outside.mayTakeMore();
    }

    /** Who slept himself suspects nobody yet. */
    void forgive(long gapNanos) {
        context.peers.forgive(gapNanos);
        if (active != null) {
            duties.forgive(gapNanos);
        } else {
            outside.forgive(gapNanos);
        }
    }

    Standing standing() {
        if (active == null) {
            if (outside == null) {
                return new Standing(null, List.of(), List.of(), List.of(), Peers.NOBODY);
            }
            // A new standby serves before its feeder has sent it a view.
            ViewRecord view = outside.newestView() == null && outside.serves() ? decided : outside.newestView();
            return new Standing(view, List.of(), List.of(), List.of(), outside.feederId(), context.lagReports.standbys(true));
        }
        List<MemberId> members = active.record().members();
        return new Standing(active.record(),
                IntStream.range(0, members.size()).filter(duties.suspicion()::isSuspected)
                        .map(rank -> members.get(rank).serverId()).boxed().sorted().toList(),
                context.peers.learners(context.now).stream().map(MemberId::serverId).toList(),
                context.peers.servingObservers(context.now), Peers.NOBODY, context.lagReports.standbys(false));
    }

    /** Whether the decided view is being installed: until it is, nothing of an election counts. */
    boolean isInstalling() {
        return installing != 0;
    }

    boolean isExcluded() {
        return excluded;
    }

    /** Whether this process has nothing of any ensemble. */
    boolean isBlank() {
        return decided == null && disk.isBlank() && applied.equals(Position.START);
    }

    void start() {
        outside = new Outside(context, applied, stream, new Links(context, exclusions), probation,
                this::awaitsCut);
        if (decided != null && !disk.hasInstalled(decided)) {
            installOnDisk(decided);
        }
    }

    private boolean awaitsCut() {
        return disk.holdsCut(decidedViewId() + 1);
    }

    /** A view is decided: install it if it names this incarnation; who lived in the view before and is not named is out. */
    void learnDecided(ViewRecord view) {
        if (view.viewId() <= decidedViewId() || installing != 0 || excluded) {
            return;
        }
        boolean follows = active != null && active.record().viewId() == view.viewId() - 1;
        boolean named = view.rankOf(context.self) >= 0;
        decided = view;
        election.reset(view);
        context.broadcast(new Message.Decided(view));
        context.electorate.decided(view, context.now);
        context.followElectorate();
        if (active != null) {
            if (follows && named) {
                installing = context.out.install(view, context.self, Effect.Base.LOG, context.rules.installCut(view));
            } else if (mayStandBy(view)) {
                standBy(view);
            } else {
                exclude("is not in view " + view.viewId());
            }
        } else {
            installOnDisk(view);
            if (named && installing == 0) {
                exclude("lacks the catch-up data for view " + view.viewId());
            }
        }
    }

    /** A member that is cut off has no clients to keep, and one that has lost its vote may have to change its role. */
    private boolean mayStandBy(ViewRecord view) {
        return ViewRecord.allowsStandby(view) && view.memberOn(context.self.serverId()) == null && !duties.isCutOff()
                && view.listsDisk(context.self.serverId(), context.self.diskId());
    }

    /** Leaves the view as the same incarnation, and follows the log from where it has delivered. */
    private void standBy(ViewRecord view) {
        StandbyReason reason = probation.demoted();
        context.out.note("is standby from view " + view.viewId() + " on, and keeps its clients: " + reason.description());
        context.out.add(new Effect.Standby(view));
        context.leases.giveBack();
        disk.supersede();
        outside = new Outside(context, active.delivered(), stream, new Links(context, exclusions), probation,
                this::awaitsCut);
        outside.standBy(active.leave());
        active = null;
        duties = null;
        context.electorate.lives(false);
        context.followElectorate();
    }

    /** A process outside: installs what its disk can, as the member that the view lists, be it this incarnation or a past one. */
    private void installOnDisk(ViewRecord view) {
        Effect.Base base = disk.baseFor(view);
        if (base == null) {
            return;
        }
        MemberId as = view.memberOf(context.self);
        if (!as.equals(context.self)) {
            // First, as the next process would find a view installed, nothing lost since, and take that for all there ever was.
            election.freeze(new Report(view.viewId(), as, Trim.nothing(view.members().size()), keptOfPast(), Order.NONE));
        }
        installing = context.out.install(view, as, base, context.rules.installCut(view));
    }

    void exclude(String why) {
        excluded = true;
        int count = active == null ? exclusions : Links.exclusions(exclusions, context.now - liveSince, context.options);
        context.out.note(why + ": it leaves the view and rejoins as a new incarnation");
        context.out.add(new Effect.Excluded(decided, count));
    }

    /** The record {@code number} is on the medium. */
    void recordStored(long number) {
        if (number != installing || excluded) {
            return;
        }
        installing = 0;
        MemberId as = decided.memberOf(context.self);
        boolean lives = context.self.equals(as);
        disk.installed(decided, as, lives ? Kept.ALL : keptOfPast());
        if (lives) {
            beginView();
        }
    }

    /**
     * A past process of this server was to live in the view, and the disk knew of no view begun. So it never did, and has secured
     * nothing; unless the disk is an older copy, put back. Were that believed to have everything, others that did lose something
     * would pass for whole: so this disk vouches for no more than one that has lost its power.
     */
    private Kept keptOfPast() {
        return context.rules.fsyncPolicy(decided, context.options.policy()).isLazy() ? Kept.STABLE : Kept.FLUSHED;
    }

    /** Everything asked for up to the flush {@code token} is on the medium. */
    void flushedAll(long token) {
        if (!excluded) {
            election.onFlushedAll(token, active);
        }
        if (outside != null) {
            outside.flushedAll(token);
        }
    }

    private void beginView() {
        boolean fromDisk = active == null;
        if (fromDisk) {
            outside.end();
            stream = outside.stream();
            probation.admitted();
            if (decided.origin() == ViewRecord.Origin.SURVIVORS) {
                context.lagMeter.joined();
            }
            outside = null;
            liveSince = context.now;
        } else {
            active.end(context.rules.installCut(decided), decided.trim());
        }
        context.electorate.lives(true);
        context.followElectorate();
        context.out.add(new Effect.BeginView(decided, fromDisk));
        Feeder feeder = fromDisk ? new Feeder(context, own) : duties.feeder();
        active = new ActiveView(context, decided, own, feeder);
        duties = new MemberDuties(context, active, feeder, duties);
        feeder.viewBegan(active, !fromDisk);
        active.begin();
        if (ViewRecord.allowsStandby(decided)) {
            duties.greetOthers(status()); // a new standby needs a feeder
        }
    }
}
