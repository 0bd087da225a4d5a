package org.lockstep.ensemble.sim;

import java.io.Serializable;
import org.lockstep.ensemble.core.member.PlantedBug;

/** A short run that exposes planted bugs. {@link ScenarioTest} runs the same seeds on the unmodified code. */
interface Scenario extends Serializable {
    /** CI runs the seeds from 1 to this one. */
    long seeds();

    /** @param bug takes effect only if it is in the simulated server; others need a {@link PlantedCore} */
    Simulation.Result run(long seed, PlantedBug bug);
}
