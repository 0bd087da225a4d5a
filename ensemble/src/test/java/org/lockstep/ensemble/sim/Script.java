package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;
import static org.lockstep.fsync.FsyncPolicy.DURABLE;
import static org.lockstep.fsync.FsyncPolicy.NO_SYNC;
import static org.lockstep.fsync.FsyncPolicy.WRITE_BARRIER;

import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** Sequences of faults that random runs rarely hit. After each of them, the whole ensemble must recover. */
enum Script implements Scenario {
    ONLY_SLOW_DISK_RETURNS(5, DURABLE, Script::onlySlowDiskReturns),
    ONLY_SLOW_DISK_RETURNS_AFTER_BARRIER(5, WRITE_BARRIER, Script::onlySlowDiskReturns),
    SLOW_DISK_LOSES_POWER(3, DURABLE, Script::slowDiskLosesPower),
    ONLY_WHOLE_LOG_RETURNS_LATE(3, DURABLE, Script::onlyWholeLogReturnsLate),
    CRASH_BEFORE_APPEND(3, WRITE_BARRIER, Script::crashBeforeAppend),
    PROMISES_OVERTAKE_ROWS(3, NO_SYNC, Script::promisesOvertakeRows),
    INTACT_LOG_RETURNS_LAST(3, NO_SYNC, Script::intactLogReturnsLast),
    BLACKOUT_AFTER_VIEW_CHANGE(3, NO_SYNC, Script::blackoutAfterViewChange),
    BLACKOUT_AFTER_RESTART(3, NO_SYNC, Script::blackoutAfterRestart),
    BLACKOUT_WITH_UNSTABLE_SLOTS(3, WRITE_BARRIER, Script::blackoutWithUnstableSlots),
    BLACKOUT_WITH_MIXED_POLICIES(3, DURABLE, Script::blackoutWithMixedPolicies),
    FORMER_MEMBER_HAS_LONGER_LOG(3, DURABLE, Script::formerMemberHasLongerLog),
    PROPOSAL_IS_REVIVED(3, DURABLE, Script::proposalIsRevived),
    PROPOSER_IS_CUT_OFF(3, DURABLE, Script::proposerIsCutOff),
    CRASHES_AFTER_PROMISES(3, DURABLE, Script::crashesAfterPromises),
    READER_SEEMS_DEAD(3, DURABLE, Script::readerSeemsDead),
    RESTORE_IN_SAME_VIEW(3, DURABLE, RestoreScripts::inSameView),
    RESTORE_LONG_AGO(3, DURABLE, RestoreScripts::longAgo),
    RESTORE_OF_FORGOTTEN_COPIES(3, DURABLE, RestoreScripts::ofForgottenCopies),
    RESTORE_BESIDE_DROPPED_SLOTS(3, DURABLE, RestoreScripts::besideDroppedSlots),
    RESTORE_BESIDE_A_STANDBYS_PROMISE(3, DURABLE, RestoreScripts::besideAStandbysPromise),
    RESTORE_OF_SKIPPED_SLOT(3, 1, DURABLE, RestoreScripts::ofSkippedSlot),
    RESTORE_OF_SLOT_SKIPPED_AT_THE_END(3, 1, DURABLE, RestoreScripts::ofSlotSkippedAtTheEnd),
    RESTORE_OF_SLOT_SKIPPED_BY_A_VOTER(3, 1, DURABLE, RestoreScripts::ofSlotSkippedByAVoter),
    RESTORE_STOPPED_AFTER_REPAIR(3, DURABLE, RestoreScripts::stoppedAfterRepair),
    RESTORE_BEHIND_LATER_VIEW(3, DURABLE, RestoreScripts::behindLaterView),
    RESTORE_BEHIND_FOLLOWER(3, DURABLE, RestoreScripts::behindFollower),
    RESTORE_WITH_HOLE(3, DURABLE, RestoreScripts::withHole),
    RESTORE_WITH_HOLE_BEFORE_LATE_STANDBY(3, DURABLE, RestoreScripts::withHoleBeforeLateStandby),
    RESTORE_DECIDED_BY_LATE_SERVER(3, DURABLE, RestoreScripts::decidedByLateServer),
    RESTORE_BEFORE_LATE_PROMISE(3, DURABLE, RestoreScripts::beforeLatePromise),
    RESTORE_OF_DIFFERENT_AGES(3, DURABLE, RestoreScripts::ofDifferentAges);

    private final int voters;
    private final int observers;
    private final FsyncPolicy policy;
    private final Consumer<ScriptedRun> steps;

    Script(int voters, FsyncPolicy policy, Consumer<ScriptedRun> steps) {
        this(voters, 0, policy, steps);
    }

    Script(int voters, int observers, FsyncPolicy policy, Consumer<ScriptedRun> steps) {
        this.voters = voters;
        this.observers = observers;
        this.policy = policy;
        this.steps = steps;
    }

    static Script[] restores() {
        return Stream.of(values())
                .filter(script -> script.name().startsWith("RESTORE_"))
                .toArray(Script[]::new);
    }

    @Override
    public long seeds() {
        return 16;
    }

    @Override
    public Simulation.Result run(long seed, PlantedBug bug) {
        ScriptedRun run = new ScriptedRun(seed, voters, observers, policy, bug);
        steps.accept(run);
        if (!run.simulation.asksForRecovery()) {
            run.awaitRecovery();
        }
        return run.simulation.result();
    }

