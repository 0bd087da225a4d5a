package org.lockstep.bench.cloud;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Churn;
import org.lockstep.bench.load.ChurnTree;
import org.lockstep.bench.load.Meter;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.load.Workload;
import org.lockstep.bench.machine.Cgroups;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.OpCode;

/**
 * A large tree on a cloud volume while it is not in memory: after a reboot, with too little memory, and after the
 * reboot of one member. The tree is built once, on the local disk, and all three parts use one copy of it.
 */
@NullMarked
public final class LargeTree {
    public static final int HEAP_MEGABYTES = 512;

    /** A JVM needs this much, however small the tree is. */
    private static final int MIN_MEMORY_MEBIBYTES = 384;

    private static final int HOT_ZNODES = 500;
    private static final int HOT_GETS_PER_SECOND = 500;
    private static final int HOT_SETS_PER_SECOND = 100;
    private static final int CLOSED_LOOP_DEPTH = 256;
    private static final int OPEN_LOOP_DEPTH = 4096;
    private static final int POLL_MILLIS = 500;

    private final Contender contender;
    private final CloudVolumes volume;
    private ChurnTree tree;

    private LargeTree(Contender contender, CloudVolumes volume) {
        this.contender = contender;
        this.volume = volume;
        tree = ChurnTree.grownTo(contender.plan().largeZnodes());
    }

    public static void measure(Contender contender) throws IOException {
        try (CloudVolumes volume =
                new CloudVolumes(contender.directory(), 1, contender.plan().volumeGibibytes())) {
            new LargeTree(contender, volume).measure();
        }
    }

    private void measure() throws IOException {
        Path built = build();
        Command.runSlow("cp", "-r", built.toString(), volume.dataDir(0).toString());
        Command.runSlow("sync", "-f", volume.dataDir(0).toString());
        double mebibytes = ProcessFigures.fileBytes(built, "(state|snapshot)\\..*") / (double) (1 << 20);
        contender.add(String.format(Locale.ROOT, "state of %,d znodes", tree.size()), "MiB", mebibytes);
        int memory = (int) Math.max(MIN_MEMORY_MEBIBYTES, mebibytes / 2);
        boolean isComplete = attempt(Phase.COLD, unused -> rebootStandalone());
        isComplete &= attempt(Phase.COLD_READS, unused -> withLittleMemory(memory));
        // This comes last, because the directory then belongs to an ensemble.
        isComplete &= attempt(Phase.COLD_MEMBER, unused -> rebootMember());
        if (!isComplete) {
            throw new IOException("a phase failed");
        }
    }

    private boolean attempt(Phase phase, Runner.Step<Runner> part) {
        return seconds(phase) == 0 || contender.runner().attempt(contender.name() + ", " + phase.word(), part);
    }

    /** Returns a stopped server's data directory with the tree. */
    private Path build() throws IOException {
        Path kept = contender.plan().largeTreeDirectory();
        Path parent = Files.createDirectories(kept == null ? contender.directory() : kept.toAbsolutePath());
        Path built = parent.resolve(contender.side().name().toLowerCase(Locale.ROOT) + "-" + tree.size());
        if (!Files.exists(built)) {
            Path unfinished = Files.createTempDirectory(parent, "unfinished");
            try (Service service = contender.start(server -> server.set("dataDir", unfinished.toString()));
                    ChurnPhases phases = new ChurnPhases(contender, service)) {
                phases.growTo(contender.plan().largeZnodes());
                phases.rest();
                service.servers().get(0).stop();
            }
            Files.move(unfinished, built);
        }
        return built.toRealPath();
    }

    private void rebootStandalone() throws IOException {
        try (Service service = start(contender, HEAP_MEGABYTES, volume::attach)) {
            double seconds = reboot(service);
            contender.add("reboot: time until it serves", "s", seconds);
            measureAfterReboot("reboot", Phase.COLD);
        }
    }

    /** The other two members get the tree by state transfer, and keep it on the local disk and in memory. */
    private void rebootMember() throws IOException {
        Consumer<ServerOptions> firstOnVolume = server -> {
            if (server.serverId() == 1) {
                volume.attach(server);
            }
        };
        try (Service service = start(contender.withServers(3), HEAP_MEGABYTES, firstOnVolume)) {
            service.awaitHealthy();
            contender.log("three servers have the tree");
            warmUp(service);
            double seconds = reboot(service);
            contender.add("reboot of one of three: time until it is back in the view", "s", seconds);
            long view = service.view();
            try {
                measureAfterReboot("reboot of one of three", Phase.COLD_MEMBER);
            } finally {
                contender.add("reboot of one of three: view changes afterwards", "times", service.view() - view);
            }
        }
    }

