package org.lockstep.replica.view;

import java.util.List;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.barriers.Barriers;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.state.machine.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The view this server lives in, or follows, as far as it has begun here: what its beginning and its end mean. */
public final class CurrentView {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentView.class);
    private static final long COUNTER_MASK = 0xffff_ffffL;
    private static final ViewListener NOBODY = new ViewListener() {
        @Override
        public void viewBegan(EnsembleView view) {}

        @Override
        public void cutOff(boolean value) {}

        @Override
        public void excluded() {}
    };

    private final StateMachine state;
    private final Applier applier;
    private final Barriers barriers;
    private final FreshReads freshReads;
    private final ReplicaSettings settings;
    private final AppliedRole role = new AppliedRole();
    private final long zxidsPerView;
    private ViewListener listener = NOBODY;
    private ViewRecord latest;
    private int rank;
    private boolean changing;
    /** Whether the listener has been told of a view since it last had to drop its clients. */
    private boolean hasClients;

    /** @param zxidsPerView requests ordered in one view before it gives way to the next */
    public CurrentView(StateMachine state, Applier applier, Barriers barriers, FreshReads freshReads, ReplicaSettings settings,
            long zxidsPerView) {
        this.state = state;
        this.applier = applier;
        this.barriers = barriers;
        this.freshReads = freshReads;
        this.settings = settings;
        this.zxidsPerView = zxidsPerView;
    }

    public void setListener(ViewListener told) {
        listener = told;
    }

    /** The role as far as it is applied, which is the one that clients see. */
    public Role role() {
        return role.get();
    }

    /** Why the role last changed. */
    public String roleCause() {
        return role.cause();
    }

    /** A new incarnation begins. */
    public void reset(EnsembleMember core, ViewRecord decided) {
        role.reset();
        settings.setCore(core);
        settings.enter(decided);
    }

    /** The view that this process is a live member of; null without one. */
    public ViewRecord record() {
        return role.get().isInView() ? latest : null;
    }

    /** The view that this process is a member of, or has followed last; null before the first. */
    public ViewRecord latest() {
        return latest;
    }

    /** This member's rank; says nothing without a view. */
    public int rank() {
        return rank;
    }

    /** Whether this process is the only member. */
    public boolean isAlone() {
        return record() != null && latest.members().size() == 1;
    }

    /** The end of everything that belongs to the views up to {@code viewId}. */
    public static Position endOf(long viewId) {
        return new Position(viewId, Long.MAX_VALUE, 0);
    }

    /**
     * A view begins with {@code self} as a member; its base is applied. A process that joins changes its role next.
     *
     * @param pauseMillis for how long no write had committed; 0 if that is unknown
     */
    public void begin(ViewRecord next, MemberId self, long pauseMillis) {
        List<Integer> serverIds = serverIds(next);
        List<Integer> lostIds = record() == null ? List.of() : serverIds(latest).stream().filter(id -> !serverIds.contains(id)).toList();
        settings.enter(next);
        barriers.release(endOf(next.viewId() - 1));
        applier.view(next);
        latest = next;
        rank = next.rankOf(self);
        freshReads.viewBegan(next);
        changing = false;
        Events.info(LOG, EventTag.VIEW.withKey(next.viewId()).withPause(pauseMillis).withLostServers(lostIds),
                "View {} begins: servers {}, this is server {} of rank {}, because {}{}", next.viewId(), serverIds, self.serverId(), rank,
                role.cause(), pauseMillis == 0 ? "" : ". Writes paused for about " + pauseMillis + " ms");
        if (role.get().isInView()) {
            announce(self);
        }
    }

    private static List<Integer> serverIds(ViewRecord view) {
        return view.members().stream().map(MemberId::serverId).toList();
    }

    /** A view begins in what a member feeds this process, which is not in it. */
    public void follow(ViewRecord next, MemberId self) {
        settings.enter(next);
        applier.view(next);
        barriers.release(endOf(next.viewId() - 1));
        standsIn(next, self);
    }

    /** What this process has applied from outside stands in this view. */
    public void standsIn(ViewRecord next, MemberId self) {
        settings.enter(next);
        latest = next;
        if (role.get().servesClients()) {
            announce(self);
        }
    }

    /** Applies a change of role other than an exclusion, and tells the listener what it means for the clients. */
    public void changeRole(Effect.RoleChanged change, MemberId self) {
        role.apply(change);
        Role now = change.role();
        freshReads.roleChanged(now);
        if (now.losesClients()) {
            dismissClients();
            return;
        }
        boolean togglesService = now.servesClients() != change.previous().servesClients();
        boolean hadClients = hasClients;
        if (change.leavesView()) {
            latest = change.decided();
        }
        if (change.leavesView() || change.joinsView() || togglesService && now.servesClients() && !now.isInView()) {
            announce(self);
        }
        if (togglesService && hadClients) {
            listener.cutOff(!now.servesClients());
        }
    }

    /** Whether clients are served, or held while this server is cut off. */
    public boolean hasClients() {
        return hasClients;
    }

    /** The clients must go, although this incarnation goes on. */
    private void dismissClients() {
        if (hasClients) {
            dropClients();
        }
    }

    private void announce(MemberId self) {
        hasClients = true;
        // A view that ended before it began here may name this process.
        List<MemberId> members = role.get().isInView() ? latest.members()
                : latest.members().stream().filter(member -> !member.equals(self)).toList();
        listener.viewBegan(new EnsembleView(latest.viewId(), self, members));
    }

    /** This incarnation is over. */
    public void leave(Role.Excluded excluded, String cause) {
        role.end(excluded, cause);
        dropClients();
    }

    /** The replica is about to be reopened, which is no exclusion. */
    public void reinitialize(String cause) {
        role.reinitialize(cause);
        dropClients();
    }

    /** The replica has failed. */
    public void abandon() {
        role.abandon();
        dropClients();
    }

    private void dropClients() {
        hasClients = false;
        freshReads.left();
        listener.excluded();
    }

    /** Near the end of a view's zxids the next view is asked for, and what gathers goes there. */
    public boolean zxidsAreUsedUp(int inFlight, EnsembleMember core) {
        if (record() == null || (state.lastZxid() & COUNTER_MASK) + inFlight <= zxidsPerView) {
            return false;
        }
        if (!changing) {
            changing = true;
            LOG.info("The zxids of view {} are exhausted: requesting a new view", latest.viewId());
            core.handle(new Input.PlanViewChange());
        }
        return true;
    }
}
