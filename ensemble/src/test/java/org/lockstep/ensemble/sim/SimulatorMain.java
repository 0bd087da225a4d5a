package org.lockstep.ensemble.sim;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.lockstep.ensemble.core.member.PlantedBug;

/** The simulator from the command line. {@code bin/simulate.sh --help} lists the options. */
public final class SimulatorMain {
    private static final double PROGRESS_HOURS = 1.0 / 12;

    private final PrintStream out = System.out;
    private long from = 1;
    private long count = 100;
    private long step = 1;
    private boolean trace;
    private boolean stop;
    private boolean focus;
    private boolean sound;
    private int servers;
    /** Null for the run's usual length. */
    private Long nanos;
    private double hours = Double.MAX_VALUE;
    private PlantedBug bug = PlantedBug.NONE;
    private long done;
    private long failed;
    private long acknowledged;
    private long views;

    private SimulatorMain(String[] args) {
        Iterator<String> words = List.of(args).iterator();
        while (words.hasNext()) {
            String option = words.next();
            try {
                parse(option, words);
            } catch (NoSuchElementException e) {
                throw new IllegalArgumentException(option + ": needs a value", e);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(option + ": needs a number", e);
            }
        }
    }

    private void parse(String option, Iterator<String> words) {
        switch (option) {
            case "--seed" -> {
                from = Long.parseLong(words.next());
                count = 1;
            }
            case "--from" -> from = Long.parseLong(words.next());
            case "--count" -> count = Long.parseLong(words.next());
            case "--step" -> step = Long.parseLong(words.next());
            case "--seconds" -> nanos = Long.parseLong(words.next()) * SimConfig.SECOND;
            case "--bug" -> bug = bugNamed(words.next());
            case "--hours" -> {
                hours = Double.parseDouble(words.next());
                count = Long.MAX_VALUE / 1024;
            }
            case "--trace" -> trace = true;
            case "--voters" -> servers = Integer.parseInt(words.next());
            case "--stop" -> stop = true;
            case "--focus" -> focus = true;
            case "--sound" -> sound = true;
            default -> throw new IllegalArgumentException(option + ": unknown option. See --help.");
        }
    }

    private static PlantedBug bugNamed(String name) {
        List<PlantedBug> bugs = List.of(PlantedBug.values());
        return bugs.stream().filter(each -> each.name().equals(name)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--bug " + name + ": must be one of " + bugs));
    }

    /** Exits with 1 when a seed fails, and with 2 when the command line is invalid. */
    public static void main(String[] args) {
        SimulatorMain simulator;
        try {
            simulator = new SimulatorMain(args);
        } catch (IllegalArgumentException e) {
            System.err.println("simulate.sh: " + e.getMessage());
            System.exit(2);
            return;
        }
        PlantedCore.with(simulator.sound ? PlantedBug.NONE : simulator.bug).run(() -> {
            SimulatorMain planted = new SimulatorMain(args);
            planted.run();
            System.exit(planted.failed == 0 ? 0 : 1);
        });
    }

    /** Runs one seed of a search, which also selects the family, and throws if it fails. {@code trace} may be null. */
    public static void runSearchSeed(long seed, PrintStream trace) {
        run(Family.of(seed), seed, trace);
    }

    /** The same for a search of restored and outdated disks. */
    public static void runRestoreSeed(long seed, PrintStream trace) {
        run(Family.ofRestores(seed), seed, trace);
    }

    /** The same for a search of the troubles that all servers share. */
    public static void runSharedSeed(long seed, PrintStream trace) {
        run(Family.SHARED_TROUBLES, seed, trace);
    }

    private static void run(Family family, long seed, PrintStream trace) {
        Simulation.DEFAULT_TRACE.set(trace);
        try {
            family.run(seed);
        } catch (RuntimeException | AssertionError e) {
            throw new IllegalStateException(family + ": " + e.getMessage(), e);
        } finally {
            Simulation.DEFAULT_TRACE.remove();
        }
    }

    private void run() {
        Simulation.DEFAULT_TRACE.set(trace ? out : null);
        long begun = System.nanoTime();
        double nextProgressHours = PROGRESS_HOURS;
        for (long seed = from; seed < from + count * step && !(stop && failed > 0); seed += step) {
            double spentHours = spentHours();
            if (spentHours >= hours) {
                break;
            }
            if (spentHours >= nextProgressHours) {
                nextProgressHours += PROGRESS_HOURS;
                say("so far", begun);
            }
            run(seed);
        }
        say("end", begun);
    }

    private static double spentHours() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 3.6e12;
    }

    private void say(String when, long begun) {
        out.printf("%s: %d seeds from %d (bug: %s), %d failed; %d requests acknowledged, %d views; %.0f s, %.0f s of processor%n",
                when, done, from, bug, failed, acknowledged, views, (System.nanoTime() - begun) / 1e9, spentHours() * 3600);
    }

    private Simulation.Result simulate(long seed) {
        PlantedBug planted = sound ? PlantedBug.NONE : bug;
        PlantedBugTest.Expected focused = focus ? PlantedBugTest.expected(bug) : null;
        if (focused != null) {
            return focused.scenario() instanceof Burst burst && nanos != null
                    ? new Simulation(burst.config(seed, planted, nanos)).run() : focused.scenario().run(seed, planted);
        }
        long endNanos = nanos == null ? 30 * SimConfig.SECOND : nanos;
        SimConfig config = servers == 0 ? SimConfig.of(seed, planted, endNanos) : SimConfig.changing(seed, servers, planted, endNanos);
        if (count == 1 && !trace) {
            out.println(config);
        }
        return new Simulation(config).run();
    }

    private void run(long seed) {
        done++;
        try {
            Simulation.Result result = simulate(seed);
            acknowledged += result.acknowledged();
            views += result.views();
            if (count == 1) {
                out.println(result);
            }
        } catch (RuntimeException e) {
            failed++;
            out.println("FAILED seed " + seed + ": " + e);
            if (count == 1 || !(e instanceof SimulationFailure)) {
                e.printStackTrace(out);
            }
        }
    }
}
