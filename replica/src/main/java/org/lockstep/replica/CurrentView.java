package org.lockstep.replica;

import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The view this server lives in, or follows, as far as it has begun here: what its beginning and its end mean. */
final class CurrentView {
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
    private final LostWrites lostWrites;
    private final LogSide log;
    private final FreshReads freshReads;
    private final long zxidsPerView;
    private ViewListener listener = NOBODY;
    private ViewRecord record;
    private int rank;
    private boolean changing;
    private int unkept;
    private EnsembleView followed;
    private boolean servesOutside;

    /** @param zxidsPerView requests ordered in one view before it gives way to the next */
    CurrentView(StateMachine state, Applier applier, Barriers barriers, LostWrites lostWrites, LogSide log,
            FreshReads freshReads, long zxidsPerView) {
        this.state = state;
        this.applier = applier;
        this.barriers = barriers;
        this.lostWrites = lostWrites;
        this.log = log;
        this.freshReads = freshReads;
        this.zxidsPerView = zxidsPerView;
    }

    void setListener(ViewListener told) {
        listener = told;
    }

    /** The view that this process is a live member of; null without one. */
    ViewRecord record() {
        return record;
    }

    /** This member's rank; says nothing without a view. */
    int rank() {
        return rank;
    }

    /** Whether this process is the only member. */
    boolean isAlone() {
        return record != null && record.members().size() == 1;
    }

    /** The end of everything that belongs to the views up to {@code viewId}. */
    static Position endOf(long viewId) {
        return new Position(viewId, Long.MAX_VALUE, 0);
    }

    /** Whether this voter serves clients from outside the view. */
    boolean servesOutside() {
        return servesOutside;
    }

    /** This member is not in {@code next}, and keeps its clients. */
    void standBy(ViewRecord next, MemberId self) {
        record = null;
        changing = false;
        servesOutside = true;
        freshReads.servesOutside(true);
        standsIn(next, self, false);
    }

    /** A view is to begin here from the disk at feature level 1, where members may order again what this server has forwarded. */
    void endServingOutside() {
        if (servesOutside) {
            serveOutside(false);
            barriers.drop();
        }
    }

    /** A view begins with {@code self} as a member; its base is applied. */
    void begin(ViewRecord next, MemberId self) {
        barriers.release(endOf(next.viewId() - 1));
        applier.view(next);
        record = next;
        rank = next.rankOf(self);
        if (servesOutside) {
            servesOutside = false;
            freshReads.servesOutside(false);
        }
        freshReads.viewBegan(next);
        changing = false;
        LOG.info("View {} begins: servers {}, this is server {} of rank {}", next.viewId(),
                next.members().stream().map(MemberId::serverId).toList(), self.serverId(), rank);
        listener.viewBegan(new EnsembleView(next.viewId(), self, next.members()));
    }

    /**
     * Until the log has it the state on the medium must not pass the view that it was found with: only from before that a restart would
     * find it out again.
     */
    void keepLostWrites() {
        if (lostWrites.takeChange()) {
            byte[] lost = lostWrites.encode();
            unkept++;
            log.execute(held -> held.putRecord(LostWrites.RECORD, lost), () -> unkept--);
        }
    }

    /** Whether the log has not got all that was found to be lost. */
    boolean hasUnkeptLosses() {
        return unkept > 0;
    }

    /** A view begins in what a member feeds this process, which is not in it. */
    void follow(ViewRecord next, MemberId self, boolean observer) {
        applier.view(next);
        barriers.release(endOf(next.viewId() - 1));
        standsIn(next, self, observer);
    }

    /** What an observer has applied, or a voter that serves as one, stands in this view. */
    void standsIn(ViewRecord next, MemberId self, boolean observer) {
        // A view that ended before it began here may name this process.
        followed = new EnsembleView(next.viewId(), self, next.members().stream().filter(member -> !member.equals(self)).toList());
        if (observer || servesOutside) {
            listener.viewBegan(followed);
        }
    }

    /** This voter is kept out of the view, and serves clients as an observer does from now on, or does so no more. */
    private void serveOutside(boolean value) {
        if (value == servesOutside) {
            return;
        }
        servesOutside = value;
        freshReads.servesOutside(value);
        if (value) {
            LOG.info("This server serves clients from outside view {}: it is a guest or a standby", followed.viewId());
            listener.viewBegan(followed);
        } else {
            listener.excluded();
        }
    }

    /** This process hears too few of the others, or enough again. */
    void cutOff(boolean value, boolean observer) {
        if (record == null && !observer) {
            serveOutside(!value);
        } else {
            listener.cutOff(value);
        }
    }

    /** This process is out of it. */
    void leave() {
        record = null;
        freshReads.left();
        servesOutside = false;
        changing = false;
        listener.excluded();
    }

    /** Near the end of a view's zxids the next view is asked for, and what gathers goes there. */
    boolean zxidsAreUsedUp(int inFlight, EnsembleMember core) {
        if (record == null || (state.lastZxid() & COUNTER_MASK) + inFlight <= zxidsPerView) {
            return false;
        }
        if (!changing) {
            changing = true;
            LOG.info("The zxids of view {} are exhausted: requesting a new view", record.viewId());
            core.planViewChange();
        }
        return true;
    }
}
