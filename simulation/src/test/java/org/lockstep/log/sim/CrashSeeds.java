package org.lockstep.log.sim;

import java.io.IOException;
import java.util.List;
import java.util.function.ToLongBiFunction;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.ensemble.sim.SourceEdit;

/** Runs seeds of the crash test, one at a time, on its own instrumented copy of the storage code. */
public final class CrashSeeds {
    private final ToLongBiFunction<Long, LevelPlan> run;

    @SuppressWarnings("unchecked")
    public CrashSeeds(List<SourceEdit> plantedBug) {
        try {
            run = (ToLongBiFunction<Long, LevelPlan>) new InstrumentedStorage(plantedBug)
                    .loadClass(CrashRun.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load the storage code", e);
        }
    }

    /** Returns how many recoveries were checked. */
    public long run(long seed) {
        return run.applyAsLong(seed, LevelPlan.ofSeed(seed));
    }
}
