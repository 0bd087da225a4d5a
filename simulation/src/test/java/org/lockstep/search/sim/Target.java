package org.lockstep.search.sim;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.lockstep.ensemble.sim.SimulatorMain;
import org.lockstep.log.sim.CrashSeeds;
import org.lockstep.replica.sim.ServerFamily;

/**
 * A kind of run whose seeds can be searched.
 *
 * @param weight its share of the CPU time, relative to the others
 * @param run throws if the seed fails
 */
record Target(String name, int weight, long maxSeed, LongConsumer run) {
    private static final long MAX_SEED = 1L << 40;

    /** @param trace where the simulators print each step, or null */
    static List<Target> all(PrintStream trace) {
        List<Target> all = new ArrayList<>();
        all.add(new Target("ensemble", 8, MAX_SEED, seed -> SimulatorMain.runSearchSeed(seed, trace)));
        all.add(new Target("ensemble-restores", 2, MAX_SEED, seed -> SimulatorMain.runRestoreSeed(seed, trace)));
        all.add(new Target("ensemble-shared", 1, MAX_SEED, seed -> SimulatorMain.runSharedSeed(seed, trace)));
        all.add(new Target("crash", 5, MAX_SEED, new CrashSeeds(List.of())::run));
        for (ServerFamily family : ServerFamily.values()) {
            String name = family.name().toLowerCase(Locale.ROOT).replace('_', '-');
            all.add(new Target(name, 1, ServerFamily.MAX_NUMBER, seed -> family.run(seed, trace)));
        }
        return all;
    }
}
