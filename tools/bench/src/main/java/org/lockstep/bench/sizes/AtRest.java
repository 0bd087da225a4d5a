package org.lockstep.bench.sizes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.load.Workload;
import org.lockstep.bench.machine.JvmHeap;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.StartScript;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/** What many znodes cost a server that does nothing: heap, memory, and the time to serve again after a restart. */
public final class AtRest {
    private static final String PREFIX = "/atrest";
    private static final String RUN_ID = "r";
    private static final int WARMUP_NODES = 2000;
    private static final long RESTART_NANOS_MAX = 300_000_000_000L;
    private static final int RETRY_MILLIS = 2;
    /** Apache ZooKeeper may take a connection before it is ready and never answer on it. */
    private static final int TRY_MILLIS = 250;
    private static final int LOOKS_MAX = 30;
    private static final int LOOK_MILLIS = 1000;
    private static final double STEADY_SHARE = 0.01;
    private static final double NANOS_PER_SECOND = 1e9;

    private final ComparisonOptions options;
    private final Runner runner;
    private final boolean wantHeap;
    private final boolean wantRestart;
    private final Score heap = new Score("live heap per znode", "bytes", Target.valueAtMost(60));
    private final Score memory = new Score("private memory of the process with them", "MiB", Target.none())
            .titled("private memory of the process");
    private final Score start = new Score("start to serving on an empty directory", "s", Target.valueAtMost(1.5))
            .titled("start with a class archive");
    private final Score firstStart = new Score("first start", "s", Target.none());
    private final Score restart;
    private boolean wantArchivedStart = true;

    public AtRest(Runner runner, boolean wantHeap, boolean wantRestart) {
        this.runner = runner;
        this.wantHeap = wantHeap;
        this.wantRestart = wantRestart;
        options = runner.options();
        restart = new Score(String.format(Locale.ROOT, "restart to serving with %d znodes", options.znodes()), "s",
                Target.valueAtMost(1)).titled(String.format(Locale.ROOT, "restart with %,d znodes", options.znodes()));
    }

    /** Leaves out the start on an empty directory with a class archive. */
    public AtRest withoutArchivedStart() {
        wantArchivedStart = false;
        return this;
    }

    /** Loads each side in turn, looks, and restarts it as often as there are rounds. */
    public void run() throws IOException {
        if (wantHeap) {
            List.of(heap, memory).forEach(runner.board()::add);
        }
        if (wantRestart) {
            if (wantArchivedStart) {
                runner.board().add(start);
            }
            List.of(restart, firstStart).forEach(runner.board()::add);
        }
        runner.inTurn(this::measure);
    }

    private void measure(Contender contender) throws IOException {
        Jvm jvm = contender.jvm();
        if (wantRestart) {
            measureStarts(contender, jvm, firstStart);
            if (wantArchivedStart) {
                measureStarts(contender, StartScript.asStarted(contender.side(), jvm, false, runner.directory()), start);
            }
        }
        try (Service service = contender.start(jvm)) {
            load(service);
            if (wantRestart) {
                runner.rounds(round -> contender.add(restart, restartSeconds(service.servers().get(0))));
                service.requireZnodes(0, options.znodes());
            }
        }
    }

    private void load(Service service) throws IOException {
        ServerProcess server = service.servers().get(0);
        BenchOptions creates = BenchOptions.of(service.addresses(), Op.CREATE).withPrefix(PREFIX);
        Bench.create(creates, "warmup", WARMUP_NODES);
        long before = wantHeap ? steadyLiveBytes(server) : 0;
        BenchResult result = Bench.create(creates, RUN_ID, options.znodes());
        service.log("loaded %d znodes: %.0f ops/s", result.requests(), result.operationsPerSecond());
        if (wantHeap) {
            long after = steadyLiveBytes(server);
            heap.add(service.isBaseline(), (double) (after - before) / options.znodes());
            memory.add(service.isBaseline(), ProcessFigures.privateMebibytes(server.pid()));
            service.log("live heap: %d bytes before, %d bytes after", before, after);
        }
    }

    /** The live heap once work in the background has stopped changing it; the smallest seen when it never does. */
    private static long steadyLiveBytes(ServerProcess server) throws IOException {
        long smallest = JvmHeap.liveBytes(server.pid());
        for (int look = 1; look < LOOKS_MAX; look++) {
            Sleep.millis(LOOK_MILLIS);
            long now = JvmHeap.liveBytes(server.pid());
            boolean steady = now > smallest * (1 - STEADY_SHARE);
            smallest = Math.min(smallest, now);
            if (steady) {
                break;
            }
        }
        return smallest;
    }

    /** From the start of a server that has to make its data directory to the first answer to a read. */
    private void measureStarts(Contender contender, Jvm jvm, Score row) throws IOException {
        runner.rounds(round -> {
            try (ServerProcess server = contender.side().stopped(runner.directory(), contender.policy(), jvm)) {
                contender.add(row, secondsToServe(server, "/", 0));
            }
        });
    }

    /** SIGTERM, wait for the end, start: seconds from the start to the first answer to a read of one of the nodes. */
    private static double restartSeconds(ServerProcess server) throws IOException {
        server.stop();
        return secondsToServe(server, Workload.createdPath(PREFIX, RUN_ID, 0, 0), BenchOptions.VALUE_BYTES);
    }

    public static double secondsToServe(ServerProcess server, String path, int bytes) throws IOException {
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        long start = System.nanoTime();
        server.launch();
        while (true) {
            try (BenchClient client = new BenchClient(address, TRY_MILLIS)) {
                byte[] data = client.getData(path);
                long end = System.nanoTime();
                if (data == null || data.length != bytes) {
                    throw new IllegalStateException(server.name() + " returned wrong data for " + path + " after a start");
                }
                return (end - start) / NANOS_PER_SECOND;
            } catch (IOException notYet) {
                if (!server.isAlive() || System.nanoTime() - start > RESTART_NANOS_MAX) {
                    throw new IOException(server.name() + " did not start serving. End of its log:\n" + server.logTail(),
                            notYet);
                }
                Sleep.millis(RETRY_MILLIS);
            }
        }
    }
}
