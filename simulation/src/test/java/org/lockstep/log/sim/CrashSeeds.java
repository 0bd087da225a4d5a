package org.lockstep.log.sim;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.ensemble.sim.SourceEdit;

/** Runs seeds and scripts of the crash test, one at a time, on its own instrumented copy of the storage code. */
public final class CrashSeeds {
    private final ToLongBiFunction<Long, LevelPlan> run;
    private final Consumer<String> scripts;

    @SuppressWarnings("unchecked")
    public CrashSeeds(List<SourceEdit> plantedBug) {
        try {
            ClassLoader loader = new InstrumentedStorage(plantedBug);
            run = (ToLongBiFunction<Long, LevelPlan>)
                    loader.loadClass(CrashRun.class.getName()).getConstructor().newInstance();
            scripts = (Consumer<String>)
                    loader.loadClass(ScriptRun.class.getName()).getConstructor().newInstance();
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot load the storage code", e);
        }
    }

    synchronized void run(CrashScript script) {
        scripts.accept(script.name());
    }

    /** Returns how many recoveries were checked. */
    public synchronized long run(long seed) {
        return run.applyAsLong(seed, LevelPlan.ofSeed(seed));
    }
}
