package org.lockstep.ensemble.sim;

import java.util.HashSet;
import java.util.Set;

/** Adds voters in the ways that go wrong in practice: while they are down, or with a copy of a member's disk. */
final class Growth {
    /** Long enough for the members to stop waiting for a new voter that is down. */
    private static final long ABSENCE_NANOS = 2 * SimConfig.SECOND;

    private static final long CLONE_NANOS_MAX = 6 * SimConfig.SECOND;

    private final Simulation simulation;
    private final SimConfig config;
    private final Set<Integer> requested = new HashSet<>();
    private int requests;

    Growth(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
    }

    void addAbsentVoter() {
        SimNode newcomer = newcomer();
        if (!requestVoter(newcomer)) {
            return;
        }
        newcomer.kill(false);
        afterAtMost(ABSENCE_NANOS, () -> {
            SimNode founder = founder();
            if (simulation.allDisksServe()) {
                founder.wipe();
            }
            simulation.after(simulation.random().nextLong(SimConfig.SECOND), founder::start);
            simulation.after(simulation.random().nextLong(SimConfig.SECOND), newcomer::start);
        });
    }

    void addClonedVoter() {
        SimNode newcomer = newcomer();
        boolean neverVoted = !requested.contains(newcomer.serverId());
        if (requestVoter(newcomer) && neverVoted) {
            newcomer.cloneDiskOf(founder());
            simulation.after(simulation.random().nextLong(SimConfig.SECOND), newcomer::start);
            afterAtMost(simulation.random().nextLong(CLONE_NANOS_MAX), () -> {
                newcomer.wipe();
                simulation.after(100 * SimConfig.MILLI, newcomer::start);
            });
        }
    }

    /** Returns false if the server votes already, or if the request cannot be submitted now. */
    private boolean requestVoter(SimNode newcomer) {
        SimNode founder = founder();
        if (!founder.takesRequests() || simulation.voterIds().contains(newcomer.serverId())) {
            return false;
        }
        requested.add(newcomer.serverId());
        int voters = 0;
        for (int serverId = 1; serverId <= config.servers(); serverId++) {
            voters |= serverId <= config.members() || requested.contains(serverId) ? 1 << serverId : 0;
        }
        founder.request(Payload.roster(++requests, voters));
        return true;
    }

    /** No later than the end of the faults. */
    private void afterAtMost(long nanos, Runnable action) {
        simulation.at(Math.min(simulation.now() + nanos, config.calmNanos()), action);
    }

    private SimNode founder() {
        return simulation.node(1 + simulation.random().nextInt(config.members()));
    }

    private SimNode newcomer() {
        return simulation.node(config.members() + 1 + simulation.random().nextInt(config.observers()));
    }
}
