package org.lockstep.ensemble.sim;

import java.util.List;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/** The {@link Script}s in which servers 1 and 2 go back to copies of their disks. */
final class RestoreScripts {
    private static final int UNUSED_SESSION = 1000;

    private RestoreScripts() {}

    private record Copies(SimDisk first, SimDisk second, History acknowledged) {
        static Copies take(ScriptedRun run) {
            return new Copies(
                    run.node(1).disk().copy(),
                    run.node(2).disk().copy(),
                    run.simulation.checker().acknowledged());
        }

        void restore(ScriptedRun run) {
            run.simulation.allowBranches(acknowledged);
            run.node(1).restoreDisk(first);
            run.node(2).restoreDisk(second);
            run.start(1, 2);
        }

        void restoreWithoutThird(ScriptedRun run) {
            run.kill(3);
            restore(run);
            run.awaitView(1, 2);
        }
    }

    /** Server 3 has later writes of the copies' own view. */
    static void inSameView(ScriptedRun run) {
        Copies copies = Copies.take(run);
        run.runMillis(500);
        copies.restoreWithoutThird(run);
    }

    /** The same, and server 3 stays away until the others have forgotten the history of the copies. */
    static void longAgo(ScriptedRun run) {
        inSameView(run);
        forgetHistory(run, 2);
    }

    /** Server 3 comes in time with newer writes, but has forgotten the history of the copies. */
    static void ofForgottenCopies(ScriptedRun run) {
        Copies copies = Copies.take(run);
        run.kill(2);
        run.awaitView(1, 3);
        forgetHistory(run, 3);
        run.kill(1);
        run.start(2);
        run.await("cause without a restore", () -> run.node(3).cause().contains("has missed 64 restarts"));
        run.kill(2);
        run.kill(3);
        copies.restore(run);
        run.start(3);
        run.await(
                "outcome of the restore",
                () -> run.node(1).view() != null || run.node(1).cause().contains("recover on server 3"));
        run.runMillis(500);
        if (run.node(1).view() != null) {
            throw new SimulationFailure("the copies do not wait for the newer voter\n" + run.simulation.states());
        }
        run.kill(3);
        run.awaitView(1, 2);
    }

    /** Server 1 has no majority without the other, so each of its restarts begins a history. */
    private static void forgetHistory(ScriptedRun run, int other) {
        for (int i = 0; i <= Lineage.HISTORIES_MAX; i++) {
            long viewId = run.node(other).view().viewId();
            run.kill(1);
            run.start(1);
            run.await(
                    "view after the restart",
                    () -> run.node(1).view() != null
                            && run.node(other).view() != null
                            && run.node(other).view().viewId() > viewId);
        }
    }

    /** Server 3 wakes up as a member of a later view, whose id the others have used again. */
    static void behindLaterView(ScriptedRun run) {
        Copies copies = Copies.take(run);
        changeView(run);
        run.node(3).freeze();
        copies.restore(run);
        run.awaitView(1, 2);
        run.node(3).thaw();
    }

    /** Server 3 has followed a later view from outside, so it has never voted on it. */
    static void behindFollower(ScriptedRun run) {
        run.kill(3);
        run.awaitView(1, 2);
        Copies copies = Copies.take(run);
        run.disconnect(3, 2);
        changeView(run);
        run.start(3);
        run.runMillis(1000);
        copies.restoreWithoutThird(run);
    }

    /** Each disk has the log of another view, and server 2 knows of a still later one. The newest log comes late. */
    static void ofDifferentAges(ScriptedRun run) {
        run.kill(2);
        run.awaitView(1, 3);
        Copies early = Copies.take(run);
        changeView(run);
        SimDisk third = run.node(3).disk().copy();
        run.runMillis(200);
        changeView(run);
        run.disconnect(2, 3);
        run.start(2);
        run.node(2).skipFeedsFor(SimConfig.SECOND);
        run.runMillis(300);
        run.node(3).restoreDisk(third);
        new Copies(early.first(), run.node(2).disk().copy(), early.acknowledged()).restore(run);
        run.runMillis(2000);
    }

