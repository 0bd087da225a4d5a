package org.lockstep.bench.greedy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.client.PacedClient;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.support.Sleep;

/**
 * What a client that reads and one that writes feel of ten greedy ones. In each round a side has fresh servers, which meet one
 * kind after the other until they die or hang. "Before" is measured on the fresh ones: what a kind leaves behind must not make
 * the next one's target easier.
 */
public final class Greedy {
    private static final String WRITTEN = "/greedy/written";
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int LOOK_MILLIS = 500;
    private static final int LOOKS_MAX = 20;
    private static final long CALM_NANOS = 100_000_000;
    private static final double WARMUP_SHARE = 0.25;

    private final ComparisonOptions options;
    private final Runner runner;
    private final int millis;
    private final int warmupMillis;
    private final Map<Greed, GreedyScores> scores = new EnumMap<>(Greed.class);

    public Greedy(Runner runner) {
        this.runner = runner;
        options = runner.options();
        millis = (int) (1000 * options.seconds());
        warmupMillis = (int) (1000 * WARMUP_SHARE * options.warmupSeconds());
        Stream.of(Greed.values()).filter(greed -> options.only().contains(greed.word()))
                .forEach(greed -> scores.put(greed, new GreedyScores(greed)));
    }

    /** Runs the kinds that the options name, if any. */
    public void run() throws IOException {
        try {
            runner.rounds(round -> runner.inTurn(contender -> {
                List<Greed> rest = new ArrayList<>(scores.keySet());
                while (!rest.isEmpty()) {
                    runner.alone(contender, fresh -> wearOut(fresh, round, rest));
                }
            }));
        } finally {
            scores.values().forEach(kind -> kind.rows().forEach(runner.board()::add));
        }
    }

    /** Starts servers and takes kinds from {@code rest} for as long as they bear them. */
    private void wearOut(Contender contender, int round, List<Greed> rest) throws IOException {
        try (Service service = contender.start()) {
            InetSocketAddress server = service.address(round);
            prepare(service, server, rest.stream().anyMatch(Greed::needsChildren));
            try (PacedClient reader = PacedClient.reader(server); PacedClient writer = PacedClient.writer(server, WRITTEN)) {
                Bystanders two = new Bystanders(reader, writer);
                Sleep.millis(warmupMillis);
                GreedyScores.Felt before = two.feel(millis);
                for (boolean well = true; well && !rest.isEmpty(); ) {
                    Greed greed = rest.remove(0);
                    boolean measured = measure(greed, service, two, before);
                    boolean calm = two.awaitCalm() && service.isServing();
                    scores.get(greed).addOutcome(service.isBaseline(), measured, two.lost(), service.isAlive(), calm);
                    well = calm && two.lost() == 0;
                    service.log("%s, round %d: %s, %d connections lost", greed.word(), round + 1,
                            calm ? "still serving" : service.isAlive() ? "HUNG" : "DIED", two.lost());
                }
            }
        }
    }

    private void prepare(Service service, InetSocketAddress server, boolean children) throws IOException {
        try (BenchClient client = new BenchClient(server, TIMEOUT_MILLIS)) {
            client.createPath(WRITTEN);
            client.createPath(GreedyFrames.PARENT);
            for (int i = 0; i < GreedyProcess.CLIENTS; i++) {
                client.createPath(GreedyClient.home(i));
            }
            if (children) {
                try (GreedyConnection loader = new GreedyConnection(server, 2, new Tally()).reading()) {
                    loader.complete(GreedyFrames.children(GreedyFrames.PARENT, GreedyFrames.CHILDREN, GreedyFrames.PERSISTENT));
                }
                if (client.countChildren(GreedyFrames.PARENT) != GreedyFrames.CHILDREN) {
                    throw new IOException(service.contender().name() + " has not created " + GreedyFrames.CHILDREN + " children");
                }
            }
        }
        if (options.warmupSeconds() > 0) {
            Bench.run(BenchOptions.of(service.addresses(), Op.MIX).withTimes(options.warmupSeconds(), 0));
        }
    }

    private boolean measure(Greed greed, Service service, Bystanders two, GreedyScores.Felt before)
            throws IOException {
        try (GreedyProcess ten = new GreedyProcess(greed, service.addresses(), millis)) {
            if (!ten.awaitReady()) {
                return false;
            }
            Sleep.millis(warmupMillis);
            ten.counts();
            long begin = System.nanoTime();
            scores.get(greed).addLatencies(service.isBaseline(), before, two.feel(millis));
            scores.get(greed).addRates(service.isBaseline(), ten.counts(), (System.nanoTime() - begin) / 1e9);
            return true;
        }
    }

    private record Bystanders(PacedClient reader, PacedClient writer) {
        GreedyScores.Felt feel(int millis) throws IOException {
            reader.take();
            writer.take();
            Sleep.millis(millis);
            return new GreedyScores.Felt(reader.take(), writer.take());
        }

        int lost() {
            return (reader.isLost() ? 1 : 0) + (writer.isLost() ? 1 : 0);
        }

        /** Whether those that still have their connection get prompt answers again. */
        boolean awaitCalm() throws IOException {
            for (int look = 0; look < LOOKS_MAX; look++) {
                GreedyScores.Felt felt = feel(LOOK_MILLIS);
                if ((reader.isLost() || felt.reads().getMaxValue() < CALM_NANOS)
                        && (writer.isLost() || felt.writes().getMaxValue() < CALM_NANOS)) {
                    return true;
                }
            }
            return false;
        }
    }
}
