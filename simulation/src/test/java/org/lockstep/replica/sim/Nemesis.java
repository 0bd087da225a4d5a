package org.lockstep.replica.sim;

/** Breaks things at random times, in the ways that the seed allows. */
final class Nemesis {
    private final Simulation simulation;
    private final World world;
    private final SimConfig config;

    Nemesis(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.config = simulation.config();
    }

    void start() {
        world.after(1 + world.random().nextLong(2 * config.gapNanos()), () -> {
            if (world.now() < config.calmNanos()) {
                strike(config.faults().get(world.random().nextInt(config.faults().size())),
                        1 + world.random().nextInt(config.servers()));
                start();
            }
        });
    }

    private long span(long fromMillis, long toMillis) {
        return (fromMillis + world.random().nextLong(toMillis - fromMillis)) * World.MILLI;
    }

    private void strike(SimConfig.Fault fault, int victim) {
        world.trace(victim, "fault " + fault, 0);
        Machine machine = simulation.machine(victim);
        switch (fault) {
            case KILL_ONE -> down(victim, false);
            case POWER_ONE -> down(victim, true);
            case KILL_ALL -> all(false);
            case POWER_ALL -> all(true);
            case STOP_ONE -> restart(victim);
            case STOP_ALL -> {
                for (int id = 1; id <= config.servers(); id++) {
                    restart(id);
                }
            }
            case LOSE_DISK -> loseDisk(machine, true);
            case LOSE_STATE -> loseDisk(machine, false);
            case PAUSE -> machine.standStill(span(20, config.hasStandby() && !world.oneIn(8) ? 400 : 2000));
            case CUT -> cut(world.random().nextInt(1 << config.servers()));
            case CUT_ONE_WAY -> cutOneWay(victim);
            case BREAK_LINK -> breakLink(victim);
            case SLOW_DISK -> {
                machine.slowDown(10 + world.random().nextInt(50));
                world.after(span(200, 3000), () -> machine.slowDown(1));
            }
            case STUCK_DISK -> {
                machine.disk().stick(true);
                world.after(span(200, 4000), () -> machine.disk().stick(false));
            }
            case CLOCK -> simulation.wallClocks().step(machine, span(-3000, 3000));
            case CLIENT_GONE -> simulation.replaceClient();
            default -> throw new IllegalArgumentException(fault.toString());
        }
    }

    /** One disk at a time, whatever else is wrong: the next loss waits until all voters have been in one view. */
    private void loseDisk(Machine machine, boolean whole) {
        if (config.voters() > 1 && simulation.hasAllDisks() && !simulation.operator().hasVoterWithoutDisk()) {
            simulation.diskLost();
            down(machine.serverId(), false);
            machine.loseDisk(whole);
        }
    }

    void restart(int serverId) {
        Machine machine = simulation.machine(serverId);
        machine.stop(() -> world.after(span(5, 2000), machine::start));
    }

    /** It comes back by itself. */
    void down(int victim, boolean powerLoss) {
        Machine machine = simulation.machine(victim);
        machine.kill(powerLoss);
        world.after(world.oneIn(3) ? span(500, 5000) : span(5, 300), machine::start);
    }

    private void all(boolean powerLoss) {
        for (int id = 1; id <= config.servers(); id++) {
            down(id, powerLoss);
        }
    }

    private void cut(int groups) {
        for (int a = 1; a <= config.servers(); a++) {
            for (int b = 1; b <= config.servers(); b++) {
                if ((groups >> a - 1 & 1) != (groups >> b - 1 & 1)) {
                    simulation.network().cut(a, b);
                }
            }
        }
        world.after(span(50, 3000), simulation.network()::heal);
    }

    private void cutOneWay(int victim) {
        for (int other = 1; other <= config.servers(); other++) {
            if (other != victim && world.oneIn(2)) {
                simulation.network().cut(victim, other);
            }
        }
        world.after(span(50, 3000), simulation.network()::heal);
    }

    private void breakLink(int victim) {
        int other = 1 + world.random().nextInt(config.servers());
        if (other != victim) {
            simulation.network().breakLink(victim, other);
        }
    }
}
