package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.core.member.PlantedBug.edit;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** Faults after which the ensemble must not wait for a server that cannot help. Each has a planted bug that does. */
@Tag("slow")
class NeedlessWaitTest {
    private enum Case {
        SLOW_SPARE_BESIDE_HUNG_DISK(edit("election/Suspicion", "(areAllReachable(mask) ?", "(false ?")),
        HUNG_APPEND_BESIDE_SPARE(edit("election/NextSlot", "lacksSlot(rank) ? blames", "false ? blames")),
        HUNG_PROMISE_BESIDE_SPARE(edit("election/ViewChoice", "(voterIds, takesAnySpare)", "(voterIds, false)")),
        HUNG_PROMISE_AMONG_SLOW_DISKS(edit("election/Deadlines", "byStandby ?", "false ?")),
        EXIT_DURING_HANDOVER(edit("election/ViewChoice", "peers.isReachable(member)", "peers.hears(member)")),
        DEATHS_DURING_DEMOTION(edit("election/ViewChoice", ".filter(context.peers::hears)", "")),
        STANDBY_NEEDED_TO_VOTE(
                edit("election/ViewChoice", "context.peers.hears(previous.members().get(rank))", "true")),
        RESTARTS_BEFORE_RECONFIGURATION(edit("context/Electorate", "wasInVain ?", "true ?")),
        OVERLOOKED_OBSERVER(edit("context/Electorate", "decided == null || counts(process)", "true"));

        final SourceEdit bug;

        Case(SourceEdit bug) {
            this.bug = bug;
        }
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void onlyThePlantedBugWaits(Case scenario) {
        new PlantedCore(List.of(scenario.bug)).assertFinds("no write was acknowledged|still", () -> run(scenario));
        run(scenario);
    }

    private static void run(Case scenario) {
        switch (scenario) {
            case SLOW_SPARE_BESIDE_HUNG_DISK -> slowSpareBesideHungDisk();
            case HUNG_APPEND_BESIDE_SPARE -> hungAppendBesideSpare();
            case HUNG_PROMISE_BESIDE_SPARE -> hungPromiseBesideSpare();
            case HUNG_PROMISE_AMONG_SLOW_DISKS -> hungPromiseAmongSlowDisks();
            case EXIT_DURING_HANDOVER ->
                LongStream.range(0, 10).forEach(step -> exitDuringHandover((150 + 10 * step) * MILLI));
            case DEATHS_DURING_DEMOTION -> deathsDuringDemotion();
            case STANDBY_NEEDED_TO_VOTE -> standbyNeededToVote();
            case RESTARTS_BEFORE_RECONFIGURATION -> restartsBeforeReconfiguration();
            default -> overlookedObserver();
        }
    }

    private static Outage withSlowStandby() {
        Outage outage = new Outage(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE);
        outage.standBy(3);
        outage.node(3).setFsyncNanos(SECOND);
        outage.runFor(10 * SECOND);
        return outage;
    }

    private static void slowSpareBesideHungDisk() {
        Outage outage = withSlowStandby();
        outage.node(2).stickDisk();
        outage.requireWrites(15 * SECOND, 20 * SECOND);
    }

    private static void hungAppendBesideSpare() {
        Outage outage = new Outage(1, 3, FsyncPolicy.NO_SYNC, PlantedBug.NONE);
        outage.standBy(3);
        outage.node(2).stickDisk();
        outage.requireWrites(SECOND, 3 * SECOND);
    }

    /** The coordinator's disk hangs just as a view change begins, so no write shows that it does. */
    private static void hungPromiseBesideSpare() {
        Outage outage = new Outage(1, 3, FsyncPolicy.NO_SYNC, PlantedBug.NONE);
        outage.standBy(3);
        outage.node(1).hangFlushes();
        outage.node(1).planViewChange();
        outage.requireWrites(1300 * MILLI, 3 * SECOND);
    }

