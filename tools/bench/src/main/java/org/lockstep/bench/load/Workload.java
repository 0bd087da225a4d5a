package org.lockstep.bench.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.client.ConnectionLoop;
import org.lockstep.bench.client.Template;
import org.lockstep.wire.ErrorCode;

/**
 * What is sent on a connection, request by request, and how the answer is judged. Used by one thread.
 *
 * @param requestBytesMax the size of the longest request with its length field
 * @param batch the operations in each request if they are multis; else 0
 */
public record Workload(int requestBytesMax, int batch, Requests requests) {
    private static final int RESULT_HEADER_BYTES = 9;
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;

    interface Requests {
        /** Appends the next request of a connection at the buffer's position. */
        void append(ByteBuffer out, int connection, int xid);
    }

    /** Lays out the nodes that the requests need; called once, before the first connection is opened. */
    public static Workload prepare(BenchOptions options, String runId) throws IOException {
        try (BenchClient client = new BenchClient(options.servers().get(0), options.tls(), CONNECT_TIMEOUT_MILLIS)) {
            client.createPath(options.op() == Op.LS ? listed(options) : options.prefix());
            switch (options.op()) {
                case CREATE -> client.putAll(parentStem(options.prefix(), runId), options.connections(), new byte[0]);
                case LS -> client.putAll(listed(options) + "/n", options.keys(), data(options));
                default -> client.putAll(options.prefix() + "/k", options.keys(), data(options));
            }
        }
        return of(options, runId);
    }

    /** For nodes that are already laid out. */
    static Workload of(BenchOptions options, String runId) {
        String stem = options.prefix() + "/k";
        SplittableRandom random = new SplittableRandom(0); // the same sequence in every run
        return switch (options.op()) {
            case CREATE -> creates(options, runId);
            case GET, GET_WATCH -> keyed(options, stem, random, 100);
            case SET -> keyed(options, stem, random, 0);
            case MIX, ZIPF -> keyed(options, stem, random, options.readPercent());
            case WATCH -> watches(options, stem, random);
            case MULTI -> multis(options, stem, random);
            case LS -> {
                Template list = Template.getChildren(listed(options));
                yield new Workload(list.length(), 0, (out, connection, xid) -> list.append(out, xid));
            }
            case CONNECT -> throw new IllegalArgumentException("sessions are opened by ConnectLoop");
        };
    }

    /** The path of the node that connection {@code connection} of a run of {@link Op#CREATE} makes as number {@code number}. */
    public static String createdPath(String prefix, String runId, int connection, int number) {
        return Template.path(Template.path(parentStem(prefix, runId), connection) + "/n", number);
    }

    private static String parentStem(String prefix, String runId) {
        return prefix + "/c" + runId + "-";
    }

    /** The node whose children {@link Op#LS} lists. */
    private static String listed(BenchOptions options) {
        return options.prefix() + "/d" + options.keys();
    }

    private static byte[] data(BenchOptions options) {
        byte[] data = new byte[options.sizeBytes()];
        Arrays.fill(data, (byte) 'x');
        return data;
    }

    /** Creates nodes that no run made before, under one parent for each connection. */
    private static Workload creates(BenchOptions options, String runId) {
        Template[] templates = new Template[options.connections()];
        Arrays.setAll(templates, i -> Template.create(Template.path(parentStem(options.prefix(), runId), i) + "/n", data(options)));
        int[] next = new int[templates.length];
        return new Workload(templates[0].length(), 0, (out, connection, xid) -> {
            Template template = templates[connection];
            template.number(out, template.append(out, xid), 0, next[connection]++);
        });
    }

    /** Gets and sets of random keys. */
    private static Workload keyed(BenchOptions options, String stem, SplittableRandom random, int readPercent) {
        Template set = Template.setData(stem, data(options));
        Template get = Template.getData(stem, options.op() == Op.GET_WATCH);
        Zipf zipf = options.op() == Op.ZIPF ? new Zipf(options.keys()) : null;
        return new Workload(set.length(), 0, (out, connection, xid) -> {
            boolean read = readPercent == 100 || (readPercent > 0 && random.nextInt(100) < readPercent);
            Template template = read ? get : set;
            int key = zipf == null ? random.nextInt(options.keys()) : zipf.key(random.nextDouble());
            template.number(out, template.append(out, xid), 0, key);
        });
    }

    /**
     * Odd requests watch a random key by getting it, even ones set the key just watched. Whoever sets it first fires the watch,
     * and the connection's own set does so at the latest: exactly one notification for each watch.
     */
    private static Workload watches(BenchOptions options, String stem, SplittableRandom random) {
        Template set = Template.setData(stem, data(options));
        Template get = Template.getData(stem, true);
        int[] watched = new int[options.connections()];
        return new Workload(set.length(), 0, (out, connection, xid) -> {
            boolean watch = (xid & 1) == 1;
            if (watch) {
                watched[connection] = random.nextInt(options.keys());
            }
            Template template = watch ? get : set;
            template.number(out, template.append(out, xid), 0, watched[connection]);
        });
    }

    /** Transactions of several sets. */
    private static Workload multis(BenchOptions options, String stem, SplittableRandom random) {
        Template template = Template.multiSet(stem, data(options), options.batch());
        return new Workload(template.length(), options.batch(), (out, connection, xid) -> {
            int start = template.append(out, xid);
            for (int i = 0; i < options.batch(); i++) {
                template.number(out, start, i, random.nextInt(options.keys()));
            }
        });
    }

    /** Operations that one request carries. */
    int operationsPerRequest() {
        return Math.max(1, batch);
    }

    /** The error code of the reply whose frame, without its length field, lies at {@code at} and is {@code length} bytes long. */
    int errorOf(ByteBuffer in, int at, int length) {
        int error = in.getInt(at + ConnectionLoop.ERROR_AT);
        int result = at + ConnectionLoop.REPLY_HEADER_BYTES;
        int end = at + length;
        if (batch == 0 || error != ErrorCode.OK || result + RESULT_HEADER_BYTES > end || in.getInt(result) != -1) {
            return error;
        }
        // A failed multi has a header without error: then every result is an error result, one of them with the reason.
        for (; result + RESULT_HEADER_BYTES + Integer.BYTES <= end; result += RESULT_HEADER_BYTES + Integer.BYTES) {
            int reason = in.getInt(result + RESULT_HEADER_BYTES);
            if (reason != ErrorCode.OK) {
                return reason;
            }
        }
        return ErrorCode.MARSHALLING_ERROR;
    }
}
