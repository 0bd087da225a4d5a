package org.lockstep.bench.availability;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Clients;
import org.lockstep.bench.client.FailoverWriter;
import org.lockstep.bench.client.PacedClient;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.scenarios.HotZnode;
import org.lockstep.bench.scenarios.Overload;
import org.lockstep.bench.scenarios.SingleWriter;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;

/**
 * Measures {@link Trial#SCENARIOS} on one {@link Testbed}. The servers of {@code --turns} suffer a fault in turn. Each
 * turn has a calm measurement with the same clients, and a role's row shows its worst turn.
 */
@NullMarked
final class TurnTrial {
    private static final int LEADER_TURN = 3;
    private static final Duration HOT_READ_DISTANCE = Duration.ofMillis(5);
    private static final int HOT_READ_RATE = 5000;
    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);
    private static final int MAX_TIMES_CALM_IN_PAUSES = 2;
    private static final int MAX_TIMES_ZOOKEEPER = 2;
    private static final double MAX_TIMES_CALM_WHEN_DISTANT = 1.5;
    private static final double CALM_WARMUP_SECONDS = 0.5;
    /** The rest of the warm-up is at the scenarios' own low rate, which takes other paths through the code. */
    private static final double SATURATED_WARMUP_SHARE = 0.7;
    /** Before each outage, because the last one has restarted a server. */
    private static final double OUTAGE_WARMUP_SHARE = 0.5;
    /** How long the writers are measured before an outage, and after they have recovered. */
    private static final int OUTAGE_MARGIN_MILLIS = 1000;
    /** Percentiles describe the lasting condition. Its onset shows in the longest wait. */
    private static final double ONSET_SECONDS = 3.3;
    /** For a run with a short warm-up. */
    private static final double MIN_ONSET_SECONDS = 1.5;
    /** Lets the clients connect before the first fault. */
    private static final int FAULT_DELAY_MILLIS = 300;

    private final Contender contender;
    private final ComparisonOptions options;
    private final Scoreboard board;
    private final Testbed testbed;
    private final Service service;
    private int outages;

    /** @param name begins the labels of its rows */
    private record Turn(Trial trial, String name, int victim, String role) {
        @Override
        public String toString() {
            return name + ", server " + (victim + 1) + " (" + role + ")";
        }
    }

    TurnTrial(Contender contender, Testbed testbed) {
        this.contender = contender;
        this.testbed = testbed;
        options = contender.options();
        board = contender.board();
        service = testbed.service();
    }

    void run(List<Trial> trials) throws IOException {
        if (trials.contains(Trial.SINGLE_WRITER)) {
            SingleWriter.cold(service);
        }
        warmUp();
        for (Trial trial : trials) {
            testbed.awaitHealthy();
            switch (trial) {
                case SINGLE_WRITER -> SingleWriter.warm(service);
                case SICK_PAUSE -> takeTurns(trial, "pauses", turn -> latencies(turn, 99));
                case SICK_DISTANT -> takeTurns(trial, "20 ms away", turn -> latencies(turn, 50, 99));
                case HOT_READ -> hotRead();
                case OVERLOAD -> Overload.measure(service, options.scenarios().overloadSeconds(), board);
                case SICK_FREEZE -> takeTurns(trial, "SIGSTOP", this::outage);
                case SICK_KILL -> takeTurns(trial, "kill -9", this::outage);
                case PLANNED_STOP -> takeTurns(trial, "planned stop", this::outage);
                default -> throw new IllegalArgumentException(trial.word());
            }
        }
    }

    private void warmUp() throws IOException {
        HotZnode.prepare(service.address(0));
        if (options.warmupSeconds() > 0) {
            double saturated = options.warmupSeconds() * SATURATED_WARMUP_SHARE;
            testbed.warmUp(saturated);
            for (int server = 0; server < Trial.SERVERS; server++) {
                testbed.hotZnode(server, server + 1, (options.warmupSeconds() - saturated) / Trial.SERVERS, 0);
            }
        }
    }

    /** Both clients are at followers. */
    private void hotRead() throws IOException {
        testbed.network().setDelay(HOT_READ_DISTANCE);
        int leader = testbed.service().leader();
        double seconds = options.seconds();
        HotZnode result = HotZnode.measure(
                service.address(leader + 1), service.address(leader + 2), HOT_READ_RATE, seconds, Math.min(seconds, 2));
        service.log("hot znode: %s", result.describe());
        board.millis("hot znode, 5 ms apart: p99 of writes").add(contender.isBaseline(), result.writeMillis(99));
        Score reads = board.millis("hot znode, 5 ms apart: p99 of reads");
        reads.add(contender.isBaseline(), result.readMillis(99));
        reads.setTarget(Target.valueAtMost(2 * result.writeMillis(99)));
    }

    private void takeTurns(Trial trial, String name, Runner.Step<Turn> measurement) throws IOException {
        int leader = testbed.service().leader();
        for (int number : options.scenarios().turns()) {
            int victim = number == LEADER_TURN ? leader : (leader + number) % options.servers();
            measurement.run(new Turn(trial, name, victim, victim == leader ? "leader" : "follower"));
            testbed.awaitHealthy();
        }
    }

    /** Measures these percentiles at the two healthy servers while the third pauses or is far away. */
    private void latencies(Turn turn, int... percents) throws IOException {
        HotZnode calm = measureOthers(turn, CALM_WARMUP_SECONDS);
        service.log("%s, calm: %s", turn, calm.describe());
        long view = service.view();
        try (PacedClient client = PacedClient.reader(service.address(turn.victim()))) {
            HotZnode sick = measureSick(turn);
            testbed.awaitHealthy();
            service.log("%s, sick: %s, %d view changes", turn, sick.describe(), service.view() - view);
            for (int percent : percents) {
                record(turn, "p" + percent + " of writes", calm.writeMillis(percent), sick.writeMillis(percent));
            }
            for (int percent : percents) {
                record(turn, "p" + percent + " of reads", calm.readMillis(percent), sick.readMillis(percent));
            }
            board.millis(turn.name() + ": longest wait, including the onset")
                    .addWorst(contender.isBaseline(), sick.longestMillis());
            count(turn, "connections lost at the sick server", "connections", client.connectionsLost());
        }
    }

    private HotZnode measureSick(Turn turn) throws IOException {
        Background<Closeable> fault = new Background<>("fault", () -> {
            Sleep.millis(FAULT_DELAY_MILLIS);
            return testbed.sustain(turn.trial().fault(), turn.victim());
        });
        try {
            return measureOthers(turn, Math.min(ONSET_SECONDS, Math.max(MIN_ONSET_SECONDS, options.warmupSeconds())));
        } finally {
            fault.join().close();
        }
    }

    private HotZnode measureOthers(Turn turn, double warmupSeconds) throws IOException {
        return testbed.hotZnode(turn.victim() + 1, turn.victim() + 2, options.seconds(), warmupSeconds);
    }

    /** Takes one server away while clients write at all of them, and then brings it back. */
    private void outage(Turn turn) throws IOException {
        int victim = turn.victim();
        List<FailoverWriter> writers = FailoverWriter.atEachServer(service.ensemble(), outages++);
        Clients survivors = new Clients(
                writers.stream().filter(writer -> writer.server() != victim).toList());
        double calm;
        double gap;
        writers.forEach(FailoverWriter::start);
        try {
            Sleep.millis((int) (options.warmupSeconds() * OUTAGE_WARMUP_SHARE * 1000));
            survivors.takeLongestGapMillis();
            Sleep.millis(OUTAGE_MARGIN_MILLIS);
            calm = survivors.takeLongestGapMillis();
            testbed.inflict(turn.trial().fault(), victim);
            if (!survivors.awaitReplies(GapTrial.REPLIES_AFTER_FAULT, MAX_OUTAGE)) {
                throw new IOException("writes did not resume within a minute after a server failed:\n"
                        + service.ensemble().logTails());
            }
            Sleep.millis(OUTAGE_MARGIN_MILLIS);
            gap = survivors.takeLongestGapMillis();
        } finally {
            writers.forEach(FailoverWriter::stop);
        }
        int acknowledged = 0;
        int missing = 0;
        int unanswered = 0;
        for (FailoverWriter writer : writers) {
            acknowledged += writer.acknowledged();
            missing += writer.missing(service.address(victim + 1));
            unanswered += writer.server() == victim ? writer.appliedUnanswered(service.address(victim + 1)) : 0;
        }
        testbed.revive(victim);
        int lost = survivors.sum(PacedClient::connectionsLost);
        service.log(
                "%s: %d connections lost, longest gap %.0f ms (calm %.0f), %d of %d writes missing,"
                        + " %d applied but unanswered",
                turn, lost, gap, calm, missing, acknowledged, unanswered);
        record(turn, GapTrial.GAP, calm, gap);
        count(turn, "connections lost at the other servers", "connections", lost);
        count(turn, "acknowledged writes lost", "writes", missing);
        if (turn.trial().fault() == Fault.STOP) {
            count(turn, "applied writes left unanswered", "writes", unanswered);
        }
    }

    /** Adds a result to its calm row and its role's row, and updates the target of both roles. */
    private void record(Turn turn, String result, double calmMillis, double sickMillis) {
        String label = turn.name() + ": " + result + ", ";
        Score calm = board.millis(label + "calm");
        Score follower = board.millis(label + "follower");
        Score leader = board.millis(label + "leader");
        calm.add(contender.isBaseline(), calmMillis);
        board.millis(label + turn.role()).addWorst(contender.isBaseline(), sickMillis);
        double zooKeeper = options.baseline() == Side.APACHE ? follower.baselineMedian() : Double.NaN;
        double limit = switch (turn.trial()) {
            case SICK_PAUSE ->
                Math.min(
                        MAX_TIMES_CALM_IN_PAUSES * calm.candidateMedian(),
                        Double.isNaN(zooKeeper) ? Double.MAX_VALUE : MAX_TIMES_ZOOKEEPER * zooKeeper);
            case SICK_DISTANT -> MAX_TIMES_CALM_WHEN_DISTANT * calm.candidateMedian();
            default -> turn.trial().gapLimitMillis(zooKeeper);
        };
        if (!Double.isNaN(limit)) {
            follower.setTarget(Target.valueAtMost(limit));
            leader.setTarget(Target.valueAtMost(limit));
        }
    }

    private void count(Turn turn, String incident, String unit, int times) {
        board.never(turn.name() + ": " + incident, unit).count(contender.isBaseline(), times);
    }
}
