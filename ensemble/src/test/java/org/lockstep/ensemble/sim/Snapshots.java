package org.lockstep.ensemble.sim;

import java.util.Comparator;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** {@link Fault#RESTORED_DISKS}: copies the disks at random times, and later puts any of the copies back. */
final class Snapshots {
    private final Simulation simulation;
    private final SimConfig config;
    private final Map<Integer, Copy> copies = new TreeMap<>();

    private record Copy(SimDisk disk, History acknowledged) {}

    Snapshots(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
    }

    /** The other faults go on before and after the restore. */
    void schedule() {
        SplittableRandom random = simulation.random();
        long restoreAt = config.calmNanos() / 2;
        long span = random.nextBoolean() ? restoreAt / 2 : 1 + random.nextLong(100 * SimConfig.MILLI);
        // Copies from the last moments lack only a few slots, which may be in the middle of a log.
        boolean areRecent = span <= 100 * SimConfig.MILLI && random.nextBoolean();
        long firstAt = areRecent ? restoreAt - span : restoreAt / 4;
        boolean stopsServers = !areRecent && random.nextBoolean();
        boolean takesAll = random.nextInt(3) == 0;
        for (int serverId = 1; serverId <= config.servers(); serverId++) {
            SimNode node = simulation.node(serverId);
            if (takesAll || random.nextInt(3) > 0) {
                simulation.at(
                        firstAt + random.nextLong(span), stopsServers ? () -> stopAndCopy(node) : () -> copy(node));
            }
        }
        simulation.at(restoreAt, this::restore);
    }

    private void stopAndCopy(SimNode node) {
        node.input(node.process(), EnsembleMember::leave);
        simulation.after(simulation.random().nextLong(200 * SimConfig.MILLI), () -> {
            node.stop();
            copy(node);
            simulation.after(100 * SimConfig.MILLI, node::start);
        });
    }

    private void copy(SimNode node) {
        if (node.disk().installed() != null || node.serverId() > config.members()) {
            copies.put(
                    node.serverId(),
                    new Copy(node.disk().copy(), simulation.checker().acknowledged()));
        }
    }

    /** A server that is not restored is overlooked: it keeps running, or comes back with its newer data. */
    private void restore() {
        SplittableRandom random = simulation.random();
        History beforeCopies = copies.values().stream()
                .map(Copy::acknowledged)
                .min(Comparator.comparing(history -> history.count))
                .orElse(null);
        if (beforeCopies == null) {
            return;
        }
        simulation.allowBranches(beforeCopies);
        boolean reboots = random.nextBoolean();
        for (int serverId = 1; serverId <= config.servers(); serverId++) {
            SimNode node = simulation.node(serverId);
            Copy copy = copies.get(serverId);
            boolean isLate = random.nextInt(4) < (copy == null ? 3 : 1);
            long delay = random.nextLong(isLate ? 6 * SimConfig.SECOND : 300 * SimConfig.MILLI);
            if (copy == null && random.nextInt(3) == 0) {
                node.pause(delay);
                continue;
            }
            if (copy != null) {
                simulation.trace(serverId, "is restored", 0);
                node.restoreDisk(copy.disk());
            }
            node.kill(reboots);
            simulation.after(delay, node::start);
        }
    }
}
