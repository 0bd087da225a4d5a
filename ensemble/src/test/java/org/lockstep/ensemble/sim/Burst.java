package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.EnumSet;
import java.util.List;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A few seconds of frequent random faults, all aimed at one part of the protocol. */
enum Burst implements Scenario {
    VIEW_CHANGES(100, Fault.PLANNED_CHANGE, Fault.BREAK_LINK),
    CRASHES(400, Fault.KILL_ONE, Fault.WIPED_DISK, Fault.PLANNED_CHANGE),
    LYING_DISKS(400, Fault.LYING_DISK),
    OBSERVERS(60, Fault.BREAK_LINK),
    BUSY_OBSERVERS(40, Fault.BREAK_LINK, Fault.SKIPPED_FEEDS),
    STANDBYS(600, Fault.STUTTER, Fault.LOW_DISK),
    VOTERS(300, Fault.OTHER_VOTERS),
    ABSENT_VOTERS(1000, Fault.ABSENT_VOTER),
    CLONED_VOTERS(300, Fault.CLONED_VOTER);

    static final long RUN_NANOS = 6 * SECOND;

    private final long gapMillis;
    private final List<Fault> faults;

    Burst(long gapMillis, Fault... faults) {
        this.gapMillis = gapMillis;
        this.faults = List.of(faults);
    }

    @Override
    public long seeds() {
        return 24;
    }

    @Override
    public Simulation.Result run(long seed, PlantedBug bug) {
        return new Simulation(config(seed, bug, RUN_NANOS)).run();
    }

    SimConfig config(long seed, PlantedBug bug, long endNanos) {
        int outsiders = switch (this) {
            case OBSERVERS, BUSY_OBSERVERS, ABSENT_VOTERS -> 1;
            case VOTERS, CLONED_VOTERS -> 2;
            default -> 0;
        };
        FsyncPolicy policy = this == LYING_DISKS
                ? FsyncPolicy.DURABLE
                : FsyncPolicy.values()[(int) (seed % FsyncPolicy.values().length)];
        SimConfig.Trouble trouble = new SimConfig.Trouble(
                EnumSet.copyOf(faults), gapMillis * MILLI, 0, 10, seed % 4 != 0, SimConfig.Lasting.NOTHING);
        boolean changesVoters = this == VOTERS || this == ABSENT_VOTERS || this == CLONED_VOTERS;
        SimConfig.Load load = new SimConfig.Load((changesVoters ? 200 : 30) * MILLI, 1, 4, 8);
        // With a window of one slot, forwarded writes queue at the feeder.
        int window = this == OBSERVERS || this == BUSY_OBSERVERS || this == STANDBYS ? 1 : 8;
        SimConfig.Machines machines = new SimConfig.Machines(5 * MILLI, 2 * MILLI, window, 200 * MILLI, 3);
        return new SimConfig(seed, 3, outsiders, policy, bug, trouble, load, machines, endNanos);
    }
}
