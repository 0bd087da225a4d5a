package org.lockstep.bench.clickhouse;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Service;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Directories;
import org.lockstep.bench.throughput.LoadRunner;
import org.lockstep.compat.servers.ClickHouseProcess;
import org.lockstep.compat.servers.FourLetterWord;

/** Compares Apache ZooKeeper with Lockstep, with {@code keeperExtensions} off and on, and prints one table. */
@NullMarked
public final class KeeperComparison {
    public static final String NAME = "clickhouse";

    private static final int REMOVED_ZNODES = 100_000;
    private static final int WORKLOAD_SIZE = 10;
    private static final int WARM_UP_ROUNDS = 4;
    private static final int CONCURRENCY = 16;
    private static final double SETTLE_SECONDS = 0.3;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final Pattern RECEIVED = Pattern.compile("Received: (\\d+)");

    private enum Column {
        APACHE,
        OFF,
        ON
    }

    private record Sample(long requests, double millis) {}

    private final ComparisonOptions options;
    private final PrintStream progress;
    /** By row title, the value of each round. */
    private final Map<String, Map<Column, List<Double>>> rows = new LinkedHashMap<>();
    /** By workload and round, what the first server has returned. */
    private final Map<String, List<String>> firstResults = new HashMap<>();

    public KeeperComparison(ComparisonOptions options, PrintStream progress) {
        this.options = options;
        this.progress = progress;
    }

    /** @throws IOException also if ClickHouse returns different results on two servers */
    public void run(Machine machine, PrintStream out) throws IOException {
        Path directory = Files.createTempDirectory(options.directory(), "zkBench");
        try (Service apache = start(Column.APACHE, directory);
                Service off = start(Column.OFF, directory);
                Service on = start(Column.ON, directory)) {
            runClickHouse(Map.of(Column.APACHE, apache, Column.OFF, off, Column.ON, on), directory);
            runRemovals(Column.APACHE, apache);
            runStandardLoads(Map.of(Column.OFF, off, Column.ON, on));
            runRemovals(Column.ON, on);
        } finally {
            Directories.delete(directory);
        }
        print(machine, out);
    }

    private Service start(Column column, Path directory) throws IOException {
        Side side = column == Column.APACHE ? Side.APACHE : Side.LOCKSTEP;
        Service service = Service.start(options, side, "durable", directory, options.jvm(side), server -> {
            if (column == Column.ON) {
                server.set("keeperExtensions", "true");
            }
        });
        try {
            load(service, Op.MIX, 0, options.warmupSeconds());
            return service;
        } catch (IOException e) {
            service.close();
            throw e;
        }
    }

    private double load(Service service, Op op, double warmupSeconds, double seconds) throws IOException {
        if (seconds == 0) {
            return 0;
        }
        BenchResult result = Bench.run(
                BenchOptions.of(service.addresses(), op)
                        .withShape(CONCURRENCY, CONCURRENCY)
                        .withKeys(LoadRunner.KEYS, LoadRunner.VALUE_BYTES)
                        .withReadPercent(50)
                        .withTimes(seconds, warmupSeconds)
                        .withQuiet(true),
                progress);
        if (result.errors() > 0) {
            throw new IOException(service.name() + " sent error replies " + result.errorsByCode());
        }
        return result.operationsPerSecond();
    }

    private void runStandardLoads(Map<Column, Service> services) throws IOException {
        for (Op op : List.of(Op.GET, Op.SET)) {
            for (int round = 0; round < options.rounds(); round++) {
                for (Map.Entry<Column, Service> service : new EnumMap<>(services).entrySet()) {
                    double rate = load(service.getValue(), op, SETTLE_SECONDS, options.seconds());
                    add(op.name().toLowerCase(Locale.ROOT) + ", 1,000 ops/s", service.getKey(), rate / 1000);
                }
            }
        }
    }

