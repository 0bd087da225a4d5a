package org.lockstep.replica.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.settings.ReplicaOptions;

/**
 * What a seed chooses before the run begins: a few kinds of trouble rather than all of it always.
 *
 * @param faults what may go wrong
 * @param gapNanos mean time between faults
 * @param crashPerStep one in so many steps of a view change or checkpoint ends in a crash; 0: none
 * @param slowServer its loop is late now and then; 0: none
 * @param logKeptBytes little of it: who was away must copy a state
 * @param zxidsPerView few of them: views end by themselves
 * @param pipeline requests that a client has under way at most
 * @param window slots that a server has under way at most
 * @param bootstrapExpect so many voters make the first view
 * @param lasting what one server suffers to the end of the run
 */
record SimConfig(long seed, int voters, int observers, FsyncPolicy policy, List<Fault> faults, long gapNanos, int crashPerStep,
        int slowServer, long flushNanos, long delayNanos, long thinkNanos, int clients, int registers, long logKeptBytes,
        long zxidsPerView, int pipeline, int window, int bootstrapExpect, Lasting lasting, long endNanos) {
    /** From this seed to the next range, the policy is durable, and the real log treats most slots as large. */
    static final long FIRST_SEGMENTS_SEED = 50_000_000;
    /** From this seed on, servers have a lag timeout, pause often, and leave the view before they stop. */
    static final long FIRST_STANDBY_SEED = 100_000_000;
    /** From this seed on, for ten million more, an operator also changes the membership. The observers are spare machines then. */
    static final long FIRST_MEMBERSHIP_SEED = 130_000_000;
    /** From this seed on, for ten million more, clients also send ClickHouse Keeper's requests. */
    static final long FIRST_KEEPER_SEED = 140_000_000;
    /** From this seed on, for ten million more, a {@link Fleet} exhausts the servers' budgets. */
    static final long FIRST_FLEET_SEED = 150_000_000;
    /** From this seed on, for ten million more, servers also have an {@link Illness}. */
    static final long FIRST_ILLNESS_SEED = 160_000_000;
    /** From this seed on, for ten million more, each of the last four features is on in half of the runs. */
    static final long FIRST_COMBINED_SEED = 170_000_000;

    private static final long RANGE = 10_000_000;
    private static final long MILLI = World.MILLI;

    /** What goes wrong. */
    enum Fault { KILL_ONE, POWER_ONE, KILL_ALL, POWER_ALL, STOP_ONE, STOP_ALL, PAUSE, CUT, CUT_ONE_WAY, BREAK_LINK, SLOW_DISK,
        STUCK_DISK, LOSE_DISK, LOSE_STATE, CLOCK, CLIENT_GONE }

    /** What one server, the last voter, goes on suffering when the other faults have ended: the others do without it. */
    enum Lasting { NOTHING, DEAD, STUCK_DISK, BROKEN_LINK }

    /** The run of {@code seed}: faults in the first two thirds, then calm. */
    static SimConfig of(long seed, long endNanos) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 3);
        int voters = switch (random.nextInt(8)) {
            case 0 -> 1;
            case 1 -> 5;
            default -> 3;
        };
        int observers = random.nextInt(4) == 0 ? 1 : 0;
        if (changesMembership(seed)) {
            voters = 3;
            observers = 2;
        }
        FsyncPolicy policy = FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)];
        policy = hasSegments(seed) ? FsyncPolicy.DURABLE : policy;
        List<Fault> faults = new ArrayList<>(List.of(Fault.CLIENT_GONE));
        if (seed >= FIRST_STANDBY_SEED) {
            faults.addAll(List.of(Fault.PAUSE, Fault.PAUSE, Fault.PAUSE, Fault.STOP_ONE));
        }
        for (Fault fault : Fault.values()) {
            if (random.nextInt(3) == 0) {
                faults.add(fault);
            }
        }
        boolean busy = random.nextInt(8) == 0 && seed % 4 == 0; // these take as long as ten others
        Lasting lasting = voters == 1 || changesMembership(seed) || random.nextBoolean() ? Lasting.NOTHING
                : Lasting.values()[random.nextInt(Lasting.values().length)];
        return new SimConfig(seed, voters, observers, policy, faults, (500 + random.nextInt(3000)) * MILLI,
                random.nextInt(3) == 0 ? 20 + random.nextInt(200) : 0, random.nextInt(3) == 0 ? 1 + random.nextInt(voters) : 0,
                (1 + random.nextInt(random.nextInt(4) == 0 ? 100 : 10)) * MILLI / 2, (1 + random.nextInt(10)) * MILLI / 5,
                (busy ? 50 : 100 + random.nextInt(1500)) * MILLI, 2 + random.nextInt(5), 1 + random.nextInt(4),
                random.nextBoolean() ? 4000 : 1 << 20, !busy && random.nextInt(4) == 0 ? 150 : ReplicaOptions.ZXIDS_PER_VIEW,
                1 + random.nextInt(busy ? 8 : 2), 1 + random.nextInt(16), random.nextBoolean() ? voters : voters / 2 + 1, lasting,
                endNanos);
    }

    /** A run without random faults, for a script to inflict its own. {@code number} picks the timeouts and the schedule. */
    static SimConfig scripted(long number, int voters, FsyncPolicy policy, int clients, long thinkNanos) {
        return scripted(number, voters, 0, policy, clients, thinkNanos);
    }

    static SimConfig scripted(long number, int voters, int observers, FsyncPolicy policy, int clients, long thinkNanos) {
        long seed = Timeouts.FIRST_DRAWN_SEED + 60 * number + 12; // none of the variants that go by the seed's remainders
        return scriptedWithSeed(seed, voters, observers, policy, clients, thinkNanos);
    }

    /** A scripted run without clients, whose timeouts are those of a real server. */
    static SimConfig withDefaultTimeouts(long number, int voters, int observers, FsyncPolicy policy) {
        return withTimeouts(Timeouts.DEFAULTS::equals, number, voters, observers, policy);
    }

    static SimConfig withTimeouts(Predicate<Timeouts> wanted, long number, int voters, int observers, FsyncPolicy policy) {
        return LongStream.iterate(100 * number, next -> next + 1).mapToObj(next -> scripted(next, voters, observers, policy, 0, World.SECOND))
                .filter(config -> wanted.test(Timeouts.of(config))).findFirst().orElseThrow();
    }

    static SimConfig scriptedWithSeed(long seed, int voters, int observers, FsyncPolicy policy, int clients, long thinkNanos) {
        return new SimConfig(seed, voters, observers, policy, List.of(), World.SECOND, 0, 0, 2 * MILLI, MILLI / 2, thinkNanos, clients, 2,
                1 << 20, ReplicaOptions.ZXIDS_PER_VIEW, 1, 16, voters, Lasting.NOTHING, 0);
    }

    /** Server 1 is slow, and each client keeps three requests in flight. */
    SimConfig withContention() {
        return new SimConfig(seed, voters, observers, policy, faults, gapNanos, crashPerStep, 1, flushNanos, delayNanos, thinkNanos,
                clients, registers, logKeptBytes, zxidsPerView, 3, window, bootstrapExpect, lasting, endNanos);
    }

    static boolean hasSegments(long seed) {
        return seed >= FIRST_SEGMENTS_SEED && seed < FIRST_STANDBY_SEED;
    }

    private static boolean hasFeature(long seed, long firstSeedOfFeature) {
        long firstSeed = seed - seed % RANGE;
        return firstSeed == firstSeedOfFeature
                || firstSeed == FIRST_COMBINED_SEED && new SplittableRandom(seed + firstSeedOfFeature).nextBoolean();
    }

    private static boolean changesMembership(long seed) {
        return hasFeature(seed, FIRST_MEMBERSHIP_SEED);
    }

    boolean changesMembership() {
        return changesMembership(seed);
    }

    boolean hasKeeperRequests() {
        return hasFeature(seed, FIRST_KEEPER_SEED);
    }

    boolean hasFleet() {
        return hasFeature(seed, FIRST_FLEET_SEED);
    }

    boolean hasIllnesses() {
        return hasFeature(seed, FIRST_ILLNESS_SEED);
    }

    boolean losesDisks() {
        return faults.contains(Fault.LOSE_DISK) || faults.contains(Fault.LOSE_STATE);
    }

    boolean hasStandby() {
        return seed >= FIRST_STANDBY_SEED;
    }

    /** Whether clients send multis, and requests take several turns. */
    boolean hasLongRequests() {
        return hasKeeperRequests() ? seed % 3 != 1 : seed % 3 == 0;
    }

    /** Whether clients close their sessions and watch each other's ephemerals. */
    boolean hasFarewells() {
        return seed % 4 == 2;
    }

    int servers() {
        return voters + observers;
    }

    /** Whether the others must do without that server in the end. */
    boolean isLeftOut(int serverId) {
        return serverId == voters && (lasting == Lasting.DEAD || lasting == Lasting.STUCK_DISK);
    }

    long calmNanos() {
        return endNanos * 2 / 3;
    }

    EnsembleOptions options() {
        List<Integer> ids = new ArrayList<>();
        for (int id = 1; id <= voters; id++) {
            ids.add(id);
        }
        List<Integer> observerIds = observers == 0 ? List.of() : List.of(voters + 1);
        Timeouts timeouts = Timeouts.of(this);
        EnsembleOptions options = new EnsembleOptions(ids, policy, timeouts.heartbeatNanos(), timeouts.failureNanos(), timeouts.slowNanos(),
                1000 * MILLI, 100 * MILLI, timeouts.patienceNanos(),
                voters / 2 + 1, bootstrapExpect, window, 1 << 20, 1 << 20, new UUID(seed, 1)).withObservers(observerIds);
        return options.withLag(timeouts.lag());
    }

    ReplicaOptions replicaOptions() {
        long checkpointBytes = seed >= Timeouts.FIRST_DRAWN_SEED ? 4 << 20 : 6000;
        // A run is too short for many postponed checkpoints, so half of the seeds have a fixed interval.
        long checkpointMillis = new SplittableRandom(seed).nextBoolean() ? 700 : ReplicaOptions.CHECKPOINTS_AS_NEEDED;
        return new ReplicaOptions(policy, 2000, checkpointMillis, checkpointBytes, logKeptBytes, 1000, zxidsPerView, 1 << 20, 1_000_000, false,
                hasBacklogs() ? 1 << 14 : 1 << 28);
    }

    /** Whether the heap is tiny and some checkpoints take seconds, so that every backlog reaches its limit. */
    boolean hasBacklogs() {
        return hasStandby() && seed % 2 == 1;
    }

    /** Whether that server's checkpoints have room for only a few znodes. */
    boolean hasLowDisk(int serverId) {
        return hasBacklogs() && seed % 4 == 3 && serverId == servers();
    }

    /** Whether a standby may lag for longer than a session lasts, as with the default settings, while some clients only ping. */
    boolean hasLongLags() {
        return hasBacklogs() && seed % 4 == 1;
    }
}
