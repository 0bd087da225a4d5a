package org.lockstep.ensemble.core.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.health.Verdict;

/** Explains a view change from the two views, and from what this server has seen of the members that left. */
@NullMarked
final class ViewChangeCause {
    private final Context context;
    private final Function<MemberId, Verdict> verdicts;
    /** The last process that was seen to exit, by server id. */
    private final Map<Integer, MemberId> exited = new HashMap<>();

    ViewChangeCause(Context context, Function<MemberId, Verdict> verdicts) {
        this.context = context;
        this.verdicts = verdicts;
    }

    void exited(MemberId process) {
        if (context.electorate.isVoter(process.serverId())) {
            exited.put(process.serverId(), process);
        }
    }

    /** Why {@code next} was needed, as a clause. {@code known} is the newest view that this server knew before. */
    String explain(@Nullable ViewRecord known, ViewRecord next) {
        if (next.isRestore()) {
            return "the disks were restored from older copies";
        }
        return switch (next.origin()) {
            case BOOTSTRAP -> "the ensemble is new";
            case RESTART -> "every member of the previous view had stopped";
            case RESTART_CUT -> "every member of the previous view had stopped, and may have lost unsynced writes";
            case SURVIVORS ->
                known == null || known.viewId() != next.viewId() - 1
                        ? "the members changed while this server was away"
                        : differences(known, next);
        };
    }

    private String differences(ViewRecord previous, ViewRecord next) {
        List<String> causes = new ArrayList<>();
        for (MemberId member : previous.members()) {
            if (next.memberOn(member.serverId()) == null) {
                causes.add("server " + member.serverId() + " " + whyLeft(member, previous, next));
            }
        }
        for (MemberId member : next.members()) {
            if (previous.rankOf(member) < 0) {
                boolean restarted = previous.memberOn(member.serverId()) != null;
                causes.add("server " + member.serverId() + (restarted ? " restarted" : " joined"));
            }
        }
        if (!voterIds(previous).equals(voterIds(next))) {
            causes.add("the voters changed to " + voterIds(next));
        } else if (previous.rosterVersion() != next.rosterVersion()) {
            causes.add("the server list changed");
        }
        if (!Objects.equals(previous.settings(), next.settings())) {
            causes.add("the replicated settings changed");
        }
        return causes.isEmpty()
                ? "a member ended the previous view to admit a server or replace one, or because its zxids ran out"
                : String.join(", and ", causes);
    }

    private String whyLeft(MemberId member, ViewRecord previous, ViewRecord next) {
        if (!voterIds(next).contains(member.serverId())) {
            return "is no longer a voter";
        }
        if (member.serverId() == context.self.serverId() && !member.equals(context.self)) {
            return "was unavailable"; // only the earlier incarnation could have known why
        }
        StandbyReason own = context.lagReports.of(member.serverId(), member.serverId());
        if (own != null && own.isVoluntary()) {
            return "left (" + own.description() + ")";
        }
        if (member.equals(exited.get(member.serverId()))) {
            return "exited";
        }
        String failure = verdicts.apply(member).failure();
        if (failure != null) {
            return failure;
        }
        if (!context.peers.isReachable(member)) {
            return "stopped responding";
        }
        // A report of delays lingers for many seconds, so it explains a departure only if nothing else does.
        if (context.lagReports.isReported(member.serverId(), StandbyReason.STALLED, previous)) {
            return "left (" + StandbyReason.STALLED.description() + ")";
        }
        for (MemberId reporter : previous.members()) {
            StandbyReason reported = context.lagReports.of(reporter.serverId(), member.serverId());
            if (reported != null) {
                return "left (" + reported.description() + ")";
            }
        }
        return "was left out for a reason that this server did not observe";
    }

    private static List<Integer> voterIds(ViewRecord view) {
        return view.voters().stream().map(Voter::serverId).toList();
    }
}
