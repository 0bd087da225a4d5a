package org.lockstep.log.sim;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.LongConsumer;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.log.sim.VolatileDisk.Loss;

/** Writes snapshots of the epochs 3 and 4, and loses power at each file operation of a third, in each way. */
public final class SnapshotCrashRun implements LongConsumer {
    private boolean reachedPoint;

    @Override
    public void accept(long thirdEpoch) {
        for (Loss loss : Loss.values()) {
            int point = 0;
            do {
                int at = ++point;
                reachedPoint = false;
                CrashRun.inScratchDirectory(scratch -> run(scratch, thirdEpoch, at, loss));
            } while (reachedPoint);
            Violation.require(point > 10, "only %d crash points", point);
        }
    }

    private long run(Path scratch, long thirdEpoch, int point, Loss loss) throws IOException {
        StorageMachine machine = new StorageMachine(new Random(point), LevelPlan.NEWEST, scratch);
        ExpectedSnapshots snapshots = machine.newSnapshots();
        Scheduler scheduler = machine.scheduler;
        scheduler.reset(Long.MAX_VALUE, false);
        machine.runProcess(_ -> {
            snapshots.write(3);
            snapshots.write(4);
            scheduler.interruptAt(point, () -> {
                reachedPoint = true;
                scheduler.crashAt(0);
            });
            snapshots.write(thirdEpoch);
            scheduler.interruptAt(Long.MAX_VALUE, () -> {});
            scheduler.crashAt(0);
        });
        machine.loseUnsynced(loss, true);
        scheduler.reset(Long.MAX_VALUE, false);
        snapshots.verify();
        snapshots.write(6);
        snapshots.verify();
        machine.disk.closeFiles();
        return 0;
    }
}
