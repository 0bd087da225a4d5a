package org.lockstep.search.sim;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Runs random seeds, one at a time, and divides the CPU time among the targets by their weights. */
final class SeedSearch {
    private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(5);
    /** A seed is not limited by the wall clock, because the search may be starved or suspended. */
    private static final Duration MAX_CPU_PER_SEED = Duration.ofMinutes(10);
    /** Catches a deadlock, which uses no CPU. A poll takes a second, and any suspension counts as only one. */
    private static final int MAX_POLLS_PER_SEED = 3600;

    private static final Comparator<Tally> LEAST_SERVED_FIRST = Comparator.<Tally>comparingLong(
                    tally -> tally.cpuNanos / tally.target.weight())
            .thenComparingLong(tally -> tally.seeds);

    private static final class Tally {
        final Target target;
        long seeds;
        long failures;
        long cpuNanos;

        Tally(Target target) {
            this.target = target;
        }
    }

    private final SplittableRandom random = new SplittableRandom();
    private final long startNanos = System.nanoTime();
    private final List<Tally> tallies;
    private final PrintStream out;

    SeedSearch(List<Target> targets, PrintStream out) {
        this.tallies = targets.stream().map(Tally::new).toList();
        this.out = out;
    }

    /**
     * Runs at least one seed of each target, and returns whether all passed.
     * A seed that hangs ends the search, since its thread cannot be stopped.
     */
    boolean run(Duration duration) throws InterruptedException {
        Duration nextProgress = PROGRESS_INTERVAL;
        while (runNextSeed()
                && (elapsed().compareTo(duration) < 0 || tallies.stream().anyMatch(tally -> tally.seeds == 0))) {
            if (elapsed().compareTo(nextProgress) >= 0) {
                printCounts("So far");
                nextProgress = elapsed().plus(PROGRESS_INTERVAL);
            }
        }
        printCounts("Total");
        return tallies.stream().allMatch(tally -> tally.failures == 0);
    }

    /** Returns false if the seed hangs. */
    private boolean runNextSeed() throws InterruptedException {
        Tally tally = Collections.min(tallies, LEAST_SERVED_FIRST);
        long seed = 1 + random.nextLong(tally.target.maxSeed());
        long cpuBefore = cpuNanos();
        FutureTask<Void> task = new FutureTask<>(() -> tally.target.run().accept(seed), null);
        // If native code crashes the JVM, its report shows this name.
        Thread thread = new Thread(task, tally.target.name() + ":" + seed);
        thread.setDaemon(true);
        thread.start();
        for (int polls = 0;
                polls < MAX_POLLS_PER_SEED && thread.isAlive() && cpuNanos() - cpuBefore < MAX_CPU_PER_SEED.toNanos();
                polls++) {
            thread.join(1000);
        }
        tally.seeds++;
        tally.cpuNanos += cpuNanos() - cpuBefore;
        try {
            task.get(0, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            reportFailure(tally, seed, summaryOf(e.getCause()));
        } catch (TimeoutException e) {
            reportFailure(tally, seed, "the run does not end, so the search stops here");
            return false;
        }
        return true;
    }

    private void reportFailure(Tally tally, long seed, String reason) {
        tally.failures++;
        String run = tally.target.name() + ":" + seed;
        out.printf("FAILED %s: %s%nReplay: bin/simulate.sh --replay %s%n", run, reason, run);
    }

    static String summaryOf(Throwable failure) {
        return failure.toString().lines().findFirst().orElseThrow();
    }

    private void printCounts(String label) {
        out.printf(
                "%s: %d seeds, %d failed, in %d s (%d s of CPU): %s%n",
                label,
                tallies.stream().mapToLong(tally -> tally.seeds).sum(),
                tallies.stream().mapToLong(tally -> tally.failures).sum(),
                elapsed().toSeconds(),
                TimeUnit.NANOSECONDS.toSeconds(cpuNanos()),
                tallies.stream()
                        .map(tally -> tally.target.name() + " " + tally.seeds)
                        .collect(Collectors.joining(", ")));
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Of the whole process, because simulated threads run on real ones. */
    private long cpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElseGet(this::elapsed)
                .toNanos();
    }
}
