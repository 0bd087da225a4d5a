package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.FAILURE_TIMEOUT_NANOS;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A loaded ensemble with standby enabled, on which a test inflicts faults that never end. */
final class Outage {
    private static final SimConfig.Load LIGHT_LOAD = new SimConfig.Load(100 * MILLI, 1, 50, 4);

    final Simulation simulation;
    final Sickness sickness;

    Outage(long seed, int voters, FsyncPolicy policy, PlantedBug bug) {
        this(config(seed, voters, policy, bug));
    }

    Outage(SimConfig config) {
        this(config, settings -> {});
    }

    Outage(SimConfig config, Consumer<SimSettings> setUp) {
        simulation = new Simulation(config);
        sickness = new Sickness(simulation, config);
        setUp.accept(simulation.settings());
        simulation.begin();
        runFor(SECOND);
        simulation.clients().stay();
        simulation
                .clients()
                .spread(IntStream.rangeClosed(1, config.members()).boxed().toList());
        runFor(7 * SECOND); // the lag timeout starts long
    }

    static SimConfig config(long seed, int voters, FsyncPolicy policy, PlantedBug bug) {
        return SimConfig.sound(seed, voters, 0, policy)
                .withStandby()
                .withBug(bug)
                .withLoad(LIGHT_LOAD);
    }

    /** With many clients, requests keep coming during a pause. */
    static SimConfig manyClients(long seed, int voters) {
        return SimConfig.sound(seed, voters, 0, FsyncPolicy.DURABLE)
                .withStandby()
                .withWindowBytes(8192)
                .withLoad(new SimConfig.Load(voters * 150 * MILLI, 8, 50, 4));
    }

    /** At the default failure timeout, and with a view that is no longer new. */
    static Outage withManyClients(long seed, int voters) {
        Outage outage = new Outage(manyClients(seed, voters), settings -> settings.setFailureTimeout(SECOND));
        outage.runFor(3 * SECOND);
        return outage;
    }

    long views() {
        return simulation.checker().views();
    }

    SimNode node(int serverId) {
        return simulation.node(serverId);
    }

    void runFor(long nanos) {
        simulation.runUntil(simulation.now() + nanos);
    }

    void runUntil(BooleanSupplier condition) {
        for (long end = simulation.now() + 60 * SECOND; !condition.getAsBoolean(); runFor(MILLI)) {
            if (simulation.now() > end) {
                throw new IllegalStateException("the condition did not hold within a minute\n" + simulation.states());
            }
        }
    }

    /** Delays all messages to and from that server. */
    void moveAway(int serverId, long roundTripNanos) {
        sickness.moveAway(serverId, roundTripNanos / 2, Long.MAX_VALUE);
    }

    /** Moves that server to standby, where it stays because it is distant. */
    void standBy(int serverId) {
        moveAway(serverId, 40 * MILLI);
        runFor(5 * FAILURE_TIMEOUT_NANOS);
        if (members().contains(serverId)) {
            throw new IllegalStateException("server " + serverId + " is still a member");
        }
    }

    List<Integer> members() {
        return simulation.checker().lastDecided().members().stream()
                .map(MemberId::serverId)
                .sorted()
                .toList();
    }

    /** Runs for {@code nanos} and on to the next acknowledged write. Fails if none comes for {@code gapNanos}. */
    void requireWrites(long gapNanos, long nanos) {
        long acknowledgedAt = simulation.now();
        for (long end = simulation.now() + nanos; acknowledgedAt <= end; ) {
            long before = acknowledged();
            runFor(10 * MILLI);
            acknowledgedAt = acknowledged() > before ? simulation.now() : acknowledgedAt;
            if (simulation.now() - acknowledgedAt > gapNanos) {
                throw new SimulationFailure("no write was acknowledged for " + gapNanos / MILLI
                        + " ms, although a majority works\n" + simulation.states());
            }
        }
    }

    private long acknowledged() {
        return Arrays.stream(simulation.clients().acknowledgedBy()).sum();
    }
}
