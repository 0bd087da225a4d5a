package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.Replica;
import org.lockstep.server.restart.RestartAnswer;
import org.lockstep.server.restart.RestartTurns;

/**
 * All servers ask to be restarted at once, while servers pause and views change. No two may restart together, unless
 * one has been away for so long that its grant has lapsed and the ensemble can spare another.
 */
final class SafeRestarts {
    private static final int REQUESTS_PER_SERVER = 2;
    private static final long LONG_ABSENCE_NANOS = RestartTurns.LAPSE_NANOS + 20 * SECOND;

    private final Simulation simulation;
    private final World world;
    private final List<Operator> operators = new ArrayList<>();
    private boolean longAbsenceIsDue;
    private int grantsBesideAbsentServer;

    private SafeRestarts(SimConfig config, boolean withLongAbsence) {
        simulation = new Simulation(config, null);
        world = simulation.world();
        longAbsenceIsDue = withLongAbsence;
    }

    private static SimConfig configOfRun(long number) {
        int voters = number % 4 >= 2 ? 5 : 3;
        int observers = number % 4 == 0 ? 1 : 0;
        return SimConfig.scripted(4 * number, voters, observers, FsyncPolicy.DURABLE, 1, SECOND);
    }

    /**
     * In odd runs one server stays away for long. Of four runs, the last two have five voters instead of three.
     *
     * @return how many restarts were granted while that server was away
     */
    static int run(long number) {
        SafeRestarts run = new SafeRestarts(configOfRun(number), number % 2 == 1);
        return run.simulation.runScript(run::script);
    }

    private int script() {
        for (int id = 1; id <= simulation.servers(); id++) {
            operators.add(new Operator(simulation.machine(id)));
        }
        operators.forEach(Operator::poll);
        pauseLater(8);
        require(world.runTo(this::isDone, 600 * SECOND), "a restart is never granted, or never ends%n%s", simulation);
        simulation.finish();
        return grantsBesideAbsentServer;
    }

    /** Server 3 of three freezes, as a member or as a standby, just before server 1 asks to be restarted. */
    static void runBesideFrozenVoter(long number, boolean asStandby) {
        long variant = 4 * number;
        while (!Timeouts.of(busyConfig(variant)).lag().isEnabled()) {
            variant++;
        }
        SafeRestarts run = new SafeRestarts(busyConfig(variant), false);
        run.simulation.runScript(() -> run.scriptWithFrozenVoter(asStandby));
    }

    /** Has enough writes for a distant member to be noticed. */
    private static SimConfig busyConfig(long variant) {
        return SimConfig.scripted(variant, 3, FsyncPolicy.DURABLE, 4, 100 * MILLI);
    }

    private int scriptWithFrozenVoter(boolean asStandby) {
        Machine frozen = simulation.machine(3);
        world.runUntil(world.now() + 2 * SECOND);
        if (asStandby) {
            simulation.network().setDistance(3, 10 * MILLI);
            require(world.runTo(this::hasSpareStandby, 60 * SECOND), "server 3 never becomes a standby");
        }
        frozen.standStill(10 * SECOND);
        simulation.network().setDistance(3, 0);
        Operator operator = new Operator(simulation.machine(1));
        operators.add(operator);
        operator.poll();
        require(!world.runTo(() -> operator.restarting, 9 * SECOND), "server 1 restarts while server 3 is frozen");
        require(world.runTo(this::isDone, 600 * SECOND), "a restart is never granted, or never ends%n%s", simulation);
        simulation.finish();
        return 0;
    }

    /** The disk of server 3 of three hangs while nobody writes, and then server 1 asks to be restarted. */
    static void runBesideHungDisk(long number) {
        FsyncPolicy policy = FsyncPolicy.values()[(int) (number % FsyncPolicy.values().length)];
        SafeRestarts run = new SafeRestarts(SimConfig.scripted(4 * number, 3, policy, 0, SECOND), false);
        run.simulation.runScript(run::scriptWithHungDisk);
    }

    private int scriptWithHungDisk() {
        world.runUntil(world.now() + 2 * SECOND);
        simulation.machine(3).disk().stick(true);
        Operator operator = new Operator(simulation.machine(1));
        operators.add(operator);
        operator.poll();
        require(!world.runTo(() -> operator.restarting, 15 * SECOND), "server 1 restarts while a disk hangs");
        simulation.machine(3).disk().stick(false);
        require(world.runTo(this::isDone, 600 * SECOND), "a restart is never granted, or never ends%n%s", simulation);
        return 0;
    }

