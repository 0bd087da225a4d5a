package org.lockstep.bench.availability;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Clients;
import org.lockstep.bench.client.PacedClient;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.scenarios.HotZnode;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Runs trials on one {@link Testbed}, and records the longest gaps that the clients of its healthy servers see. Every
 * server has a writer and a reader, so a Lockstep server holds a read lease when it fails.
 */
@NullMarked
final class GapTrial implements Closeable {
    static final String GAP = "longest gap between writes";
    static final String READ_GAP = "longest gap between reads";
    static final String RETURN = ", return";

    private static final Target READ_GAP_TARGET = Target.valueAtMost(50);
    private static final Target PAUSES_P99_TARGET = Target.ratioAtMost(1.5);
    /** Lockstep's lag timeout takes 8 s to settle. */
    private static final double CALM_SECONDS = 9;
    /** Enough if the fault closes connections, and the gap comes from slow disks or links. */
    private static final double SHORT_WARMUP_SECONDS = 2;

    private static final int SETTLE_MILLIS = 300;
    private static final int SETTLE_DELAYS = 3;
    private static final int FALL_BEHIND_MILLIS = 15_000;
    private static final int LARGE_VALUE_BYTES = 100_000;
    /** A round has to span several pauses. */
    private static final int PAUSES_SECONDS_FACTOR = 3;
    /** The first reply after a fault may belong to a write that had committed before it. */
    static final int REPLIES_AFTER_FAULT = 2;
    /** A server with a slow disk may stay out of the view. */
    private static final Duration RETURN_LIMIT = Duration.ofSeconds(10);

    private final Contender contender;
    private final Testbed testbed;
    private final Service service;
    private final Clients writers;
    private final Clients readers;
    /** The server that the last round has left down or frozen, or -1. */
    private int victim = -1;

    private boolean isWarm;

    private record Gaps(double writeMillis, double readMillis) {}

    GapTrial(Contender contender, Testbed testbed) {
        this.contender = contender;
        this.testbed = testbed;
        service = testbed.service();
        writers = Clients.writers(service.addresses());
        readers = Clients.readers(service.addresses());
    }

    void run(Trial trial) throws IOException {
        if (trial.fault() == Fault.NONE) {
            regionLatencies(trial);
        } else if (trial.fault() == Fault.PAUSES) {
            pauses(trial);
        } else {
            contender.runner().rounds(round -> failOnce(trial));
        }
    }

    @Override
    public void close() throws IOException {
        writers.close();
        readers.close();
    }

    /** Undoes the last fault, and brings the ensemble into the trial's setup. */
    private void prepare(Trial trial) throws IOException {
        if (victim >= 0 || !testbed.isComplete()) {
            testbed.restoreDisks();
        }
        if (victim >= 0) {
            testbed.revive(victim);
            victim = -1;
        }
        testbed.restartSlowStandbys();
        testbed.requireComplete();
        double calmSeconds = isWarm ? 0 : warmUp(trial);
        isWarm = true;
        testbed.slowDown();
        int millis = Math.max(SETTLE_MILLIS + SETTLE_DELAYS * trial.delayMillis(), (int) (1000 * calmSeconds));
        Sleep.millis(millis);
        if (!testbed.awaitComplete(RETURN_LIMIT)) {
            contender.log("%s: a server is out of the view before the fault", trial.word());
        }
        writers.awaitFirstReply();
        readers.awaitFirstReply();
    }

    /** Saturates the servers for the JIT compiler, and returns how many seconds of calm must follow. */
    private double warmUp(Trial trial) throws IOException {
        double seconds = contender.options().warmupSeconds();
        if (trial.fault().endsProcess() && trial.setup() != Setup.HEALTHY) {
            return Math.min(seconds, SHORT_WARMUP_SECONDS);
        }
        if (seconds > 0) {
            testbed.warmUp(seconds * Runner.ENSEMBLE_WARMUP_FACTOR);
            testbed.requireComplete();
        }
        return Math.min(seconds, CALM_SECONDS);
    }

    private void failOnce(Trial trial) throws IOException {
        prepare(trial);
        if (trial.setup() != Setup.STANDBY_OVERLOADED) {
            inflict(trial);
            return;
        }
        Clients load = testbed.saturate(LARGE_VALUE_BYTES);
        try (load) {
            Sleep.millis(FALL_BEHIND_MILLIS);
            inflict(trial);
        }
    }

