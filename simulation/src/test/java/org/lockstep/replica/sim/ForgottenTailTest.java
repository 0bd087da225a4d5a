package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A restart finds that a power loss has taken a tail, a checkpoint is due in that very moment, and the process is killed as soon
 * as its state on the medium stands behind the loss. From that state nobody can find it out again: the log must have the note.
 */
@Tag("slow")
class ForgottenTailTest {
    /** Which of note and checkpoint the disk would finish first is the seed's choice. */
    private static final int SEEDS = 40;

    @Test
    void theLossIsKnownAfterAKillRightBehindTheCheckpoint() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Simulation simulation = new Simulation(new SimConfig(seed, 1, 0, FsyncPolicy.WRITE_BARRIER, List.of(), World.SECOND,
                    0, 0, 50 * World.MILLI, World.MILLI, World.SECOND, 0, 1, 1 << 20, 1 << 20, 1, 4, 1,
                    SimConfig.Lasting.NOTHING, 60 * World.SECOND), null);
            try {
                assertTrue(knowsOfLoss(simulation), "seed " + seed);
            } finally {
                simulation.world().end();
            }
        }
    }

    private static boolean knowsOfLoss(Simulation simulation) {
        Machine machine = simulation.machine(1);
        machine.start();
        await(simulation, simulation::isWhole);
        long zxidOfTail = machine.state().lastZxid() + 1000;
        machine.kill(true);

        machine.start();
        await(simulation, () -> machine.lostWrites().includes(zxidOfTail));
        machine.process().execute(machine.replica()::checkpoint);
        await(simulation, () -> machine.storedState().lastZxid() > zxidOfTail);
        machine.kill(false);

        machine.start();
        await(simulation, simulation::isWhole);
        return machine.lostWrites().includes(zxidOfTail);
    }

    private static void await(Simulation simulation, BooleanSupplier condition) {
        assertTrue(simulation.world().runTo(condition, 10 * World.SECOND), simulation::toString);
    }
}
