package org.lockstep.replica;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.FlushWatch;

/** What tools and probes can ask a replica. It changes nothing. On the main event loop. */
@NullMarked
public final class ReplicaStatus {
    private final ReplicaParts parts;

    ReplicaStatus(ReplicaParts parts) {
        this.parts = parts;
    }

    /** The role as far as it is applied, which is the one that clients see. */
    public Role role() {
        return parts.role.get();
    }

    /** The role, its cause and the next step, as every tool shows them. */
    public RoleReport report() {
        Role role = role();
        String stall = parts.stall.cause();
        if (stall != null) {
            return new RoleReport(role.label(), WriteStall.describe(stall), parts.stall.nextStep(), false);
        }
        if (role.servesClients() && role.isInView() || role instanceof Role.Observer) {
            return new RoleReport(role.label(), "", "", true);
        }
        // The core's cause is more recent. But there may be no core yet, or it may have moved on to another role.
        boolean coreKnows =
                !role.equals(Role.STARTING) && role.equals(parts.core().status().role());
        String cause = coreKnows ? parts.core().cause() : parts.role.cause();
        return new RoleReport(role.label(), cause, role.nextStep(), role.servesClients());
    }

    /** The view that this server is a member of, as far as it has begun here. */
    public @Nullable ViewRecord view() {
        return parts.view.record();
    }

    /** The view that this server is a member of, or last followed. Never null while its role serves clients. */
    public @Nullable ViewRecord followedView() {
        return parts.view.latest();
    }

    /** The newest view that is known to be decided, whether or not this server is in it. */
    public @Nullable ViewRecord decided() {
        return parts.core().status().decided();
    }

    /** The log position of the state. */
    public Position applied() {
        return parts.applier.applied();
    }

    /** What this server knows of the others. */
    public Standing standing() {
        return parts.core().standing();
    }

    /** Whether that server was heard from recently; always true for this one. */
    public boolean hears(int serverId) {
        return standing().contacts().heard().contains(serverId);
    }

    /** This server's requests that are submitted and not yet applied. */
    public int outstandingCount() {
        return parts.own.outstandingCount();
    }

    /** Whether other servers' requests come one at a time, so that a client waits for this server with each. */
    public boolean hasLoneRequests() {
        return parts.lone.areComing(parts.loop.nanoTime());
    }

    /** The acknowledged writes that a power loss of all servers could lose now. */
    public Exposure exposure() {
        return parts.barriers.exposure();
    }

    public ReplicaStats stats() {
        return parts.metrics.stats;
    }

    /** May be used from any thread. */
    public FlushWatch flushWatch() {
        return parts.flushWatch;
    }
}