    /** The newest log is that of server 3, whose last slots reached nobody and were dropped by the next view. */
    static void besideDroppedSlots(ScriptedRun run) {
        Copies copies = Copies.take(run);
        changeView(run);
        run.simulation.clients().spread(List.of(3));
        run.runMillis(100);
        run.simulation.network().cut(3, 1);
        run.simulation.network().cut(3, 2);
        run.awaitView(1, 2);
        Trim decided = run.node(1).view().trim();
        run.kill(3);
        copies.restore(run);
        run.simulation.network().heal();
        run.start(3);
        run.await("view after the restore", () -> run.node(3).view() != null);
        ViewRecord view = run.node(3).view();
        if (!view.isRestore() || !decided.reaches(view.trim())) {
            throw new SimulationFailure("dropped slots beyond " + decided + " are back in " + view);
        }
    }

    /**
     * The same two views later, when no voter knows any more what was dropped. The observer has skipped a slot of
     * server 3, and comes late.
     */
    static void ofSkippedSlot(ScriptedRun run) {
        restoreSkippedSlot(run, run.node(4).disk()::replaceState);
    }

    /** The same if the observer's last checkpoint came before the next view began. */
    static void ofSlotSkippedAtTheEnd(ScriptedRun run) {
        restoreSkippedSlot(run, state -> run.node(4).disk().replaceState(state.lastSlot()));
    }

    /** The same if server 3 itself has that checkpoint. Nobody can tell whether it fits, so the voters wait. */
    static void ofSlotSkippedByAVoter(ScriptedRun run) {
        Copies copies = skipSlot(run, state -> run.node(3).disk().replaceState(state.lastSlot()));
        run.kill(3);
        copies.restore(run);
        run.start(3);
        run.await(
                "outcome of the restore",
                () -> run.simulation.asksForRecovery() || run.node(3).view() != null);
    }

    private static void restoreSkippedSlot(ScriptedRun run, Consumer<History> checkpoint) {
        skipSlot(run, checkpoint).restore(run);
        run.await("view after the restore", () -> run.node(3).view() != null);
    }

    /** Returns with server 4 down, and server 3 aware of the last view. {@code checkpoint} gets the state of 4. */
    private static Copies skipSlot(ScriptedRun run, Consumer<History> checkpoint) {
        Copies copies = Copies.take(run);
        changeView(run);
        run.disconnect(4, 3);
        run.runMillis(1000);
        run.simulation.clients().fallSilent();
        run.runMillis(200);
        run.simulation.network().cut(3, 1);
        run.simulation.network().cut(3, 2);
        run.node(3).request(Payload.request(UNUSED_SESSION, 1, false));
        run.runMillis(5);
        run.node(1).request(Payload.request(UNUSED_SESSION + 1, 1, false));
        run.node(1).request(Payload.request(UNUSED_SESSION + 1, 2, false));
        run.runMillis(5);
        run.kill(3);
        run.awaitView(1, 2);
        changeView(run);
        checkpoint.accept(run.node(4).applied());
        run.kill(4);
        run.simulation.network().heal();
        run.node(3).skipFeedsFor(SimConfig.SECOND);
        run.start(3);
        run.runMillis(200);
        return copies;
    }

    /** The newest log is that of server 3, which has promised as a standby before its state was written. */
    static void besideAStandbysPromise(ScriptedRun run) {
        Copies copies = Copies.take(run);
        run.node(3).skipCheckpoints();
        changeView(run);
        run.node(3).setLowDisk(true, false);
        run.awaitView(1, 2);
        run.kill(2);
        run.await("promise of the standby", run.node(3).disk()::hasPromised);
        run.kill(3);
        run.node(3).setLowDisk(false, false);
        copies.restore(run);
    }

    /**
     * Each copy lacks slots of the other, and server 3 knows of the view that kept them all. The servers stop when one
     * has fetched what it lacked.
     */
    static void stoppedAfterRepair(ScriptedRun run) {
        run.kill(3);
        run.awaitView(1, 2);
        run.simulation.clients().spread(List.of(1, 2));
        run.simulation.network().slowDown(1, 2, 50 * SimConfig.MILLI);
        run.simulation.network().slowDown(2, 1, 50 * SimConfig.MILLI);
        run.await("logs that differ", () -> !hasAllOf(run, 1, 2) && !hasAllOf(run, 2, 1));
        run.kill(1, 2);
        run.simulation.network().heal();
        Copies copies = Copies.take(run);
        run.start(1, 2);
        run.awaitView(1, 2);
        run.disconnect(3, 2);
        run.start(3);
        run.node(3).skipFeedsFor(SimConfig.SECOND);
        run.runMillis(300);
        run.simulation.network().heal();
        copies.restore(run);
        run.await("repair", () -> hasAllOf(run, 1, 2) || hasAllOf(run, 2, 1));
        run.kill(1, 2, 3);
        run.start(1, 2, 3);
    }

