package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.fsync.FsyncPolicy;

/**
 * A voter restarts while the others write faster than it can follow: its link carries one window of 1 MiB per round
 * trip. The log no longer reaches back to its state.
 */
final class ReturningVoter {
    private static final byte[] VALUE = new byte[50_000];
    private static final long PAUSE_NANOS = 10 * MILLI;
    private static final long ROUND_TRIP_NANOS = 250 * MILLI;

    private final Simulation simulation;
    private final World world;
    private final int writerId;
    private long written;

    private ReturningVoter(long number, boolean atObserver) {
        int observers = atObserver ? 1 : 0;
        simulation = new Simulation(SimConfig.scripted(number, 3, observers, FsyncPolicy.DURABLE, 0, SECOND), null);
        writerId = atObserver ? 4 : 1;
        world = simulation.world();
    }

    static void run(long number) {
        run(number, false);
    }

    /** @param atObserver whether the writes come through an observer instead of a member */
    static void run(long number, boolean atObserver) {
        ReturningVoter run = new ReturningVoter(number, atObserver);
        run.simulation.runScript(run::script);
    }

    private Void script() {
        Machine returning = simulation.machine(3);
        returning.kill(false);
        write();
        world.runUntil(world.now() + 2 * SECOND);
        double rateBefore = rateWhile(() -> world.runUntil(world.now() + 2 * SECOND));

        simulation.network().setDistance(3, ROUND_TRIP_NANOS / 2);
        returning.start();
        double rate = rateWhile(() -> require(
                world.runTo(
                        () -> returning.frontend() != null
                                && returning.frontend().isServing(),
                        30 * SECOND),
                "the voter is not back within 30 s%n%s",
                simulation));

        require(rate >= rateBefore / 3, "writers keep only %.0f of %.0f writes a second", rate, rateBefore);
        return null;
    }

    private double rateWhile(Runnable waiting) {
        long writtenBefore = written;
        long start = world.now();
        waiting.run();
        return (double) (written - writtenBefore) * SECOND / (world.now() - start);
    }

    /** Each write follows the last one's reply. */
    private void write() {
        Machine machine = simulation.machine(writerId);
        machine.process()
                .execute(() -> require(
                        WriteProbe.submit(machine, VALUE, () -> {
                            written++;
                            world.after(PAUSE_NANOS, this::write);
                        }),
                        "the writer's server has stopped serving"));
    }
}
