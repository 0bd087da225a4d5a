package org.lockstep.ensemble.core.following;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.election.Succession;
import org.lockstep.ensemble.core.time.DoublingDelay;

/**
 * A process that is not a live member of any view: it says so, and depending on whom it hears follows a live view, helps to
 * restart the last one, or to form the first. An observer only ever follows, and so does a guest until a roster
 * names it as a voter.
 */
public final class Outside {
    /** What to do now besides waiting. */
    public enum Wish { NOTHING, COORDINATE }

    private final Context context;
    private final CurrentRole role;
    private final Links links;
    private final Probation probation;
    private final BooleanSupplier awaitsRestart;
    private final Follower follower;
    private final Forwards forwards;
    private final DiskProbe probe;
    private DoublingDelay backOff;
    private final LongWait wait;
    private final FirstViewWait firstView;
    private final Consumer<Slot> deliver = this::deliver;
    private final long beganAt;
    private long statusAt = Long.MIN_VALUE / 2;
    private long waitingSince;
    private long earlierWaitNanos;
    private long attemptAt;
    private boolean gathering;
    /** Whether this process has served clients with its present state. It holds them while it is cut off. */
    private boolean hasServed;
    private long nearAt = Long.MIN_VALUE / 2;
    private long installReportedAt = Long.MIN_VALUE / 2;
    private long bytesSinceJoinRequest;

    /**
     * {@code applied}: where the state machine stands; {@code stream}: the last that this process has used.
     *
     * @param awaitsRestart whether this process stages an undecided restart. It then follows no member that
     *     returns: if every state passed that restart's end and it were decided, nobody could begin it.
     */
    public Outside(Context context, CurrentRole role, AppliedSlots applied, long stream, Links links, Probation probation,
            BooleanSupplier awaitsRestart) {
        this.awaitsRestart = awaitsRestart;
        this.probation = probation;
        this.context = context;
        this.links = links;
        this.role = role;
        follower = new Follower(context, applied, stream);
        forwards = new Forwards(context);
        probe = new DiskProbe(context);
        backOff = Succession.newBackOff(context.options);
        wait = new LongWait(context);
        firstView = new FirstViewWait(context);
        beganAt = context.now;
        waitingSince = context.running.now();
        attemptAt = context.running.now();
    }

    /** This process has just left the view, and keeps its clients. {@code undelivered}: what it has submitted, in order. */
    public void standBy(List<byte[]> undelivered) {
        nearAt = context.now;
        links.leftView();
        undelivered.forEach(forwards::submit);
    }

    /** The slots and views that were delivered. */
    public AppliedSlots applied() {
        return follower.appliedSlots();
    }

    /** The number of the last subscription. */
    public long stream() {
        return follower.stream();
    }

    /** For how long a majority of the voters has been present without a live member. */
    public long waitedNanos() {
        return context.running.now() - waitingSince;
    }

    /** The previous incarnation had waited for this long. */
    public void addEarlierWait(long nanos) {
        earlierWaitNanos = nanos;
        waitingSince -= nanos;
    }

    private boolean serves() {
        return role.get().servesClients();
    }

    private boolean isObserver() {
        return context.options.isObserver(context.self.serverId());
    }

    public boolean mayTakeMore() {
        return serves() && forwards.mayTakeMore();
    }

    public void submit(byte[] payload) {
        forwards.submit(payload);
    }

    /** An own attempt has failed: rivals that disturb each other draw apart. */
    public void failed() {
        backOff = backOff.doubled();
        backOff();
    }

    /** An attempt of this process or a rival is under way: wait before the next. */
    public void backOff() {
        gathering = false;
        attemptAt = context.running.now() + context.options.patienceNanos();
    }

    /** A view change needs this disk. */
    public void postponeProbes() {
        probe.postpone();
    }

    /** This process has been paused. */
    public void resume(long pauseNanos) {
        nearAt += probation.reason() == null ? 0 : pauseNanos;
        probation.paused();
        if (serves() && pauseNanos > context.options.failureTimeoutNanos()) {
            long before = follower.stream();
            follower.renew(); // members are to hear soon which clients live: they keep the time of their sessions
            pauseIfChanged(before);
        }
    }

    /** {@link Effect.FlushAll} is done up to this token. */
    public void flushedAll(long token) {
        probe.flushedAll(token);
    }

    public void onConnection(int serverId, boolean up) {
        long before = follower.stream();
        follower.onConnection(serverId, up);
        pauseIfChanged(before);
    }

