package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.lockstep.bench.client.Clients;
import org.lockstep.bench.client.FailoverWriter;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/**
 * What the writers at the other servers feel while a server that has lost its disk gets all znodes from them: the 99th
 * percentile of their latency from the start of the server until it serves, as a multiple of that with all servers up; and how
 * long it takes.
 */
public final class Rejoin {
    private static final int SETTLE_MILLIS = 4000;
    private static final int PERCENT = 99;
    private static final double MICROS = 1e3;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Duration LEADER_MAX = Duration.ofSeconds(30);
    private static final Duration REJOIN_MAX = Duration.ofMinutes(10);

    private final ComparisonOptions options;
    private final Runner runner;
    private final Score factor;
    private final Score seconds;

    public Rejoin(Runner runner) {
        this.runner = runner;
        options = runner.options();
        String what = String.format(Locale.ROOT, "a wiped server gets %d znodes: ", options.znodes());
        String title = String.format(Locale.ROOT, "state transfer of %,d znodes: ", options.znodes());
        factor = new Score(what + "p99 of writers meanwhile", "x before", Target.valueAtMost(3)).titled(title + "p99 of writes");
        seconds = new Score(what + "until it serves", "s", Target.none()).titled(title + "time until serving");
    }

    /** Loads each side in turn and wipes a server as often as there are rounds. */
    public void run() throws IOException {
        List.of(factor, seconds).forEach(runner.board()::add);
        runner.inTurn(contender -> {
            try (Service service = contender.start()) {
                Bench.create(BenchOptions.of(service.addresses(), Op.CREATE), Bench.newRunId(), options.znodes());
                runner.rounds(round -> measure(service, round));
            }
        });
    }

    private void measure(Service service, int round) throws IOException {
        EnsembleProcesses ensemble = service.ensemble();
        int leader = ensemble.leader(LEADER_MAX);
        int victim = (Math.max(0, leader) + 1) % ensemble.size();
        ServerProcess server = ensemble.server(victim);
        List<FailoverWriter> writers = FailoverWriter.atEachServer(ensemble, round).stream()
                .filter(writer -> writer.server() != victim).toList();
        Clients clients = new Clients(writers);
        Histogram before;
        Histogram meanwhile;
        double took;
        try {
            writers.forEach(FailoverWriter::start);
            Sleep.millis(SETTLE_MILLIS);
            clients.takeLatencies();
            Sleep.millis((int) (1000 * options.seconds()));
            before = clients.takeLatencies();
            server.kill();
            Sleep.millis(SETTLE_MILLIS);
            server.wipe();
            clients.takeLatencies();
            long begin = System.nanoTime();
            server.launch();
            server.awaitServing(REJOIN_MAX);
            took = (System.nanoTime() - begin) / NANOS_PER_SECOND;
            meanwhile = clients.takeLatencies();
        } finally {
            writers.forEach(FailoverWriter::stop);
        }
        service.requireZnodes(victim, options.znodes());
        long calm = before.getValueAtPercentile(PERCENT);
        long busy = meanwhile.getValueAtPercentile(PERCENT);
        factor.add(service.isBaseline(), (double) busy / calm);
        seconds.add(service.isBaseline(), took);
        service.log("rejoin, round %d: p99 %.0f us before, %.0f us during, %.1f s", round + 1, calm / MICROS, busy / MICROS, took);
    }
}
