package org.lockstep.bench.small;

import static org.lockstep.bench.small.SmallInstallation.SERVERS;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Clients;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Meter;
import org.lockstep.bench.load.MixMeter;
import org.lockstep.bench.load.Workload;
import org.lockstep.bench.machine.CpuUsage;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.ScriptedEnsemble;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.FourLetterWord;

/** Measures how much housekeeping and a planned restart disturb a {@link SmallInstallation} under a light load. */
@NullMarked
public final class QuietDay {
    private static final int TRICKLE_RATE = 2;
    private static final int VOLUME_MEBIBYTES = 4096;
    private static final int SETTLE_MILLIS = 1000;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Contender contender;
    private final ScriptedEnsemble ensemble;
    private final BenchOptions load;

    private QuietDay(Contender contender, ScriptedEnsemble ensemble) throws IOException {
        this.contender = contender;
        this.ensemble = ensemble;
        load = SmallInstallation.load(contender, ensemble);
        ensemble.start();
        Workload.prepare(load, "");
    }

    public static void measure(Contender contender) throws IOException {
        contender.runner().rounds(round -> {
            try (ScriptedEnsemble ensemble = prepare(contender, round)) {
                QuietDay day = new QuietDay(contender, ensemble);
                day.lightLoad();
                day.restartFollower();
            }
        });
    }

    /** Each server gets a loop device, whose counters include the file system's own writes. */
    public static void measureDisks(Contender contender) throws IOException {
        contender.runner().rounds(round -> {
            Path directory = Files.createTempDirectory(contender.directory(), "volumes");
            try (CloudVolumes volumes = CloudVolumes.unthrottled(directory, SERVERS, VOLUME_MEBIBYTES);
                    ScriptedEnsemble ensemble = prepare(contender, round)) {
                for (int server = 0; server < SERVERS; server++) {
                    ensemble.moveData(server, volumes.dataDir(server));
                }
                new QuietDay(contender, ensemble).trickle(volumes);
            }
        });
    }

    private static ScriptedEnsemble prepare(Contender contender, int round) throws IOException {
        String name = contender.directory().getFileName() + "-start" + (round + 1);
        return new ScriptedEnsemble(
                contender,
                contender.jvm().withHeap(SmallInstallation.HEAP_MEGABYTES),
                SERVERS,
                name,
                server -> List.of());
    }

    private void lightLoad() throws IOException {
        CpuUsage usage = new CpuUsage(ensemble.pids());
        timeWrites(Phase.EARLY);
        timeWrites(Phase.LATER);
        contender.add("both phases: CPU", "millicores", usage.millicores());
        pause(Phase.QUIET);
        contender.add("idle afterwards: private memory", "MiB", ensemble.privateMebibytes());
    }

    private void timeWrites(Phase phase) throws IOException {
        if (seconds(phase) == 0) {
            return;
        }
        BenchOptions timed = load.withTimes(seconds(phase), 0);
        MixMeter meter = new MixMeter(timed);
        Bench.runPrepared(timed, meter);
        for (MixMeter.SlowSet set : meter.slowSets()) {
            contender.log(
                    "a write of %.0f ms ended at %s", set.millis(), Instant.ofEpochMilli(set.answeredEpochMillis()));
        }
        contender.add(phase.word() + ": p50 of writes", "ms", meter.setMillis(50));
        contender.add(phase.word() + ": p99 of writes", "ms", meter.setMillis(99));
        contender.add(phase.word() + ": longest write", "ms", meter.setMillis(100));
    }

    private void restartFollower() throws IOException {
        if (seconds(Phase.RESTART) == 0) {
            return;
        }
        int follower = findFollower();
        List<InetSocketAddress> others = new ArrayList<>(ensemble.addresses());
        others.remove(follower);
        try (Clients writers = Clients.writers(others);
                Clients readers = Clients.readers(ensemble.addresses())) {
            writers.awaitFirstReply();
            readers.awaitFirstReply();
            Sleep.millis(SETTLE_MILLIS);
            writers.takeLatencies();
            ensemble.stopServer(follower);
            watch(writers, "planned stop of a follower");
            ensemble.startServer(follower);
            watch(writers, "its return");
        }
        pause(Phase.QUIET);
        contender.add(
                "its private memory afterwards",
                "MiB",
                ProcessFigures.privateMebibytes(ensemble.pids().get(follower)));
    }

    private void watch(Clients writers, String label) throws IOException {
        pause(Phase.RESTART);
        contender.add(
                label + ": longest write at the others",
                "ms",
                writers.takeLatencies().getMaxValue() / 1e6);
    }

    private int findFollower() throws IOException {
        for (int server = 0; server < SERVERS; server++) {
            InetSocketAddress address = ensemble.addresses().get(server);
            if (FourLetterWord.ask(address.getHostString(), address.getPort(), "srvr", TIMEOUT_MILLIS)
                    .contains("Mode: follower")) {
                return server;
            }
        }
        throw new IOException("no server is a follower");
    }

    private void trickle(CloudVolumes volumes) throws IOException {
        double seconds = seconds(Phase.TRICKLE);
        if (seconds == 0) {
            return;
        }
        pause(Phase.QUIET);
        BenchOptions writes = load.withReadPercent(0).withRate(TRICKLE_RATE).withTimes(seconds, 0);
        CloudVolumes.Writes before = volumes.writes();
        Bench.runPrepared(writes, new Meter(writes));
        CloudVolumes.Writes after = volumes.writes();
        String label = TRICKLE_RATE + " writes a second: ";
        contender.add(label + "written to each disk", "kB/s", (after.bytes() - before.bytes()) / 1e3 / seconds);
        contender.add(label + "flushes of each disk", "per second", (after.flushes() - before.flushes()) / seconds);
    }

    private void pause(Phase phase) throws IOException {
        Sleep.millis((int) (seconds(phase) * 1000));
    }

    private double seconds(Phase phase) {
        return contender.plan().seconds(phase);
    }
}
