package org.lockstep.ensemble.core.election;

import static org.lockstep.ensemble.core.context.Obstacles.servers;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.election.RestartReports.Candidate;
import org.lockstep.ensemble.core.election.RestartReports.Cut;

/** Decides what a full-cluster restart continues from, given the promises so far, or why it must wait. */
@NullMarked
final class RestartChoice {
    private static final String RECOVER = "stop all servers and run zkServer.sh recover on ";
    private static final String MANUAL = " (docs/tasks/recovery.md)";

    private final Context context;
    private final ViewRecord previous;
    private final RestartReports reports;

    sealed interface Outcome {}

    /** @param isHeld whether the source has the whole base in its log; if not, it must first fetch or stage it */
    record Restart(Base base, boolean isHeld) implements Outcome {}

    /** @param reason for operators, with the remedy */
    record Wait(String reason) implements Outcome {}

    RestartChoice(Context context, ViewRecord previous, List<Candidate> candidates) {
        this.context = context;
        this.previous = previous;
        reports = new RestartReports(previous, candidates);
    }

    Outcome choose(boolean graceIsOver) {
        for (Voter voter : previous.voters()) {
            if (context.histories.isFarAhead(voter.serverId(), previous.viewId())) {
                return new Wait("server " + voter.serverId() + " is too far ahead to tell whether this data fits its"
                        + " own. To give up its writes, stop it until the others serve. To keep them, " + RECOVER
                        + "server " + voter.serverId() + MANUAL + ". Stop that server last");
            }
        }
        // Logs that look whole may have lost their ends, or be old copies. Only a missing disk can show that, and it
        // need not be a member's: a standby follows the log, and may have joined a view that the copies do not know.
        boolean awaitsDisks =
                !graceIsOver && (!allMembersReported() || !missingIds().isEmpty());
        if (reports.coverAll()) {
            if (awaitsDisks) {
                return waitForGrace();
            }
            return awaitsOwnProgress()
                    ? new Wait("the promise of server " + context.self.serverId() + " has not reached its disk")
                    : keepAll();
        }
        Cut cut = reports.furthestCut();
        if (cut == null) {
            return withTooFewLogs();
        }
        Trim end = Trim.upTo(cut.order(), previous.members().size());
        Base base =
                new Base(ViewRecord.Origin.RESTART_CUT, cut.source(), previous.viewId(), end, Lineage.Loss.UNSYNCED);
        return awaitsDisks ? waitForGrace() : new Restart(base, !cut.fromCopy());
    }

    private Wait waitForGrace() {
        return new Wait(
                "the restart waits up to restartGrace for " + servers(missingIds()) + ", which may have more writes");
    }

    /** Whether this is a voter outside the view whose promise is missing. That promise may prove a disk outdated. */
    private boolean awaitsOwnProgress() {
        return previous.memberOf(context.self) == null
                && previous.mayVote(context.self)
                && !hasReported(context.self.serverId());
    }

    /** The logs claim to have every write. A voter that has more disproves that, and a missing one may too. */
    private Outcome keepAll() {
        Trim end = reports.furthest();
        List<MemberId> ahead = reports.aheadOf(end).map(Candidate::member).toList();
        for (MemberId voter : ahead) {
            if (!allMembersReported() || previous.memberOf(voter) == null) {
                return restoreIfAllReported("server " + voter.serverId() + " has applied writes that are missing from"
                        + " the members' logs, so a disk is outdated or has lost data");
            }
        }
        if (!ahead.isEmpty()) {
            return restore("the members' logs have lost writes");
        }
        Candidate source = reports.nearestSource(end);
        // The source must fetch what it lacks before anything is proposed, or those slots would count as empty.
        boolean holdsAll = source.report().last().equals(end);
        return new Restart(
                new Base(ViewRecord.Origin.RESTART, source.member(), previous.viewId(), end, Lineage.Loss.NONE),
                holdsAll);
    }

    private Outcome withTooFewLogs() {
        List<Integer> outdated = reports.outdatedIds();
        if (!outdated.isEmpty()) {
            return restoreIfAllReported(
                    "the data of " + servers(outdated) + " is an outdated copy, from before view " + previous.viewId());
        }
        String problem = "too few disks have an intact log of view " + previous.viewId();
        return missingIds().isEmpty() ? waitForRecovery(problem) : waitForVoters(problem);
    }

    /** Once every voter has reported, nothing better exists anywhere. */
    private Outcome restoreIfAllReported(String problem) {
        return missingIds().isEmpty() ? restore(problem) : waitForVoters(problem);
    }

    private Outcome restore(String problem) {
        Base newest = NewestDisk.among(reports.candidates(), previous);
        if (newest == null || newest.viewId() > previous.viewId()) {
            return waitForRecovery(problem);
        }
        List<Integer> inDoubt = NewestDisk.inDoubtAbout(newest, reports.candidates(), previous);
        return inDoubt.isEmpty()
                ? new Restart(newest, false)
                : waitForRecovery(problem + ", and no disk shows whether the data of " + servers(inDoubt)
                        + " fits the newest log");
    }

    private Wait waitForVoters(String problem) {
        List<Integer> replaced = Stream.concat(context.peers.outsiders().stream(), Stream.of(context.self))
                .filter(process -> !previous.mayVote(process))
                .map(MemberId::serverId)
                .sorted()
                .toList();
        String otherDisks = replaced.isEmpty()
                ? ""
                : ". The disk of " + servers(replaced)
                        + " has no vote: it is empty, or was replaced between the copies";
        return new Wait(problem + otherDisks + ". Start " + servers(missingIds())
                + " on the original data or a copy of it." + " If that is gone, " + RECOVER + newestServer() + MANUAL);
    }

    private Wait waitForRecovery(String problem) {
        return new Wait(problem + ". To continue with what is left, " + RECOVER + newestServer() + MANUAL);
    }

    /** Of a damaged log, recover can salvage more than its disk reports. */
    private String newestServer() {
        Base newest = NewestDisk.among(reports.candidates(), previous);
        boolean isKnown = reports.candidates().stream()
                .allMatch(voter -> voter.report().holdsBase() || voter.extent().installedViewId() < previous.viewId());
        return newest != null && isKnown
                ? "server " + newest.source().serverId()
                : "the one whose --dry-run shows the highest zxid";
    }

    /** A voter of another history will never report, and has nothing that this one could use. */
    private List<Integer> missingIds() {
        return previous.voters().stream()
                .filter(Voter::hasDisk)
                .map(Voter::serverId)
                .filter(serverId -> !hasReported(serverId) && !context.histories.conflictsWith(serverId))
                .toList();
    }

    private boolean allMembersReported() {
        return previous.members().stream().allMatch(member -> hasReported(member.serverId()));
    }

    private boolean hasReported(int serverId) {
        return reports.candidates().stream().anyMatch(voter -> voter.member().serverId() == serverId);
    }
}
