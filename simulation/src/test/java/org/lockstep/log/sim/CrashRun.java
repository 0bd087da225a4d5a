package org.lockstep.log.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Random;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.lockstep.ensemble.sim.LevelPlan;

/**
 * One seed of the crash test: a series of processes on one data directory. Each ends in a kill or a power loss, some
 * while they recover. A few later ones try to stop in an orderly way first, and the last ones install views that
 * skip others.
 */
public final class CrashRun implements ToLongBiFunction<Long, LevelPlan> {
    private static final int PROCESSES = 12;
    private static final int STOPPING_PROCESSES = 3;
    private static final int RESTORING_PROCESSES = 2;

    /** Work that needs a directory. */
    interface InDirectory {
        long run(Path directory) throws IOException;
    }

    /** Runs the seed, and returns how many recoveries were checked. */
    @Override
    public long applyAsLong(Long seed, LevelPlan plan) {
        return inScratchDirectory(scratch -> run(new Random(seed * 0x9e3779b97f4a7c15L), plan, scratch));
    }

    static long inScratchDirectory(InDirectory work) {
        try {
            Path scratch = ScratchDirectory.create("lockstep-crash").toRealPath();
            try {
                return work.run(scratch);
            } finally {
                // The storage code cannot do this: after a crash, all its file operations fail.
                try (Stream<Path> all = Files.walk(scratch)) {
                    all.sorted(Comparator.reverseOrder())
                            .forEach(file -> file.toFile().delete());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long run(Random random, LevelPlan plan, Path scratch) throws IOException {
        StorageMachine machine = new StorageMachine(random, plan, scratch);
        Workload workload = machine.workload;
        int firstRestoring = PROCESSES + STOPPING_PROCESSES - 1;
        int lastProcess = firstRestoring + RESTORING_PROCESSES;
        for (int i = 0; i <= lastProcess; i++) {
            boolean last = i == lastProcess;
            boolean mustRecover = last || i == firstRestoring; // checks the last orderly stop
            boolean crashesEarly =
                    !mustRecover && workload.has(StorageFault.CRASH_DURING_RECOVERY) && random.nextInt(3) == 0;
            boolean aims = !mustRecover && workload.has(StorageFault.AIMED_CRASH) && random.nextInt(3) > 0;
            machine.scheduler.reset(crashesEarly ? 1 + random.nextInt(40) : Long.MAX_VALUE, aims);
            machine.disk.setFreeBytes(mustRecover ? Long.MAX_VALUE : workload.freeBytes());
            boolean fsyncsFail = !mustRecover && workload.has(StorageFault.FAILED_FSYNC) && random.nextInt(4) == 0;
            machine.disk.failFsync(fsyncsFail ? 1 + random.nextInt(60) : Long.MAX_VALUE);
            boolean restores = i >= firstRestoring && !last;
            boolean stops = i >= PROCESSES - 1 && !last;
            machine.runProcess(process -> {
                machine.scheduler.crashAt(last ? 1 : lifetime(random));
                if (restores) {
                    process.runRestores();
                } else if (stops) {
                    process.runUntilStop();
                } else {
                    process.runUntilCrash();
                }
            });
            if (workload.has(StorageFault.POWER_LOSS) && (!workload.has(StorageFault.KILL) || random.nextBoolean())) {
                boolean reboots = !workload.has(StorageFault.DETACHED_VOLUME) || random.nextInt(4) > 0;
                machine.loseUnsynced(VolatileDisk.Loss.RANDOM, reboots);
            }
        }
        return machine.recoveries();
    }

    /** In crash points. Some processes end before they have installed a view. */
    private static int lifetime(Random random) {
        return 1 + random.nextInt(random.nextInt(6) == 0 ? 4 : 100 << random.nextInt(5));
    }
}
