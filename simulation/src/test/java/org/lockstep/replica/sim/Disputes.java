package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.view.RoleReport;

/** Servers whose states differ, without a majority of the view for either side. */
final class Disputes {
    private static final long PATIENCE_NANOS = 40 * SECOND;

    private final Simulation simulation;
    private final World world;
    private final Divergence divergence;

    private Disputes(Simulation simulation) {
        this.simulation = simulation;
        world = simulation.world();
        divergence = simulation.divergence();
    }

    private static void run(long number, int voters, int observers, Consumer<Disputes> script) {
        SimConfig config = SimConfig.scripted(number, voters, observers, FsyncPolicy.DURABLE, 0, SECOND);
        Simulation simulation = new Simulation(config, null);
        simulation.runScript(() -> {
            simulation.world().runUntil(simulation.world().now() + 2 * SECOND);
            script.accept(new Disputes(simulation));
            return null;
        });
    }

    /** Neither side serves until the third voter has decided, whoever restarts meanwhile. */
    static void acrossRestarts(long number) {
        run(number, 3, 0, Disputes::restartBothSides);
    }

    static void besideAStandby(long number) {
        run(number, 3, 0, Disputes::callTheStandby);
    }

    static void withAnObserver(long number) {
        run(number, 1, 1, Disputes::changeTheObserver);
    }

    /** Both members' files contradict their own digests. */
    static void betweenDamagedMembers(long number) {
        run(number, 3, 0, Disputes::damageBothMembers);
    }

    private void restartBothSides() {
        tie();
        for (List<Integer> ids : List.of(List.of(1), List.of(2), List.of(1, 2))) {
            ids.forEach(id -> machine(id).kill(world.oneIn(2)));
            requireNoService(3 * SECOND);
            ids.forEach(id -> machine(id).start());
            requireNoService(8 * SECOND);
        }
        divergence.allowDiscard(1);
        machine(3).start();
        awaitRightStates();
    }

    private void callTheStandby() {
        tie();
        divergence.allowDiscard(1);
        startStandby();
        awaitRightStates();
    }

    private void changeTheObserver() {
        divergence.restartChanged(machine(2), false);
        divergence.allowDiscard(2);
        await("the observer keeps its state", () -> {
            require(advice(1).isEmpty(), "an observer stops the only voter");
            require(!advice(2).contains("Start"), "the advice is to start a server, but all run");
            return !machine(2).stored().hasChangedNode();
        });
        awaitRightStates();
    }

    private void damageBothMembers() {
        List.of(3, 2, 1).forEach(id -> divergence.stop(machine(id)));
        for (int id = 1; id <= 2; id++) {
            machine(id).stored().changeUnusedNode(true);
            machine(id).start();
        }
        await("no advice to start the third voter", () -> advice(1).contains("Start servers [3]"));
        startStandby();
        await("no advice to make way for the standby", () -> advice(1).contains("Stop one of servers [1, 2]"));

        divergence.allowDiscard(1);
        divergence.allowDiscard(2);
        divergence.stop(machine(1));
        await("the advice does not help", () -> Divergence.serves(machine(2)));
        machine(1).start();
        await("the restarted server keeps its state", () -> {
            boolean isWrong = machine(1).stored().hasChangedNode();
            require(!isWrong || !Divergence.serves(machine(1)), "a state is served although it is known to be wrong");
            return !isWrong;
        });
        awaitRightStates();
    }

    /** Server 1 is wrong, and server 3 is down. */
    private void tie() {
        divergence.stop(machine(3));
        divergence.restartChanged(machine(1), false);
        await("a tie raises no alarm", () -> divergence.isUnsettled(1) && divergence.isUnsettled(2));
    }

    private void startStandby() {
        machine(3).overrides.pinned = true;
        machine(3).start();
    }

    private void requireNoService(long nanos) {
        boolean serves = world.runTo(() -> Divergence.serves(machine(1)) || Divergence.serves(machine(2)), nanos);
        require(!serves, "a state is served although it is in dispute%n%s", simulation);
    }

    private void awaitRightStates() {
        for (int id = 1; id <= simulation.servers(); id++) {
            Machine machine = machine(id);
            await(
                    "the dispute is not decided",
                    () -> Divergence.serves(machine) && !machine.stored().hasChangedNode());
        }
    }

    /** Empty unless the comparison of states keeps that server's clients out. */
    private String advice(int id) {
        RoleReport refusal =
                machine(id).isUp() ? machine(id).replica().digests().refusal() : null;
        return refusal == null ? "" : refusal.toString();
    }

    private void await(String violation, BooleanSupplier condition) {
        require(world.runTo(condition, PATIENCE_NANOS), "%s%n%s", violation, simulation);
    }

    private Machine machine(int id) {
        return simulation.machine(id);
    }
}