    /** Server 3 of three dies while server 1 has the grant and its new process warms up. */
    static void runWithDeathDuringWarmUp(long number) {
        SafeRestarts run = new SafeRestarts(configOfRun(4 * number + 1), false);
        run.simulation.runScript(run::scriptWithDeathDuringWarmUp);
    }

    private int scriptWithDeathDuringWarmUp() {
        Operator operator = new Operator(simulation.machine(1));
        operator.requestsLeft = 1;
        operator.warmingUp = true;
        operators.add(operator);
        operator.poll();
        require(world.runTo(() -> operator.granted, 60 * SECOND), "the restart is never granted");
        simulation.machine(3).kill(world.oneIn(2));
        require(world.runTo(() -> !operator.granted, 10 * SECOND), "server 1 may restart while server 3 is dead");
        operator.warmingUp = false;
        require(!world.runTo(() -> operator.restarting, 15 * SECOND), "server 1 restarts while server 3 is dead");
        simulation.machine(3).start();
        require(world.runTo(this::isDone, 600 * SECOND), "a restart is never granted, or never ends%n%s", simulation);
        simulation.finish();
        return 0;
    }

    private boolean hasSpareStandby() {
        Standing standing = simulation.machine(1).replica().status().standing();
        return standing.hasSpare() && standing.standbys().containsKey(3);
    }

    private boolean isDone() {
        return operators.stream().allMatch(operator -> operator.requestsLeft == 0 && !operator.restarting)
                && simulation.machine(1).state().membership().restartGrant().length == 0;
    }

    private void pauseLater(int count) {
        if (count > 0) {
            world.after(world.some(6 * SECOND), () -> {
                simulation
                        .machine(1 + world.random().nextInt(simulation.servers()))
                        .standStill(world.some(2 * SECOND));
                pauseLater(count - 1);
            });
        }
    }

    /** Plays the script, and the thread that serves it, on one machine. */
    private final class Operator {
        private final Machine machine;
        private Replica replica;
        private RestartTurns turns;
        private int requestsLeft = REQUESTS_PER_SERVER;
        private long requestId = RestartTurns.NO_REQUEST;
        private long grantedNanos;

        /** From the grant until the next process serves. */
        private boolean restarting;

        private boolean started;

        /** Whether the last answer allowed a restart. */
        private boolean granted;

        /** While this is set, a grant is not used. */
        private boolean warmingUp;

        Operator(Machine machine) {
            this.machine = machine;
        }

        void poll() {
            if (machine.isUp()) {
                machine.process().execute(this::check);
            }
            world.after(RestartTurns.INTERVAL_MILLIS * MILLI, this::poll);
        }

        private void check() {
            if (replica != machine.replica()) {
                replica = machine.replica();
                turns = new RestartTurns(replica, machine.process()::nanoTime);
            }
            if (started && replica.status().role().servesClients()) {
                started = false;
                restarting = false;
            }
            if (!restarting && requestsLeft > 0) {
                requestId = requestsLeft;
            }
            RestartAnswer answer = turns.check(requestId, machine.configFiles().read());
            granted = answer.verdict() == RestartAnswer.Verdict.GRANTED;
            if (!restarting && requestsLeft > 0 && granted && !warmingUp) {
                operators.stream().filter(other -> other.restarting).forEach(this::requireAllowedBeside);
                restart();
            }
        }

        private void requireAllowedBeside(Operator other) {
            int id = machine.serverId();
            int otherId = other.machine.serverId();
            require(
                    world.now() - other.grantedNanos >= RestartTurns.LAPSE_NANOS - 5 * SECOND,
                    "servers %d and %d restart together",
                    id,
                    otherId);
            require(simulation.config().voters() > 3, "server %d cannot be spared while %d is away", id, otherId);
            grantsBesideAbsentServer++;
        }

        /** The delay is that of a new JVM which warms up beside the old one. */
        private void restart() {
            restarting = true;
            requestsLeft--;
            grantedNanos = world.now();
            world.after(world.some(world.oneIn(8) ? 15 * SECOND : SECOND), () -> {
                if (world.oneIn(3)) {
                    machine.kill(false);
                    startLater();
                } else {
                    machine.stop(this::startLater);
                }
            });
        }

        private void startLater() {
            requestId = RestartTurns.NO_REQUEST;
            long absenceNanos = longAbsenceIsDue ? LONG_ABSENCE_NANOS : world.some(2 * SECOND);
            longAbsenceIsDue = false;
            world.after(absenceNanos, () -> {
                machine.start();
                started = true;
            });
        }
    }
}
