package org.lockstep.replica.sim;

import java.io.PrintStream;

/** The kinds of random runs of whole servers. Each numbers its runs from 1 to {@link #MAX_NUMBER}. */
public enum ServerFamily {
    SERVERS(0),
    REAL_LOG(0),
    SEGMENTS(SimConfig.FIRST_SEGMENTS_SEED),
    STANDBY(SimConfig.FIRST_STANDBY_SEED),
    MEMBERSHIP(SimConfig.FIRST_MEMBERSHIP_SEED),
    KEEPER(SimConfig.FIRST_KEEPER_SEED),
    FLEET(SimConfig.FIRST_FLEET_SEED),
    ILLNESS(SimConfig.FIRST_ILLNESS_SEED),
    COLD_CACHE(0),
    /** Any mixture of the features above, except for tiny segments. */
    COMBINED(SimConfig.FIRST_COMBINED_SEED),
    LASTING_FAULTS(0),
    RESTORED_DISKS(0),
    HOLED_LOGS(0),
    SKIPPED_SLOTS(0),
    SHARED_TROUBLES(0);

    public static final long MAX_NUMBER = 9_999_999;

    private final long seedOffset;

    ServerFamily(long seedOffset) {
        this.seedOffset = seedOffset;
    }

    /**
     * Throws if the run breaks a promise.
     *
     * @param trace where to print each step, or null
     */
    public void run(long number, PrintStream trace) {
        switch (this) {
            case LASTING_FAULTS -> new LastingFaults(number, trace).run();
            case RESTORED_DISKS -> RestoredDisks.run(number, trace);
            case SHARED_TROUBLES -> SharedTroubles.runRandom(number, trace);
            case HOLED_LOGS -> {
                HoledLogs.Scenario[] scenarios = HoledLogs.Scenario.values();
                HoledLogs.run(scenarios[(int) (number / 10 % scenarios.length)], number, trace);
            }
            case SKIPPED_SLOTS -> {
                SkippedSlots.Scenario[] scenarios = SkippedSlots.Scenario.values();
                SkippedSlots.run(scenarios[(int) (number / 2 % scenarios.length)], number, trace);
            }
            case COLD_CACHE -> {
                ServerFamily[] bases = {SERVERS, STANDBY, MEMBERSHIP, KEEPER};
                bases[(int) (number / 5 % bases.length)]
                        .simulation(number, trace)
                        .withColdCaches()
                        .run();
            }
            default -> simulation(number, trace).run();
        }
    }

    private Simulation simulation(long number, PrintStream trace) {
        SimConfig config = SimConfig.of(seedOffset + number, 30 * World.SECOND);
        boolean realLog = this == REAL_LOG || this == SEGMENTS || this == COMBINED && number % 7 == 0;
        Simulation simulation = new Simulation(config, trace, realLog);
        return this == COMBINED && number % 5 == 0 ? simulation.withColdCaches() : simulation;
    }
}