    /**
     * The servers alternate, and another goes first in each round. Times fall during the first rounds and drift later,
     * so measuring one server after the other would show differences that do not exist.
     */
    private void runClickHouse(Map<Column, Service> services, Path directory) throws IOException {
        Map<Column, ClickHouseProcess> clients = new EnumMap<>(Column.class);
        try {
            for (Map.Entry<Column, Service> service : services.entrySet()) {
                Path data = directory.resolve("clickhouse-" + service.getKey());
                ClickHouseProcess client =
                        new ClickHouseProcess(data, service.getValue().addresses(), "");
                clients.put(service.getKey(), client);
                client.query(ClickHouseWorkload.SETUP);
            }
            List<Map.Entry<Column, ClickHouseProcess>> order = new ArrayList<>(clients.entrySet());
            int warmUpRounds = options.warmupSeconds() > 0 ? WARM_UP_ROUNDS : 0;
            for (int round = 0; round < warmUpRounds + options.rounds(); round++) {
                for (ClickHouseWorkload workload : ClickHouseWorkload.values()) {
                    for (Map.Entry<Column, ClickHouseProcess> client : order) {
                        Service service = requireNonNull(services.get(client.getKey()));
                        Sample sample = runWorkload(workload, workload.name() + round, client.getValue(), service);
                        if (round >= warmUpRounds) {
                            add(workload.title + ", requests", client.getKey(), sample.requests());
                            add(workload.title + ", ms", client.getKey(), sample.millis());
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
        for (InetSocketAddress server : service.addresses()) {
            Matcher received = RECEIVED.matcher(
                    FourLetterWord.ask(server.getHostString(), server.getPort(), "srvr", TIMEOUT_MILLIS));
            if (!received.find()) {
                throw new IOException(service.name() + " is not serving");
            }
            total += Long.parseLong(received.group(1));
        }
        return total;
    }

    private void runRemovals(Column column, Service service) throws IOException {
        int znodes = options.scenarios().scaled(REMOVED_ZNODES);
        for (int round = 0; round < options.rounds(); round++) {
            SubtreeRemoval.Result result =
                    SubtreeRemoval.measure(service.addresses().get(0), znodes, column == Column.ON);
            add(String.format(Locale.ROOT, "removing %,d znodes, ms", znodes), column, result.millis());
            add(
                    "p99 of unrelated reads meanwhile, ms",
                    column,
                    result.readNanos().getValueAtPercentile(99) / 1e6);
            add(
                    "the same at a constant rate, ms",
                    column,
                    result.atConstantRate().getValueAtPercentile(99) / 1e6);
        }
    }

    private void add(String row, Column column, double value) {
        progress.printf(Locale.ROOT, "%s, %s: %.1f%n", row, column, value);
        rows.computeIfAbsent(row, key -> new EnumMap<>(Column.class))
                .computeIfAbsent(column, key -> new ArrayList<>())
                .add(value);
    }

    private void print(Machine machine, PrintStream out) {
        out.printf(
                Locale.ROOT,
                "Servers per side: %d. Machine: %s. Median (range) of %d rounds.%n",
                options.servers(),
                machine.describe(),
                options.rounds());
        machine.warnings().forEach(out::println);
        out.printf("%n| | Apache ZooKeeper | Lockstep | with `keeperExtensions` |%n|---|---|---|---|%n");
        rows.forEach((title, values) -> {
            out.print("| " + title);
            for (Column column : Column.values()) {
                out.print(" | " + cell(values.getOrDefault(column, List.of())));
            }
            out.println(" |");
        });
        out.printf("%nClickHouse returned the same results on all three.%n");
    }

    private static String cell(List<Double> values) {
        if (values.isEmpty()) {
            return "-";
        }
        List<Double> sorted = values.stream().sorted().toList();
        int last = sorted.size() - 1;
        String median = number((sorted.get(last / 2) + sorted.get((last + 1) / 2)) / 2);
        String least = number(sorted.get(0));
        String most = number(sorted.get(last));
        return least.equals(most) ? median : median + " (" + least + " .. " + most + ")";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value >= 20 ? "%,.0f" : "%.1f", value);
    }
}