    /** Of a view of three, only the member with the slow disk returns after a power loss. */
    private static void onlySlowDiskReturns(ScriptedRun run) {
        run.kill(4, 5);
        run.awaitView(1, 2, 3);
        run.node(3).skipCheckpoints();
        run.node(3).setFsyncNanos(SECOND);
        run.runMillis(200);
        run.powerOff(1, 2, 3);
        run.node(3).setFsyncNanos(MILLI);
        run.start(3, 4, 5);
        run.awaitView(3, 4, 5);
    }

    /** Server 1 loses writes that the others have fsynced. */
    private static void slowDiskLosesPower(ScriptedRun run) {
        IntStream.of(1, 2, 3).forEach(id -> run.node(id).skipCheckpoints());
        run.node(1).setFsyncNanos(SECOND);
        run.runMillis(200);
        run.powerOff(1, 2, 3);
        run.node(1).setFsyncNanos(MILLI / 10);
    }

    private static void onlyWholeLogReturnsLate(ScriptedRun run) {
        slowDiskLosesPower(run);
        run.node(2).disk().flipBit();
        run.start(1, 2);
        run.runMillis(2000);
    }

    /** The appends of server 1 queue behind an fsync. */
    private static void crashBeforeAppend(ScriptedRun run) {
        run.node(1).setFsyncNanos(SECOND);
        run.runMillis(200);
        run.kill(1, 2, 3);
        run.node(1).setFsyncNanos(MILLI);
    }

    private static void promisesOvertakeRows(ScriptedRun run) {
        run.simulation.network().stallRows(2, 1, 200 * MILLI);
        run.runMillis(50);
        run.node(1).planViewChange();
    }

    private static void intactLogReturnsLast(ScriptedRun run) {
        run.kill(3);
        run.powerOff(1, 2);
        run.start(1, 2);
        run.runMillis(700);
    }

    private static void blackoutAfterViewChange(ScriptedRun run) {
        run.node(1).planViewChange();
        blackoutOnceChosen(run);
    }

    private static void blackoutAfterRestart(ScriptedRun run) {
        run.kill(1, 2, 3);
        run.start(1, 2, 3);
        blackoutOnceChosen(run);
    }

    /** A majority has accepted the next view, but nobody knows that yet. */
    private static void blackoutOnceChosen(ScriptedRun run) {
        run.awaitSent(Message.Accepted.class);
        run.awaitSent(Message.Accepted.class);
        run.powerOff(1, 2, 3);
    }

    private static void blackoutWithUnstableSlots(ScriptedRun run) {
        run.node(1).setFsyncNanos(20 * MILLI);
        run.simulation.network().slowDown(2, 3, 50 * MILLI);
        run.runMillis(500);
        run.powerOff(1, 2, 3);
        run.simulation.network().mend(2, 3);
    }

    /** Server 3 still asks for durable, so that stays in force. */
    private static void blackoutWithMixedPolicies(ScriptedRun run) {
        run.kill(1, 2, 3);
        run.simulation.settings().setPolicy(1, NO_SYNC);
        run.simulation.settings().setPolicy(2, NO_SYNC);
        run.awaitRecovery();
        run.powerOff(1, 2, 3);
    }

    /** Server 3 has more slots of an earlier view than the others have of the last. Both views have two members. */
    private static void formerMemberHasLongerLog(ScriptedRun run) {
        run.kill(2);
        run.awaitView(1, 3);
        run.runMillis(1000);
        run.kill(3);
        run.start(2);
        run.awaitView(1, 2);
        run.kill(1, 2);
    }

    /** Server 3 stages two proposals in turn. Only the first is accepted, and a third ballot finds it. */
    private static void proposalIsRevived(ScriptedRun run) {
        run.kill(3);
        run.awaitView(1, 2);
        run.start(3);
        int first = run.awaitSent(Message.Accept.class);
        run.disconnect(first, 1, 2, 3);
        run.runMillis(20);
        run.kill(first);
        run.awaitSent(Message.JoinReady.class);
        run.kill(3 - first);
        run.simulation.network().heal();
        run.start(first);
        run.awaitView(first, 3);
    }

    /** Only the coordinator hears its proposal, and the other two members make their own. */
    private static void proposerIsCutOff(ScriptedRun run) {
        run.node(1).planViewChange();
        run.disconnect(run.awaitSent(Message.Accept.class), 1, 2, 3);
        run.runMillis(2500);
    }

    /** Server 3 promises to server 2, restarts, and then meets server 1, which knows nothing of that ballot. */
    private static void crashesAfterPromises(ScriptedRun run) {
        run.kill(1, 2, 3);
        run.start(2, 3);
        run.awaitSent(Message.TransferRequest.class);
        run.kill(2, 3);
        run.start(1, 3);
        run.awaitView(1, 3);
    }

    /** Server 3 has a longer failure timeout, and so a longer lease. A proxy makes it seem to have exited. */
    private static void readerSeemsDead(ScriptedRun run) {
        run.kill(3);
        run.simulation.settings().setFailureTimeout(4 * SECOND);
        run.awaitRecovery();
        run.runMillis(1100); // until no voter assumes a lease from before its start
        run.disconnect(3, 1, 2);
        run.node(1).processGone(run.node(3).self());
        run.node(2).processGone(run.node(3).self());
        run.awaitView(1, 2);
        run.kill(3); // or it would be on probation for two long timeouts
    }
}
