package org.lockstep.replica.sim;

import java.util.List;

/** Runs seeds: {@code FROM COUNT [trace] [real-log] [cold]}. Prints what each came to; exit code 1 when one fails. */
public final class SimulatorMain {
    private static final long RUN_NANOS = 30 * World.SECOND;

    private SimulatorMain() {}

    public static void main(String[] args) {
        long from = Long.parseLong(args[0]);
        long count = Long.parseLong(args[1]);
        boolean traces = List.of(args).contains("trace");
        boolean realLog = List.of(args).contains("real-log");
        int failed = 0;
        long begin = System.nanoTime();
        for (long seed = from; seed < from + count; seed++) {
            try {
                SimConfig config = SimConfig.of(seed, RUN_NANOS);
                Simulation simulation = new Simulation(config, traces ? System.out : null, realLog);
                Simulation.Result result = (List.of(args).contains("cold") ? simulation.withColdCaches() : simulation).run();
                System.out.println("seed " + seed + ": " + result);
            } catch (RuntimeException | StackOverflowError e) {
                failed++;
                System.out.println("seed " + seed + " FAILED: " + e.getMessage());
                if (traces) {
                    e.printStackTrace(System.out);
                }
            }
        }
        System.out.printf("%d seeds, %d failed, %d ms%n", count, failed, (System.nanoTime() - begin) / World.MILLI);
        System.exit(failed == 0 ? 0 : 1);
    }
}
