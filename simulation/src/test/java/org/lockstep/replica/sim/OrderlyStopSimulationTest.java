package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.fsync.FsyncPolicy;
import org.slf4j.LoggerFactory;

/** How long a majority waits for the other servers in a full-cluster restart. */
@Tag("slow")
class OrderlyStopSimulationTest {
    private static final int SEEDS = Integer.getInteger("replica.stopSeeds", 12);
    private static final long GRACE_NANOS = 10 * SECOND;
    private static final byte[] VALUE = new byte[50_000];

    @Test
    void anyMajorityStartsAfterTheGracePeriodAfterAnOrderlyStop() {
        for (int number = 1; number <= SEEDS; number++) {
            int voters = number % 4 == 0 ? 5 : 3;
            Simulation simulation = simulation(number, voters, FsyncPolicy.values()[number % 3], 3);
            simulation.settings().stayAtLevelOf(number);
            Random random = new Random(simulation.world().random().nextLong());
            String run = "run " + number;
            simulation.runScript(() -> stopAndStart(simulation, random, run));
        }
    }

    private static Void stopAndStart(Simulation simulation, Random random, String run) {
        World world = simulation.world();
        List<Machine> machines = new ArrayList<>(IntStream.rangeClosed(1, simulation.servers())
                .mapToObj(simulation::machine)
                .toList());
        world.runUntil(world.now() + SECOND);
        Collections.shuffle(machines, random);
        long maxGapNanos = List.of(MILLI, 20 * MILLI, SECOND).get(random.nextInt(3));
        for (Machine machine : machines) {
            machine.stop(() -> {});
            world.runUntil(world.now() + random.nextLong(maxGapNanos));
        }
        assertTrue(world.runTo(() -> machines.stream().noneMatch(Machine::isUp), 10 * SECOND), run);
        machines.forEach(machine -> machine.kill(random.nextBoolean()));

        Collections.shuffle(machines, random);
        long nanos = timeToServe(simulation, machines.subList(0, machines.size() / 2 + 1));

        assertTrue(nanos > GRACE_NANOS && nanos < 2 * GRACE_NANOS, run + " waits for " + nanos / MILLI + " ms");
        machines.forEach(Machine::start);
        simulation.finish();
        assertEquals(Map.of(), simulation.checker().lostWrites(), run);
        return null;
    }

    @Test
    void aStateCopyDoesNotRepeatTheGracePeriodOrItsWarning() {
        Logger logger = (Logger) LoggerFactory.getLogger("org.lockstep.replica.catchup");
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        Level level = logger.getLevel();
        Simulation simulation = simulation(1, 3, FsyncPolicy.DURABLE, 0);
        logged.start();
        logger.addAppender(logged);
        logger.setLevel(Level.WARN);
        try {
            long nanos = simulation.runScript(() -> restartWithStateCopy(simulation));

            assertEquals(1, simulation.machine(1).copies());
            assertTrue(nanos > GRACE_NANOS && nanos < 2 * GRACE_NANOS, nanos / MILLI + " ms");
            assertEquals(
                    1,
                    logged.list.stream()
                            .filter(line -> line.getMessage().contains("needs a full state transfer"))
                            .count());
        } finally {
            logger.detachAppender(logged);
            logger.setLevel(level);
        }
    }

    /** Server 1 coordinates the restart, and is too far behind for the log of server 2. */
    private static long restartWithStateCopy(Simulation simulation) {
        World world = simulation.world();
        Machine source = simulation.machine(2);
        source.process().execute(() -> WriteProbe.submit(source, VALUE, () -> {})); // an empty server is no fault
        world.runUntil(world.now() + 2000 * MILLI);
        simulation.machine(1).kill(false);
        source.directory().setExtraLogBytesMax(0);
        for (int i = 0; i < 200; i++) {
            source.process().execute(() -> WriteProbe.submit(source, VALUE, () -> {}));
            world.runUntil(world.now() + 50 * MILLI);
        }
        simulation.machine(3).kill(false);
        source.kill(false);
        return timeToServe(simulation, List.of(simulation.machine(1), source));
    }

    private static Simulation simulation(int number, int voters, FsyncPolicy policy, int clients) {
        long seed = SimConfig.FIRST_STANDBY_SEED + 60L * number + 12;
        return new Simulation(SimConfig.scriptedWithSeed(seed, voters, 0, policy, clients, 50 * MILLI), null);
    }

    private static long timeToServe(Simulation simulation, List<Machine> majority) {
        World world = simulation.world();
        long startedAt = world.now();
        majority.forEach(machine -> machine.setRestartGrace(GRACE_NANOS));
        majority.forEach(Machine::start);
        assertTrue(
                world.runTo(() -> majority.stream().allMatch(OrderlyStopSimulationTest::serves), 60 * SECOND),
                simulation::toString);
        return world.now() - startedAt;
    }

    private static boolean serves(Machine machine) {
        return machine.frontend() != null && machine.frontend().isServing();
    }
}
