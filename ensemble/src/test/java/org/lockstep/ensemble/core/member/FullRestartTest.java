package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;

/** Full-cluster restarts in which server 3 (index 2) never becomes ready, or has an older copy of its disk. */
class FullRestartTest {
    private static EnsembleOptions options(FsyncPolicy policy) {
        return EnsembleOptions.of(Bench.ids(3), policy, new UUID(9, 9));
    }

    private static Bench running(EnsembleOptions options) {
        Bench bench = new Bench(options, 3);
        bench.run(1000);
        return bench;
    }

    private static ViewRecord viewAt(Bench bench, int index) {
        ViewRecord view = bench.members.get(index).status().view();
        assertNotNull(view, () -> "server " + (index + 1) + " has no view");
        return view;
    }

    /** A coordinator that waits for a joiner is heard only every 100 ms. Its rivals must back off for longer. */
    @Test
    void impatientRivalsLetACoordinatorWaitForAJoiner() {
        EnsembleOptions usual = options(FsyncPolicy.DURABLE);
        Bench bench = running(new EnsembleOptions(
                usual.voterIds(),
                usual.policy(),
                usual.heartbeatNanos(),
                usual.failureTimeoutNanos(),
                usual.slowTimeoutNanos(),
                usual.restartGraceNanos(),
                usual.flushIntervalNanos(),
                5 * Bench.MILLI,
                usual.minView(),
                usual.bootstrapExpect(),
                usual.windowSlots(),
                usual.windowBytes(),
                usual.slotBytesMax(),
                usual.ensembleId()));
        bench.lostFrom = (from, message) -> from.serverId() == 3 && message instanceof Message.JoinReady;
        List.of(0, 1, 2).forEach(bench::restart);
        bench.run(10_000);

        assertEquals(2, viewAt(bench, 0).members().size());
    }

    /** Nobody else is asked to accept a new cut before its source has. */
    @Test
    void aCoordinatorGivesUpACutWhoseSourceHasDied() {
        Bench bench = running(options(FsyncPolicy.WRITE_BARRIER));
        bench.silence(0); // so the coordinator of the restart is not its source
        bench.run(3000);
        List.of(bench.backUp(1, Kept.STABLE), bench.backUp(2, Kept.STABLE)).forEach(Runnable::run);
        bench.lost = message -> {
            boolean dies = message instanceof Message.Accept accept
                    && accept.value().source().serverId() == 2;
            if (dies) {
                bench.silence(1);
            }
            return dies;
        };
        List.of(0, 1, 2).forEach(bench::restart);
        bench.run(15_000);
        assertEquals(
                List.of(3, 1),
                viewAt(bench, 0).members().stream().map(MemberId::serverId).toList());
    }

    /** The logs of the bench never answer a request for missing slots, like logs that have deleted them. */
    @Test
    void anOldDiskThatLacksSlotsWhichNoLogHoldsReceivesTheWholeBase() {
        Bench bench = running(options(FsyncPolicy.DURABLE));
        bench.submit(0, 1);
        bench.settle();
        Runnable restore = bench.backUp(2, Kept.ALL);
        bench.submit(0, 2);
        bench.settle();

        bench.silence(1); // so no view can do without the old disk
        restore.run();
        List.of(0, 2).forEach(bench::restart);
        bench.run(15_000);

        assertEquals(viewAt(bench, 0), viewAt(bench, 2));
        assertEquals(List.of(1, 2), bench.baseValues(2));
    }

    /** If it claimed to have everything, the ensemble would lose the write without saying so. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldDiskThatMissedTheLastViewDoesNotHideAPowerLoss(boolean restartsAgain) {
        Bench bench = running(options(FsyncPolicy.WRITE_BARRIER));
        Runnable restore = bench.backUp(2, Kept.ALL);
        changeView(bench);
        List<Runnable> powerLoss = List.of(bench.backUp(0, Kept.STABLE), bench.backUp(1, Kept.STABLE));
        bench.submit(0, 1);
        bench.settle();
        assertEquals(List.of(1), bench.values(0));

        powerLoss.forEach(Runnable::run);
        restore.run();
        restartAll(bench, restartsAgain);

        assertEquals(List.of(), bench.baseValues(0));
        assertEquals(3, viewAt(bench, 0).viewId());
        assertFalse(viewAt(bench, 0).keepsEverything(), "a write is lost, and the view does not say so");
    }

    @ParameterizedTest
    @CsvSource({
        "DURABLE, FLUSHED, false",
        "DURABLE, FLUSHED, true",
        "WRITE_BARRIER, STABLE, false",
        "WRITE_BARRIER, STABLE, true"
    })
    void anOldDiskThatMissedTheLastViewReportsItAsAfterAPowerLoss(
            FsyncPolicy policy, Kept expected, boolean restartsAgain) {
        Bench bench = running(options(policy));
        Runnable restore = bench.backUp(2, Kept.ALL);
        changeView(bench);
        List<Kept> reported = new ArrayList<>();
        bench.lostFrom = (from, message) -> {
            if (from.serverId() == 3
                    && message instanceof Message.Promise promise
                    && promise.report().holdsBase()) {
                reported.add(promise.report().kept());
            }
            return false;
        };

        restore.run();
        restartAll(bench, restartsAgain);

        assertEquals(List.of(expected), reported.stream().distinct().toList());
    }

    private static void changeView(Bench bench) {
        bench.members.get(0).handle(new Input.PlanViewChange());
        bench.run(1000);
        assertEquals(2, viewAt(bench, 2).viewId());
    }

    /** Server 3 learns of view 2 and installs it before any election begins. In between it may restart again. */
    private static void restartAll(Bench bench, boolean thirdRestartsAgain) {
        List.of(0, 1, 2).forEach(bench::restart);
        bench.lost = Message.Prepare.class::isInstance;
        bench.run(500);
        assertEquals(
                bench.members.get(0).status().decided(),
                bench.members.get(2).status().decided());
        if (thirdRestartsAgain) {
            bench.restart(2);
        }
        bench.lost = message -> false;
        bench.run(10_000);
    }
}
