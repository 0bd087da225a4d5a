package org.lockstep.bench.illness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.client.Bystanders;
import org.lockstep.bench.client.Experience;
import org.lockstep.bench.machine.Cgroups;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.models.SlowFsync;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.support.Periodic;
import org.lockstep.bench.support.Resources;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Three servers in network namespaces, one of which gets an {@link Illness}, and clients at the other two. */
@NullMarked
final class SickEnsemble {
    private static final int SERVERS = 3;
    private static final int VOLUME_MEBIBYTES = 2048;
    private static final long LOW_DISK_BYTES = 40_000_000;
    private static final double LOSS = 0.02;
    private static final int LARGEST_PACKET_BYTES = 1400;
    private static final int NARROW_KILOBITS = 256;
    private static final double STARVED_CORES = 0.02;
    private static final int DOWN_MILLIS = 2000;
    private static final int UP_MILLIS = 5000;

    private final Illness illness;
    private final List<SlowFsync> disks = new ArrayList<>();
    private final @Nullable Cgroups cpuLimit;
    private final Service service;
    private final int sick;
    private final Bystanders clients;

    /**
     * Starts the servers. All get the same kind of disk, because the leader is not known yet.
     *
     * @param resources receives everything that has to be closed
     */
    SickEnsemble(Contender contender, Illness illness, boolean hitsLeader, Resources resources) throws IOException {
        this.illness = illness;
        cpuLimit = illness == Illness.STARVED_CPU ? resources.add(Cgroups.withCpuLimit(1, STARVED_CORES)) : null;
        service = resources
                .add(contender
                        .withServers(SERVERS)
                        .startOnSeparateHosts(contender.jvm(), prepareDisks(contender.directory(), resources)))
                .withLogName(illness.word() + (hitsLeader ? "-leader" : "-follower"));
        service.awaitHealthy();
        sick = (service.leader() + (hitsLeader ? 0 : 1)) % SERVERS;
        clients = resources
                .add(new Bystanders(List.of(service.address(sick + 1), service.address(sick + 2))))
                .connect();
    }

    private Consumer<ServerOptions> prepareDisks(Path directory, Resources resources) throws IOException {
        if (illness == Illness.LOW_DISK) {
            return resources.add(CloudVolumes.unthrottled(directory, SERVERS, VOLUME_MEBIBYTES))::attach;
        }
        if (illness == Illness.HUNG_DISK) {
            for (int server = 0; server < SERVERS; server++) {
                disks.add(new SlowFsync(directory));
            }
            return server -> server.environment(disks.get(server.serverId() - 1).variables());
        }
        return server -> {};
    }

    /** Ends with all servers in the view, so that the onset of the illness is measured. */
    void warmUp(double seconds) throws IOException {
        service.log("%s: warm-up: %s", illness.word(), clients.run(seconds));
        service.awaitHealthy();
    }

    void measure(double seconds) throws IOException {
        long view = service.view();
        service.log("%s: server %d falls ill at %tT", illness.word(), sick + 1, System.currentTimeMillis());
        Experience experience;
        try (Resources repeating = new Resources()) {
            experience = clients.during(() -> {
                inflict(repeating);
                Sleep.millis((int) (seconds * 1000));
            });
        }
        if (illness == Illness.HUNG_DISK && !disks.get(sick).hasDelayed()) {
            throw new IOException("no fsync of server " + (sick + 1) + " was delayed");
        }
        service.log("%s: %s", illness.word(), experience);
        IllnessTable.record(service.contender(), illness, experience, view);
    }

    private void inflict(Resources repeating) throws IOException {
        NetworkLab network = service.ensemble().lab();
        ServerProcess server = service.servers().get(sick);
        switch (illness) {
            case HEALTHY -> {}
            case LOW_DISK -> fillVolume(server.dataDir());
            case HUNG_DISK -> disks.get(sick).setMillis(Integer.MAX_VALUE);
            case PACKET_LOSS -> network.dropRandomPackets(sick, LOSS);
            case LARGE_PACKETS -> network.dropPacketsAbove(sick, LARGEST_PACKET_BYTES);
            case NARROW_LINK -> network.limitBandwidth(sick, NARROW_KILOBITS);
            case STARVED_CPU -> Objects.requireNonNull(cpuLimit).add(0, server.pid());
            case FLAPPING_LINK ->
                repeating.add(new Periodic("flapping", UP_MILLIS, () -> {
                    network.cutFromPeers(sick);
                    Sleep.millis(DOWN_MILLIS);
                    network.heal(sick);
                }));
            case CRASH_LOOP -> {
                // On its own host, a starting JVM would take no CPU time from the other servers.
                List<String> prefix = new ArrayList<>(List.of("chrt", "--idle", "0"));
                prefix.addAll(network.commandPrefix(sick));
                service.ensemble().options().get(sick).commandPrefix(prefix);
                repeating.add(new Periodic("crashes", UP_MILLIS, () -> {
                    server.kill();
                    server.start();
                }));
            }
        }
    }

    private static void fillVolume(Path dataDir) throws IOException {
        long bytes = Files.getFileStore(dataDir).getUsableSpace() - LOW_DISK_BYTES;
        Command.run(
                "fallocate",
                "-l",
                Long.toString(bytes),
                dataDir.resolveSibling("filler").toString());
    }
}