    private static void hungPromiseAmongSlowDisks() {
        Outage outage =
                new Outage(Outage.config(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE), settings -> settings.pin(3));
        outage.node(1).setFsyncNanos(40 * MILLI);
        outage.node(2).setFsyncNanos(40 * MILLI);
        outage.runFor(3 * SECOND);
        outage.node(1).stickDisk();
        outage.node(1).planViewChange();
        outage.requireWrites(1250 * MILLI, SECOND);
    }

    private static void exitDuringHandover(long afterNanos) {
        Outage outage = withSlowStandby();
        outage.node(1).input(outage.node(1).process(), EnsembleMember::leave);
        outage.simulation.after(afterNanos, outage.node(1)::die);
        outage.requireWrites(14 * SECOND, 2 * SECOND);
    }

    /** The view cannot do without all three, so the two that die are never suspected. */
    private static void deathsDuringDemotion() {
        Outage outage = new Outage(1, 5, FsyncPolicy.DURABLE, PlantedBug.NONE);
        IntStream.rangeClosed(1, 5).forEach(id -> outage.node(id).setFsyncNanos(SECOND));
        outage.runFor(30 * SECOND);
        outage.node(5).input(outage.node(5).process(), EnsembleMember::leave);
        outage.runFor(20 * MILLI);
        outage.node(3).die();
        outage.node(4).die();
        outage.requireWrites(8 * SECOND, 2 * SECOND);
    }

    /**
     * Two members fall silent while a third is suspected. If that is noticed in the same tick, neither is suspected,
     * and yet the standby's promise is needed at once.
     */
    private static void standbyNeededToVote() {
        Outage outage = new Outage(1, 5, FsyncPolicy.DURABLE, PlantedBug.NONE);
        outage.standBy(5);
        IntStream.rangeClosed(1, 4).forEach(id -> outage.node(id).setFsyncNanos(SECOND));
        outage.node(5).setFsyncNanos(5 * SECOND);
        outage.runFor(30 * SECOND);
        outage.node(5).setFsyncNanos(SECOND);
        outage.runFor(5 * SECOND);
        outage.node(2).freeze();
        outage.runFor(2 * SECOND);
        outage.node(2).thaw();
        outage.node(1).pause(120 * MILLI); // so that it gets the last heartbeats of both at once
        outage.runFor(110 * MILLI);
        outage.node(3).freeze();
        outage.node(4).freeze();
        outage.requireWrites(12 * SECOND, SECOND);
    }

    private static void restartsBeforeReconfiguration() {
        SimConfig config = SimConfig.sound(1, 3, 1, FsyncPolicy.DURABLE);
        config.trouble().faults().add(Fault.OTHER_VOTERS);
        Outage outage = new Outage(config);
        outage.node(4).kill(false);
        outage.runFor(SECOND);
        outage.node(1).request(Payload.roster(1, 1 << 1 | 1 << 4));
        for (int i = 0; i < 4; i++) {
            outage.node(3).kill(false);
            outage.runFor(SECOND);
            outage.node(3).start();
            outage.runFor(2 * SECOND);
        }
        outage.node(4).start();
        outage.runFor(5 * SECOND);
        if (!outage.simulation.voterIds().equals(List.of(1, 4))) {
            throw new SimulationFailure("the voters are still " + outage.simulation.voterIds());
        }
    }

    /** Two voters are restored, and the third is gone. Only the observer knows of the later views. */
    private static void overlookedObserver() {
        Outage outage = new Outage(SimConfig.sound(1, 3, 1, FsyncPolicy.DURABLE));
        List<SimDisk> copies =
                List.of(outage.node(1).disk().copy(), outage.node(2).disk().copy());
        History beforeCopies = outage.simulation.checker().acknowledged();
        outage.runFor(SECOND);
        outage.node(3).die();
        outage.runFor(2 * SECOND);
        outage.simulation.allowBranches(beforeCopies);
        for (int id = 1; id <= 2; id++) {
            outage.node(id).restoreDisk(copies.get(id - 1));
            outage.node(id).start();
        }
        outage.requireWrites(10 * SECOND, 2 * SECOND);
    }
}
