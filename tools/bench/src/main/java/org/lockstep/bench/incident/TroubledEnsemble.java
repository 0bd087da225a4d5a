package org.lockstep.bench.incident;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.client.SteadyClient;
import org.lockstep.bench.client.SteadyClients;
import org.lockstep.bench.incident.Incident.Kind;
import org.lockstep.bench.incident.IncidentTable.Result;
import org.lockstep.bench.machine.Cgroups;
import org.lockstep.bench.models.SlowFsync;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.support.Resources;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/** Three servers in network namespaces that go through an {@link Incident}, with clients at all of them. */
@NullMarked
final class TroubledEnsemble {
    private static final int SERVERS = 3;
    /** Answering the health check can stall a new server, which would add a fault at the onset. */
    private static final int SETTLE_MILLIS = 1000;
    /** The pause or the kill comes while the first slow fsyncs are still running. */
    private static final int SECOND_FAULT_MILLIS = 1500;

    private static final int PAUSE_MILLIS = 300;
    private static final Duration BLIP_PERIOD = Duration.ofSeconds(15);
    private static final double LOSS = 0.05;
    private static final double STARVED_CORES = 0.06;

    private final Incident incident;
    private final @Nullable SlowFsync disks;
    private final @Nullable Cgroups cpuLimits;
    private final Service service;
    private final SteadyClients clients;

    /** @param resources receives everything that has to be closed */
    TroubledEnsemble(Contender contender, Incident incident, Resources resources) throws IOException {
        this.incident = incident;
        disks = incident.slowsDisks() ? new SlowFsync(contender.directory()) : null;
        cpuLimits =
                incident.kind() == Kind.CPU_LIMIT ? resources.add(Cgroups.withCpuLimit(SERVERS, STARVED_CORES)) : null;
        service = resources
                .add(contender.withServers(SERVERS).startOnSeparateHosts(contender.jvm(), server -> {
                    if (disks != null) {
                        server.environment(disks.variables());
                    }
                }))
                .withLogName(incident.word());
        service.awaitHealthy();
        clients = resources.add(new SteadyClients());
        clients.connect(service.addresses());
    }

    void measure(double calmSeconds, double seconds) throws IOException {
        Sleep.millis((int) (calmSeconds * 1000));
        service.awaitHealthy();
        int victim = (service.leader() + (incident == Incident.LEADER_KILLED ? 0 : 1)) % SERVERS;
        List<Integer> survivors = IntStream.range(0, SERVERS)
                .filter(server -> server != victim || incident.kind() != Kind.KILL)
                .boxed()
                .toList();
        Sleep.millis(SETTLE_MILLIS);
        service.log(
                "%s: begins at %tT; the victim is server %d", incident.word(), System.currentTimeMillis(), victim + 1);
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        clients.reset();
        inflict(victim, endNanos);
        sleepUntil(endNanos);

        record(Result.LONGEST_WRITE, clients.longestMillis(SteadyClient.Role.WRITER, survivors));
        record(Result.LONGEST_READ, clients.longestMillis(SteadyClient.Role.READER, survivors));
        record(Result.DISCONNECTIONS, clients.disconnections(survivors));
        if (disks != null) {
            disks.setMillis(0);
            if (!disks.hasDelayed()) {
                throw new IOException("no fsync was delayed");
            }
        }
        record(Result.EXPIRIES, clients.awaitExpiries());
    }

    private void inflict(int victim, long endNanos) throws IOException {
        switch (incident.kind()) {
            case SLOW_DISKS, KILL -> slowDisksAndFail(service.servers().get(victim));
            case BLIP_OF_ONE, BLIP_OF_ALL -> repeatBlips(victim, endNanos);
            case LOSS -> service.ensemble().lab().dropRandomPacketsEverywhere(LOSS);
            case CPU_LIMIT -> {
                for (int server = 0; server < SERVERS; server++) {
                    Objects.requireNonNull(cpuLimits)
                            .add(server, service.servers().get(server).pid());
                }
            }
        }
    }

    private void slowDisksAndFail(ServerProcess victim) throws IOException {
        Objects.requireNonNull(disks).setMillis(incident.millis());
        Sleep.millis(SECOND_FAULT_MILLIS);
        if (incident.kind() == Kind.KILL) {
            victim.kill();
        } else {
            victim.freeze();
            Sleep.millis(PAUSE_MILLIS);
            victim.thaw();
        }
    }

    /** Links are cut silently, so that TCP backs off as it does behind a failing switch. */
    private void repeatBlips(int victim, long endNanos) throws IOException {
        List<Link> links = links(victim);
        do {
            long startNanos = System.nanoTime();
            for (Link link : links) {
                service.ensemble().cutLink(link.from(), link.to());
            }
            sleepUntil(startNanos + TimeUnit.MILLISECONDS.toNanos(incident.millis()));
            for (Link link : links) {
                service.ensemble().healLink(link.from(), link.to());
            }
            record(Result.RESUMPTION, clients.millisUntilAllHaveWritten());
            sleepUntil(Math.min(endNanos, startNanos + BLIP_PERIOD.toNanos()));
        } while (System.nanoTime() - endNanos < 0);
    }

    private record Link(int from, int to) {}

    private List<Link> links(int victim) {
        List<Link> links = new ArrayList<>();
        for (int from = 0; from < SERVERS; from++) {
            for (int to = 0; to < SERVERS; to++) {
                if (from != to && (incident.kind() == Kind.BLIP_OF_ALL || from == victim || to == victim)) {
                    links.add(new Link(from, to));
                }
            }
        }
        return links;
    }

    private void record(Result result, double value) {
        result.record(service.contender(), incident, value);
    }

    private static void sleepUntil(long nanos) throws IOException {
        Sleep.millis((int) Math.max(0, Math.ceil((nanos - System.nanoTime()) / 1e6)));
    }
}
