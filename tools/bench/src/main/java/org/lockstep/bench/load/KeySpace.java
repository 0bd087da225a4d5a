package org.lockstep.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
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
            Fill creates = new Fill();
            try (BenchClient client = new BenchClient(server, TIMEOUT_MILLIS)) {
                creates.prepare(client);
            }
            int depth = Math.max(1, Math.min(FILL_DEPTH, FILL_BYTES_PER_CONNECTION / valueBytes));
            BenchOptions fill = load.withShape(FILL_CONNECTIONS, depth).withCount(count - keys);
            run(fill.withTimes(FILL_SECONDS_LIMIT, 0), creates);
            keys = count;
        }
        return load;
    }

    /** The path of a znode that exists. */
    public String firstPath() {
        return Template.path(prefix + "/k", 0);
    }

    /** Runs a load from {@link #load}, and fails on error replies. */
    public static BenchResult run(BenchOptions load) throws IOException {
        return run(load, Workload.of(load, ""));
    }

    private static BenchResult run(BenchOptions load, Workload workload) throws IOException {
        return new LoadLoop(load, workload, new Meter(load)).runWithoutErrors();
    }

    private final class Fill extends Workload {
        private final Template create = Template.create(prefix + "/k", new byte[valueBytes]);
        private int next = keys;

        @Override
        public void prepare(BenchClient client) throws IOException {
            client.createPath(prefix);
        }

        @Override
        int requestBytesMax() {
            return create.length();
        }

        @Override
        void append(ByteBuffer out, int connection, int xid) {
            create.number(out, create.append(out, xid), 0, next++);
        }
    }
}
