package org.lockstep.server.admin;

import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.lockstep.server.admin.Figure.Kind;

/**
 * The catalogue of everything that a server tells of itself in numbers, and how the numbers are read: some are the main event
 * loop's and are copied there, which takes microseconds; the meters may be read by any thread. docs/metrics.md lists the same.
 */
public final class Figures {
    /** ZooKeeper's summaries of what is timed here under another name: for one request it is the same, whatever it is called. */
    private static final List<Figure> ALIASES = List.of(
            Figure.alias("fsynctime", Kind.SUMMARY, "log.flush", "flushes of the log"),
            Figure.alias("snapshottime", Kind.SUMMARY, "state.checkpoint",
                    "checkpoints of the state, which do the work of ZooKeeper's snapshots"),
            Figure.alias("prep_processor_queue_time_ms", Kind.DETAILED_SUMMARY, "write.queue",
                    "`write.queue`, counted once a batch"),
            Figure.alias("sync_processor_queue_and_flush_time_ms", Kind.DETAILED_SUMMARY, "write.secure",
                    "`write.secure`, counted once a batch"),
            Figure.alias("write_commitproc_time_ms", Kind.DETAILED_SUMMARY, "write.stable",
                    "`write.stable`, counted once a batch"),
            Figure.alias("election_time", Kind.SUMMARY, "view.change",
                    "views that this server began; the time for which it had served nobody before each"));

    private static final Map<String, Figure> METERS = meters(
            Figure.timer("write.decode", "a write: the burst that brought it, taken off the socket and checked"),
            Figure.timer("write.queue", "a write: first request of a batch until the batch got its place in the order"),
            Figure.timer("write.secure", "a write: in this server's log"),
            Figure.timer("write.stable", "a write: waiting for the other members, and for its turn"),
            Figure.timer("write.apply", "a write: changing the state"),
            Figure.timer("write.reply", "a write: handing the replies to the sockets"),
            Figure.metric("write.batch_size", Kind.DISTRIBUTION, "requests", "requests in a batch"),
            Figure.metric("write.batch_bytes", Kind.DISTRIBUTION, "bytes", "bytes in a batch"),
            Figure.metric("fsync.threshold.exceed.count", Kind.COUNTER, "commits",
                    "commits that took longer than `fsync.warningthresholdms`; each is in the log"),
            Figure.metric("slow.requests.count", Kind.COUNTER, "requests", "requests that took longer than `slowRequestMillis`"),
            Figure.timer("log.secure", "the log: securing what came together"),
            Figure.timer("log.flush", "the log: one flush to the medium"),
            Figure.timer("log.fold", "the log: moving the tail into the log's tree, for which nobody waits"),
            Figure.metric("log.commit.slots", Kind.DISTRIBUTION, "batches", "batches that were secured together"),
            Figure.metric("log.commit.bytes", Kind.DISTRIBUTION, "bytes", "bytes that were secured together"),
            Figure.metric("log.used.bytes", Kind.GAUGE, "bytes", "space that the log takes"),
            Figure.metric("log.freelist.pages", Kind.GAUGE, "pages", "pages of the log's file that are free to be used again"),
            Figure.metric("log.tail.slots", Kind.GAUGE, "batches", "batches that are in the log's tail only"),
            Figure.metric("state.used.bytes", Kind.GAUGE, "bytes", "space that the znodes take"),
            Figure.metric("state.checked", Kind.GAUGE, "", "1 once every page and znode of the state has been [checked](storage.md#checks) "
                    + "since the start"),
            Figure.timer("state.checkpoint", "taking changes from memory to the state"),
            Figure.metric("state.checkpoint.nodes", Kind.DISTRIBUTION, "znodes", "znodes in one checkpoint"),
            Figure.metric("state.digests_compared", Kind.COUNTER, "digests",
                    "digests of the state that were compared with other members', and were equal"),
            Figure.metric("storage.set.aside", Kind.GAUGE, "folders", "folders with damaged files that this member of an ensemble has "
                    + "[moved out of its way](storage.md#checks). Alert on more than 0, and replace the disk"),
            Figure.metric("disk.free.bytes", Kind.GAUGE, "bytes", "free on the disk, or on the fuller one where the log has its own"),
            Figure.metric("disk.low", Kind.GAUGE, "", "1 while this server refuses what adds to the data, as its "
                    + "[disk is nearly full](operations.md#a-disk-that-fills-up). Alert on it"),
            Figure.timer("view.change", "time without service before a view began"),
            Figure.metric("lockstep.transport", Kind.GAUGE, "", "0 TCP, 1 RDMA to the servers that have it"),
            Figure.metric("lockstep.rdma.lanes", Kind.GAUGE, "servers", "servers that are talked to over RDMA"),
            Figure.metric("lockstep.rdma.bytes_sent", Kind.GAUGE, "bytes", "sent over RDMA"),
            Figure.metric("lockstep.rdma.slots_sent", Kind.GAUGE, "batches", "sent over RDMA"),
            Figure.metric("lockstep.rdma.slots_received", Kind.GAUGE, "batches", "received over RDMA"));

    /** A figure and what it is now: a word, a number, or a snapshot. */
    public record Reading(Figure figure, Object value) {}

    private Figures() {}

    private static Map<String, Figure> meters(Figure... figures) {
        Map<String, Figure> byMetric = new TreeMap<>();
        for (Figure figure : figures) {
            byMetric.put(figure.metric(), figure);
        }
        return byMetric;
    }

    /** All figures there are, in the order in which they are shown. */
    public static List<Figure> all() {
        List<Figure> all = new ArrayList<>(AskedFigures.ALL);
        all.addAll(ALIASES);
        all.addAll(METERS.values());
        return all;
    }

    /** What the server itself must be asked for, on the thread that owns it. Numbers are copied, nothing is sorted or formatted. */
    public static List<Reading> asked(ServerFacts server) {
        List<Reading> readings = new ArrayList<>(AskedFigures.ALL.size());
        for (Figure figure : AskedFigures.ALL) {
            add(readings, figure, figure.source().apply(server));
        }
        return readings;
    }

    /** What the meters say, on any thread. */
    public static List<Reading> metered(MetricRegistry registry) {
        Map<String, Metric> meters = new TreeMap<>(registry.getMetrics());
        List<Reading> readings = new ArrayList<>(ALIASES.size() + meters.size());
        for (Figure alias : ALIASES) {
            add(readings, alias, Figure.valueOf(meters.get(alias.metric())));
        }
        meters.forEach((name, meter) -> {
            Figure known = METERS.get(name);
            add(readings, known == null ? Figure.unknown(name, meter) : known, Figure.valueOf(meter));
        });
        return readings;
    }

    private static void add(List<Reading> readings, Figure figure, Object value) {
        if (value != null) {
            readings.add(new Reading(figure, value));
        }
    }
}
