package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.fsync.FsyncPolicy;

/** Server 3 restarts, and warms up before it joins (rule P8). */
final class WarmingJoiner {
    private static final long FOR_EVER = 3600 * SECOND;

    enum Scenario {
        IT_FINISHES(run -> {
            run.restart(3 * SECOND);
            require(!run.joinsWithin(3 * SECOND), "a cold server joins");
            require(run.joinsWithin(SECOND), "a warm server stays out");
        }),
        IT_HANGS(run -> {
            run.restart(FOR_EVER);
            require(run.joinsWithin(7 * SECOND), "a stuck warm-up keeps a voter out");
            run.requireUnwantedWarmUp();
        }),
        A_MEMBER_CRASHES(run -> {
            run.restart(FOR_EVER);
            require(!run.joinsWithin(SECOND), "a cold server joins");
            run.simulation.machine(2).kill(false);
            require(run.joinsWithin(2 * SECOND), "writes wait for a warm-up");
            run.requireUnwantedWarmUp();
            run.simulation.machine(2).start();
        }),
        ALL_RESTART(run -> {
            IntStream.of(1, 2).mapToObj(run.simulation::machine).forEach(machine -> machine.kill(false));
            run.restart(FOR_EVER);
            IntStream.of(1, 2).mapToObj(run.simulation::machine).forEach(Machine::start);
            require(run.joinsWithin(3 * SECOND), "a restart waits for a warm-up");
        });

        private final Consumer<WarmingJoiner> script;

        Scenario(Consumer<WarmingJoiner> script) {
            this.script = script;
        }
    }

    private final Simulation simulation;
    private final Machine joiner;

    private WarmingJoiner(long number) {
        simulation = new Simulation(SimConfig.withDefaultTimeouts(number, 3, 0, FsyncPolicy.DURABLE), null);
        joiner = simulation.machine(3);
    }

    static void run(Scenario scenario, long number) {
        WarmingJoiner run = new WarmingJoiner(number);
        run.simulation.runScript(() -> {
            WriteProbe writes = new WriteProbe(run.simulation);
            writes.requireWrites(SECOND, SECOND);
            scenario.script.accept(run);
            writes.stop();
            run.simulation.finish();
            return null;
        });
    }

    private void restart(long warmUpNanos) {
        joiner.stop(() -> {});
        require(simulation.world().runTo(() -> !joiner.isUp(), 10 * SECOND), "it does not stop");
        joiner.overrides.warmUpNanos = warmUpNanos;
        joiner.start();
    }

    private void requireUnwantedWarmUp() {
        require(
                simulation.world().runTo(() -> !joiner.isWarmUpWanted(), SECOND / 2),
                "the warm-up may still pause a member");
    }

    private boolean joinsWithin(long nanos) {
        return simulation
                .world()
                .runTo(
                        () -> joiner.frontend() != null
                                && joiner.frontend().isServing()
                                && joiner.replica().status().role().isInView(),
                        nanos);
    }
}
