package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberStatus;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.barriers.Barriers;
import org.lockstep.replica.barriers.Exposure;
import org.lockstep.replica.disk.FlushWatch;
import org.lockstep.replica.intake.OwnBatches;
import org.lockstep.replica.stats.ReplicaStats;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.replica.view.Outages;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.replica.view.WriteStall;

/** What tools and probes can ask a replica. It changes nothing. On the main event loop. */
@NullMarked
public final class ReplicaStatus {
    private final CurrentIncarnation current;
    private final CurrentView view;
    private final WriteStall stall;
    private final Applier applier;
    private final OwnBatches own;
    private final SlotArrivals arrivals;
    private final Barriers barriers;
    private final ReplicaStats stats;
    private final FlushWatch flushWatch;

    ReplicaStatus(
            CurrentIncarnation current,
            CurrentView view,
            WriteStall stall,
            Applier applier,
            OwnBatches own,
            SlotArrivals arrivals,
            Barriers barriers,
            ReplicaStats stats,
            FlushWatch flushWatch) {
        this.current = current;
        this.view = view;
        this.stall = stall;
        this.applier = applier;
        this.own = own;
        this.arrivals = arrivals;
        this.barriers = barriers;
        this.stats = stats;
        this.flushWatch = flushWatch;
    }

    /** The role as far as it is applied, which is the one that clients see. */
    public Role role() {
        return view.role();
    }

    /** The role, its cause and the next step, as every tool shows them. */
    public RoleReport report() {
        Role role = role();
        RoleReport stalled = stall.report();
        if (stalled != null) {
            return stalled;
        }
        if (role.servesClients() && role.isInView() || role instanceof Role.Observer) {
            return new RoleReport(role.label(), "", "", true);
        }
        // The core's cause is more recent. But there may be no core yet, or it may have moved on to another role.
        boolean coreKnows = !role.equals(Role.STARTING)
                && role.equals(current.core().status().role());
        String cause = coreKnows ? current.core().cause() : view.roleCause();
        return current.catchUpProgress().report(role, cause);
    }

    /** The view that this server is a member of, as far as it has begun here. */
    public @Nullable ViewRecord view() {
        return view.record();
    }

    /** The view that this server is a member of, or last followed. Never null while its role serves clients. */
    public @Nullable ViewRecord followedView() {
        return view.latest();
    }

    /** The newest view that is known to be decided, whether or not this server is in it. */
    public @Nullable ViewRecord decided() {
        return current.core().status().decided();
    }

    /** Where the core stands, which can be ahead of what is applied. */
    public MemberStatus member() {
        return current.core().status();
    }

    /** The log position of the state. */
    public Position applied() {
        return applier.applied();
    }

    /** Whether the members have fsynced the log this far, which shows that their disks work. */
    public boolean isFsyncedByMembers(Position position) {
        return current.core().isFlushedByMembers(position);
    }

    /** What this server knows of the others. */
    public Standing standing() {
        return current.core().standing();
    }

    /** Whether that server was heard from recently; always true for this one. */
    public boolean hears(int serverId) {
        return standing().contacts().heard().contains(serverId);
    }

    /** This server's requests that are submitted and not yet applied. */
    public int outstandingCount() {
        return own.outstandingCount();
    }

    /** Whether other servers' requests come one at a time, so that a client waits for this server with each. */
    public boolean hasLoneRequests() {
        return arrivals.hasLoneRequests();
    }

    /** The acknowledged writes that a power loss of all servers could lose now. */
    public Exposure exposure() {
        return barriers.exposure();
    }

    public Outages outages() {
        return stall;
    }

    public ReplicaStats stats() {
        return stats;
    }

    /** May be used from any thread. */
    public FlushWatch flushWatch() {
        return flushWatch;
    }
}
