package org.lockstep.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.client.Template;

/** Znodes of one size below one parent. They are created once, and then serve any number of loads. */
@NullMarked
public final class KeySpace {
    /** The share of gets in the mix. */
    public static final int READ_PERCENT = 90;

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final double FILL_SECONDS_LIMIT = 3600;
    private static final int FILL_CONNECTIONS = 4;
    private static final int FILL_DEPTH = 200;
    private static final int FILL_BYTES_PER_CONNECTION = 1 << 20;

    private final InetSocketAddress server;
    private final String prefix;
    private final int valueBytes;
    private int keys;

    public KeySpace(InetSocketAddress server, int valueBytes) {
        this.server = server;
        this.prefix = "/zkbench-" + valueBytes;
        this.valueBytes = valueBytes;
    }

    /** Options for a load on the first {@code count} znodes, which are created now if they are missing. */
    public BenchOptions load(Op op, int count) throws IOException {
        BenchOptions load = BenchOptions.of(List.of(server), op)
                .withPrefix(prefix)
                .withKeys(count, valueBytes)
                .withReadPercent(READ_PERCENT);
        if (count > keys) {
            Template create = Template.create(prefix + "/k", new byte[valueBytes]);
            Workload creates = new Workload(
                    create.length(),
                    0,
                    (out, connection, xid) -> create.number(out, create.append(out, xid), 0, keys++));
            try (BenchClient client = new BenchClient(server, TIMEOUT_MILLIS)) {
                client.createPath(prefix);
            }
            int depth = Math.max(1, Math.min(FILL_DEPTH, FILL_BYTES_PER_CONNECTION / valueBytes));
            BenchOptions fill = load.withShape(FILL_CONNECTIONS, depth)
                    .withCount(count - keys)
                    .withTimes(FILL_SECONDS_LIMIT, 0);
            Bench.runPrepared(fill, creates, new Meter(fill));
        }
        return load;
    }

    /** The path of a znode that exists. */
    public String firstPath() {
        return Template.path(prefix + "/k", 0);
    }

    /** Runs a load from {@link #load}, and fails on error replies. */
    public static BenchResult run(BenchOptions load) throws IOException {
        return Bench.runPrepared(load, new Meter(load));
    }
}
