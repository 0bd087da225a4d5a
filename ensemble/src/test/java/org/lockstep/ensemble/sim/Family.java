package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.member.PlantedBug;

/** The kinds of run that take any seed. */
enum Family {
    MIXED(20, seed -> run(mixed(seed))),
    SWARM(30, seed -> run(mixed(seed).swarm())),
    HUNG_FLUSHES(2, seed -> run(mixed(seed).withLasting(SimConfig.Lasting.HUNG_FLUSHES))),
    IDLE(10, seed -> run(mixed(seed).withLoad(new SimConfig.Load(2 * SECOND, 1, 5, 2)))),
    SICK(8, seed -> run(mixed(seed).sick())),
    VOTERS(12, seed -> run(SimConfig.changing(seed, 5, PlantedBug.NONE, 30 * SECOND))),
    ABSENT_VOTER(2, seed -> run(SimConfig.growing(seed, Fault.ABSENT_VOTER, PlantedBug.NONE, 30 * SECOND))),
    CLONED_VOTER(2, seed -> run(SimConfig.growing(seed, Fault.CLONED_VOTER, PlantedBug.NONE, 30 * SECOND))),
    RESTORED_DISKS(10, seed -> run(SimConfig.restoring(seed))),
    LASTING_FAULTS(3, seed -> LivenessTest.run(seed, PlantedBug.NONE)),
    ORDERLY_STOP(3, seed -> OrderlyStopTest.run(pick(OrderlyStopTest.Scenario.values(), seed), seed, PlantedBug.NONE)),
    OUTDATED_DISK(2, seed -> OutdatedDiskSimulationTest.run(seed, PlantedBug.NONE)),
    STANDBY_RECOVERY(2, seed -> StandbyRecoveryTest.run(seed, PlantedBug.NONE)),
    BURST(10, seed -> pick(Burst.values(), seed).run(seed, PlantedBug.NONE)),
    SCRIPT(5, seed -> pick(Script.values(), seed).run(seed, PlantedBug.NONE)),
    SHARED_TROUBLES(0, seed -> run(mixed(seed).shared())),
    LYING_DISKS(0, seed -> run(mixed(seed / 10 * 10 + 4))),
    RESTORE_SCRIPT(0, seed -> pick(Script.restores(), seed).run(seed, PlantedBug.NONE)),
    BROKEN_LINK(1, seed -> BrokenLinkTest.requireService(seed, pick(LinkTrouble.values(), seed))),
    SPARE(1, seed -> SpareSimulationTest.run(seed, PlantedBug.NONE)),
    OLD_OBSERVER(1, seed -> OldObserverTest.run(seed)),
    TWO_LOSSY(1, SecondIllnessTest::losePacketsAtTwo),
    /** In a few seeds, just noticing the illness takes over 1 % of the run. */
    SICK_SERVER(1, seed -> new SickServerRun(seed, pick(SickServerRun.Illness.values(), seed)).search());

    private static final List<Family> BY_WEIGHT = Stream.of(values())
            .flatMap(family -> Collections.nCopies(family.weight, family).stream())
            .toList();

    private final int weight;
    private final LongConsumer scenario;

    Family(int weight, LongConsumer scenario) {
        this.weight = weight;
        this.scenario = scenario;
    }

    /** The family in which a search runs this seed. */
    static Family of(long seed) {
        return BY_WEIGHT.get(new SplittableRandom(~seed).nextInt(BY_WEIGHT.size()));
    }

    /** The same among the runs with restored or outdated disks. */
    static Family ofRestores(long seed) {
        return pick(
                new Family[] {RESTORED_DISKS, RESTORED_DISKS, RESTORED_DISKS, OUTDATED_DISK, LYING_DISKS, RESTORE_SCRIPT
                },
                ~seed);
    }

    void run(long seed) {
        scenario.accept(seed);
    }

    private static void run(SimConfig config) {
        new Simulation(config).run();
    }

    private static SimConfig mixed(long seed) {
        return SimConfig.of(seed, PlantedBug.NONE, 30 * SECOND);
    }

    private static <T> T pick(T[] choices, long seed) {
        return choices[new SplittableRandom(-seed).nextInt(choices.length)];
    }
}