    /** {@code status}: what this process says of itself; {@code decided}: the newest view it knows to be decided, or null. */
    public Wish tick(Message.Status status, ViewRecord decided) {
        long decidedViewId = status.decidedViewId();
        probation.check(decided, probe.isSlow() && mayStandBy(decided), probe.answers());
        if (greet(status)) {
            context.clones.report(context.self);
            askToJoin(decided);
        }
        long before = follower.stream();
        if (context.lowDisk.stopsFollowing()) {
            follower.leaveFeeder();
            follower.stopFetching();
            nearAt = Long.MIN_VALUE / 2;
        } else if (awaitsRestart.getAsBoolean() || ViewRecord.isOutdated(decided)) {
            follower.leaveFeeder();
        } else {
            follower.tick(decided);
        }
        pauseIfChanged(before);
        hasServed |= serves();
        boolean staysOut = onlyFollows() || hasServed || (links.keepOut() || isOnProbation(decided) || areMembersSlow()) && (probe.answers() || probe.isSlow());
        become(staysOut && isCloseEnough(decided) ? servingRole(decided) : idleRole(status, decided), decided);
        context.lagReports.publish(ownReport());
        if (serves()) {
            wait.end();
        } else {
            wait.goOn(() -> explain(role.get(), decided));
        }
        if (isObserver()) {
            return Wish.NOTHING;
        }
        if (follower.feederId() != Peers.NOBODY || hasLiveMember(decided)) {
            earlierWaitNanos = 0;
            waitingSince = context.running.now();
            return Wish.NOTHING;
        }
        if (!hasMajorityOfDisks(decided)) {
            boolean hasJustBegun = context.now - beganAt < context.options.failureTimeoutNanos(); // and has heard nobody yet
            waitingSince = context.running.now() - (hasJustBegun ? earlierWaitNanos : 0);
        }
        return mayCoordinate(decidedViewId, status.blank()) ? Wish.COORDINATE : Wish.NOTHING;
    }

    private boolean hasMajorityOfDisks(ViewRecord decided) {
        return decided != null && Stream.concat(context.peers.outsiders().stream(), Stream.of(context.self))
                .filter(decided::mayVote).count() >= decided.majority();
    }

    /** A wish that has ended is left out, or the members would grant it as soon as they have admitted this server. */
    private Map<Integer, StandbyReason> ownReport() {
        return role.get() instanceof Role.Standby standby && (!standby.reason().isVoluntary() || context.lagReports.ownWish() != null)
                ? Map.of(context.self.serverId(), standby.reason()) : Map.of();
    }

    /** A survivor feeds nobody until it has installed the view. A ballot meanwhile would wedge that view at once. */
    private boolean hasLiveMember(ViewRecord decided) {
        Peers peers = context.peers;
        return decided != null && decided.members().stream().anyMatch(
                member -> peers.hears(member) && peers.liveViewOf(member.serverId()) > 0);
    }

    /** Whether rule P9 will delay the admission for long. Members with fast disks allow at most a failure timeout for a commit. */
    private boolean areMembersSlow() {
        return context.peers.commitLimitNanos() > 2 * context.options.failureTimeoutNanos();
    }

    private boolean isOnProbation(ViewRecord decided) {
        return mayStandBy(decided) && probation.keepsOut();
    }

    /** A new disk gets its vote only by joining a view. Until then it could not replace a member. */
    private boolean mayStandBy(ViewRecord decided) {
        return decided != null && decided.listsDisk(context.self.serverId(), context.self.diskId());
    }

    private void become(Role next, ViewRecord decided) {
        if (!next.equals(role.get())) {
            role.become(next, explain(next, decided), decided);
        }
    }

    private Role servingRole(ViewRecord decided) {
        if (isObserver()) {
            return Role.OBSERVER;
        }
        if (onlyFollows() || !mayStandBy(decided)) {
            return Role.GUEST;
        }
        StandbyReason reason = probation.reason();
        // The others choose views by who is stopping, so a broken link must not hide that reason.
        if (reason != StandbyReason.STOPPING && links.isBroken(decided) || reason == null && !links.areWhole()) {
            return new Role.Standby(StandbyReason.UNREACHABLE);
        }
        return new Role.Standby(reason == null ? StandbyReason.RECOVERED : reason);
    }

    private Role idleRole(Message.Status status, ViewRecord decided) {
        if (context.lowDisk.stopsFollowing()) {
            return new Role.Waiting(WaitReason.LOW_DISK);
        }
        if (follower.isFetching()) {
            return new Role.CatchingUp(true);
        }
        if (!onlyFollows() && context.clones.isClone(context.self)) {
            return new Role.Waiting(WaitReason.CLONED_DISK);
        }
        if (follower.feederId() != Peers.NOBODY) {
            return new Role.CatchingUp(false);
        }
        boolean isNew = status.blank() && !onlyFollows() && context.peers.newestDecided() == 0 && firstView.lacksVoters();
        long timeToAnswer = isNew ? 2 * context.options.resendNanos() : context.options.failureTimeoutNanos();
        if (role.get().equals(Role.STARTING) && context.now - beganAt < timeToAnswer) {
            return Role.STARTING;
        }
        if (isNew) {
            return new Role.Waiting(WaitReason.FIRST_VIEW);
        }
        return new Role.Waiting(new ReachableVoters(context, decided).waitReason());
    }