    /** Kills the first server after some writes, empties its page cache, and returns the seconds until it is back. */
    private double reboot(Service service) throws IOException {
        new Churn(tree, Churn.Mix.CHURN, ChurnPhases.LOW_RATE).run(0, Math.max(0.1, seconds(Phase.SETTLE)));
        ServerProcess server = service.servers().get(0);
        server.kill();
        volume.remount(0);
        long startNanos = System.nanoTime();
        server.start();
        if (service.servers().size() > 1) {
            service.awaitHealthy();
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void measureAfterReboot(String name, Phase phase) throws IOException {
        long before = ProcessFigures.readBytes(volume.dataDir(0));
        Churn churn = new Churn(tree, Churn.Mix.CHURN, ChurnPhases.LOW_RATE).run(0, seconds(phase));
        contender.add(name + ": p99 of reads", "ms", churn.readMillis(99));
        contender.add(name + ": p99 of writes", "ms", churn.writeMillis(99));
        contender.log(
                "p50 of reads %.2f ms, of writes %.2f ms; %d MiB read from the volume meanwhile",
                churn.readMillis(50),
                churn.writeMillis(50),
                (ProcessFigures.readBytes(volume.dataDir(0)) - before) >> 20);
    }

    private void withLittleMemory(int mebibytes) throws IOException {
        volume.remount(0); // Pages that another process has read would not count against the limit.
        try (Cgroups limit = Cgroups.withMemoryLimit(mebibytes);
                Service service = start(contender, Math.min(HEAP_MEGABYTES, mebibytes / 2), server -> {
                    volume.attach(server);
                    server.commandPrefix(limit.commandPrefix(0));
                })) {
            contender.add("little memory: limit, including the heap", "MiB", mebibytes);
            warmUp(service);
            measureColdReads(service);
        }
    }

    private void measureColdReads(Service service) throws IOException {
        double runIn = seconds(Phase.SETTLE);
        double seconds = seconds(Phase.COLD_READS);
        BenchOptions load = BenchOptions.of(service.addresses(), Op.MIX)
                .withShape(1, CLOSED_LOOP_DEPTH)
                .withTimes(seconds, runIn);
        BenchOptions paced = load.withShape(1, OPEN_LOOP_DEPTH);
        Background<BenchResult> hotGets = run(paced.withRate(HOT_GETS_PER_SECOND), hotGets());
        Background<BenchResult> hotSets = run(paced.withRate(HOT_SETS_PER_SECOND), hotSets());
        Background<BenchResult> coldGets = run(load, tree.requests(OpCode.GET_DATA, 0, tree.size()));
        Sleep.millis((int) (runIn * 1000));
        long before = ProcessFigures.reads(volume.dataDir(0));
        Sleep.millis((int) (seconds * 1000));
        double volumeReads = (ProcessFigures.reads(volume.dataDir(0)) - before) / seconds;
        double gets = coldGets.join().operationsPerSecond();

        contender.add("little memory: p99 of hot reads", "ms", hotGets.join().percentileMicros(99) / 1000);
        contender.add("little memory: p99 of hot writes", "ms", hotSets.join().percentileMicros(99) / 1000);
        contender.add("little memory: cold reads", "ops/s", gets);
        // Neither a get that the page cache answers nor a second read for the same get may raise the share.
        double share = 100 * Math.min(gets, volumeReads) / CloudVolumes.IOPS;
        contender.add("little memory: cold reads from the volume", "% of its IOPS", share);
        contender.log(
                "%.0f reads of the volume a second; p50 of hot reads %.2f ms, of hot writes %.2f ms",
                volumeReads,
                hotGets.join().percentileMicros(50) / 1000,
                hotSets.join().percentileMicros(50) / 1000);
    }

    /** Warms the JIT compiler on the hot znodes, and waits for the scrub that reads the whole state after a start. */
    private void warmUp(Service service) throws IOException {
        if (seconds(Phase.WARM_UP) > 0) {
            BenchOptions load = BenchOptions.of(service.addresses(), Op.MIX)
                    .withShape(3, 16)
                    .withTimes(seconds(Phase.WARM_UP), 0);
            Background<BenchResult> gets = run(load, hotGets());
            run(load, hotSets()).join();
            gets.join();
        }
        Duration limit = Duration.ofMillis((long) (seconds(Phase.REST) * 1000));
        contender.log(Sleep.until(limit, POLL_MILLIS, () -> isScrubbed(service)) ? "warm" : "a scrub still runs");
    }

    private static boolean isScrubbed(Service service) throws IOException {
        return service.metric("zk_state_checked").noneMatch(checked -> checked == 0);
    }

    private Service start(Contender side, int heapMegabytes, Consumer<ServerOptions> settings) throws IOException {
        Service service = side.start(side.jvm().withHeap(heapMegabytes), settings);
        tree = tree.at(service.addresses());
        return service;
    }

    private Workload hotGets() {
        return tree.requests(OpCode.GET_DATA, 0, HOT_ZNODES);
    }

    private Workload hotSets() {
        return tree.requests(OpCode.SET_DATA, HOT_ZNODES, HOT_ZNODES);
    }

    private static Background<BenchResult> run(BenchOptions load, Workload requests) {
        return new Background<>("load", () -> Bench.runPrepared(load, requests, new Meter(load)));
    }

    private double seconds(Phase phase) {
        return contender.plan().seconds(phase);
    }
}
