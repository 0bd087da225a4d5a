package org.lockstep.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.lockstep.compat.servers.EnsembleProcesses;

/**
 * What the clients of the other servers see when one fails: a few at each server write all the time, then the leader (at
 * Lockstep, which has none, the member of rank 0) is killed or stopped. Figures: how many of the connections to the survivors are
 * lost, the longest time that one of their clients had to wait from one acknowledged write to the next, and how many acknowledged
 * writes of all clients are missing afterwards.
 */
final class Failover {
    private static final int WRITERS_PER_SERVER = 4;
    private static final int BEFORE_AND_AFTER_MILLIS = 3000;
    private static final Duration LEADER_MAX = Duration.ofSeconds(30);
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int KEYS = 1000;
    private static final int VALUE_BYTES = 100;
    private static final int WARMUP_SHAPE = 15;
    static final String ROOT = "/failover";

    private final ComparisonOptions options;
    private final Path directory;
    private final PrintStream progress;
    private final Signal signal;
    private final Score lost;
    private final Score gap;
    private final Score missing;

    /** How the server fails. */
    enum Signal {
        KILL(Contest.KILL, "kill -9 of a server", 150),
        /** The failure timeout of Lockstep's configuration, 1000 ms, and as much more as after a kill. */
        FREEZE(Contest.FREEZE, "SIGSTOP of a server", 1150);

        private final String contest;
        private final String title;
        private final double gapMillisMax;

        Signal(String contest, String title, double gapMillisMax) {
            this.contest = contest;
            this.title = title;
            this.gapMillisMax = gapMillisMax;
        }

        String contest() {
            return contest;
        }
    }

    Failover(ComparisonOptions options, Path directory, PrintStream progress, Signal signal) {
        this.options = options;
        this.directory = directory;
        this.progress = progress;
        this.signal = signal;
        int clients = (options.servers() - 1) * WRITERS_PER_SERVER;
        String cause = signal == Signal.KILL ? "kill -9: " : "SIGSTOP: ";
        lost = new Score(signal.title + ": of " + clients + " connections to the others lost", "connections",
                Target.valueAtMost(0)).titled(cause + "connections lost, of " + clients);
        gap = new Score(signal.title + ": longest gap between two writes", "ms", Target.valueAtMost(signal.gapMillisMax))
                .titled(cause + "longest pause in writes");
        missing = new Score(signal.title + ": acknowledged writes missing", "writes", Target.valueAtMost(0))
                .titled(cause + "acknowledged writes lost");
    }

    /** Runs both sides, one after the other in each round, each with an ensemble of its own that is warmed up once. */
    List<Score> run() throws IOException {
        try (EnsembleProcesses baseline = start(options.baseline());
                EnsembleProcesses candidate = start(options.candidate())) {
            for (int round = 0; round < options.rounds(); round++) {
                measure(true, round, baseline);
                measure(false, round, candidate);
            }
        }
        return List.of(lost, gap, missing);
    }

    private EnsembleProcesses start(Side side) throws IOException {
        EnsembleProcesses ensemble = side.startEnsemble(directory, options.servers(), "durable", options.jvm(side));
        try {
            Bench.run(BenchOptions.of(ensemble.addresses(), Op.SET).withShape(WARMUP_SHAPE, WARMUP_SHAPE)
                    .withKeys(KEYS, VALUE_BYTES).withTimes(options.warmupSeconds(), 0).withQuiet(true), progress);
            return ensemble;
        } catch (IOException e) {
            ensemble.close();
            throw e;
        }
    }

    private void measure(boolean isBaseline, int round, EnsembleProcesses ensemble) throws IOException {
        int victim = ensemble.leader(LEADER_MAX);
        if (victim < 0) {
            throw new IOException("no server reports the mode leader:\n" + ensemble.logTails());
        }
        Outage.Kind kind = signal == Signal.KILL ? Outage.Kind.KILL : Outage.Kind.FREEZE;
        Outage outage = Outage.measure(ensemble, victim, kind, round, 0, BEFORE_AND_AFTER_MILLIS);
        lost.add(isBaseline, outage.connectionsLost());
        gap.add(isBaseline, outage.gapMillis());
        missing.add(isBaseline, outage.missing());
        progress.printf(Locale.ROOT, "%s, round %d of %d, %s: %s%n", signal.contest(), round + 1, options.rounds(),
                ensemble.server(0).name(), outage.describe());
    }

    /** A few writers at each server, not yet started, with parents of their own for this {@code round}. */
    static List<FailoverWriter> writers(EnsembleProcesses ensemble, int round) throws IOException {
        List<FailoverWriter> writers = new ArrayList<>();
        try (BenchClient client = new BenchClient(ensemble.addresses().get(0), TIMEOUT_MILLIS)) {
            for (int server = 0; server < ensemble.size(); server++) {
                InetSocketAddress address = ensemble.addresses().get(server);
                for (int i = 0; i < WRITERS_PER_SERVER; i++) {
                    String parent = ROOT + "/round" + round + "-server" + server + "-writer" + i;
                    client.createPath(parent);
                    writers.add(new FailoverWriter(server, address, parent));
                }
            }
        }
        return writers;
    }

    static void pause(int millis) throws IOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