    private void inflict(Trial trial) throws IOException {
        victim = testbed.nextVictim(trial);
        List<Integer> healthy = testbed.healthy(victim);
        takeGaps(healthy);
        Sleep.millis(SETTLE_MILLIS);
        Gaps calm = takeGaps(healthy);
        contender.log(
                "%s: server %d fails. Gaps before: %.0f ms between writes, %.0f ms between reads",
                trial.word(), victim + 1, calm.writeMillis(), calm.readMillis());
        testbed.inflict(trial.fault(), victim);
        observe(trial, trial.word(), healthy);
        if (trial.measuresReturn()) {
            testbed.revive(victim);
            testbed.server(victim).awaitServing(ServerProcess.PATIENCE);
            victim = -1;
            if (!testbed.awaitComplete(RETURN_LIMIT)) {
                contender.log("%s: the server is not in the view after %d s", trial.word(), RETURN_LIMIT.toSeconds());
            }
            observe(trial, trial.word() + RETURN, healthy);
        }
    }

    /** Waits for {@code --seconds} and until writes resume, and records the gaps since they were last taken. */
    private void observe(Trial trial, String name, List<Integer> healthy) throws IOException {
        Sleep.millis((int) (contender.options().seconds() * 1000));
        boolean hasResumed = writers.at(healthy).awaitReplies(REPLIES_AFTER_FAULT, Clients.MAX_GAP);
        record(trial, name, takeGaps(healthy));
        if (!hasResumed) {
            Availability.countRun(contender, trial, "writes did not resume", true);
        }
    }

    private void record(Trial trial, String name, Gaps gaps) {
        Score writes = contender.board().millis(name + ": " + GAP);
        contender.add(writes, gaps.writeMillis());
        double zooKeeper = contender.options().baseline() == Side.APACHE ? writes.baselineMedian() : Double.NaN;
        double limit = trial.gapLimitMillis(zooKeeper);
        writes.setTarget(Double.isNaN(limit) ? Target.none() : Target.valueAtMost(limit));
        contender.add(contender.board().row(name + ": " + READ_GAP, "ms", READ_GAP_TARGET), gaps.readMillis());
    }

    /** The pauses go on through all rounds. The gaps cover them all, because the longest is usually at the first. */
    private void pauses(Trial trial) throws IOException {
        prepare(trial);
        int paused = testbed.nextVictim(trial);
        List<Integer> healthy = testbed.healthy(paused);
        HotZnode.prepare(service.address(healthy.get(0)));
        double seconds = contender.options().seconds();
        hotZnode(healthy.get(0), healthy.get(1), seconds); // warms up the generator
        takeGaps(healthy);
        Closeable pauses = testbed.sustain(trial.fault(), paused);
        try (pauses) {
            contender.runner().rounds(round -> {
                HotZnode result = hotZnode(healthy.get(0), healthy.get(1), PAUSES_SECONDS_FACTOR * seconds);
                addMillis(trial, "p99 of writes", PAUSES_P99_TARGET, result.writeMillis(99));
                addMillis(trial, "p99 of reads", PAUSES_P99_TARGET, result.readMillis(99));
            });
        }
        record(trial, trial.word(), takeGaps(healthy));
    }

    /** Each region in turn writes a znode that the next one reads. */
    private void regionLatencies(Trial trial) throws IOException {
        prepare(trial);
        HotZnode.prepare(service.address(0));
        int regions = trial.setup().voters();
        List<HotZnode> results = new ArrayList<>();
        List<Double> unwrittenMillis = new ArrayList<>();
        for (int region = 0; region < regions; region++) {
            try (PacedClient reader = PacedClient.reader(service.address(testbed.voter(region)), Clients.UNWRITTEN)) {
                results.add(hotZnode(
                        testbed.voter(region),
                        testbed.voter(region + 1),
                        contender.options().seconds()));
                unwrittenMillis.add(reader.take().getValueAtPercentile(50) / 1e6);
            }
        }
        for (int region = 0; region < regions; region++) {
            String name = "region " + (region + 1) + ", p50 of ";
            HotZnode previous = results.get((region + regions - 1) % regions);
            addMillis(trial, name + "writes", Target.none(), results.get(region).writeMillis(50));
            addMillis(trial, name + "reads", Target.none(), unwrittenMillis.get(region));
            addMillis(trial, name + "reads of a changing znode", Target.none(), previous.readMillis(50));
        }
    }

    private HotZnode hotZnode(int writeAt, int readAt, double seconds) throws IOException {
        return testbed.hotZnode(writeAt, readAt, seconds, SETTLE_MILLIS / 1e3);
    }

    private void addMillis(Trial trial, String label, Target target, double millis) {
        contender.add(contender.board().row(trial.word() + ": " + label, "ms", target), millis);
    }

    private Gaps takeGaps(List<Integer> servers) {
        return new Gaps(
                writers.at(servers).takeLongestGapMillis(), readers.at(servers).takeLongestGapMillis());
    }
}
