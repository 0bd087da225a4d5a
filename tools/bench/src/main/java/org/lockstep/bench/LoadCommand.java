package org.lockstep.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.JvmHeap;
import org.lockstep.bench.support.Choice;
import org.lockstep.bench.support.UsageException;
import org.lockstep.wire.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code zkBench.sh} without {@code --compare}: puts load on servers that are already running. */
@NullMarked
@Command(
        name = "zkBench.sh",
        customSynopsis = {"zkBench.sh [OPTIONS]", "       zkBench.sh --compare [OPTIONS]"},
        description = "Measures the throughput and latency of any server that speaks ZooKeeper's protocol.%n",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class LoadCommand implements BenchCommand {
    private static final int MAX_CONCURRENCY = 100_000;
    private static final int MAX_KEYS = 100_000_000;
    private static final int MAX_VALUE_BYTES = 64 << 20;
    private static final int MAX_PORT = 65_535;
    private static final double MAX_SECONDS = 1e6;
    private static final double MAX_RATE = 1e7;

    /** Selects {@link CompareCommand}. It is declared here for the help and for suggestions. */
    @Option(names = "--compare", description = "Compare Lockstep with Apache ZooKeeper. See --compare --help.")
    private boolean compare;

    @Option(
            names = {"--server", "--servers"},
            paramLabel = "HOST:PORT[,...]",
            description = "Servers to spread the connections over (default: ${DEFAULT-VALUE}).")
    private String servers = "127.0.0.1:2181";

    @Option(names = "--op", paramLabel = "OP", description = "Operation, from the list below (default: set).")
    private String op = "set";

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Open connections, each with its own session (default: ${DEFAULT-VALUE}).")
    private int connections = 16;

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "Requests in flight per connection (default: ${DEFAULT-VALUE}).")
    private int depth = 16;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Send N requests per second in all, by the clock (default: a closed loop).")
    private @Nullable Double rate;

    @Option(names = "--size", paramLabel = "BYTES", description = "Size of a znode's data (default: ${DEFAULT-VALUE}).")
    private int size = 100;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Number of znodes to use, or of children to list (default: ${DEFAULT-VALUE}).")
    private int keys = 1000;

    @Option(names = "--seconds", paramLabel = "S", description = "Measured time (default: ${DEFAULT-VALUE}).")
    private double seconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Seconds of load before the measurement (default: ${DEFAULT-VALUE}).")
    private double warmup = 3;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Stop after N requests, including the warm-up. --seconds is then a time limit.")
    private @Nullable Integer count;

    @Option(
            names = "--read-percent",
            paramLabel = "P",
            description = "Percentage of gets for --op mix and zipf (default: ${DEFAULT-VALUE}).")
    private int readPercent = 80;

    @Option(
            names = "--batch",
            paramLabel = "N",
            description = "Sets per request for --op multi (default: ${DEFAULT-VALUE}).")
    private int batch = 10;

    @Option(
            names = "--prefix",
            paramLabel = "PATH",
            description = "Parent of all znodes used. They stay after the run (default: ${DEFAULT-VALUE}).")
    private String prefix = "/zkbench";

    @Option(names = "--tls", description = "Connect over TLS, without verifying the certificate.")
    private boolean tls;

    @Option(names = "--json", description = "Print a JSON object instead of a table.")
    private boolean json;

    @Option(names = "--heap", description = "Print the first server's live heap before and after the run (uses jcmd).")
    private boolean heap;

    @Option(
            names = "--pid",
            paramLabel = "PID",
            description = "Process for --heap (default: the one that listens on the first server's port).")
    private @Nullable Integer pid;

    @Option(names = "--quiet", description = "Print no progress lines.")
    private boolean quiet;

    @Override
    public List<String> helpFooter() {
        List<String> lines = new ArrayList<>(List.of("", "Operations:"));
        for (Op each : Op.values()) {
            lines.add(String.format(Locale.ROOT, "  %-9s %s", each.word(), each.help()));
        }
        lines.addAll(List.of(
                "",
                "Without --rate the load is a closed loop: a connection sends a request only when it receives a reply.",
                "A stalled server therefore gets fewer requests, and the stall shows only in those in flight.",
                "Compare percentiles only at equal --connections and --depth. Error replies are counted by code.",
                "With --rate, latency counts from the planned time, also if a request must wait for --depth.",
                "A request that is unanswered at the end counts in the percentiles with its wait so far.",
                "A reply out of order or a lost connection ends the run.",
                "",
                "Exit codes: 0 success, 1 the run failed or received error replies, 2 invalid command line."));
        return lines;
    }

    @Override
    public int run(PrintStream out, PrintStream err) throws UsageException, IOException {
        BenchOptions options = options();
        long serverPid = options.heap() ? serverPid(options) : 0;
        long before = options.heap() ? JvmHeap.liveBytes(serverPid) : 0;
        BenchResult result = Bench.run(options, err);
        out.print(options.json() ? result.json() + System.lineSeparator() : result.table());
        if (options.heap()) {
            String format = options.json()
                    ? "{\"pid\":%d,\"heap_bytes_before\":%d,\"heap_bytes_after\":%d}%n"
                    : "live heap of process %d: %d bytes before, %d bytes after%n";
            out.printf(Locale.ROOT, format, serverPid, before, JvmHeap.liveBytes(serverPid));
        }
        return result.errors() == 0 && result.requests() > 0 ? ZkBench.EXIT_OK : ZkBench.EXIT_FAILED;
    }

    /** The parsed options, validated. */
    BenchOptions options() throws UsageException {
        Op operation = Choice.parse("--op", Op.values(), op);
        if (!Paths.isValid(prefix) || prefix.length() == 1) {
            throw new UsageException("--prefix " + prefix + ": not a valid znode path below the root");
        }
        if (tls && operation == Op.CONNECT) {
            throw new UsageException("--tls cannot be combined with --op connect. Use --compare --only tls-storm.");
        }
        if (rate != null && operation == Op.CONNECT) {
            throw new UsageException("--rate cannot be combined with --op connect");
        }
        return new BenchOptions(
                addresses(),
                operation,
                Arguments.integer("--connections", connections, 1, MAX_CONCURRENCY),
                Arguments.integer("--depth", depth, 1, MAX_CONCURRENCY),
                Arguments.integer("--size", size, 0, MAX_VALUE_BYTES),
                Arguments.integer("--keys", keys, 1, MAX_KEYS),
                Arguments.number("--seconds", seconds, 0.1, MAX_SECONDS),
                Arguments.number("--warmup", warmup, 0, MAX_SECONDS),
                count == null ? 0 : Arguments.integer("--count", count, 1, Integer.MAX_VALUE),
                Arguments.integer("--read-percent", readPercent, 0, 100),
                Arguments.integer("--batch", batch, 1, MAX_CONCURRENCY),
                prefix,
                json,
                heap,
                pid == null ? 0 : Arguments.integer("--pid", pid, 1, Integer.MAX_VALUE),
                quiet,
                tls,
                rate == null ? 0 : Arguments.number("--rate", rate, 1, MAX_RATE));
    }

    private List<InetSocketAddress> addresses() throws UsageException {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (String server : servers.split(",", -1)) {
            int colon = server.lastIndexOf(':');
            String digits = server.substring(colon + 1);
            int port = digits.matches("\\d{1,9}") ? Integer.parseInt(digits) : 0;
            if (colon <= 0 || port < 1 || port > MAX_PORT) {
                throw new UsageException("--servers " + servers + ": '" + server + "' is not HOST:PORT");
            }
            String host = server.substring(0, colon);
            InetSocketAddress address = new InetSocketAddress(host, port);
            if (address.isUnresolved()) {
                throw new UsageException("--servers " + servers + ": cannot resolve host '" + host + "'");
            }
            addresses.add(address);
        }
        return addresses;
    }

    private static long serverPid(BenchOptions options) throws IOException {
        if (options.heapPid() != 0) {
            return options.heapPid();
        }
        int port = options.servers().get(0).getPort();
        long listener = JvmHeap.pidListeningOn(port);
        if (listener < 0) {
            throw new IOException("--heap: no local process listens on port " + port + ". Name it with --pid.");
        }
        return listener;
    }
}
