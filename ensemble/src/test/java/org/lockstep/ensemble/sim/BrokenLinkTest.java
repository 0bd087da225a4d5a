package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintStream;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.fsync.FsyncPolicy;

/**
 * One link between two servers is broken for a minute, and everybody else hears them both: the ensemble goes on serving, at every
 * server, and does not change its view again and again. When the link is whole again, so is the view.
 */
@Tag("slow")
class BrokenLinkTest {
    private static final int SEEDS = Integer.getInteger("sim.linkSeeds", 4);
    private static final long TROUBLE_NANOS = 60 * SimConfig.SECOND;
    private static final long STEP_NANOS = 100 * SimConfig.MILLI;
    private static final double SHARE_MIN = 0.95;
    private static final int VIEWS_MAX = 16;
    private static final long REJOIN_NANOS_MAX = 15 * SimConfig.SECOND;
    /** A standby waits twice as long after each demotion, up to this. */
    private static final long PROBATION_NANOS_MAX = 128 * SimConfig.FAILURE_TIMEOUT_NANOS;

    @ParameterizedTest
    @EnumSource(LinkTrouble.class)
    void everyServerGoesOnServing(LinkTrouble trouble) {
        List<String> wrong = LongStream.rangeClosed(1, SEEDS).parallel().mapToObj(Math::toIntExact)
                .flatMap(seed -> Stream.ofNullable(run(seed, trouble, null)).map(found -> "seed " + seed + ": " + found)).toList();
        assertTrue(wrong.isEmpty(), trouble + "\n" + String.join("\n", wrong));
    }

    /** With two numbers: prints each step of a run. */
    public static void main(String[] args) {
        int seed = Integer.parseInt(args[1]);
        System.out.println(run(seed, LinkTrouble.valueOf(args[0]), System.out));
    }

    static void requireService(long seed, LinkTrouble trouble) {
        String wrong = run(Math.floorMod(seed, 1 << 30), trouble, Simulation.DEFAULT_TRACE.get());
        Checker.require(wrong == null, "%s: %s", trouble, wrong);
    }

    /** What was wrong, or null. */
    static String run(int seed, LinkTrouble trouble, PrintStream trace) {
        int members = seed % 3 == 0 ? 5 : 3;
        FsyncPolicy policy = FsyncPolicy.values()[seed % FsyncPolicy.values().length];
        Simulation simulation = new Simulation(SimConfig.sound(seed, members, seed % 2, policy), trace);
        simulation.begin();
        simulation.runUntil(3 * SimConfig.SECOND);
        if (!simulation.hasOneView()) {
            return "no view of all at the start\n" + simulation.states();
        }
        simulation.clients().stay();
        simulation.clients().spread(simulation.working());
        simulation.runUntil(4 * SimConfig.SECOND);
        int a = 1 + seed % members;
        int b = 1 + (seed + 1 + seed / members % (members - 1)) % members;
        long end = simulation.now() + TROUBLE_NANOS;
        long views = simulation.checker().views();
        trouble.strike(simulation, a, b, end);
        double[] served = served(simulation, end);
        views = simulation.checker().views() - views;
        StringBuilder text = new StringBuilder();
        for (int i = 1; i < served.length; i++) {
            text.append(String.format("%d: %.1f %%, ", i, 100 * served[i]));
        }
        text.append(views).append(" views; the link ").append(a).append('-').append(b);
        boolean enough = views <= VIEWS_MAX;
        for (int i = 1; i < served.length; i++) {
            enough &= served[i] >= SHARE_MIN;
        }
        boolean demotesOften = trouble == LinkTrouble.FLAPPING || trouble == LinkTrouble.SELDOM_CUT;
        // Probation begins only when the server has caught up.
        long deadline = end + REJOIN_NANOS_MAX + (demotesOften ? PROBATION_NANOS_MAX : 0);
        while (!simulation.hasOneView() && simulation.now() < deadline) {
            simulation.runUntil(simulation.now() + STEP_NANOS);
        }
        if (!simulation.hasOneView()) {
            return text + "; no view of all afterwards\n" + simulation.states();
        }
        return enough ? null : text.toString();
    }

    /** In which part of the time each server answered. */
    private static double[] served(Simulation simulation, long end) {
        long[] before = simulation.clients().acknowledgedBy();
        double[] served = new double[before.length];
        int steps = 0;
        for (; simulation.now() < end; steps++) {
            simulation.runUntil(simulation.now() + STEP_NANOS);
            long[] after = simulation.clients().acknowledgedBy();
            for (int i = 1; i < after.length; i++) {
                served[i] += after[i] > before[i] ? 1 : 0;
            }
            before = after;
        }
        for (int i = 1; i < served.length; i++) {
            served[i] /= steps;
        }
        return served;
    }
}
