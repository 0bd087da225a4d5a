package org.lockstep.ensemble.core.member;

import java.nio.file.Path;
import java.util.List;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * Bugs that the simulator must find. A bug in the core is a list of edits to its source, which {@code PlantedCore} compiles. A bug
 * without edits is in the simulated server.
 */
public enum PlantedBug {
    NONE,
    TRIM_AT_FIRST_HOLE(
            edit("election/ViewChoice", "return Trim.min(", "Trim all = Trim.min("),
            edit("election/ViewChoice", ".last()).toList());", """
            .last()).toList());
            long hole = IntStream.range(0, all.ranks()).mapToLong(k -> (all.lastIndex(k) + 1) * all.ranks() + k).min().orElseThrow();
            return Trim.of(IntStream.range(0, all.ranks()).mapToLong(k -> Math.floorDiv(hole - 1 - k, all.ranks())).toArray());""")),
    SECURES_AFTER_REPORT(
            edit("steady/ActiveView", "!isNext || wedged", "!isNext"),
            edit("steady/ActiveView", "if (!wedged) {", "if (true) {")),
    TRIM_FROM_ROWS(
            edit("election/ViewChoice", "vote.promise().report().last()", """
            Trim.of(IntStream.range(0, previous.members().size())
            .mapToLong(k -> active.table().secured(previous.rankOf(vote.from()), k)).toArray())""")),
    CLAIM_BEFORE_DATA(edit("steady/ActiveView", "sequencer.received(rank) >= table.lastDataIndex(rank)", "true")),
    ACCEPTED_IGNORED(
            edit("election/ViewChoice", "return new Proposal(accepted, List.of());", ""),
            edit("election/ViewChoice", "return !accepted.equals(value);", ""),
            edit("election/Coordinator", " || mayBeStuck", "")),
    PROMISE_NOT_STORED(edit("election/Acceptor", "store(record.promise(ballot, report));", "record = record.promise(ballot, report);")),
    /** A restarted member answers in the first round, although it has not stored what it promised there. */
    FIRST_ROUND_NOT_REFUSED(edit("election/AcceptorRules", "return mayHaveForgotten &&", "return false &&")),
    ACCEPT_NOT_STORED(edit("election/Acceptor", "store(record.accept(", "record = (record.accept(")),
    WIPED_DISK_VOTES(
            edit("ViewRecord", "listsDisk(process.serverId(), process.diskId())",
                    "voters.stream().anyMatch(voter -> voter.serverId() == process.serverId())")),
    DECIDES_BEFORE_JOINER_READY(
            edit("election/Proposer", "Phase.ACCEPT : Phase.STAGE", "Phase.ACCEPT : Phase.ACCEPT"),
            edit("election/Coordinator", "stageSince = context.now;", "stageSince = context.now; requestTransfers();")),
    /** Other voters decide on their own that they are the voters. */
    OLD_VOTERS_NOT_ASKED(edit("election/Proposer", "count(previous) >= previous.majority()", "true")),
    /** Messages from servers outside the roster are dropped. */
    GUESTS_IGNORED(edit("member/EnsembleMember", "!context.peers.addGuest(from.serverId())", "true")),
    /** A voter that has never caught up raises the majority. */
    ABSENT_VOTER_COUNTED(edit("ViewRecord", ".filter(Voter::hasDisk)", "")),
    CLONES_ADMITTED(
            edit("context/Clones", "takesPrecedence(other, process)", "false"),
            edit("context/Clones", "int originalOf(MemberId process) {",
                    "int originalOf(MemberId process) { if (true) { return Peers.NOBODY; }")),
    /** In the simulated server: a joiner gets only what is delivered so far. */
    TRANSFERS_DELIVERED_PART,
    SOURCE_FROM_OUTSIDE(edit("election/RestartReports", " && report.viewId() == last.viewId() && last.memberOf(voter) != null", "")),
    LAZY_PROMISE_WITHOUT_FLUSH(edit("election/Acceptor", "if (!hasLastView)", "if (true)")),
    BARRIER_BY_MAJORITY(
            edit("steady/SharedTable", "least(flushedMarks)", "Arrays.stream(flushedMarks).sorted().toArray()[(ranks - 1) / 2]")),
    /** The simulated disk keeps them too. */
    KEEPS_SLOTS_ABOVE_TRIM(
            edit("steady/ActiveView", "sequencer.deliverRest(trim, deliver);", """
            List<Slot> cut = sequencer.pending(me).stream().filter(slot -> !trim.covers(slot.position().index(), me)).toList();
            sequencer.deliverRest(Trim.upTo(Long.MAX_VALUE, ranks), deliver);"""),
            edit("steady/ActiveView", "own.endView(sequencer.pending(me))", "own.endView(cut)")),
    TRIM_MAX_WITHOUT_SHIPPING(edit("election/ViewChoice", "Trim.min(", "Trim.max(")),
    RESENDS_OWN_TWICE(
            edit("steady/ActiveView", "sequencer.deliverRest(", "List<Slot> all = sequencer.pending(me); sequencer.deliverRest("),
            edit("steady/ActiveView", "own.endView(sequencer.pending(me))", "own.endView(all)")),
    COUNTS_OWN_BEFORE_LOG(edit("steady/ActiveView", "claim = index;", "claim = index; table.raiseSecured(me, me, index);")),
    LONGEST_INSTEAD_OF_INTACT(edit("election/RestartReports", "source.report().kept() == Kept.ALL", "true")),
    FORGETS_TAIL_WITHOUT_WAITING(edit("election/RestartChoice", "awaitsDisks ? waitForGrace() : new Restart(", "new Restart(")),
    /** In a restart of all the first disk that has a base is taken for the truth. */
    FIRST_DISK_BELIEVED(
            edit("election/RestartReports", "Trim furthest() {",
                    "Trim furthest() { if (true) { return sources().get(0).report().last(); }")),
    /** The source of a restart does not fetch what it lacks. The first disk is the source, because the best one rarely lacks any. */
    HOLES_TAKEN_FOR_EMPTY(
            edit("election/RestartChoice", "source.report().last().equals(end)", "true"),
            edit("election/Mending", "|| covers(value.trim())", "|| true"),
            edit("election/RestartReports", ".min(nearest)", ".findFirst()")),
    /** Flushes are counted against the members of the view, not against the configured voters. */
    FLUSHES_BY_MAJORITY_OF_VIEW(edit("steady/ActiveView", "record.majority()", "ranks / 2 + 1")),
    /** In the simulated disk: damage in the midst of the log is taken for its end. */
    DAMAGE_TAKEN_FOR_END,
    FORWARDS_BEFORE_CLOSED(edit("steady/Handover", "last == NOT_KNOWN ||", "last != NOT_KNOWN &&")),
    CLOSED_FORWARDS_KEPT(edit("steady/ForwardQueue", "stream < closedBelow.getOrDefault(observer, 0L)", "false")),
    READS_WITHOUT_LEASE(edit("context/Leases", "others.length == 0 ||", "true ||")),
    LEASES_NOT_AWAITED(edit("election/Acceptor", "context.leases.bind(record.previous(), accept.value())", "false")),
    DISCONNECT_ENDS_LEASE(
            addRevoke(),
            edit("member/Lifecycle", "causes.exited(process);", "context.leases.revoke(process.serverId()); causes.exited(process);")),
    /** A voter derives the duration of a lease from its own failure timeout. */
    LEASE_BY_OWN_TIMEOUT(edit("context/Leases", "withMargin(lease.nanos())", "withMargin(context.options.failureTimeoutNanos() * 8 / 10)")),
    /** A voter goes on granting leases to a member after it has accepted a view without it. */
    GRANTS_AFTER_ACCEPTANCE(edit("context/Leases", "&& keepsLease(accepted, member)", "")),
    /** A voter grants a lease to a member that does not know that the voters have changed. */
    GRANTS_TO_OUTDATED_MEMBER(edit("context/Leases", " && knowsVoters(other)", "")),
    /** A voter counts a grant from its last tick, which can be long ago. */
    GRANT_COUNTED_FROM_TICK(
            edit("context/Leases", "long until = passed.now() +", "long until = passedAtTick +"),
            edit("context/Leases", "public void tick(boolean isIdle) {",
                    "long passedAtTick; public void tick(boolean isIdle) { passedAtTick = passed.now();")),
    /** A member sleeps until its next heartbeat although a slot is waiting. */
    SLEEPS_WHILE_SLOT_WAITS(edit("context/Schedule", "if (waiting != (waitingSince != NEVER))", "if (false)")),
    /** A member uses the fsync policy of its configuration instead of the view's. */
    OWN_FSYNC_POLICY(
            edit("steady/ActiveView", "policyOf(record,", "policyOf(null,"),
            edit("election/Acceptor", "policyOf(record.previous(),", "policyOf(null,"),
            edit("member/Lifecycle", "policyOf(decided,", "policyOf(null,")),
    /** A demoted member's lease is not waited for. */
    DEMOTION_ENDS_LEASE(
            addRevoke(),
            edit("election/LagWatch", "context.out.note(\"is moving",
                    "context.leases.revoke(view.serverId(rank)); context.out.note(\"is moving")),
    /** A member that becomes standby forwards only what it has not sent yet. */
    STANDBY_FORGETS_SENT_SLOTS(edit("steady/ActiveView", "own.leave(sequencer.pending(me))", "own.leave(List.of())")),
    /** The members go on ordering what a joiner has forwarded. */
    JOINERS_FORWARDS_KEPT(
            edit("steady/Feeder", "record.rankOf(follow.follower) >= 0", "false"),
            edit("steady/Feeder", "record.members().forEach(handover::drop);", "")),
    /** A follower that has skipped a feed forwards its writes again. */
    FENCE_AFTER_GAP(edit("following/Follower", "return !skipped;", "return true;")),
    /** A restart cuts the log at a member's fsynced mark, although a standby has applied more. */
    CUT_IGNORES_STANDBY(edit("election/RestartReports", "return progress.applied();", "return Order.NONE;")),
    /** A cut is accepted although its source has followed a returning member past it. */
    SOURCE_PASSES_CUT(
            edit("member/Lifecycle", "return disk.awaitsRestart(decidedViewId() + 1)", "return false"),
            edit("election/Acceptor", "accept.value().origin() == ViewRecord.Origin.RESTART_CUT", "false"),
            edit("election/Coordinator", "serverId != value().source().serverId()", "false")),
    /** A cut goes ahead although a member has returned with the writes that it drops. */
    CUT_IGNORES_RETURN(edit("election/ViewChoice", "|| previous == null) {", "|| true) {"),
            edit("election/Coordinator", "shouldJoinRestart(vote.from())", "false")),
    /** A member is demoted for a pause although the others pause just as much. */
    DEMOTIONS_ALWAYS_GAIN(edit("health/Baseline", "TIMEOUT_PER_HICCUP * hiccupNanos", "0")),
    /** A member is demoted only if it stalls all the others at the same moment. */
    DELAYS_NOT_ADDED_UP(edit("context/LagMeter", "voter.harmNanos = server.harm;", ""),
            edit("health/HealthRules", "outsider.unansweredNanos >", "0 >")),
    FREEZES_ARE_HICCUPS(edit("context/LagMeter", "server.forgetDelays();", "")),
    DEAF_MEMBER_TOLERATED(edit("health/HealthRules", "if (receivesNothing(voter, others))", "if (false)")),
    RESTART_CLEARS_FAILED_JOINS(edit("context/Peers", "peer.member = from;", "peer.member = from; context.penalties.joined(from.serverId());")),
    RELAPSE_RETURNS_SOON(edit("context/Penalties", "RELAPSE_FACTOR = 16", "RELAPSE_FACTOR = 1")),
    /** Only the sick server itself counts its departures. */
    CRASH_CLEARS_RECORD(edit("election/HealthMonitor", "context.penalties.keepsOut(serverId, view.record())", "false")),
    /** A voter that has relapsed stays out although the view needs it. */
    RELAPSED_SPARE_REFUSED(edit("following/Outside", "if (probe.works())", "if (probe.works() && probation.reason() != StandbyReason.RELAPSED)")),
    LOW_DISK_STAYS_MEMBER(edit("context/LagReports", "context.lowDisk.leavesView()", "false")),
    /** A member is demoted after a short pause, however long a view change takes. */
    VIEW_CHANGES_ARE_FREE(edit("context/DiskPace", "int WAITS_PER_VIEW_CHANGE = 5", "int WAITS_PER_VIEW_CHANGE = 0")),
    /** A coordinator gives up after a fixed time, even on a server that the view needs. */
    FIXED_DEADLINES(
            edit("election/Coordinator", "!context.peers.hearsMajority()", "true"),
            edit("election/Deadlines", "context.diskPace.usualViewChangeNanos()", "0"),
            edit("election/Deadlines", "if (!hasOwnPromise)", "if (false)")),
    /** A standby with a slow disk never asks to join. */
    SLOW_SPARE_REFUSED(edit("following/DiskProbe", "context.now < worksUntil", "false")),
    /** A standby counts as a spare until its request to join expires, however far behind it has fallen. */
    LAGGING_SPARE_COUNTED(edit("context/JoinHorizon", "applied.compareTo(horizon) >= 0", "true")),
    /** A standby counts as a spare whenever its flapping link is up. */
    FLAPPING_LINK_TRUSTED(edit("following/Links", "broke && !areWhole()", "broke && broken.isWaiting()")),
    /** A server outside the view does not notice a broken link that also stops its feed. */
    LINKS_WATCHED_ONLY_WHEN_NEAR(edit("following/Outside", "links.lookWhileBehind(decided);", "")),
    /** A standby that returns counts as a spare before every member has answered it. */
    UNTRIED_LINK_TRUSTED(edit("following/Links", "!wereWhole && !allAnswer(view)", "false")),
    /** A restart believes an outdated disk, although a standby has applied more. */
    OUTDATED_DISK_BELIEVED(
            edit("election/RestartChoice", "reports.aheadOf(end)", "reports.aheadOf(end).limit(0)"),
            edit("election/Joining", "|| mayOverwrite(value)", "|| true")),
    /** A standby that coordinates a restart chooses before its own promise is stored. */
    OWN_PROGRESS_NOT_AWAITED(
            edit("election/RestartChoice", "return awaitsOwnProgress()", "return false"),
            edit("election/Joining", "|| mayOverwrite(value)", "|| true")),
    /** A restart that is being staged goes ahead, although a late promise proves the members' disks outdated. */
    LATE_PROMISE_IGNORED(edit("election/ViewChoice", "|| previous == null) {", "|| true) {")),
    /** A standby joins a restart that lacks what it has applied. */
    STANDBY_JOINS_SHORTER_RESTART(edit("election/Joining", "history.loss() == Lineage.Loss.UNSYNCED;", "true;")),
    /** A restart goes ahead at once if a log was closed in an orderly stop, although that log may be an old copy. */
    CLOSED_LOG_ENDS_GRACE(edit("election/RestartChoice", "if (awaitsDisks)", """
            if (awaitsDisks && reports.candidates().stream().noneMatch(voter ->
            voter.progress().closedCleanly() && RestartReports.isSource(previous, voter.member(), voter.report())))""")),
    /** A restart does not wait for a member if the other logs claim to have everything. */
    MEMBER_NOT_AWAITED(edit("election/RestartChoice", "if (awaitsDisks)", "if (false)")),
    /** A restart waits only for the members of the last view that it knows. */
    STANDBY_NOT_AWAITED(edit("election/RestartChoice", "|| !missingIds().isEmpty())", ")")),
    /** The grace period begins with the coordinator's start. */
    GRACE_RUNS_WITHOUT_MAJORITY(edit("following/Outside", "if (!hasMajorityOfDisks(decided))", "if (false)")),
    /** The mark of an orderly stop is believed although the log ends before it. */
    MARK_OF_SHORTER_LOG_BELIEVED(
            edit("Recovered", "last.reaches(mark)", "true"),
            edit("election/DiskState", "reported.last().reaches(closedAt)", "true")),
    /** The mark of an orderly stop also vouches for a later incarnation, which an outdated disk does not know. */
    MARK_COVERS_LATER_INCARNATION(edit("election/DiskState", "installedAs.equals(writer)", "writer != null")),
    /** In the simulated disk: a process marks a log as closed that an earlier one has written. */
    LATER_PROCESS_MARKS_LOG,
    /** A standby helps a restored disk to restart in a view that the standby has already followed. */
    RESTART_BEHIND_STANDBY(edit("election/Joining", " || refuses(transfer.value())", "")),
    /** In the simulated server: a read does not wait for what is secured and not applied. */
    READS_DO_NOT_WAIT,
    /** In the simulated disk. */
    FOLDS_BY_ARRIVAL,
    /** In the simulated disk: the flush before a source's promise does nothing. */
    SOURCE_NOT_FLUSHED,
    /** In the simulated disk: staging for one value forgets what was staged for another. */
    STAGING_REPLACES,
    /** In the simulated disk: what another disk lacks is sent from where the log begins, be it behind a gap. */
    GAPS_PASSED_OVER;

    private final List<SourceEdit> edits;

    PlantedBug(SourceEdit... edits) {
        this.edits = List.of(edits);
    }

    public List<SourceEdit> edits() {
        return edits;
    }

    /** An edit of a class of the core. The path is relative to any module's directory. */
    public static SourceEdit edit(String className, String original, String faulty) {
        return new SourceEdit(Path.of("../ensemble/src/main/java/org/lockstep/ensemble/core", className + ".java"), original, faulty);
    }

    private static SourceEdit addRevoke() {
        return edit("context/Leases", "private void forget() {",
                "public void revoke(int id) { if (of(id) != null) { of(id).boundUntil = NEVER; } } private void forget() {");
    }
}
