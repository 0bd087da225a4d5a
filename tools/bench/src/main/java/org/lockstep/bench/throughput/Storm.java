package org.lockstep.bench.throughput;

import java.io.IOException;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.lockstep.bench.client.PacedClient;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.ConnectLoop;
import org.lockstep.bench.load.Meter;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.files.QuietThread;

/**
 * As many clients as lost their server at once come back over TLS: how long it takes until all have sessions, and what a client
 * without TLS, which was there before, feels of it.
 */
public final class Storm {
    public static final int CLIENTS = 2000;
    private static final int SETTLE_MILLIS = 3000;
    private static final int WARMUP_ROUND = -1;
    private static final int PERCENT = 99;
    private static final double MICROS = 1e3;

    private final Runner runner;
    private final int clients;
    private final Score seconds;
    private final Score factor = new Score("meanwhile, a client without TLS: p99 of its gets", "x before", Target.valueAtMost(2))
            .titled("storm: p99 of a plaintext reader");
    private final Score lost = new Score("meanwhile, that client lost", "connections", Target.valueAtMost(0))
            .titled("storm: plaintext connections lost");
    private final Score views = new Score("meanwhile, the view or epoch changed", "times", Target.valueAtMost(0))
            .titled("storm: view or epoch changes");

    public Storm(Runner runner, int clients) {
        this.runner = runner;
        this.clients = clients;
        seconds = new Score(clients + " clients over TLS come at once: until all have sessions", "s", Target.ratioAtMost(0.5))
                .titled("storm: time to connect " + clients + " TLS clients");
    }

    /** Both sides in turn; each has met such a storm once before it counts, since the JVM compiles then. */
    public void run() throws IOException {
        List.of(seconds, factor, lost).forEach(runner.board()::add);
        if (runner.options().servers() > 1) {
            runner.board().add(views);
        }
        runner.together(Contender::startWithTls, services -> {
            for (Service service : services) {
                measure(service, WARMUP_ROUND);
            }
            runner.alternate(services, this::measure);
        });
    }

    /** In truth these clients are on other machines: here they must not take the processors from the one that is measured. */
    private static double fromAfar(ConnectLoop crowd) throws IOException {
        return new Background<>("crowd", () -> {
            QuietThread.lowerCaller();
            return crowd.arrive();
        }).join();
    }

    private void measure(Service service, int round) throws IOException {
        boolean isBaseline = service.isBaseline();
        long view = service.view();
        BenchOptions storm = BenchOptions.of(service.tlsAddresses(), Op.CONNECT).withShape(clients, 1).withTls(true);
        try (PacedClient reader = PacedClient.reader(service.addresses().get(0));
                ConnectLoop crowd = new ConnectLoop(storm, new Meter(storm))) {
            Sleep.millis(SETTLE_MILLIS);
            Histogram before = reader.take();
            double took = fromAfar(crowd);
            Histogram meanwhile = reader.take();
            double p99Before = before.getValueAtPercentile(PERCENT) / MICROS;
            double p99 = meanwhile.getValueAtPercentile(PERCENT) / MICROS;
            service.log("storm, round %d: %.2f s, %d reconnects; get, p99: %.0f us before, %.0f us during", round + 1, took,
                    crowd.repeated(), p99Before, p99);
            lost.count(isBaseline, reader.isLost() ? 1 : 0);
            views.count(isBaseline, service.view() - view);
            if (round != WARMUP_ROUND) {
                seconds.add(isBaseline, took);
                factor.add(isBaseline, p99 / p99Before);
            }
        }
    }
}
