package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.PacedClient;
import org.lockstep.bench.models.DelayedNetwork;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Background;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Measures the latency at two healthy servers while the third pauses or is far away. Each turn has a calm measurement
 * with the same clients, and a row shows the worst turn.
 */
@NullMarked
final class SickServer {
    private static final String PAUSES = "pauses";
    private static final String DISTANT = "20 ms away";

    private static final int PAUSE_MILLIS = 200;
    private static final int RUN_MILLIS = 800;
    private static final Duration DISTANCE = Duration.ofMillis(20);
    private static final double CALM_WARMUP_SECONDS = 0.5;
    /** Percentiles describe the lasting condition. Its onset shows in the longest wait. */
    private static final double ONSET_SECONDS = 3.3;
    /** For a run with a short warm-up. */
    private static final double MIN_ONSET_SECONDS = 1.5;
    /** Lets the clients connect before the first fault. */
    private static final int FAULT_DELAY_MILLIS = 300;

    private static final int MAX_TIMES_CALM_IN_PAUSES = 2;
    private static final int MAX_TIMES_ZOOKEEPER = 2;
    private static final double MAX_TIMES_CALM_WHEN_DISTANT = 1.5;

    private final ComparisonOptions options;
    private final Scoreboard board;

    private enum Figure {
        WRITE_P50("p50 of writes", true, 50),
        WRITE_P99("p99 of writes", true, 99),
        READ_P50("p50 of reads", false, 50),
        READ_P99("p99 of reads", false, 99);

        private final String label;
        private final boolean ofWrites;
        private final double percent;

        Figure(String label, boolean ofWrites, double percent) {
            this.label = label;
            this.ofWrites = ofWrites;
            this.percent = percent;
        }

        double millis(HotZnode result) {
            return (ofWrites ? result.writes() : result.reads()).percentileMicros(percent) / 1000;
        }
    }

    /** Keeps a server sick until {@code end} opens, and then heals it. */
    private interface Fault {
        void inflict(int server, CountDownLatch end) throws IOException, InterruptedException;
    }

    SickServer(ComparisonOptions options, Scoreboard board) {
        this.options = options;
        this.board = board;
    }

    void pauses(Service service) throws IOException {
        List<Figure> figures = List.of(Figure.WRITE_P99, Figure.READ_P99);
        takeTurns(service, PAUSES, figures, (server, end) -> {
            ServerProcess process = service.ensemble().server(server);
            long nextNanos = System.nanoTime();
            do {
                process.freeze();
                Thread.sleep(PAUSE_MILLIS);
                process.thaw();
                nextNanos += TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS + RUN_MILLIS);
            } while (!end.await(nextNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
        });
        for (Figure figure : figures) {
            double limit =
                    MAX_TIMES_CALM_IN_PAUSES * row(PAUSES, figure, "calm").candidateMedian();
            double zooKeeper = row(PAUSES, figure, "follower").baselineMedian();
            if (options.baseline() == Side.APACHE && !Double.isNaN(zooKeeper)) {
                limit = Math.min(limit, MAX_TIMES_ZOOKEEPER * zooKeeper);
            }
            setLimit(PAUSES, figure, limit);
        }
    }

    void distant(Service service, DelayedNetwork network) throws IOException {
        takeTurns(service, DISTANT, List.of(Figure.values()), (server, end) -> {
            network.setDelay(server, DISTANCE);
            end.await();
            network.setDelay(server, Duration.ZERO);
        });
        for (Figure figure : Figure.values()) {
            setLimit(
                    DISTANT,
                    figure,
                    MAX_TIMES_CALM_WHEN_DISTANT * row(DISTANT, figure, "calm").candidateMedian());
        }
    }

    private void takeTurns(Service service, String name, List<Figure> figures, Fault fault) throws IOException {
        HotZnode.prepare(service.address(0));
        for (Turn turn : Turn.of(service.ensemble(), options.scenarios().turns())) {
            service.awaitHealthy();
            String what = name + ", " + turn.describe();
            HotZnode calm = measureOthers(service, turn, CALM_WARMUP_SECONDS);
            service.log("%s, calm: %s", what, calm.describe());
            long view = service.view();
            HotZnode sick;
            boolean lost;
            try (PacedClient client = PacedClient.reader(service.address(turn.server()))) {
                sick = measureSick(service, turn, fault);
                service.awaitHealthy();
                lost = client.isLost();
            }
            service.log("%s, sick: %s, %d view changes", what, sick.describe(), service.view() - view);
            for (Figure figure : figures) {
                row(name, figure, "calm").add(service.isBaseline(), figure.millis(calm));
                row(name, figure, "follower");
                row(name, figure, "leader");
                row(name, figure, turn.role()).addWorst(service.isBaseline(), figure.millis(sick));
            }
            board.millis(name + ": longest wait, including the onset")
                    .addWorst(service.isBaseline(), sick.longestMillis());
            board.never(name + ": connections lost at the sick server", "connections")
                    .count(service.isBaseline(), lost ? 1 : 0);
        }
    }

    private HotZnode measureSick(Service service, Turn turn, Fault fault) throws IOException {
        CountDownLatch end = new CountDownLatch(1);
        Background<Boolean> sickness = new Background<>("fault", () -> {
            Thread.sleep(FAULT_DELAY_MILLIS);
            fault.inflict(turn.server(), end);
            return true;
        });
        try {
            return measureOthers(
                    service, turn, Math.min(ONSET_SECONDS, Math.max(MIN_ONSET_SECONDS, options.warmupSeconds())));
        } finally {
            end.countDown();
            sickness.join();
        }
    }

    private HotZnode measureOthers(Service service, Turn turn, double warmupSeconds) throws IOException {
        return HotZnode.measure(
                service.address(turn.server() + 1),
                service.address(turn.server() + 2),
                HotZnode.WRITE_RATE,
                options.seconds(),
                warmupSeconds);
    }

    private void setLimit(String name, Figure figure, double millis) {
        if (!Double.isNaN(millis)) {
            row(name, figure, "follower").setTarget(Target.valueAtMost(millis));
            row(name, figure, "leader").setTarget(Target.valueAtMost(millis));
        }
    }

    private Score row(String name, Figure figure, String role) {
        return board.millis(name + ": " + figure.label + ", " + role);
    }
}
