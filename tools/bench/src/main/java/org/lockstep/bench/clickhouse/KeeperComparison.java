package org.lockstep.bench.clickhouse;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.compat.servers.ClickHouseProcess;
import org.lockstep.compat.servers.ServerProcess;

/** Compares Apache ZooKeeper with Lockstep, with {@code keeperExtensions} off and on, and prints one table. */
@NullMarked
public final class KeeperComparison {
    public static final String NAME = "clickhouse";

    private static final String EXTENDED = "with `keeperExtensions`";
    private static final int REMOVED_ZNODES = 100_000;
    private static final int WORKLOAD_SIZE = 10;
    private static final int WARM_UP_ROUNDS = 4;
    private static final double SETTLE_SECONDS = 0.3;

    private record Sample(long requests, double millis) {}

    private final ComparisonOptions options;
    private final Runner runner;
    /** By workload and round, what the first server has returned. */
    private final Map<String, List<String>> firstResults = new HashMap<>();

    public KeeperComparison(Runner runner) {
        this.runner = runner;
        options = runner.options();
    }

    /** @throws IOException also if ClickHouse returns different results on two servers */
    public void run(Machine machine, PrintStream out) throws IOException {
        List<Contender> contenders = List.of(
                runner.column(Side.APACHE.title(), Side.APACHE, "durable"),
                runner.column(Side.LOCKSTEP.title(), Side.LOCKSTEP, "durable"),
                runner.column(EXTENDED, Side.LOCKSTEP, "durable"));
        runner.together(contenders, KeeperComparison::start, this::measure);
        print(machine, out);
    }

    private static boolean hasExtensions(Contender contender) {
        return contender.name().equals(EXTENDED);
    }

    private static Service start(Contender contender) throws IOException {
        return hasExtensions(contender)
                ? contender.start(server -> server.set("keeperExtensions", "true"))
                : contender.start();
    }

    private void measure(List<Service> services) throws IOException {
        Service apache = services.get(0);
        Service off = services.get(1);
        Service on = services.get(2);
        if (options.warmupSeconds() > 0) {
            for (Service service : services) {
                rate(service, Op.MIX, 0, options.warmupSeconds());
            }
        }
        runClickHouse(services);
        runner.rounds(round -> measureRemoval(apache));
        for (Op op : List.of(Op.GET, Op.SET)) {
            runner.alternate(List.of(off, on), (service, round) -> {
                double rate = rate(service, op, SETTLE_SECONDS, options.seconds());
                service.contender().add(op.word(), "1,000 ops/s", rate / 1000);
            });
        }
        runner.rounds(round -> measureRemoval(on));
    }

    private static double rate(Service service, Op op, double warmupSeconds, double seconds) throws IOException {
        BenchOptions load =
                BenchOptions.of(service.addresses(), op).withReadPercent(50).withTimes(seconds, warmupSeconds);
        return Bench.run(load).requireNoErrors(service.contender().name()).operationsPerSecond();
    }

    /**
     * The servers alternate, and another goes first in each round. Times fall during the first rounds and drift later,
     * so measuring one server after the other would show differences that do not exist.
     */
    private void runClickHouse(List<Service> services) throws IOException {
        Map<Service, ClickHouseProcess> clients = new LinkedHashMap<>();
        try {
            for (Service service : services) {
                Path data = runner.directory().resolve("clickhouse-" + clients.size());
                ClickHouseProcess client = new ClickHouseProcess(data, service.addresses(), "");
                clients.put(service, client);
                client.query(ClickHouseWorkload.SETUP);
            }
            List<Map.Entry<Service, ClickHouseProcess>> order = new ArrayList<>(clients.entrySet());
            int warmUpRounds = options.warmupSeconds() > 0 ? WARM_UP_ROUNDS : 0;
            for (int round = 0; round < warmUpRounds + options.rounds(); round++) {
                for (ClickHouseWorkload workload : ClickHouseWorkload.values()) {
                    for (Map.Entry<Service, ClickHouseProcess> client : order) {
                        Service service = client.getKey();
                        Sample sample = runWorkload(workload, workload.name() + round, client.getValue(), service);
                        if (round >= warmUpRounds) {
                            service.contender().add(workload.title, "requests", sample.requests());
                            service.contender().add(workload.title, "ms", sample.millis());
                        }
                    }
                }
                Collections.rotate(order, 1);
            }
        } finally {
            clients.values().forEach(ClickHouseProcess::close);
        }
    }

    private Sample runWorkload(ClickHouseWorkload workload, String name, ClickHouseProcess client, Service service)
            throws IOException {
        int size = Math.max(1, options.scenarios().scaled(WORKLOAD_SIZE));
        long requestsBefore = requests(service);
        long startNanos = System.nanoTime();
        List<String> results = workload.run(client, name, size);
        double millis = (System.nanoTime() - startNanos) / 1e6;
        if (!results.equals(firstResults.computeIfAbsent(name, key -> results))) {
            throw new IOException(name + " has returned " + results + ", not " + firstResults.get(name));
        }
        return new Sample(requests(service) - requestsBefore, millis);
    }

    private static long requests(Service service) throws IOException {
        long total = 0;
        for (ServerProcess server : service.servers()) {
            total += Long.parseLong(Service.status(server, "Received: "));
        }
        return total;
    }

    private void measureRemoval(Service service) throws IOException {
        Contender contender = service.contender();
        int znodes = options.scenarios().scaled(REMOVED_ZNODES);
        SubtreeRemoval.Result result = SubtreeRemoval.measure(service.address(0), znodes, hasExtensions(contender));
        contender.add(String.format(Locale.ROOT, "removing %,d znodes", znodes), "ms", result.millis());
        contender.add(
                "p99 of unrelated reads meanwhile", "ms", result.readNanos().getValueAtPercentile(99) / 1e6);
        contender.add(
                "the same at a constant rate", "ms", result.atConstantRate().getValueAtPercentile(99) / 1e6);
    }

    private void print(Machine machine, PrintStream out) {
        out.printf(
                Locale.ROOT,
                "Servers per side: %d. Machine: %s. Median (range) of %d rounds.%n",
                options.servers(),
                machine.describe(),
                options.rounds());
        machine.warnings().forEach(out::println);
        out.printf("%n%s%n", Tables.columns(TableStyle.CLICKHOUSE, runner.columns()));
        out.printf("%nClickHouse returned the same results on all three.%n");
    }
}
