package org.lockstep.ensemble.sim;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/** Makes one server unwell, without ending it for good. */
final class Sickness {
    private static final List<LinkQuality> BAD_LINKS =
            List.of(LinkQuality.LOSSY, LinkQuality.NARROW, LinkQuality.DROPS_LARGE);

    private final Simulation simulation;
    private final SimConfig config;

    Sickness(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
    }

    /** Strikes for a random time, which ends when all faults do. */
    void strike(Fault fault, int victim) {
        long end = Math.min(config.calmNanos(), simulation.now() + millis(200, 4000));
        switch (fault) {
            case STUTTER -> stutter(victim, millis(40, 300), millis(100, 1000), end);
            case SLUGGISH -> stutter(victim, millis(5, 40), SimConfig.MILLI, end);
            case DISTANT -> moveAway(victim, millis(5, 40), end);
            case BAD_LINKS ->
                spoilLinks(victim, BAD_LINKS.get(simulation.random().nextInt(BAD_LINKS.size())), end);
            case LOW_DISK -> fillDisk(victim, simulation.random().nextBoolean(), end);
            case PLANNED_STOP -> stop(victim);
            default -> throw new IllegalArgumentException(fault.toString());
        }
    }

    /** Gives all servers the same trouble for a random time. */
    void strikeAll() {
        long end = Math.min(config.calmNanos(), simulation.now() + millis(500, 4000));
        int kind = simulation.random().nextInt(4);
        long fsyncNanos = millis(50, 1000);
        for (int serverId = 1; serverId <= config.servers(); serverId++) {
            SimNode node = simulation.node(serverId);
            switch (kind) {
                case 0 -> {
                    node.setFsyncNanos(fsyncNanos);
                    simulation.at(
                            end, () -> node.setFsyncNanos(config.machines().flushNanos()));
                }
                case 1 -> spoilLinks(serverId, new LinkQuality(5, 0, false), end);
                case 2 -> stutter(serverId, millis(80, 100), 6 * SimConfig.MILLI, end);
                default -> flap(serverId, end - simulation.now(), 0, end);
            }
        }
    }

    private long millis(long from, long to) {
        SplittableRandom random = simulation.random();
        return (from + random.nextLong(to - from)) * SimConfig.MILLI;
    }

    /** Pauses the server again and again, until {@code end}. */
    void stutter(int victim, long pauseNanos, long runNanos, long end) {
        if (simulation.now() < end) {
            simulation.node(victim).pause(pauseNanos);
            simulation.after(pauseNanos + runNanos, () -> stutter(victim, pauseNanos, runNanos, end));
        }
    }

    /** Pauses the server about this often, until {@code end}. The pauses begin at 3 ms, and most are short. */
    void hiccup(int victim, long longestNanos, long everyNanos, long end) {
        SplittableRandom random = simulation.random();
        simulation.after(everyNanos / 2 + random.nextLong(everyNanos), () -> {
            if (simulation.now() < end) {
                double shortest = 3 * SimConfig.MILLI;
                simulation.node(victim).pause((long)
                        (shortest * Math.pow(longestNanos / shortest, random.nextDouble())));
                hiccup(victim, longestNanos, everyNanos, end);
            }
        });
    }

    /** Delays all messages to and from the server, until {@code end}. */
    void moveAway(int victim, long nanos, long end) {
        delayLinks(victim, nanos);
        simulation.at(end, () -> delayLinks(victim, 0));
    }

    private void delayLinks(int victim, long nanos) {
        forEachLink(victim, (from, to) -> simulation.network().slowDown(from, to, nanos));
    }

    void spoilLinks(int victim, LinkQuality quality, long end) {
        Network network = simulation.network();
        forEachLink(victim, (from, to) -> network.setQuality(from, to, quality));
        simulation.at(end, () -> forEachLink(victim, (from, to) -> network.setQuality(from, to, LinkQuality.GOOD)));
    }

    /** Takes the server's links down again and again, until {@code end}. */
    void flap(int victim, long downNanos, long upNanos, long end) {
        if (simulation.now() < end) {
            forEachLink(victim, simulation.network()::cut);
            simulation.after(downNanos, () -> forEachLink(victim, simulation.network()::mend));
            simulation.after(downNanos + upNanos, () -> flap(victim, downNanos, upNanos, end));
        }
    }

    /** Kills and restarts the server again and again, until {@code end}. */
    void crashLoop(int victim, long downNanos, long upNanos, long end) {
        if (simulation.now() < end) {
            simulation.node(victim).kill(false);
            simulation.after(downNanos, simulation.node(victim)::start);
            simulation.after(downNanos + upNanos, () -> crashLoop(victim, downNanos, upNanos, end));
        }
    }

    void fillDisk(int victim, boolean stopsFollowing, long end) {
        simulation.node(victim).setLowDisk(true, stopsFollowing);
        simulation.at(end, () -> simulation.node(victim).setLowDisk(false, false));
    }

    private void forEachLink(int victim, BiConsumer<Integer, Integer> action) {
        for (int other = 1; other <= config.servers(); other++) {
            if (other != victim) {
                action.accept(victim, other);
                action.accept(other, victim);
            }
        }
    }

    /** A planned restart. */
    void stop(int victim) {
        SimNode node = simulation.node(victim);
        long process = node.process();
        node.input(process, core -> core.leave());
        simulation.after(millis(1, 500), () -> {
            if (node.process() == process) {
                node.stop();
                simulation.after(millis(5, 500), node::start);
            }
        });
    }
}
