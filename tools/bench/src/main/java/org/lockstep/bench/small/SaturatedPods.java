package org.lockstep.bench.small;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Churn;
import org.lockstep.bench.load.ChurnTree;
import org.lockstep.bench.machine.Cgroups;
import org.lockstep.bench.machine.CpuUsage;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.ScriptedEnsemble;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.SnapshotPurge;
import org.lockstep.bench.support.Resources;

/** Saturates servers that their own script has started under a {@link Pod}'s limits, with a small, churning tree. */
@NullMarked
public final class SaturatedPods {
    public static final int HEAP_MEGABYTES = 1024;

    private static final int BITNAMI_MEBIBYTES = 384;
    private static final int ZNODES = 20_000;
    /** A long phase reports its progress this many times. */
    private static final int STEPS = 5;

    private final Contender contender;
    private final String label;
    private final List<Long> pids;
    private final ChurnTree tree;

    private SaturatedPods(Contender contender, Pod pod, ScriptedEnsemble ensemble) throws IOException {
        this.contender = contender;
        label = "`" + pod.word() + "`: ";
        pids = ensemble.pids();
        tree = new ChurnTree(ensemble.addresses());
        tree.growTo(ZNODES);
    }

    public static void measure(Contender contender) throws IOException {
        for (Pod pod : contender.plan().selected(Pod.values())) {
            try (Resources resources = new Resources()) {
                SaturatedPods run = new SaturatedPods(contender, pod, start(contender, pod, resources));
                if (pod == Pod.BITNAMI) {
                    run.measureSurvival();
                } else {
                    run.saturate(Phase.POD_RUN_IN);
                    run.measureThroughput();
                }
            }
            contender.runner().clearDirectory();
        }
    }

    private static ScriptedEnsemble start(Contender contender, Pod pod, Resources resources) throws IOException {
        int servers = contender.options().servers();
        Jvm jvm = contender.jvm().withHeap(HEAP_MEGABYTES);
        Cgroups limits = resources.add(Cgroups.withCpuLimit(servers, pod.cores()));
        if (pod == Pod.BITNAMI) {
            limits.limitMemory(BITNAMI_MEBIBYTES);
            jvm = jvm.with("-Xms" + HEAP_MEGABYTES + "m");
        }
        String name = contender.directory().getFileName() + "-" + pod.word();
        ScriptedEnsemble ensemble =
                resources.add(new ScriptedEnsemble(contender, jvm, servers, name, limits::commandPrefix));
        ensemble.start();
        resources.add(new SnapshotPurge(contender.side(), ensemble.dataDirectories()));
        return ensemble;
    }

    /** Under a memory limit, a server that dies is a result rather than a failure of the benchmark. */
    private void measureSurvival() throws IOException {
        long startNanos = System.nanoTime();
        try {
            saturate(Phase.POD_RUN_IN);
            contender.add(label + "private memory after the run-in", "MiB", privateMebibytes());
            saturate(Phase.POD_SOAK);
            contender.add(label + "private memory after the soak", "MiB", privateMebibytes());
            measureThroughput();
        } catch (IOException e) {
            // A zombie has no command.
            if (pids.stream()
                    .allMatch(pid -> ProcessHandle.of(pid)
                            .flatMap(process -> process.info().command())
                            .isPresent())) {
                throw e;
            }
            contender.add(label + "time until a server died", "s", (System.nanoTime() - startNanos) / 1e9);
        }
    }

    private void measureThroughput() throws IOException {
        double seconds = contender.plan().seconds(Phase.POD_SATURATED);
        if (seconds > 0) {
            CpuUsage usage = new CpuUsage(pids);
            contender.add(label + "saturated", "ops/s", requestsPerSecond(seconds));
            contender.add(label + "CPU", "millicores", usage.millicores());
        }
    }

    private void saturate(Phase phase) throws IOException {
        double seconds = contender.plan().seconds(phase) / STEPS;
        for (int step = 1; seconds > 0 && step <= STEPS; step++) {
            double rate = requestsPerSecond(seconds);
            contender.log(
                    "%s%s until %.0f s: %.0f ops/s, %.0f MiB",
                    label, phase.word(), step * seconds, rate, privateMebibytes());
        }
    }

    private double requestsPerSecond(double seconds) throws IOException {
        return new Churn(tree, Churn.Mix.CHURN, Churn.SATURATED).run(0, seconds).requestsPerSecond();
    }

    /** Of the server that has the most. */
    private double privateMebibytes() throws IOException {
        double most = 0;
        for (long pid : pids) {
            most = Math.max(most, ProcessFigures.privateMebibytes(pid));
        }
        return most;
    }
}
