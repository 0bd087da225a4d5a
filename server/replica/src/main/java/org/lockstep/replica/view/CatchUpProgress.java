package org.lockstep.replica.view;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Role;
import org.lockstep.replica.catchup.CatchUpReports;

/**
 * Knows whether a server that is catching up gets anywhere. A copy of the state counts only where it gets further than
 * the earlier attempts, and a role that comes and goes does not restart the count. On the main event loop.
 */
@NullMarked
public final class CatchUpProgress {
    private static final long PATIENCE_MILLIS = 15_000;

    private long furthestCopyBytes;
    private long stuckMillis;

    /** A slot has been applied. */
    public void onApplied() {
        furthestCopyBytes = 0;
        stuckMillis = 0;
    }

    /** To be called every {@link CatchUpReports#INTERVAL_MILLIS}, with how far the latest copy has come. */
    public void tick(Role role, long copyBytes) {
        if (role.servesClients() || copyBytes > furthestCopyBytes) {
            furthestCopyBytes = copyBytes;
            stuckMillis = 0;
        } else if (role instanceof Role.CatchingUp) {
            stuckMillis += CatchUpReports.INTERVAL_MILLIS;
        }
    }

    /** The report of a server in that role. */
    public RoleReport report(Role role, String cause) {
        if (!(role instanceof Role.CatchingUp) || stuckMillis < PATIENCE_MILLIS) {
            return new RoleReport(role.label(), cause, role.nextStep(), role.servesClients());
        }
        return new RoleReport(
                role.label(),
                "it has made no progress for " + stuckMillis / 1000 + " s; " + cause,
                "Read the warnings in its log. On its host, lockstep doctor tests its disk and its connections.",
                false);
    }
}
