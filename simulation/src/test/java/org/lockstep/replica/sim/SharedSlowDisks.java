package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.lockstep.fsync.FsyncPolicy;

/** All disks become slow at once, and one server pauses briefly. A view change would help nobody. */
final class SharedSlowDisks {
    enum Scenario {
        /** The pause comes before any slow fsync has finished. */
        PAUSE_DURING_THE_FIRST_FSYNC(3 * SECOND, 300 * MILLI),
        /** The pause comes when the fsyncs have long been slow, and outlasts a configured lag timeout. */
        FIXED_LAG_TIMEOUT(SECOND, 8 * SECOND),
        SLOWER_THAN_SLOW_TIMEOUT(6 * SECOND, 1500 * MILLI);

        private final long fsyncNanos;
        private final long pauseAfterNanos;

        Scenario(long fsyncNanos, long pauseAfterNanos) {
            this.fsyncNanos = fsyncNanos;
            this.pauseAfterNanos = pauseAfterNanos;
        }
    }

    private SharedSlowDisks() {}

    static void run(Scenario scenario, long number) {
        int voters = number % 4 == 0 ? 5 : 3;
        Predicate<Timeouts> timeouts = scenario == Scenario.FIXED_LAG_TIMEOUT
                ? SharedSlowDisks::hasShortLagTimeout
                : Timeouts.DEFAULTS::equals;
        Simulation simulation =
                new Simulation(SimConfig.withTimeouts(timeouts, number, voters, 0, FsyncPolicy.DURABLE), null);
        simulation.runScript(() -> {
            script(simulation, scenario, number);
            return null;
        });
    }

    private static boolean hasShortLagTimeout(Timeouts timeouts) {
        long nanos = timeouts.lag().timeoutNanos();
        return nanos >= 50 * MILLI && nanos <= 100 * MILLI && timeouts.failureNanos() >= SECOND;
    }

    private static void script(Simulation simulation, Scenario scenario, long number) {
        World world = simulation.world();
        List<Machine> machines = IntStream.rangeClosed(1, simulation.servers())
                .mapToObj(simulation::machine)
                .toList();
        WriteProbe probe = new WriteProbe(simulation);
        probe.requireWrites(SECOND, 10 * SECOND); // until the lag timeout is short
        long viewId = newestViewId(machines);

        machines.forEach(machine -> machine.setFsyncNanos(scenario.fsyncNanos));
        Machine paused = machines.get((int) (number % machines.size()));
        world.after(scenario.pauseAfterNanos + world.some(SECOND), () -> paused.standStill(300 * MILLI));
        probe.requireWrites(2 * scenario.fsyncNanos + SECOND, 20 * SECOND);
        require(newestViewId(machines) == viewId, "the view changes although all disks are slow%n%s", simulation);

        probe.stop();
        machines.forEach(machine -> machine.setFsyncNanos(0));
        simulation.finish();
    }

    private static long newestViewId(List<Machine> machines) {
        return machines.stream()
                .mapToLong(machine -> machine.replica().status().decided().viewId())
                .max()
                .orElseThrow();
    }
}
