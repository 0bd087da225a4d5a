package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.fsync.FsyncPolicy;

/** The simulator must not blame the protocol for a long queue, or for a log that it deleted too early. */
@Tag("slow")
class FalseAlarmTest {
    private static final SimConfig SOUND = SimConfig.sound(1, 3, 0, FsyncPolicy.DURABLE);

    private static Simulation runFor(SimConfig config, long nanos) {
        Simulation simulation = new Simulation(config, null);
        simulation.begin();
        simulation.runUntil(nanos);
        return simulation;
    }

    /** Slow disks, a window of one slot, and clients that send far more than that can carry. */
    private static Simulation withLongQueues() {
        SimConfig.Load load = new SimConfig.Load(10 * MILLI, 2, 10, 200);
        SimConfig.Machines machines = new SimConfig.Machines(200_000, 40 * MILLI, 1, 200 * MILLI, 3);
        SimConfig config = new SimConfig(1, 3, 0, SOUND.policy(), SOUND.bug(), SOUND.trouble(), load, machines, 0);
        Simulation simulation = runFor(config, 6 * SECOND);
        assertNotNull(simulation.clients().forgotten(), "no request has waited long enough to be suspected");
        return simulation;
    }

    @Test
    void aRequestInALongQueueIsNotReportedAsForgotten() {
        Simulation simulation = withLongQueues();

        simulation.demandAnswers();

        assertFalse(simulation.clients().waits());
    }

    @Test
    void aRequestInAQueueThatNeverMovesIsReported() {
        Simulation simulation = withLongQueues();
        simulation.working().forEach(serverId -> simulation.node(serverId).pause(60 * SECOND));

        SimulationFailure failure = assertThrows(SimulationFailure.class, simulation::demandAnswers);

        assertTrue(failure.getMessage().contains("never answers request"), failure.getMessage());
    }

    @Test
    void aServerKeepsTheLogAfterAStateWhileThatIsBeingCopied() {
        Simulation simulation = runFor(SOUND, 2 * SECOND);
        SimNode source = simulation.node(1);
        int copied = source.giveState().count;

        simulation.runUntil(simulation.now() + 1900 * MILLI);
        assertTrue(source.disk().logFrom() <= copied, "the log no longer continues the copied state");

        simulation.runUntil(simulation.now() + 5 * SECOND);
        assertTrue(source.disk().logFrom() > copied, "the log is never shortened");
    }
}
