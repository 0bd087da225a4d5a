package org.lockstep.ensemble.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** What a seed chooses before the run begins: a swarm of different kinds of trouble rather than all of it always. */
record SimConfig(long seed, int members, int observers, FsyncPolicy policy, PlantedBug bug, Trouble trouble, Load load, Machines machines,
        long endNanos) {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1000 * MILLI;
    static final long FAILURE_TIMEOUT_NANOS = 400 * MILLI;
    static final long RESTART_GRACE_NANOS = SECOND;
    private static final Set<Fault> OF_OPERATORS = EnumSet.of(Fault.OTHER_SETTINGS, Fault.PROXY_CLOSES);
    private static final Lasting[] LASTING = {Lasting.NOTHING, Lasting.DEAD, Lasting.DEAF, Lasting.MUTE, Lasting.STUCK_DISK};
    /**
     * One seed in so many has a disk that lies, and no other fault: more than one disk at a time is more than the protocol bears.
     */
    private static final int LYING_EVERY = 10;
    private static final int LYING_SEED = 4;
    private static final Set<Fault> VOTER_CHANGES = EnumSet.of(Fault.OTHER_VOTERS, Fault.ABSENT_VOTER, Fault.CLONED_VOTER);
    private static final Set<Fault> SICKNESS = EnumSet.of(Fault.STUTTER, Fault.SLUGGISH, Fault.DISTANT, Fault.BAD_LINKS,
            Fault.LOW_DISK, Fault.PLANNED_STOP);
    private static final long LONG_RUN_NANOS = 24 * SECOND;

    /**
     * What goes wrong.
     *
     * @param gapNanos mean time between faults
     * @param crashPerStep one in so many of a member's steps towards a next view ends in a crash; 0: none
     * @param unequalDisks each disk is slower by a random factor up to this
     * @param lasting what one server suffers to the end of the run
     * @param overtakes rows may arrive before the data they describe, as over one-sided RDMA
     */
    record Trouble(Set<Fault> faults, long gapNanos, int crashPerStep, int unequalDisks, boolean overtakes, Lasting lasting) {}

    /**
     * What one server goes on suffering when the other faults have ended: the others must do without it. Its flushes may hang
     * while what needs none goes on, so that only barriers wait.
     */
    enum Lasting { NOTHING, DEAD, DEAF, MUTE, STUCK_DISK, HUNG_FLUSHES }

    /**
     * What the clients do.
     *
     * @param gapNanos a client's mean time between requests
     * @param barrierEvery one in so many requests is a barrier
     * @param pipeline requests that a client has under way at most
     */
    record Load(long gapNanos, int clientsPerServer, int barrierEvery, int pipeline) {}

    /** How fast the machines are, and how the members are set up. */
    record Machines(long delayNanos, long flushNanos, int window, long patienceNanos, int bootstrapExpect, int windowBytes) {
        Machines(long delayNanos, long flushNanos, int window, long patienceNanos, int bootstrapExpect) {
            this(delayNanos, flushNanos, window, patienceNanos, bootstrapExpect, 1 << 20);
        }
    }

    /** The run of {@code seed}: faults in the first two thirds, then calm. */
    static SimConfig of(long seed, PlantedBug bug, long endNanos) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 1);
        int members = random.nextInt(4) == 0 ? 5 : 3;
        FsyncPolicy policy = FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)];
        int observers = Math.max(0, random.nextInt(5) - 2);
        SimConfig config = new SimConfig(seed, members, observers, policy, bug, trouble(random), load(random),
                machines(random, members), endNanos);
        if (seed % LYING_EVERY == LYING_SEED) {
            return config.with(EnumSet.of(Fault.LYING_DISK), 0, 10);
        }
        if (seed % 7 == 5) {
            return config.swarm();
        }
        if (seed % 10 == 0 || seed % 10 == 9) {
            config.trouble.faults().addAll(OF_OPERATORS);
        }
        if (seed % 20 == 7) {
            config.trouble.faults().addAll(SICKNESS);
        }
        boolean onlyFlushes = policy.isLazy() && config.trouble.lasting == Lasting.STUCK_DISK && seed % 5 == 3;
        return onlyFlushes ? config.withLasting(Lasting.HUNG_FLUSHES) : config;
    }

    /** The same run with another lasting trouble, under a policy under which it shows. */
    SimConfig withLasting(Lasting lasting) {
        Trouble chosen = new Trouble(trouble.faults(), trouble.gapNanos(), trouble.crashPerStep(), trouble.unequalDisks(),
                trouble.overtakes(), lasting);
        FsyncPolicy other = lasting == Lasting.HUNG_FLUSHES ? FsyncPolicy.WRITE_BARRIER : policy;
        return new SimConfig(seed, members, observers, other, bug, chosen, load, machines, endNanos);
    }

    /** Sound and busy machines, on which nothing goes wrong by itself. */
    static SimConfig sound(long seed, int members, int observers, FsyncPolicy policy) {
        return new SimConfig(seed, members, observers, policy, PlantedBug.NONE,
                new Trouble(EnumSet.noneOf(Fault.class), SECOND, 0, 0, false, Lasting.NOTHING), new Load(10 * MILLI, 2, 10, 8),
                new Machines(200_000, 500_000, 8, 200 * MILLI, members), 0);
    }

    SimConfig withLoad(Load other) {
        return new SimConfig(seed, members, observers, policy, bug, trouble, other, machines, endNanos);
    }

    /** With a small window, the simulator's tiny requests count as heavy writes. */
    SimConfig withWindowBytes(int bytes) {
        Machines other = new Machines(machines.delayNanos(), machines.flushNanos(), machines.window(), machines.patienceNanos(),
                machines.bootstrapExpect(), bytes);
        return new SimConfig(seed, members, observers, policy, bug, trouble, load, other, endNanos);
    }

    SimConfig withBug(PlantedBug planted) {
        return new SimConfig(seed, members, observers, policy, planted, trouble, load, machines, endNanos);
    }

    /** The same with members that move to standby. */
    SimConfig withStandby() {
        return with(EnumSet.copyOf(SICKNESS), trouble.crashPerStep(), trouble.unequalDisks());
    }

    /** Busy servers that are often sick; in every other seed, that is all that goes wrong. */
    SimConfig sick() {
        Set<Fault> faults = EnumSet.copyOf(SICKNESS);
        boolean only = seed % 2 == 0;
        faults.addAll(only ? Set.of(Fault.BREAK_LINK) : trouble.faults());
        Trouble chosen = new Trouble(faults, only ? 2 * SECOND : trouble.gapNanos(), only ? 0 : trouble.crashPerStep(),
                only ? 0 : trouble.unequalDisks(), trouble.overtakes(), trouble.lasting());
        Load often = new Load(30 * MILLI, 1, load.barrierEvery(), load.pipeline());
        return new SimConfig(seed, members, observers, policy, bug, chosen, often, machines, endNanos);
    }

    /** The same with a random subset of all faults that can be combined. The seed also decides whether it is small or large. */
    SimConfig swarm() {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 3);
        List<Fault> candidates = new ArrayList<>(EnumSet.complementOf(EnumSet.of(Fault.LYING_DISK, Fault.RESTORED_DISKS, Fault.SHARED_TROUBLE)));
        candidates.removeAll(VOTER_CHANGES);
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        for (int draws = 2 << random.nextInt(4); draws > 0; draws--) {
            faults.add(candidates.get(random.nextInt(candidates.size())));
        }
        return with(faults, trouble.crashPerStep(), trouble.unequalDisks());
    }

    /** Troubles that all servers share; in two of three seeds, with pauses or crashes on top. */
    SimConfig shared() {
        Set<Fault> faults = EnumSet.of(Fault.SHARED_TROUBLE);
        faults.addAll(List.of(Set.<Fault>of(), Set.of(Fault.PAUSE), Set.of(Fault.KILL_ONE)).get((int) (seed % 3)));
        return with(faults, 0, 0);
    }

    /** Whether members move to standby when they lag. */
    boolean hasStandby() {
        return !Collections.disjoint(trouble.faults(), SICKNESS) || trouble.faults().contains(Fault.SHARED_TROUBLE);
    }

    /** Most random runs have a fixed lag timeout, which applies from the start and causes more demotions. */
    private LagOptions lag() {
        boolean fixed = endNanos > 0 && seed % 4 != 0;
        return !hasStandby() ? LagOptions.OFF : fixed ? new LagOptions(50 * MILLI, false) : LagOptions.AUTO;
    }

    /** A run in which voters come and go, of {@code servers}. */
    static SimConfig changing(long seed, int servers, PlantedBug bug, long endNanos) {
        return changing(seed, servers, Fault.OTHER_VOTERS, bug, endNanos);
    }

    /** A run in which three voters grow to as many as five, by way of {@link Fault#ABSENT_VOTER} or {@link Fault#CLONED_VOTER}. */
    static SimConfig growing(long seed, Fault change, PlantedBug bug, long endNanos) {
        return changing(seed, 5, change, bug, endNanos);
    }

    private static SimConfig changing(long seed, int servers, Fault change, PlantedBug bug, long endNanos) {
        SimConfig chosen = of(seed, bug, endNanos);
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 2);
        Set<Fault> faults = EnumSet.copyOf(chosen.trouble.faults());
        faults.remove(Fault.LYING_DISK);
        faults.add(change);
        Trouble trouble = new Trouble(faults, (200 + random.nextLong(1500)) * MILLI, chosen.trouble.crashPerStep(),
                chosen.trouble.unequalDisks(), chosen.trouble.overtakes(), chosen.trouble.lasting());
        int members = change == Fault.OTHER_VOTERS ? 1 + random.nextInt(3) : 3;
        Machines few = new Machines(chosen.machines.delayNanos(), chosen.machines.flushNanos(), chosen.machines.window(),
                chosen.machines.patienceNanos(), members);
        return new SimConfig(seed, members, servers - members, chosen.policy, bug, trouble, chosen.load, few, endNanos);
    }

    /** A run with {@link Fault#RESTORED_DISKS}. No disk is lost as well, because the restart would rightly wait for it. */
    static SimConfig restoring(long seed) {
        SimConfig chosen = of(seed, PlantedBug.NONE, LONG_RUN_NANOS).withLasting(Lasting.NOTHING);
        Set<Fault> faults = chosen.trouble.faults();
        faults.removeAll(EnumSet.of(Fault.LYING_DISK, Fault.WIPED_DISK, Fault.FLIPPED_BIT, Fault.OTHER_SETTINGS));
        faults.addAll(seed % 2 == 0 ? SICKNESS : Set.of());
        faults.add(Fault.RESTORED_DISKS);
        if (seed % 4 == 1) { // without other faults, the copies and an overlooked server can be in the same view
            return chosen.durable().with(EnumSet.of(Fault.RESTORED_DISKS), 0, 10);
        }
        return seed % 3 == 0 ? chosen : chosen.durable();
    }

    /** Whether voters come and go; then those who are no members at first are no observers, either. */
    boolean changesVoters() {
        return !Collections.disjoint(trouble.faults(), VOTER_CHANGES);
    }

    /**
     * The seed's feature levels. A script or a lying disk allows no further restarts, and so no upgrade.
     */
    LevelPlan levels() {
        if (trouble.faults().contains(Fault.RESTORED_DISKS)) {
            return LevelPlan.NEWEST;
        }
        boolean scripted = endNanos == 0;
        LevelPlan plan = LevelPlan.ofSeed(seed);
        return scripted || trouble.faults().contains(Fault.LYING_DISK) ? plan.withoutUpgrade() : plan;
    }

    private static Trouble trouble(SplittableRandom random) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        for (Fault fault : EnumSet.range(Fault.KILL_ONE, Fault.PLANNED_CHANGE)) {
            if (random.nextInt(5) < 2) {
                faults.add(fault);
            }
        }
        int crashPerStep = random.nextBoolean() ? 0 : 10 + random.nextInt(100);
        int unequalDisks = random.nextInt(3) == 0 ? 100 : random.nextInt(2) * 10;
        return new Trouble(faults, (100 + random.nextLong(1500)) * MILLI, crashPerStep, unequalDisks, random.nextInt(3) == 0,
                LASTING[random.nextInt(2) * random.nextInt(LASTING.length)]);
    }

    private static Load load(SplittableRandom random) {
        long gapMillis = 10 + random.nextLong(random.nextInt(3) == 0 ? 50 : 400);
        return new Load(gapMillis * MILLI, 1 + random.nextInt(2), 2 + random.nextInt(10), 1 + random.nextInt(8));
    }

    private static Machines machines(SplittableRandom random, int members) {
        long delayMicros = 50 + random.nextLong(random.nextBoolean() ? 500 : 5000);
        long flushMicros = 100 + random.nextLong(random.nextBoolean() ? 500 : 10_000);
        long patienceMillis = random.nextInt(3) == 0 ? 10 + random.nextLong(100) : 200;
        int expect = random.nextInt(3) == 0 ? members / 2 + 1 : members;
        return new Machines(delayMicros * 1000, flushMicros * 1000, 1 + random.nextInt(8), patienceMillis * MILLI, expect);
    }

    private SimConfig durable() {
        return new SimConfig(seed, members, observers, FsyncPolicy.DURABLE, bug, trouble, load, machines, endNanos);
    }

    private SimConfig with(Set<Fault> faults, int crashPerStep, int unequalDisks) {
        Trouble chosen = new Trouble(faults, trouble.gapNanos(), crashPerStep, unequalDisks, trouble.overtakes(),
                trouble.lasting());
        return new SimConfig(seed, members, observers, policy, bug, chosen, load, machines, endNanos);
    }

    /** The server that suffers lastingly; 0: none. Short runs leave no time to do without it. */
    int victim() {
        boolean none = trouble.lasting() == Lasting.NOTHING || endNanos < LONG_RUN_NANOS || members < 3;
        return none ? 0 : (int) (1 + seed % members);
    }

    /** Members and observers; the observers have the ids above the members'. */
    int servers() {
        return members + observers;
    }

    /** When the faults end. */
    long calmNanos() {
        return endNanos * 2 / 3;
    }

    EnsembleOptions options() {
        return options(1, policy, FAILURE_TIMEOUT_NANOS, RESTART_GRACE_NANOS);
    }

    /**
     * As the configuration of this server has them: one that is to come later lists itself as well, and those that it may find there
     * instead of the first ones.
     */
    EnsembleOptions options(int serverId, FsyncPolicy ownPolicy, long failureTimeoutNanos, long restartGraceNanos) {
        List<Integer> ids = new ArrayList<>();
        for (int i = 1; i <= members; i++) {
            ids.add(i);
        }
        boolean comesLater = changesVoters() && serverId > members;
        if (comesLater) {
            ids.add(serverId);
        }
        return new EnsembleOptions(ids, ownPolicy, 50 * MILLI, failureTimeoutNanos, 1500 * MILLI, restartGraceNanos, 100 * MILLI,
                machines.patienceNanos(), ids.size() / 2 + 1, comesLater ? ids.size() : machines.bootstrapExpect(),
                machines.window(), machines.windowBytes(), 1 << 20, new UUID(seed, 1)).withObservers(comesLater ? observerIds().stream().filter(id -> id != serverId).toList()
                        : changesVoters() ? List.of() : observerIds()).withLag(lag());
    }

    private List<Integer> observerIds() {
        List<Integer> ids = new ArrayList<>();
        for (int i = members + 1; i <= servers(); i++) {
            ids.add(i);
        }
        return ids;
    }
}
