package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.fsync.FsyncPolicy;

/**
 * After a power loss of all, server 1 needs the base of the last view, in which it was not. Server 3 begins to send it, and its disk
 * hangs on the way, whenever that is: its process lives, and its streams stay open. With server 2 back there is another source.
 */
@Tag("slow")
class HangingSourceTest {
    private static final SimConfig CONFIG = new SimConfig(1, 3, 0, FsyncPolicy.DURABLE, List.of(), World.SECOND, 0, 0,
            5 * World.MILLI, World.MILLI, World.SECOND, 0, 1, 1 << 20, 1 << 20, 1, 4, 3, SimConfig.Lasting.STUCK_DISK,
            60 * World.SECOND);
    private static final int STEP_MILLIS = 10;

    @Test
    void theOthersDoWithoutIt() {
        check(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 4, 5})
    void theOthersDoWithoutItAtTheRemainingTimes(int part) {
        check(part);
    }

    private static void check(int part) {
        for (int step = 0; step < 20; step++) {
            long hangsAfterMillis = 200 + (20L * part + step) * STEP_MILLIS;
            assertTrue(comesBack(hangsAfterMillis), "its disk hangs " + hangsAfterMillis + " ms after the start");
        }
    }

    private static boolean comesBack(long hangsAfterMillis) {
        Simulation simulation = new Simulation(CONFIG, null);
        World world = simulation.world();
        try {
            start(simulation, 1, 2, 3);
            world.runTo(() -> membersAt(simulation, 2) == 3, 10 * World.SECOND);
            simulation.machine(1).kill(false);
            world.runTo(() -> membersAt(simulation, 2) == 2, 10 * World.SECOND);
            simulation.machine(2).kill(true);
            simulation.machine(3).kill(true);
            start(simulation, 1, 3);
            world.runUntil(world.now() + hangsAfterMillis * World.MILLI);
            simulation.machine(3).disk().stick(true);
            world.runUntil(world.now() + 300 * World.MILLI);
            start(simulation, 2);
            return world.runTo(simulation::isWhole, 20 * World.SECOND);
        } finally {
            world.end();
        }
    }

    private static void start(Simulation simulation, int... ids) {
        for (int id : ids) {
            simulation.machine(id).start();
        }
    }

    private static int membersAt(Simulation simulation, int id) {
        Machine machine = simulation.machine(id);
        return machine.isUp() && machine.replica().status().view() != null ? machine.replica().status().view().members().size() : 0;
    }
}
