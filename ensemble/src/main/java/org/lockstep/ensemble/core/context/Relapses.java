package org.lockstep.ensemble.core.context;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * How often each voter has recently dropped out of the view, and so how long it must be healthy before it returns.
 * Every departure and every return pauses all writes, whereas a standby costs the others nothing.
 *
 * <p>The members keep this record for each other, so a crash does not clear it. It never keeps out a voter that the
 * view needs.
 */
@NullMarked
public final class Relapses {
    /** After a relapse the doubling period is this many times as long: 2 failure timeouts, then 64, 128 and so on. */
    private static final int RELAPSE_FACTOR = 16;

    /** That factor ends this long after the departure, so that rare pauses do not keep a voter out for ever. */
    private static final int RELAPSE_TIMEOUTS_MAX = 512;

    private static final int DEPARTURES_MAX = 7;

    /** This many failure timeouts as a member cancel one departure. */
    private static final int FORGIVEN_AFTER_TIMEOUTS = 64;

    /** A process that has just joined is often slow for a while. */
    private static final int WARM_UP_TIMEOUTS = 10;

    /** Harm that adds up faster than this comes from one stall, or from a longer round trip that is not known yet. */
    private static final long SUDDEN_NANOS = 1_500_000_000;

    private final Context context;
    private final Map<Integer, Departures> voters = new TreeMap<>();
    private long viewId;
    private long viewSince;

    /** The two kinds count separately, because a process that is slow right after a crash has not relapsed. */
    private static final class Departures {
        int exits;
        int demotions;
        int diskAlarms;
        long leftAt;
        long outsideAt;
        long sickAt;

        int count() {
            return Math.max(exits, demotions);
        }
    }

    Relapses(Context context) {
        this.context = context;
    }

    /** This member lives on from {@code previous} into {@code next}. */
    public void viewChanged(ViewRecord previous, ViewRecord next) {
        for (MemberId member : previous.members()) {
            int serverId = member.serverId();
            if (next.memberOn(serverId) == null) {
                context.lagMeter.left(serverId);
                StandbyReason wish = context.lagReports.of(serverId, serverId);
                if (wish != StandbyReason.STOPPING && wish != StandbyReason.PINNED) {
                    droppedOut(member);
                    if (isChronic(member, previous)) {
                        droppedOut(member);
                    }
                }
            }
        }
        voters.keySet().removeIf(serverId -> !context.electorate.isToVote(serverId));
    }

    /** Delays that have added up over time are a relapse already. A quick return would only repeat them all. */
    private boolean isChronic(MemberId member, ViewRecord view) {
        return !hasRelapsed(member.serverId())
                && context.lagMeter.harmAgeOf(member.serverId()) > SUDDEN_NANOS
                && context.now - viewSince > timeouts(WARM_UP_TIMEOUTS)
                && context.peers.isReachable(member)
                && context.lagReports.isReported(member.serverId(), StandbyReason.BUSY, view);
    }

    /** That process, which may be this one, has left the view unplanned, or has spoiled its admission. */
    public void droppedOut(MemberId process) {
        Departures departures = recordOf(process.serverId());
        if (context.peers.isReachable(process)) {
            departures.demotions = Math.min(DEPARTURES_MAX, departures.demotions + 1);
        } else {
            departures.exits = Math.min(DEPARTURES_MAX, departures.exits + 1);
        }
        departures.outsideAt = context.now;
        departures.sickAt = context.now;
        departures.leftAt = context.now;
    }

    /** This member ends the view because of that voter's disk. If the disk is only slow, the voter may stay. */
    public void diskSeemsHung(int serverId) {
        Departures departures = recordOf(serverId);
        departures.diskAlarms = Math.min(DEPARTURES_MAX, departures.diskAlarms + 1);
        departures.outsideAt = context.now;
    }

    /** How much longer that voter's disk may take after such alarms, or a slow one would end view after view. */
    public long extraDiskNanos(int serverId) {
        Departures departures = voters.get(serverId);
        return departures == null ? 0 : timeouts((1 << departures.diskAlarms) - 1);
    }

    /** Takes over the count of this server's previous incarnation. */
    public void inherit(int demotions) {
        recordOf(context.self.serverId()).demotions = demotions;
    }

    private Departures recordOf(int serverId) {
        return voters.computeIfAbsent(serverId, id -> new Departures());
    }

    /** A planned stop clears the record, because an operator may have fixed the cause. */
    void stops(int serverId) {
        voters.remove(serverId);
    }

    /** @param view the one that this process is a member of, if any */
    public void tick(@Nullable ViewRecord view) {
        if (view != null && view.viewId() != viewId) {
            viewId = view.viewId();
            viewSince = context.now;
        }
        for (Map.Entry<Integer, Departures> entry : voters.entrySet()) {
            int serverId = entry.getKey();
            Departures departures = entry.getValue();
            if (view == null || view.memberOn(serverId) == null) {
                departures.outsideAt = context.now;
                if (view != null && (!context.peers.hears(serverId) || context.lagMeter.isStalled(serverId, view))) {
                    departures.sickAt = context.now;
                }
            } else if (context.now - departures.outsideAt >= timeouts(FORGIVEN_AFTER_TIMEOUTS)) {
                departures.outsideAt = context.now;
                departures.diskAlarms = Math.max(0, departures.diskAlarms - 1);
                departures.exits = Math.max(0, departures.exits - 1);
                departures.demotions = Math.max(0, departures.demotions - 1);
            }
        }
    }

    /** How often that voter has recently dropped out in the same way. */
    public int countOf(int serverId) {
        Departures departures = voters.get(serverId);
        return departures == null ? 0 : departures.count();
    }

    boolean hasRelapsed(int serverId) {
        return countOf(serverId) > 1;
    }

    /** How long that voter must at least be healthy before it returns. */
    public long periodOf(int serverId) {
        return timeouts(1 << Math.max(1, countOf(serverId)));
    }

    /**
     * Whether this member wants that voter to stay outside {@code view}. A long wait gains nothing while the members
     * are slow too, and they can demote one of their own only after a standby has returned.
     */
    public boolean keepsOut(int serverId, ViewRecord view) {
        if (!hasRelapsed(serverId)) {
            return false;
        }
        Departures departures = recordOf(serverId);
        boolean isRecent = context.now - departures.leftAt < timeouts(RELAPSE_TIMEOUTS_MAX);
        int factor = isRecent && !context.lagMeter.isSlowWithout(serverId, view) ? RELAPSE_FACTOR : 1;
        return context.now - departures.sickAt < factor * periodOf(serverId);
    }

    private long timeouts(int count) {
        return count * context.options.failureTimeoutNanos();
    }
}
