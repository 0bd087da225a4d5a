package org.lockstep.bench.cloud;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Churn;
import org.lockstep.bench.load.ChurnTree;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.servers.SnapshotPurge;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/** Takes one side's running servers through the {@link Phase}s that load a {@link ChurnTree}. */
@NullMarked
final class ChurnPhases implements Closeable {
    static final int LOW_RATE = 1000;
    static final int HIGH_RATE = 5000;

    private static final int QUIET_MILLIS = 1000;
    private static final int QUIET_BYTES = 1 << 20;

    private final Contender contender;
    private final Service service;
    private final ChurnTree tree;
    private final SnapshotPurge purge;
    private long rewrites;

    ChurnPhases(Contender contender, Service service) throws IOException {
        this.contender = contender;
        this.service = service;
        tree = new ChurnTree(service.addresses());
        purge = new SnapshotPurge(contender.side(), service.dataDirectories());
    }

    ChurnTree tree() {
        return tree;
    }

    boolean includes(Phase phase) {
        return contender.plan().seconds(phase) > 0;
    }

    void growTo(int znodes) throws IOException {
        if (tree.size() >= znodes) {
            return;
        }
        long startNanos = System.nanoTime();
        tree.growTo(znodes);
        contender.log("loaded %,d znodes in %.1f s", znodes, (System.nanoTime() - startNanos) / 1e9);
    }

    /** The tree is loaded with multis, and a fixed rate would take minutes to get the other requests compiled. */
    void warmUp() throws IOException {
        if (includes(Phase.WARM_UP)) {
            int factor = service.servers().size() == 1 ? 1 : Runner.ENSEMBLE_WARMUP_FACTOR;
            new Churn(tree, Churn.Mix.CHURN, Churn.SATURATED)
                    .run(0, factor * contender.plan().seconds(Phase.WARM_UP));
        }
    }

    /** Lets the servers finish the background work that a saturating load has left behind. */
    void rest() throws IOException {
        ServerProcess server = service.servers().get(0);
        for (int left = (int) (contender.plan().seconds(Phase.REST) * 1000); left > 0; left -= QUIET_MILLIS) {
            long before = ProcessFigures.writtenBytes(server.pid(), server.dataDir());
            Sleep.millis(Math.min(left, QUIET_MILLIS));
            if (ProcessFigures.writtenBytes(server.pid(), server.dataDir()) - before < QUIET_BYTES) {
                break;
            }
        }
    }

    void settle() throws IOException {
        rest();
        if (includes(Phase.SETTLE)) {
            new Churn(tree, Churn.Mix.CHURN, HIGH_RATE).run(0, contender.plan().seconds(Phase.SETTLE));
        }
    }

    Churn measure(Phase phase) throws IOException {
        int rate = switch (phase) {
            case RATE_1000 -> LOW_RATE;
            case RATE_5000 -> HIGH_RATE;
            default -> Churn.SATURATED;
        };
        double runIn = phase == Phase.SATURATED ? contender.plan().seconds(Phase.RUN_IN) : 0;
        long before = rewritesSoFar();
        Churn churn = new Churn(tree, phase == Phase.SETS ? Churn.Mix.SETS : Churn.Mix.CHURN, rate)
                .run(runIn, contender.plan().seconds(phase));
        long meanwhile = rewritesSoFar() - before;
        rewrites += meanwhile;
        contender.log(
                "%s: %.0f requests/s; p50/p99/max of writes %.2f/%.2f/%.0f ms, of reads %.2f/%.2f/%.0f ms;"
                        + " %d snapshots or merges; generator %.1f us/request",
                phase.word(),
                churn.requestsPerSecond(),
                churn.writeMillis(50),
                churn.writeMillis(99),
                churn.writeMillis(100),
                churn.readMillis(50),
                churn.readMillis(99),
                churn.readMillis(100),
                meanwhile,
                churn.generatorMicrosPerRequest());
        return churn;
    }

    /** Adds a row with the snapshots or merges of all servers in the phases measured since the last such row. */
    void addRewrites(String when) {
        contender.add("snapshots or merges " + when, "times", rewrites);
        rewrites = 0;
    }

    /** Saturates a standalone server and kills it meanwhile. */
    void killUnderLoad() throws IOException {
        double seconds = contender.plan().seconds(Phase.KILL);
        Churn churn = new Churn(tree, Churn.Mix.CHURN, Churn.SATURATED);
        service.killDuring(seconds, () -> churn.run(seconds, ServerProcess.PATIENCE.toSeconds()));
    }

    @Override
    public void close() throws IOException {
        purge.close();
    }

    private long rewritesSoFar() throws IOException {
        if (contender.side() == Side.APACHE) {
            return purge.snapshots();
        }
        return Math.round(service.metric("zk_state_merges").sum());
    }
}
