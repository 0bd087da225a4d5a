package org.lockstep.bench.fleet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.client.Bystanders;
import org.lockstep.bench.client.Experience;
import org.lockstep.bench.machine.Cgroups;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Resources;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.BulkSession;

/**
 * Measures each selected {@link FleetFault} on a new ensemble, beside {@link Bystanders}. The servers are in network
 * namespaces, because a socket on loopback buffers megabytes for a client that does not read.
 */
@NullMarked
public final class Fleets {
    /** The default of both systems' start scripts. */
    public static final int HEAP_MEGABYTES = 1000;

    private static final int FROZEN_CLIENTS = 900;
    /** The longest that servers grant by default. */
    private static final int FROZEN_SESSION_MILLIS = 40_000;

    private static final int FROZEN_BUFFER_BYTES = 4096;
    private static final int EXPIRING_CLIENTS = 100;
    private static final int EXPIRING_SESSION_MILLIS = 10_000;
    private static final int EPHEMERALS_EACH = 2000;
    private static final int MOVING_CLIENTS = 1000;
    private static final int WATCHES_EACH = 10_000;
    private static final double LIMIT_CORES = 0.25;
    private static final int POLL_MILLIS = 500;

    private final Contender contender;
    private final FleetFault fault;
    private final Resources resources;
    private final @Nullable Cgroups cpuLimits;
    private final Service service;
    /** All but the first server, if that one is killed. */
    private final List<ServerProcess> survivors;

    private final Bystanders bystanders;

    private Fleets(Contender contender, FleetFault fault, Resources resources) throws IOException {
        this.contender = contender;
        this.fault = fault;
        this.resources = resources;
        int servers = contender.options().servers();
        cpuLimits = fault == FleetFault.LIMITED_RESTORE
                ? resources.add(Cgroups.withCpuLimit(servers - 1, LIMIT_CORES))
                : null;
        service = resources
                .add(contender.startOnSeparateHosts(contender.jvm().withHeap(HEAP_MEGABYTES), server -> {}))
                .withLogName(fault.word());
        int first = fault.killsServer() ? 1 : 0;
        survivors = service.servers().subList(first, servers);
        bystanders = resources.add(new Bystanders(service.addresses())).connect();
    }

    public static void measure(Contender contender) throws IOException {
        for (FleetFault fault : contender.plan().selected(FleetFault.values())) {
            if (contender.side() != Side.APACHE || !fault.killsServer()) {
                try (Resources resources = new Resources()) {
                    new Fleets(contender, fault, resources).run();
                }
            }
        }
    }

    private void run() throws IOException {
        bystanders.run(contender.plan().seconds(Phase.CALM));
        service.awaitHealthy();
        switch (fault) {
            case FROZEN_WATCHERS -> freezeWatchers();
            case MASS_EXPIRY -> contender.runner().rounds(round -> expireSessions());
            case WATCH_RESTORE, LIMITED_RESTORE -> restoreWatches();
        }
        add(
                "servers that stopped serving",
                "times",
                survivors.stream().filter(server -> !server.isServing()).count());
    }

    private void freezeWatchers() throws IOException {
        List<BulkSession> sessions = new ArrayList<>();
        for (int i = 0; i < scaled(FROZEN_CLIENTS); i++) {
            sessions.add(
                    resources.add(new BulkSession(service.address(i), FROZEN_SESSION_MILLIS, FROZEN_BUFFER_BYTES)));
        }
        for (BulkSession session : sessions) {
            session.watchRecursively(Bystanders.ROOT);
        }
        record(bystanders.run(contender.plan().seconds(Phase.FROZEN)));
    }

    private void expireSessions() throws IOException {
        double others = ephemerals();
        List<BulkSession> sessions = new ArrayList<>();
        for (int i = 0; i < scaled(EXPIRING_CLIENTS); i++) {
            BulkSession session = resources.add(new BulkSession(service.address(i), EXPIRING_SESSION_MILLIS, 0));
            sessions.add(session);
            if (!session.createEphemerals(BulkSession.paths((long) i * EPHEMERALS_EACH, EPHEMERALS_EACH))) {
                throw new IOException("a server has refused the ephemerals");
            }
            for (BulkSession open : sessions) {
                open.ping();
            }
        }
        // The first half of the timeout is not measured, because the servers may still be storing the creates.
        long silentNanos = System.nanoTime();
        bystanders.run(EXPIRING_SESSION_MILLIS / 2e3);
        record(bystanders.during(() -> {
            if (!Sleep.until(ServerProcess.PATIENCE, POLL_MILLIS, () -> ephemerals() <= others)) {
                throw new IOException("the ephemerals of the expired sessions were not deleted");
            }
            add("from the last ping until all ephemerals are gone", "s", secondsSince(silentNanos));
            Sleep.millis(POLL_MILLIS);
        }));
    }

    private double ephemerals() throws IOException {
        return service.metric("zk_ephemerals_count").max().orElse(Double.NaN);
    }

    private void restoreWatches() throws IOException {
        WatcherFleet fleet = resources.add(new WatcherFleet(service.addresses(), WATCHES_EACH));
        fleet.connectToFirstServer(scaled(MOVING_CLIENTS));
        service.awaitHealthy();
        for (int i = 0; cpuLimits != null && i < survivors.size(); i++) {
            cpuLimits.add(i, survivors.get(i).pid());
        }
        record(bystanders.during(() -> {
            long startNanos = System.nanoTime();
            service.servers().get(0).kill();
            if (fleet.awaitRestored()) {
                add("time until all watches are restored", "s", secondsSince(startNanos));
            }
            contender.log("%s: %s", fault.word(), fleet);
            add("watches that did not fire", "events", fleet.fireAll(service.address(1)));
            contender.log("%s: after %.0f s: %s", fault.word(), secondsSince(startNanos), fleet);
        }));
    }

    private void record(Experience experience) {
        contender.log("%s: %s", fault.word(), experience);
        add("longest read", "ms", experience.readMillis(100));
        add("longest write", "ms", experience.writeMillis(100));
        add("failed requests", "times", experience.failedRequests());
        add("lost sessions", "sessions", experience.lostSessions());
    }

    private void add(String label, String unit, double value) {
        contender.add("`" + fault.word() + "`: " + label, unit, value);
    }

    private int scaled(int clients) {
        return (int) Math.ceil(clients * contender.options().scenarios().scale());
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
