package org.lockstep.bench.cloud;

import java.io.IOException;
import java.util.DoubleSummaryStatistics;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Churn;
import org.lockstep.bench.load.ChurnTree;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.sizes.AtRest;
import org.lockstep.bench.support.Periodic;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/** The topics that measure a side on a {@link ChurnTree}. Each loads the tree once. */
@NullMarked
public final class ChurnTopics {
    private static final String LOW_RATE = "1,000 requests a second";
    private static final String HIGH_RATE = "5,000 requests a second";
    private static final int SAMPLE_MILLIS = 250;
    private static final int SMALL_MEBIBYTES = 100;
    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private ChurnTopics() {}

    /** One server on a cloud volume: latency, throughput, a cold restart and the space that it takes. */
    public static void oneServer(Contender contender) throws IOException {
        try (CloudVolumes volumes = volumes(contender);
                Service service = contender.start(volumes::attach)) {
            ChurnPhases phases = new ChurnPhases(contender, service);
            try (phases) {
                phases.growTo(contender.plan().znodes());
                fixedRates(contender, phases, volumes);
                saturated(contender, phases, volumes);
                if (phases.includes(Phase.KILL)) {
                    phases.killUnderLoad();
                }
            }
            if (phases.includes(Phase.KILL)) {
                restartCold(contender, service, volumes, phases.tree());
            }
            if (phases.includes(Phase.SHRINK) && contender.side() != Side.APACHE) {
                shrink(contender, volumes, phases.tree());
            }
        }
    }

    /** Three servers on a volume each. */
    public static void threeServers(Contender contender) throws IOException {
        try (CloudVolumes volumes = volumes(contender);
                Service service = contender.start(volumes::attach);
                ChurnPhases phases = new ChurnPhases(contender, service)) {
            phases.growTo(contender.plan().znodes());
            phases.warmUp();
            phases.settle();
            if (phases.includes(Phase.RATE_1000)) {
                addLatencies(contender, "three servers, " + LOW_RATE, phases.measure(Phase.RATE_1000));
                phases.addRewrites("of all three");
            }
        }
    }

    public static void localDisk(Contender contender) throws IOException {
        try (Service service = contender.start();
                ChurnPhases phases = new ChurnPhases(contender, service)) {
            phases.growTo(contender.plan().znodes());
            if (phases.includes(Phase.SATURATED)) {
                Churn churn = phases.measure(Phase.SATURATED);
                contender.add("saturated on the local disk", "ops/s", churn.requestsPerSecond());
                phases.addRewrites("meanwhile");
            }
        }
    }

    private static CloudVolumes volumes(Contender contender) throws IOException {
        return new CloudVolumes(
                contender.directory(),
                contender.options().servers(),
                contender.plan().volumeGibibytes());
    }

    private static void fixedRates(Contender contender, ChurnPhases phases, CloudVolumes volumes) throws IOException {
        if (!phases.includes(Phase.RATE_1000) && !phases.includes(Phase.RATE_5000)) {
            return;
        }
        phases.warmUp();
        phases.settle();
        DoubleSummaryStatistics sizes = new DoubleSummaryStatistics();
        Periodic sampler = sampler(volumes, sizes);
        try (sampler) {
            if (phases.includes(Phase.RATE_1000)) {
                addLatencies(contender, LOW_RATE, phases.measure(Phase.RATE_1000));
            }
            if (phases.includes(Phase.RATE_5000)) {
                addLatencies(contender, HIGH_RATE, phases.measure(Phase.RATE_5000));
            }
        }
        phases.addRewrites("at these rates");
        addSize(contender, "at these rates", sizes);
    }

    private static void saturated(Contender contender, ChurnPhases phases, CloudVolumes volumes) throws IOException {
        if (!phases.includes(Phase.SATURATED) && !phases.includes(Phase.SETS)) {
            return;
        }
        DoubleSummaryStatistics sizes = new DoubleSummaryStatistics();
        Periodic sampler = sampler(volumes, sizes);
        try (sampler) {
            if (phases.includes(Phase.SATURATED)) {
                contender.add(
                        "saturated", "ops/s", phases.measure(Phase.SATURATED).requestsPerSecond());
            }
            if (phases.includes(Phase.SETS)) {
                Churn sets = phases.measure(Phase.SETS);
                contender.add("saturated, random sets only", "ops/s", sets.requestsPerSecond());
            }
        }
        phases.addRewrites("while saturated");
        addSize(contender, "while saturated", sizes);
    }

    private static Periodic sampler(CloudVolumes volumes, DoubleSummaryStatistics sizes) {
        return new Periodic("size-sampler", SAMPLE_MILLIS, () -> sizes.accept(volumes.usedMebibytes(0)));
    }

    private static void addSize(Contender contender, String when, DoubleSummaryStatistics sizes) {
        contender.add("largest data directory " + when, "MiB", sizes.getMax());
        contender.log("mean data directory %s: %.0f MiB", when, sizes.getAverage());
    }

    private static void addLatencies(Contender contender, String load, Churn churn) {
        contender.add(load + ": p50 of writes", "ms", churn.writeMillis(50));
        contender.add(load + ": p99 of writes", "ms", churn.writeMillis(99));
    }

    private static void restartCold(Contender contender, Service killed, CloudVolumes volumes, ChurnTree tree)
            throws IOException {
        ServerProcess server = killed.servers().get(0);
        volumes.remount(0);
        long before = ProcessFigures.readBytes(server.dataDir());
        double seconds = AtRest.secondsToServe(server, tree.middlePath(), ChurnTree.VALUE_BYTES);
        double read = ProcessFigures.readBytes(server.dataDir()) - before;
        contender.add("restart after kill -9, cold page cache", "s", seconds);
        contender.add("read from the volume by then", "MiB", read / (1 << 20));
    }

    /** Stops waiting early once the directory is small and has stopped shrinking. */
    private static void shrink(Contender contender, CloudVolumes volumes, ChurnTree tree) throws IOException {
        long deleteNanos = System.nanoTime();
        tree.delete();
        long startNanos = System.nanoTime();
        contender.log("deleted all znodes in %.1f s", (startNanos - deleteNanos) / 1e9);
        long limitNanos = (long) (contender.plan().seconds(Phase.SHRINK) * 1e9);
        long shrunkNanos = startNanos;
        double size = volumes.usedMebibytes(0);
        while (System.nanoTime() - startNanos < limitNanos
                && (size >= SMALL_MEBIBYTES || System.nanoTime() - shrunkNanos < STEADY_NANOS)) {
            Sleep.millis(SAMPLE_MILLIS);
            double previous = size;
            size = volumes.usedMebibytes(0);
            if (size <= previous - 1) {
                shrunkNanos = System.nanoTime();
            }
        }
        contender.add("data directory after deleting all znodes", "MiB", size);
        contender.add("time until it stopped shrinking", "s", (shrunkNanos - startNanos) / 1e9);
    }
}