    private static boolean hasAllOf(ScriptedRun run, int serverId, int otherId) {
        Trim other = run.node(otherId).disk().recover().last();
        return run.node(serverId).disk().recover().last().reaches(other);
    }

    /**
     * The standby has applied a slot that is missing from the middle of a member's log, and takes part in the start.
     */
    static void withHole(ScriptedRun run) {
        copyWithHole(run).restore(run);
    }

    /** The same, but the standby comes when the others serve. */
    static void withHoleBeforeLateStandby(ScriptedRun run) {
        copyWithHole(run).restoreWithoutThird(run);
    }

    /**
     * Server 1 comes with newer data when the restored servers 2 and 3 have accepted their restart, so its ballot must
     * decide that.
     */
    static void decidedByLateServer(ScriptedRun run) {
        SimDisk second = run.node(2).disk().copy();
        SimDisk third = run.node(3).disk().copy();
        History acknowledged = run.simulation.checker().acknowledged();
        run.runMillis(1000);
        History newer = run.node(1).applied();
        SimDisk first = run.node(1).disk();
        run.kill(1);
        run.simulation.allowBranches(acknowledged);
        run.node(2).restoreDisk(second);
        run.node(3).restoreDisk(third);
        run.start(2, 3);
        int acceptor = run.awaitSent(Message.Accepted.class);
        run.kill(2, 3);
        run.start(1, acceptor);
        run.simulation.network().watch((message, from) -> {
            if (message instanceof Message.Prepare && from == acceptor) {
                run.simulation.after(1, () -> {
                    run.kill(acceptor);
                    run.start(acceptor);
                });
            }
        });
        run.runMillis(3000);
        run.simulation.network().watch((message, from) -> {});
        run.awaitRecovery();
        if (run.node(1).disk() == first && !newer.isPrefixOf(run.node(1).applied())) {
            throw new SimulationFailure("server 1 overwrites the data of another history");
        }
    }

    /**
     * A member's state shows that the logs are outdated. The standby has more, and promises while that restore is
     * staged.
     */
    static void beforeLatePromise(ScriptedRun run) {
        makeStandby(run);
        Copies copies = Copies.take(run);
        run.runMillis(300);
        copies.first().replaceState(run.node(1).applied());
        run.runMillis(300);
        run.kill(1, 2);
        run.node(3).setFsyncNanos(run.simulation.random().nextLong(100, 1500) * SimConfig.MILLI);
        copies.restore(run);
        run.runMillis(5000);
        run.node(3).setFsyncNanos(SimConfig.MILLI);
        run.node(3).setLowDisk(false, false);
    }

    private static void makeStandby(ScriptedRun run) {
        run.node(3).setLowDisk(true, false);
        run.awaitView(1, 2);
    }

    /**
     * One copy has a hole, and the other is from before the slot that fills it. Returns when the standby has both
     * slots.
     */
    private static Copies copyWithHole(ScriptedRun run) {
        makeStandby(run);
        Copies early = Copies.take(run);
        run.simulation.clients().spread(List.of(1, 2));
        run.simulation.network().slowDown(1, 2, 15 * SimConfig.MILLI);
        run.await("hole", () -> run.node(2).disk().hasHoleFilledBy(run.node(1).disk()));
        Copies copies = new Copies(early.first(), run.node(2).disk().copy(), early.acknowledged());
        run.simulation.clients().fallSilent();
        Position end = run.node(2).disk().lastPosition();
        run.await(
                "end of the copy at the standby",
                () -> run.node(3).applied().position().compareTo(end) >= 0);
        run.kill(1, 2);
        run.node(3).disk().replaceState(run.node(3).applied());
        run.simulation.network().heal();
        run.node(3).setLowDisk(false, false);
        return copies;
    }

    private static void changeView(ScriptedRun run) {
        run.node(1).planViewChange();
        run.runMillis(500);
    }
}
