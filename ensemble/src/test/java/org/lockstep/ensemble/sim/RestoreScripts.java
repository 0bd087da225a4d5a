package org.lockstep.ensemble.sim;

import java.util.List;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;

/** The {@link Script}s in which servers 1 and 2 go back to copies of their disks. */
final class RestoreScripts {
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

    private static void changeView(ScriptedRun run) {
        run.node(1).planViewChange();
        run.runMillis(500);
    }
}