    /** Why this process has the role {@code outside}, which is one of those that it chooses itself. */
    public String explain(Role outside, ViewRecord decided) {
        if (ViewRecord.isOutdated(decided) && hasLiveMember(decided) || context.settings.isHeldBack(decided)) {
            return "the other servers run at feature level " + decided.featureLevel() + ", which this release cannot join. "
                    + SharedSettings.UPGRADE_ADVICE;
        }
        return switch (outside) {
            case Role.Waiting waiting -> explainWaiting(waiting.reason(), decided);
            case Role.CatchingUp catchingUp -> explainCatchingUp(catchingUp);
            case Role.Standby standby -> standby.reason().description();
            case Role.Observer _ -> "it is not a voter";
            case Role.Guest _, Role.Member _, Role.Installing _, Role.Excluded _ -> onlyFollows() ? "it is not in the membership"
                    : "it is a voter, but the view cannot admit it until it and all members have heard each other for a while";
        };
    }

    private String explainWaiting(WaitReason reason, ViewRecord decided) {
        return switch (reason) {
            case STARTING -> Role.START_CAUSE;
            case LOW_DISK -> "its disk is too full to store more writes" + (onlyFollows() ? ""
                    : "; if it has to replace a member, all writes stop unless what it has missed fits on that disk");
            case FIRST_VIEW -> firstView.reason();
            case CLONED_DISK -> context.clones.isClone(context.self) ? "it " + context.clones.problem(context.self) : role.cause();
            case NO_MAJORITY, CUT_OFF, OTHER_HISTORY, OTHER_HISTORY_SERVES -> new ReachableVoters(context, decided).explain();
            case NO_VIEW -> context.obstacles.current().orElseGet(new ReachableVoters(context, decided)::explain);
        };
    }

    private String explainCatchingUp(Role.CatchingUp catchingUp) {
        if (catchingUp.copiesState()) {
            return "it is copying the state of server " + follower.feederId() + ", whose log does not reach back to " + follower.applied();
        }
        if (onlyFollows() || !follower.isNear()) {
            return "it is reading the log of server " + follower.feederId() + ", starting at " + follower.applied();
        }
        if (context.isWarmingUp) {
            return "it has caught up, and is warming up its code before it joins the view";
        }
        return probe.answers() || probe.isPostponed()
                ? "it has caught up and is asking to be admitted; the members log their attempts to admit it"
                : "an fsync on its disk must complete within failureTimeout before it asks to be admitted";
    }

    /** Tells the others where this process stands, if it is time to; returns whether it was. */
    public boolean greet(Message.Status status) {
        if (context.now - statusAt < context.options.resendNanos()) {
            return false;
        }
        statusAt = context.now;
        context.broadcast(status);
        return true;
    }

    /** A learner that has nearly caught up, and whose disk answers, asks to be admitted; at once, if the members hear it. */
    private void askToJoin(ViewRecord decided) {
        bytesSinceJoinRequest = 0;
        boolean isNear = follower.isNear() || awaitsRestart.getAsBoolean() && hasLiveMember(decided);
        if (decided != null && !isNear) {
            links.lookWhileBehind(decided);
        }
        if (onlyFollows() || context.clones.isClone(context.self) || decided == null || !isNear || ViewRecord.isOutdated(decided)
                || context.lagReports.ownWish() == StandbyReason.STOPPING || context.lowDisk.stopsFollowing()) {
            return;
        }
        probe.tick();
        links.look(decided);
        if (probe.works()) {
            boolean ifNeeded = !probe.answers() || !links.areWhole() || isOnProbation(decided) || context.isWarmingUp; // rule P8
            // While a restart is staged this process must not follow, so it could never reach the members' horizon.
            Position applied = awaitsRestart.getAsBoolean() ? null : follower.applied();
            context.broadcast(new Message.JoinRequest(decided.viewId(), ifNeeded, applied));
        }
    }

    /** Who has given its feeder up must not write through it either, should it come back: what it has sent meanwhile is lost. */
    private void pauseIfChanged(long streamBefore) {
        if (follower.stream() != streamBefore || follower.feederId() == Peers.NOBODY) {
            forwards.pause();
        }
    }

