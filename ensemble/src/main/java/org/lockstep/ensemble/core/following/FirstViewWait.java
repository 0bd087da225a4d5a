package org.lockstep.ensemble.core.following;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.context.Context;

/** Tells the operator what a blank voter needs for the first view of a new ensemble. */
@NullMarked
final class FirstViewWait {
    private final Context context;

    FirstViewWait(Context context) {
        this.context = context;
    }

    boolean lacksVoters() {
        return context.peers.outsiders().size() + 1 < context.options.bootstrapExpect();
    }

    String reason() {
        List<Integer> present =
                context.peers.outsiders().stream().map(MemberId::serverId).toList();
        List<Integer> missing = context.electorate.voterIds().stream()
                .filter(serverId -> serverId != context.self.serverId() && !present.contains(serverId))
                .toList();
        if (present.isEmpty()) {
            // As far as it knows, it may as well have a new disk in an ensemble that is running.
            return "it has not reached servers " + missing + ". If they have data, it copies theirs. If the ensemble"
                    + " is new, it needs bootstrap.expect=" + context.options.bootstrapExpect()
                    + " voters: start them now (in Kubernetes, with podManagementPolicy: Parallel)";
        }
        int expected = context.options.bootstrapExpect();
        int majority = context.electorate.majority();
        return "a new ensemble starts once bootstrap.expect=" + expected + " voters are connected, and servers "
                + missing
                + " are missing"
                + (expected > majority
                        ? ". If the missing servers have no data, you can set bootstrap.expect=" + majority
                                + " on every server"
                        : "");
    }
}
