package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import org.lockstep.fsync.FsyncPolicy;

/** A voter returns when the log no longer reaches back to its state, and its disk has no space for a second one. */
final class SmallDiskReturn {
    private static final byte[] VALUE = new byte[50_000];
    private static final int WRITES = 100;

    private final Simulation simulation;
    private final World world;
    private final Machine returning;
    private int written;

    private SmallDiskReturn(long number) {
        FsyncPolicy policy = FsyncPolicy.values()[(int) (number % FsyncPolicy.values().length)];
        simulation = new Simulation(SimConfig.scripted(number, 3, policy, 2, 300 * MILLI), null);
        world = simulation.world();
        returning = simulation.machine(3);
    }

    /** It deletes its own state, and rejoins even if it loses power meanwhile. */
    static void besideAMajority(long number) {
        SmallDiskReturn run = new SmallDiskReturn(number);
        run.simulation.runScript(run::rejoin);
    }

    /** One of the other two is down, so it keeps its state and waits for an operator. */
    static void besideOneServer(long number) {
        SmallDiskReturn run = new SmallDiskReturn(number);
        run.simulation.runScript(run::waitForSpace);
    }

    /** One of the other two dies after the offer, and before the copy turns out not to fit. */
    static void whileAServerDies(long number) {
        SmallDiskReturn run = new SmallDiskReturn(number);
        run.simulation.runScript(run::outliveTheOffer);
    }

    private Void outliveTheOffer() {
        fallBehind();
        returning.start();
        require(world.runTo(() -> returning.directory().refusedImports() > 0, 30 * SECOND), "no state was offered");
        returning.disk().stick(true);
        int senderId = returning.replica().status().standing().feederId();
        simulation.machine(senderId == 1 ? 2 : 1).kill(false);
        world.runUntil(world.now() + 15 * SECOND); // longer than any failure timeout
        returning.disk().stick(false);
        world.runTo(() -> returning.stored().mark() == null, 5 * SECOND);
        require(returning.stored().mark() != null, "it deletes its state although only one other server runs");
        return null;
    }

    private Void rejoin() {
        fallBehind();
        returning.start();
        require(
                world.runTo(() -> returning.stored().mark() == null, 30 * SECOND),
                "it does not make room%n%s",
                simulation);
        if (world.oneIn(2)) {
            world.runUntil(world.now() + world.random().nextLong(200 * MILLI));
            returning.kill(true);
            returning.start();
        }
        simulation.finish();
        return null;
    }

    private Void waitForSpace() {
        fallBehind();
        simulation.machine(2).kill(false);
        world.runUntil(world.now() + 5 * SECOND); // the survivor notices
        returning.start();
        world.runTo(
                () -> returning.stored().mark() == null || returning.directory().refusedImports() > 1, 40 * SECOND);
        require(returning.stored().mark() != null, "it deletes its state although only one other server runs");
        require(returning.directory().refusedImports() > 1, "no state was offered%n%s", simulation);

        returning.directory().setFitsTwoStates(true);
        new WriteProbe(simulation).requireWrites(60 * SECOND, SECOND);
        simulation.machine(2).start();
        simulation.finish();
        return null;
    }

    private void fallBehind() {
        require(world.runTo(() -> returning.stored().mark() != null, 30 * SECOND), "there is no checkpoint");
        returning.kill(false);
        returning.directory().setFitsTwoStates(false);
        new WriteProbe(simulation).requireWrites(60 * SECOND, SECOND);
        write();
        require(world.runTo(() -> written == WRITES, 60 * SECOND), "the writes are not answered%n%s", simulation);
        world.runUntil(world.now() + 5 * SECOND);
    }

    private void write() {
        Machine machine = simulation.machine(1);
        machine.process()
                .execute(() -> WriteProbe.submit(machine, VALUE, () -> {
                    if (++written < WRITES) {
                        world.after(50 * MILLI, this::write);
                    }
                }));
    }
}