    /**
     * Who only follows serves while it is as good as up to date; a feeder that is lost is missed only after a while. A standby has
     * more time to catch up, because falling behind is why it left the view. Anyone waits while the members install a view,
     * because they feed nobody and commit nothing meanwhile.
     */
    private boolean isCloseEnough(ViewRecord decided) {
        if (follower.isNear() && follower.knowsItsView(decided)) {
            nearAt = context.now;
        }
        installReportedAt = Math.max(installReportedAt, context.peers.installReportedAt(decided));
        boolean awaitsMembers = context.running.now() - installReportedAt < context.options.failureTimeoutNanos();
        boolean catchesUp = serves() && probation.reason() != null && follower.isFed();
        return context.now - nearAt < context.options.failureTimeoutNanos() || serves() && awaitsMembers
                || catchesUp && context.now - nearAt < context.options.slowTimeoutNanos();
    }

    public void onMessage(MemberId from, Message.ToFollower message, ViewRecord decided) {
        if (!follower.isFromFeeder(from, message.stream())) {
            return;
        }
        switch (message) {
            case Message.Feed feed -> {
                if (!awaitsRestart.getAsBoolean()) {
                    onFeed(feed, decided);
                }
            }
            case Message.Behind _ -> {
                if (!awaitsRestart.getAsBoolean()) {
                    onBehind(decided);
                }
            }
            case Message.Fenced fenced -> {
                if (follower.hasNoGap()) {
                    forwards.onFenced(from.serverId(), fenced.stream());
                }
            }
        }
    }

    private void onFeed(Message.Feed feed, ViewRecord decided) {
        long before = follower.stream();
        follower.onFeed(feed, decided == null ? 0 : decided.viewId(), deliver);
        pauseIfChanged(before);
        if (bytesSinceJoinRequest >= context.options.windowBytes()) {
            askToJoin(decided); // under heavy writes, the members' horizon would pass the last request before the next is due
        }
    }

    /** A feed has come that cannot be applied now. */
    public void skip(MemberId from, Message.Feed feed) {
        if (follower.isFromFeeder(from, feed.stream())) {
            follower.skip(feed);
        }
    }

    private void deliver(Slot slot) {
        bytesSinceJoinRequest += slot.payload().length + LogRange.ENTRY_BYTES;
        context.joinHorizon.delivered(slot); // so that it judges other joiners correctly as soon as it is a member
        context.out.add(new Effect.Deliver(slot, forwards.takeDelivered(slot)));
    }

    /** Whether this process is an observer or a guest. */
    public boolean onlyFollows() {
        return isObserver() || !context.electorate.isToVote(context.self.serverId());
    }

    /** Whether a feeder keeps this process up to date. */
    public boolean isUpToDate() {
        return follower.isNear();
    }

    /** A view's members have fsynced all earlier views. */
    public boolean isFlushedByMembers(Position position) {
        return follower.applied().viewId() > position.viewId() || follower.flushed().compareTo(position) >= 0;
    }

    public boolean isVoterFarBehind() {
        return follower.feederId() != Peers.NOBODY && !follower.isNear() && !onlyFollows();
    }

    public int feederId() {
        return follower.feederId();
    }

    /** The newest view that the feeder has sent, or null. */
    public ViewRecord newestView() {
        return follower.newestView();
    }

    private void onBehind(ViewRecord decided) {
        nearAt = Long.MIN_VALUE / 2;
        become(new Role.CatchingUp(true), decided);
        hasServed = false;
        forwards.forget();
        follower.onBehind();
    }

    /** A view begins at this process. */
    public void end() {
        follower.stopFetching();
    }

    public void onFetchFailed(long stream) {
        follower.onFetchFailed(stream);
    }

    /**
     * With nobody live: the first in order of server ids among those heard begins, the others after it, each a while later.
     * Enough voters must be there for it to lead anywhere, and none that knows a newer view. Who comes a moment later is waited
     * for, so that the view is not changed at once for him; once everybody is there is nobody to wait for.
     */
    private boolean mayCoordinate(long decidedViewId, boolean blank) {
        List<MemberId> others = context.peers.outsiders();
        int around = others.size() + 1;
        int needed = decidedViewId == 0 ? context.options.bootstrapExpect() : context.electorate.majority();
        boolean mayFound = decidedViewId == 0 && blank && context.peers.allBlank();
        if (!context.electorate.counts(context.self.serverId()) || around < needed || context.clones.isClone(context.self)
                || context.peers.newestDecided() > decidedViewId || decidedViewId == 0 && !mayFound) {
            attemptAt = Math.max(attemptAt, context.running.now() + 2 * context.options.resendNanos());
            gathering = true;
            return false;
        }
        if (gathering && around == context.electorate.countedIds().size()) {
            gathering = false;
            attemptAt = context.running.now();
        }
        long before = others.stream().filter(member -> member.serverId() < context.self.serverId()).count();
        return context.running.now() >= attemptAt + (before - 1) * context.options.patienceNanos() + backOff.nanos();
    }
}
