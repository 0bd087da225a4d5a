package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A server fetches missing slots in a restart. Some views later, a slot arrives just after it has moved to standby. */
class LateSlotTest {
    @Test
    void theSlotIsIgnored() {
        run();
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void aServerThatStillFetchesCrashes() {
        PlantedCore core = new PlantedCore(List.of(
                PlantedBug.edit("member/Lifecycle", "joining.mending().stop();", ""),
                PlantedBug.edit("member/Lifecycle", "joining.viewInstalled();", "")));
        assertThrows(IndexOutOfBoundsException.class, () -> core.run(LateSlotTest::run));
    }

    private static void run() {
        ScriptedRun run = new ScriptedRun(1, 3, 0, FsyncPolicy.DURABLE, PlantedBug.NONE);
        run.kill(3);
        run.awaitView(1, 2);
        run.disconnect(1, 2);
        run.runMillis(200);
        run.kill(1, 2);
        run.simulation.network().heal();
        run.start(1, 2);
        int fetcher = run.awaitSent(Message.Lacking.class);
        run.awaitView(1, 2);
        run.awaitRecovery();

        run.simulation.clients().spread(List.of(3));
        run.runMillis(200);
        run.simulation.network().slowDown(3, fetcher, 200 * MILLI);
        run.runMillis(50);
        run.node(fetcher).setLowDisk(true, false);
        run.awaitView(3 - fetcher, 3);
        run.node(fetcher).setLowDisk(false, false);
        run.simulation.network().slowDown(3, fetcher, 0);
        run.awaitRecovery();
    }
}
