package org.lockstep.ensemble.core.following;

import static org.lockstep.ensemble.core.context.Obstacles.servers;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.ensemble.core.context.Context;

/** Sorts the voters by whether they could vote now, to tell an operator what is missing. The protocol never uses it. */
@NullMarked
public final class ReachableVoters {
    private final List<Integer> voters;
    private final int majority;
    private final boolean otherHistoryServes;
    private final List<Integer> unreachable = new ArrayList<>();
    private final List<Integer> withNewDisk = new ArrayList<>();
    private final List<Integer> withOtherHistory = new ArrayList<>();

    public ReachableVoters(Context context, @Nullable ViewRecord decided) {
        voters = context.electorate.countedIds();
        majority = context.electorate.majority();
        otherHistoryServes = context.peers.serverIds().stream().anyMatch(context.histories::servesOther);
        for (int serverId : voters) {
            if (context.histories.conflictsWith(serverId)) {
                withOtherHistory.add(serverId);
            } else if (!context.peers.hears(serverId)) {
                unreachable.add(serverId);
            } else if (decided != null && !hasListedDisk(context, decided, serverId)) {
                withNewDisk.add(serverId);
            }
        }
    }

    private static boolean hasListedDisk(Context context, ViewRecord decided, int serverId) {
        MemberId process = serverId == context.self.serverId() ? context.self : context.peers.of(serverId).member;
        return decided.listsDisk(serverId, process.diskId()) || decided.listsDisk(serverId, Voter.UNKNOWN_DISK);
    }

    WaitReason waitReason() {
        if (areMajority()) {
            return WaitReason.NO_VIEW;
        }
        if (otherHistoryServes) {
            return WaitReason.OTHER_HISTORY_SERVES;
        }
        return withOtherHistory.isEmpty() ? WaitReason.NO_MAJORITY : WaitReason.OTHER_HISTORY;
    }

    private boolean areMajority() {
        return voters.size() - unreachable.size() - withNewDisk.size() - withOtherHistory.size() >= majority;
    }

    /** Why this server has no usable view, as a clause. */
    public String explain() {
        List<String> problems = new ArrayList<>();
        if (!unreachable.isEmpty()) {
            problems.add(servers(unreachable) + " cannot be reached");
        }
        if (!withNewDisk.isEmpty()) {
            problems.add(servers(withNewDisk) + " came back with an empty disk, which has no vote");
        }
        if (!withOtherHistory.isEmpty()) {
            problems.add("the data of " + servers(withOtherHistory)
                    + " is from another history, because disks were restored or a server has missed "
                    + Lineage.HISTORIES_MAX + " restarts");
        }
        String missing = String.join(", and ", problems);
        if (areMajority()) {
            return "it reaches a majority of the voters " + voters + ", but no server that has a view"
                    + (missing.isEmpty() ? "" : "; " + missing);
        }
        return "writes need " + majority + " of the voters " + voters + ", but " + missing;
    }
}
