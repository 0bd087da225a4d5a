package org.lockstep.bench.availability;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Churn;
import org.lockstep.bench.load.ChurnTree;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.models.DelayedNetwork;
import org.lockstep.bench.models.SlowFsync;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.scenarios.Scenarios;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.servers.SnapshotPurge;
import org.lockstep.compat.servers.ServerOptions;

/**
 * Runs the selected {@link Trial}s on both sides and scores them. Each gets a new ensemble, because Lockstep remembers
 * slow disks and past demotions.
 */
@NullMarked
public final class Availability {
    private static final int MAX_RETURN_SECONDS = 30;
    private static final double MIN_RATE_PERCENT = 100.0 / 3;
    private static final int MAX_VIEW_CHANGES = 2;
    /** The volumes live in memory. */
    private static final int VOLUME_GIBIBYTES = 4;

    private final Trial trial;
    private final Contender contender;
    private final boolean isLockstep;

    private Availability(Trial trial, Contender contender) {
        this.trial = trial;
        this.contender = contender;
        isLockstep = contender.side() != Side.APACHE;
    }

    /** If a trial fails, the others still run before this method throws. */
    public static void run(Runner runner) throws IOException {
        List<String> failed = new ArrayList<>();
        for (Trial trial : Trial.values()) {
            if (runner.isSelected(trial.word())) {
                runner.inTurn(contender -> {
                    Availability turn = new Availability(trial, contender);
                    String name = trial.word() + " of " + contender.name();
                    if (!runner.attempt(name, unused -> turn.measure())) {
                        turn.countRun("failed", true);
                        failed.add(name);
                    }
                });
            }
        }
        if (!failed.isEmpty()) {
            throw new IOException("failed trials: " + String.join(", ", failed));
        }
    }

    private void measure() throws IOException {
        switch (trial) {
            case BUSY_RETURN -> busyReturn();
            case CLOUD_VOLUMES -> cloudVolumes();
            default -> gap();
        }
    }

    private void gap() throws IOException {
        List<SlowFsync> disks = new ArrayList<>();
        for (int server = 0; server < Trio.SIZE; server++) {
            disks.add(new SlowFsync(contender.directory()));
        }
        try (DelayedNetwork network = new DelayedNetwork(Trio.SIZE, contender.directory())) {
            Consumer<ServerOptions> settings = server -> {
                server.environment(disks.get(server.serverId() - 1).variables());
                if (trial == Trial.STANDBY_DISTANT) {
                    network.attach(server);
                }
                if (trial == Trial.HUNG_DISK && isLockstep && server.serverId() == Trio.SIZE) {
                    server.set("standby", "true");
                }
            };
            try (Service service = start(settings)) {
                Trio trio = trio(service);
                scoreGap(new GapTrial(trial, trio, disks, delay -> network.setDelay(trio.spare(), delay)).run());
            }
        }
    }

    private void scoreGap(GapTrial.Result result) {
        contender.log("%s: longest gap before the fault: %.0f ms", trial.word(), result.calmMillis());
        Score gap = add(Scenarios.GAP, "ms", Target.none(), result.gapMillis());
        if (contender.isBaseline() && !isLockstep) {
            gap.setTarget(Target.valueAtMost(trial.gapLimitMillis(result.gapMillis())));
        }
        if (!result.hasResumed()) {
            countRun("writes did not resume", true);
        }
    }

    private void busyReturn() throws IOException {
        Consumer<ServerOptions> settings = server -> {
            if (isLockstep) {
                server.set("logKeptBytes", Integer.toString(BusyReturn.LOG_KEPT_BYTES));
            }
        };
        try (Service service = start(settings)) {
            BusyReturn result = BusyReturn.measure(trio(service));
            contender.log(
                    "%s: %.0f writes a second, %.0f before", trial.word(), result.rateMeanwhile(), result.rateBefore());
            add("time until it is back", "s", Target.valueAtMost(MAX_RETURN_SECONDS), result.seconds());
            double percent = 100 * result.rateMeanwhile() / result.rateBefore();
            add("write rate meanwhile", "% of before", Target.valueAtLeast(MIN_RATE_PERCENT), percent);
            add("largest data directory", "MiB", Target.none(), result.largestMebibytes());
            countRun("the server did not return", !result.isBack());
        }
    }

    private void cloudVolumes() throws IOException {
        if (!CloudVolumes.isRoot()) {
            contender.log("skipped %s: mounting a volume needs root", trial.word());
            return;
        }
        try (CloudVolumes volumes = new CloudVolumes(contender.directory(), Trio.SIZE, VOLUME_GIBIBYTES);
                Service service = start(volumes::attach)) {
            churn(service);
        }
    }

    private void churn(Service service) throws IOException {
        ChurnTree tree = new ChurnTree(service.addresses());
        tree.growTo(contender.plan().znodes());
        service.awaitHealthy();
        contender.log("%s: the tree is loaded", trial.word());
        long view = service.view();
        Churn churn = new Churn(tree, Churn.Mix.CHURN, Churn.SATURATED);
        SnapshotPurge purge = new SnapshotPurge(contender.side(), service.servers());
        try (purge) {
            churn.run(0, contender.options().scenarios().cloudSeconds());
            add("throughput", "ops/s", Target.none(), churn.requestsPerSecond());
        } finally {
            add("longest write", "ms", Target.none(), churn.writeMillis(100));
            add("view changes or elections", "changes", Target.valueAtMost(MAX_VIEW_CHANGES), service.view() - view);
        }
    }

    private Service start(Consumer<ServerOptions> settings) throws IOException {
        return contender.start(settings).withLogName(trial.word());
    }

    private Trio trio(Service service) throws IOException {
        return isLockstep ? Trio.ofLockstep(service.ensemble()) : Trio.ofZooKeeper(service.ensemble());
    }

    private Score add(String figure, String unit, Target target, double value) {
        Score row = contender.board().row(trial.word() + ": " + figure, unit, target);
        contender.add(row, value);
        return row;
    }

    private void countRun(String incident, boolean hasHappened) {
        contender
                .board()
                .never(trial.word() + ": " + incident, "runs")
                .count(contender.isBaseline(), hasHappened ? 1 : 0);
    }
}
