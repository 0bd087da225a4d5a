package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.fsync.FsyncPolicy;

/** An observer copies the state, and writes go on. The log that was held for it must not keep growing. */
@Tag("slow")
class TransferHoldTest {
    private static final byte[] VALUE = new byte[50_000];
    private static final int VOTERS = 3;
    private static final int WRITES = 200;

    private final Simulation simulation =
            new Simulation(SimConfig.scripted(1, VOTERS, 1, FsyncPolicy.DURABLE, 0, SECOND), null);
    private final World world = simulation.world();
    private final Machine observer = simulation.machine(VOTERS + 1);
    private int writesLeft;

    @Test
    void theHoldEndsWhenTheObserverServes() {
        long logBytes = simulation.runScript(() -> {
            copyState();
            assertTrue(world.runTo(() -> observer.frontend().isServing(), 30 * SECOND));
            return longestLogAfterWrites();
        });

        assertTrue(logBytes < WRITES * VALUE.length / 2, logBytes + " bytes");
    }

    @Test
    void theHoldEndsWhenTheDiskCanSpareNoMore() {
        long logBytes = simulation.runScript(() -> {
            copyState();
            observer.kill(false);
            IntStream.rangeClosed(1, VOTERS)
                    .forEach(id -> simulation.machine(id).directory().setExtraLogBytesMax(1 << 20));
            return longestLogAfterWrites();
        });

        assertTrue(logBytes < WRITES * VALUE.length / 2, logBytes + " bytes");
    }

    private void copyState() {
        observer.kill(false);
        writeAndWait();
        long copies = observer.directory().copies();
        observer.start();
        assertTrue(world.runTo(() -> observer.directory().copies() > copies, 30 * SECOND), "it copies no state");
        assertTrue(world.runTo(() -> observer.frontend() != null, 30 * SECOND));
    }

    private long longestLogAfterWrites() {
        writeAndWait();
        return IntStream.rangeClosed(1, VOTERS)
                .mapToLong(id -> simulation.machine(id).disk().main.values().stream()
                        .mapToLong(slot -> slot.payload().length)
                        .sum())
                .max()
                .orElseThrow();
    }

    private void writeAndWait() {
        writesLeft = WRITES;
        write();
        assertTrue(world.runTo(() -> writesLeft == 0, 30 * SECOND), "the writes are not answered");
    }

    private void write() {
        Machine machine = simulation.machine(1);
        machine.process()
                .execute(() -> WriteProbe.submit(machine, VALUE, () -> {
                    if (--writesLeft > 0) {
                        world.after(50 * MILLI, this::write);
                    }
                }));
    }
}
