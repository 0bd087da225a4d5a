package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * One server is sick for two minutes, at the default failure timeout. The others must keep their clients, change the
 * view at most five times, and answer nearly all writes promptly. Then the sick server must return: at once if others
 * fail, and otherwise after it has recovered.
 *
 * <p>The seed chooses the number of voters, the sick one, where the clients are, and whether a healthy server speaks
 * the last release.
 */
final class SickServerRun {
    private static final long SICK_NANOS = 120 * SECOND;
    private static final long PROMPT_NANOS = 25 * MILLI;
    private static final int VIEW_CHANGES_MAX = 5;
    /**
     * A narrow link delays every write a little, and may get a healthy member blamed. Rule H11 then lets the sick
     * server stay until that member's harm has faded, which takes up to 30 s. Its first stay lasts up to 10 s, until
     * the lag timeout of a new ensemble has shrunk, and rule P5 prevents a third.
     */
    private static final long NARROW_STAYS_NANOS = 40 * SECOND;

    enum Illness {
        PACKET_LOSS,
        LARGE_PACKETS_DROPPED,
        NARROW_LINK,
        FLAPPING_LINK,
        CRASH_LOOP,
        STARVED_CPU,
        RARE_PAUSES,
        LOW_DISK,
        FULL_DISK,
        HOVERING_DISK
    }

    private final long seed;
    private final Illness illness;
    private final int sick;
    private final List<Integer> healthy;
    private final Outage outage;
    private final Simulation simulation;
    private final Sickness sickness;
    private long answers;
    private long slowAnswers;
    private boolean excusesStays;
    private long stayNanos;
    private long answeredAt;

    SickServerRun(long seed, Illness illness) {
        this.seed = seed;
        this.illness = illness;
        SplittableRandom random = new SplittableRandom(seed);
        int voters = seed % 5 == 0 ? 5 : 3;
        sick = 1 + random.nextInt(voters);
        healthy = IntStream.rangeClosed(1, voters)
                .filter(id -> id != sick)
                .boxed()
                .toList();
        int old = seed % 4 < 2 ? 0 : healthy.get(random.nextInt(healthy.size()));
        outage = new Outage(Outage.manyClients(seed, voters), settings -> {
            settings.setFailureTimeout(SECOND);
            settings.follow(LevelPlan.upgradeFrom(2));
            IntStream.rangeClosed(1, voters).filter(id -> id != old).forEach(settings.rollout()::switchRelease);
        });
        simulation = outage.simulation;
        outage.runFor(3 * SECOND); // until the view is no longer new
        sickness = outage.sickness;
        if (seed % 3 != 0) {
            simulation.clients().spread(seed % 3 == 1 ? healthy : healthy.subList(0, 1));
        }
    }

    void run() {
        run(1);
    }

    /** With the bounds for any seed. */
    void search() {
        excusesStays = illness == Illness.NARROW_LINK;
        run(2);
    }

    /** @param slowPercent the share of the writes that may be slow */
    private void run(int slowPercent) {
        answeredAt = simulation.now();
        long views = simulation.checker().views();
        long drops = dropsAtHealthyServers();
        simulation.clients().listen(this::answered);
        strike(simulation.now() + SICK_NANOS);
        outage.requireWrites(SECOND, SICK_NANOS - 2 * SECOND);

        views = simulation.checker().views() - views;
        require(100 * slowAnswers <= slowPercent * answers, slowAnswers + " of " + answers + " writes were slow");
        require(stayNanos <= NARROW_STAYS_NANOS, "it was a member for " + stayNanos / SECOND + " s");
        // Two stays take three view changes, and each healthy member that is blamed takes two.
        int viewsMax = excusesStays ? 3 + 2 * healthy.size() : VIEW_CHANGES_MAX;
        require(views <= viewsMax, "there were " + views + " view changes");
        require(dropsAtHealthyServers() == drops, "a healthy server dropped its clients");
        require(!outage.members().contains(sick), "the sick server is still a member");
        if (seed % 2 == 0) {
            failOthers();
        } else {
            awaitReturn();
        }
    }

    private void strike(long end) {
        switch (illness) {
            case PACKET_LOSS -> sickness.spoilLinks(sick, LinkQuality.LOSSY, end);
            case LARGE_PACKETS_DROPPED -> sickness.spoilLinks(sick, LinkQuality.DROPS_LARGE, end);
            case NARROW_LINK -> sickness.spoilLinks(sick, LinkQuality.NARROW, end);
            case FLAPPING_LINK -> sickness.flap(sick, 2 * SECOND, 5 * SECOND, end);
            case CRASH_LOOP -> sickness.crashLoop(sick, 2 * SECOND, 5 * SECOND, end);
            case STARVED_CPU -> sickness.stutter(sick, 40 * MILLI, 10 * MILLI, end);
            case RARE_PAUSES -> sickness.stutter(sick, 300 * MILLI, 20 * SECOND, end);
            case LOW_DISK -> sickness.fillDisk(sick, false, end);
            case FULL_DISK -> sickness.fillDisk(sick, true, end);
            case HOVERING_DISK -> {
                for (long at = simulation.now(); at < end; at += 7 * SECOND) {
                    simulation.at(at, () -> sickness.fillDisk(sick, false, simulation.now() + 2 * SECOND));
                }
            }
            default -> throw new IllegalArgumentException(illness.toString());
        }
    }

    /** A server that cannot receive the log must recover and catch up first. Any other steps in while it is sick. */
    private void failOthers() {
        boolean keepsUp = List.of(Illness.PACKET_LOSS, Illness.STARVED_CPU, Illness.RARE_PAUSES, Illness.LOW_DISK)
                .contains(illness);
        outage.runFor(keepsUp ? 0 : 10 * SECOND);
        healthy.subList(healthy.size() / 2, healthy.size())
                .forEach(id -> outage.node(id).die());
        outage.requireWrites(2 * SECOND, 3 * SECOND);
    }

    private void awaitReturn() {
        simulation.clients().fallSilent();
        for (long end = simulation.now() + 150 * SECOND; !simulation.hasOneView(); outage.runFor(SECOND)) {
            require(simulation.now() < end, "the server has not returned");
        }
    }

    private void answered(int serverId, long latencyNanos) {
        long sinceNanos = simulation.now() - answeredAt;
        answeredAt = simulation.now();
        if (excusesStays && outage.members().contains(sick)) {
            stayNanos += sinceNanos;
        } else if (serverId != sick) {
            answers++;
            slowAnswers += latencyNanos > PROMPT_NANOS ? 1 : 0;
        }
    }

    private long dropsAtHealthyServers() {
        return healthy.stream().mapToLong(simulation.clients()::dropsAt).sum();
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            throw new SimulationFailure(violation + ", with " + illness + " at server " + sick);
        }
    }
}
