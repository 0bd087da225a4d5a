package org.lockstep.ensemble.core.context;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Who should be standby, according to each server. A member reports the voters that lag; any voter may report itself.
 * A report is repeated with each heartbeat, and holds until it is replaced or its sender falls silent.
 */
@NullMarked
public final class LagReports {
    private static final Message.Lag NOBODY = new Message.Lag(Map.of());

    private final Context context;
    private Message.Lag own = NOBODY;
    private long sentAt;
    private boolean stopping;
    private @Nullable StandbyReason complaint;
    private long complainedAt;

    LagReports(Context context) {
        this.context = context;
    }

    /** This server is shutting down. */
    public void stop() {
        stopping = true;
    }

    /** Why this server wants to be outside the view; null if it does not. */
    public @Nullable StandbyReason ownWish() {
        if (stopping) {
            return StandbyReason.STOPPING;
        }
        if (context.lowDisk.leavesView()) {
            return StandbyReason.LOW_DISK;
        }
        return context.options.lag().pinned() ? StandbyReason.PINNED : null;
    }

    /** Replaces this server's report. To be called with every tick. */
    public void publish(Map<Integer, StandbyReason> reasons) {
        boolean changed = !reasons.equals(own.reasons());
        if (changed || !reasons.isEmpty() && context.now - sentAt >= context.options.heartbeatNanos()) {
            own = changed ? new Message.Lag(reasons) : own;
            sentAt = context.now;
            context.broadcast(own);
        }
    }

    /** Whether this server neither reports anybody nor wants to leave. */
    public boolean isQuiet() {
        return own.reasons().isEmpty() && ownWish() == null;
    }

    public void onReport(int serverId, Message.Lag report) {
        Peers.Peer peer = context.peers.of(serverId);
        peer.lag = report;
        peer.lagAt = context.now;
        if (isStopping(serverId)) {
            context.penalties.stops(serverId);
        }
        StandbyReason reason = report.reasons().get(context.self.serverId());
        if (reason != null && reason != StandbyReason.RELAPSED) {
            complaint = reason;
            complainedAt = context.now;
        }
    }

    /** What {@code reporterId} says about {@code serverId}; null for nothing. */
    public @Nullable StandbyReason of(int reporterId, int serverId) {
        if (reporterId == context.self.serverId()) {
            return own.reasons().get(serverId);
        }
        Peers.Peer peer = context.peers.of(reporterId);
        return peer != null && peer.lag != null && isFresh(peer.lagAt)
                ? peer.lag.reasons().get(serverId)
                : null;
    }

    /** Whether any other member of {@code view} reports that server for this reason. */
    public boolean isReported(int serverId, StandbyReason reason, ViewRecord view) {
        for (MemberId reporter : view.members()) {
            if (reporter.serverId() != serverId && of(reporter.serverId(), serverId) == reason) {
                return true;
            }
        }
        return false;
    }

    /** Rule P3: whether this member reports that standby. Behind a queue, the standby itself learns of it too late. */
    boolean keepsOut(int serverId) {
        return own.reasons().containsKey(serverId) && of(serverId, serverId) != null;
    }

    /** Whether that server says that it is shutting down. */
    public boolean isStopping(int serverId) {
        return of(serverId, serverId) == StandbyReason.STOPPING;
    }

    /**
     * How many spares would be better members than one that has this wish. A stopping member takes any.
     */
    public int successorsFor(@Nullable StandbyReason wish) {
        if (wish == StandbyReason.LOW_DISK) {
            return (int)
                    context.peers.spares().stream().filter(this::isReliable).count();
        }
        return wish == StandbyReason.STOPPING ? context.peers.spares().size() : 0;
    }

    private boolean isReliable(MemberId spare) {
        StandbyReason reason = of(spare.serverId(), spare.serverId());
        return StandbyReason.allowsSpare(reason) && !context.penalties.hasFailedToJoin(spare.serverId());
    }

    private boolean isFresh(long at) {
        return context.now - at < context.options.failureTimeoutNanos();
    }

    /** The latest complaint that this server lags, if it is recent; each is returned once. */
    public @Nullable StandbyReason takeComplaint() {
        StandbyReason taken = isFresh(complainedAt) ? complaint : null;
        complaint = null;
        return taken;
    }

    /** The voters that report themselves as standby, including this one. */
    public SortedMap<Integer, StandbyReason> standbys(boolean selfIsOutside) {
        SortedMap<Integer, StandbyReason> found = new TreeMap<>();
        for (int serverId : context.electorate.voterIds()) {
            StandbyReason reason = of(serverId, serverId);
            boolean isOutside =
                    serverId == context.self.serverId() ? selfIsOutside : context.peers.liveViewOf(serverId) == 0;
            if (reason != null && isOutside) {
                found.put(serverId, reason);
            }
        }
        return found;
    }
}
