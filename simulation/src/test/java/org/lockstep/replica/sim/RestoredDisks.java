package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Any of the servers go back to copies of any age, taken while they ran or were stopped. All must serve again within
 * 30 s, with equal states, every write that preceded the earliest copy, and every write since the restore.
 */
final class RestoredDisks {
    private final Simulation simulation;
    private final World world;
    private final Random random;
    private final List<Machine> machines = new ArrayList<>();

    private RestoredDisks(Simulation simulation) {
        this.simulation = simulation;
        world = simulation.world();
        random = new Random(world.random().nextLong());
        IntStream.rangeClosed(1, simulation.servers())
                .mapToObj(simulation::machine)
                .forEach(machines::add);
    }

    /** Odd numbers run on the real log. */
    static void run(long number, PrintStream trace) {
        Simulation simulation = new Simulation(config(number), trace, number % 2 == 1);
        RestoredDisks scenario = new RestoredDisks(simulation);
        scenario.machines.forEach(machine -> machine.disk().calm());
        simulation.runScript(scenario::script);
    }

    private static SimConfig config(long number) {
        FsyncPolicy policy = number % 5 == 0 ? FsyncPolicy.NO_SYNC : FsyncPolicy.DURABLE;
        return SimConfig.scripted(
                number,
                number % 7 < 2 ? 5 : 3,
                number % 3 == 0 ? 1 : 0,
                policy,
                3,
                number % 4 == 3 ? SECOND : 50 * MILLI);
    }

    private Void script() {
        runFor(2 * SECOND);
        Set<String> beforeCopies = simulation.checker().keptPaths();
        Collections.shuffle(machines, random);
        int restored = random.nextBoolean() ? machines.size() : 1 + random.nextInt(machines.size());
        boolean stopsServers = random.nextBoolean();
        List<Runnable> restores = new ArrayList<>();
        for (Machine machine : machines.subList(0, restored)) {
            if (stopsServers) {
                stop(machine);
            }
            restores.add(machine.directory().snapshot());
            machine.start();
            goOn();
        }
        machines.forEach(machine -> machine.kill(false));
        runFor(SECOND);
        restores.forEach(Runnable::run);
        simulation.beginAfterRestore(beforeCopies);
        boolean reboots = random.nextInt(3) > 0;
        for (Machine machine : machines) {
            machine.kill(reboots);
            boolean isLate = random.nextInt(4) < (machines.indexOf(machine) < restored ? 1 : 3);
            world.after(random.nextLong(isLate ? 5 * SECOND : 200 * MILLI), machine::start);
        }
        if (random.nextInt(3) == 0) {
            interrupt();
        }
        require(
                world.runTo(simulation::doAllServe, 30 * SECOND),
                "the restored ensemble does not serve%n%s",
                simulation);
        // What the restore has left on the disks must survive a restart too.
        machines.forEach(machine -> machine.kill(false));
        machines.forEach(Machine::start);
        simulation.finish();
        return null;
    }

    /** Some servers are killed during the restore, and restart immediately. */
    private void interrupt() {
        for (int kills = 1 + random.nextInt(4); kills > 0; kills--) {
            Machine victim = machines.get(random.nextInt(machines.size()));
            world.runTo(victim::isUp, 5 * SECOND);
            for (int changes = random.nextInt(6); changes > 0; changes--) {
                List<Object> before = victim.describeDisk();
                world.runTo(() -> !victim.describeDisk().equals(before), SECOND);
            }
            victim.kill(false);
            victim.start();
        }
    }

    /** Some time passes, perhaps with a restart, so that the next copy can fall into a view change or a catch-up. */
    private void goOn() {
        runFor(random.nextLong(3 * SECOND));
        if (random.nextBoolean()) {
            Machine victim = machines.get(random.nextInt(machines.size()));
            victim.kill(false);
            runFor(random.nextLong(SECOND));
            victim.start();
            runFor(random.nextLong(random.nextBoolean() ? 2 * SECOND : 100 * MILLI));
        }
    }

    private void stop(Machine machine) {
        AtomicBoolean stopped = new AtomicBoolean();
        require(world.runTo(machine::isUp, 30 * SECOND), "%s does not start", machine);
        machine.stop(() -> stopped.set(true));
        require(world.runTo(stopped::get, 30 * SECOND), "%s does not stop", machine);
    }

    private void runFor(long nanos) {
        world.runUntil(world.now() + nanos);
    }
}
