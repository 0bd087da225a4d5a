package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Changes a znode behind a server's back, once the other faults have ended, and checks who gives up their state. No
 * client uses that znode, so only the digests can reveal it. At all other times, giving up a state is a violation.
 */
final class Divergence {
    private static final long DETECTION_NANOS = 10 * World.SECOND;
    private static final long RECOVERY_NANOS = 40 * World.SECOND;
    private static final int SEEDS_PER_DIVERGENCE = 4;

    private final Simulation simulation;
    private final World world;
    private final SimConfig config;
    private final Set<Integer> mayDiscard = new TreeSet<>();
    private final Set<Integer> discarded = new TreeSet<>();

    Divergence(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.config = simulation.config();
    }

    /** A server is about to give up its state. */
    void onDiscard(int serverId) {
        require(mayDiscard.remove(serverId), "server %d discards a state that is not known to be wrong", serverId);
        discarded.add(serverId);
        // An observer that is outvoted before a losing voter may copy that voter's state, and must then discard it too.
        if (serverId > config.voters() && mayDiscard.stream().anyMatch(id -> id <= config.voters())) {
            mayDiscard.add(serverId);
        }
    }

    void allowDiscard(int serverId) {
        mayDiscard.add(serverId);
    }

    private boolean applies() {
        return config.seed() % SEEDS_PER_DIVERGENCE == 1
                && config.voters() > 1
                && !config.changesMembership()
                && config.lasting() == SimConfig.Lasting.NOTHING;
    }

    /** Any one server, observers included, is outvoted while clients write. */
    void runUnderLoad() {
        if (applies()) {
            Machine victim = simulation.machine(1 + world.random().nextInt(config.servers()));
            restartChanged(victim, world.oneIn(2));
            awaitDiscard(victim);
            awaitEqualStates();
        }
    }

    /** Two of three voters disagree in an idle ensemble. */
    void runTies() {
        if (!applies() || config.voters() != 3) {
            return;
        }
        Machine victim = simulation.machine(1 + world.random().nextInt(2));
        stop(simulation.machine(3));
        restartChanged(victim, true);
        awaitDiscard(victim);
        require(world.runTo(() -> serves(victim), RECOVERY_NANOS), "no recovery in a view of two%n%s", simulation);

        restartChanged(victim, false);
        require(
                world.runTo(() -> isUnsettled(1) && isUnsettled(2), RECOVERY_NANOS),
                "a tie between sound files raises no alarm%n%s",
                simulation);
        require(
                !serves(simulation.machine(1)) && !serves(simulation.machine(2)),
                "a state is served although it is in dispute%n%s",
                simulation);

        IntStream.rangeClosed(1, config.servers()).forEach(mayDiscard::add); // the third may copy either state
        simulation.machine(3).start();
        awaitEqualStates();
    }

    void stop(Machine machine) {
        machine.stop(() -> {});
        require(world.runTo(() -> !machine.isUp(), RECOVERY_NANOS), "server %d does not stop", machine.serverId());
    }

    void restartChanged(Machine victim, boolean keepStoredDigest) {
        stop(victim);
        world.trace(victim.serverId(), "diverges", 0);
        victim.stored().changeUnusedNode(keepStoredDigest);
        victim.start();
    }

    private void awaitDiscard(Machine victim) {
        int id = victim.serverId();
        discarded.clear();
        mayDiscard.add(id);
        world.runTo(() -> discarded.contains(id) || serves(victim), RECOVERY_NANOS);
        // A server that was too far behind has replaced its state with a copy.
        boolean found =
                world.runTo(() -> discarded.contains(id) || !victim.stored().hasChangedNode(), DETECTION_NANOS);
        require(found, "server %d has diverged, and that is not found within 10 s%n%s", id, simulation);
        mayDiscard.clear();
        require(world.runTo(() -> !victim.stored().hasChangedNode(), RECOVERY_NANOS), "server %d keeps its state", id);
    }

    private void awaitEqualStates() {
        List<Machine> machines = IntStream.rangeClosed(1, config.servers())
                .mapToObj(simulation::machine)
                .toList();
        boolean equal = world.runTo(
                () -> machines.stream().allMatch(Divergence::serves)
                        && machines.stream()
                                        .map(machine -> machine.stored().hasChangedNode())
                                        .distinct()
                                        .count()
                                == 1,
                RECOVERY_NANOS);
        require(equal, "the states do not converge%n%s", simulation);
        simulation.awaitWhole();
    }

    static boolean serves(Machine machine) {
        return machine.frontend() != null && machine.frontend().isServing();
    }

    boolean isUnsettled(int serverId) {
        return simulation.machine(serverId).replica().digests().isUnsettled();
    }
}
