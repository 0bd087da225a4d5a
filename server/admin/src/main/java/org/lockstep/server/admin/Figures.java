package org.lockstep.server.admin;

import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.lockstep.server.admin.Figure.Kind;

/**
 * The catalogue of everything that a server tells of itself in numbers, and how the numbers are read: some are the main event
 * loop's and are copied there, which takes microseconds; the meters may be read by any thread. docs/reference/metrics.md lists the same.
 */
public final class Figures {
    /** ZooKeeper's summaries of what is timed here under another name: for one request it is the same, whatever it is called. */
    private static final List<Figure> ALIASES = Stream.concat(Stream.of(
            Figure.alias("fsynctime", Kind.SUMMARY, "log.flush", "Duration of log fsyncs"),
            Figure.alias("snapshottime", Kind.SUMMARY, "state.checkpoint",
                    "Duration of checkpoints, which replace ZooKeeper's snapshots"),
            Figure.alias("prep_processor_queue_time_ms", Kind.DETAILED_SUMMARY, "write.queue", "Time a batch waits to be sent"),
            Figure.alias("sync_processor_queue_and_flush_time_ms", Kind.DETAILED_SUMMARY, "write.secure",
                    "Time to write a batch to this server's log"),
            Figure.alias("write_commitproc_time_ms", Kind.DETAILED_SUMMARY, "write.stable",
                    "Time a batch waits for the other members"),
            Figure.alias("election_time", Kind.SUMMARY, "view.change", "Time without service before each new view")),
            ReplicationMetrics.ALIASES.stream()).toList();
    private static final Set<String> ALIASED = ALIASES.stream().map(Figure::metric).collect(Collectors.toSet());
    private static final List<Figure> ASKED = Stream.of(AskedFigures.ALL, PipelineMetrics.ALL, OperationMetrics.ALL,
            ReplicationMetrics.ASKED, ZeroMetrics.ALL)
            .flatMap(List::stream).toList();

    private static final Map<String, Figure> METERS = meters(
            Figure.timer("write.decode", "Write stage 1: reading and validating a burst"),
            Figure.timer("write.queue", "Write stage 2: from a batch's first request until it is sent"),
            Figure.timer("write.secure", "Write stage 3: writing this server's log, including the fsync under `durable`"),
            Figure.timer("write.stable", "Write stage 4: waiting for the other members and for earlier batches"),
            Figure.timer("write.apply", "Write stage 5: applying the batch to the znodes"),
            Figure.timer("write.reply", "Write stage 6: writing replies to the sockets"),
            Figure.metric("write.batch_size", Kind.DISTRIBUTION, "requests", "Requests per batch"),
            Figure.metric("write.batch_bytes", Kind.DISTRIBUTION, "bytes", "Size of a batch"),
            Figure.metric("fsync.threshold.exceed.count", Kind.COUNTER, "fsyncs",
                    "Log fsyncs slower than `fsync.warningthresholdms`"),
            Figure.metric("slow.requests.count", Kind.COUNTER, "requests", "Requests slower than `slowRequestMillis`"),
            Figure.timer("log.secure", "Duration of one log append, excluding fsync"),
            Figure.timer("log.flush", "Duration of one log fsync or LMDB commit"),
            Figure.timer("log.fold", "Time to move batches from the write-ahead files into LMDB"),
            Figure.metric("log.commit.slots", Kind.DISTRIBUTION, "batches", "Batches per log append"),
            Figure.metric("log.commit.bytes", Kind.DISTRIBUTION, "bytes", "Size of one log append"),
            Figure.metric("log.used.bytes", Kind.GAUGE, "bytes", "Disk space used by the log"),
            Figure.metric("log.freelist.pages", Kind.GAUGE, "pages", "Reusable pages in `log.mdb`"),
            Figure.metric("log.tail.slots", Kind.GAUGE, "batches", "Batches not yet moved into LMDB"),
            Figure.metric("state.used.bytes", Kind.GAUGE, "bytes", "Disk space used by the znodes"),
            Figure.metric("state.deltas", Kind.GAUGE, "updates", "Stored updates that are not merged yet"),
            Figure.metric("state.merge.backlog.bytes", Kind.GAUGE, "bytes", "Size of the runs that wait to be merged into the base"),
            Figure.metric("state.merges", Kind.COUNTER, "merges", "Completed merges of the runs into the base"),
            Figure.metric("state.files", Kind.GAUGE, "files", "Tables and value files of the state"),
            Figure.metric("state.fetches", Kind.COUNTER, "fetches", "Page cache misses that a request waited for"),
            Figure.metric("state.migration.pending", Kind.GAUGE, "", "Always 0, because old data is converted before the server serves"),
            Figure.metric("io.budget.bytes.per.second", Kind.GAUGE, "", "Current limit of background I/O"),
            Figure.metric("state.checked", Kind.GAUGE, "", "1 once the state has been checked after startup"),
            Figure.timer("state.checkpoint", "Duration of one checkpoint"),
            Figure.metric("state.checkpoint.nodes", Kind.DISTRIBUTION, "znodes", "Znodes written per checkpoint"),
            Figure.metric("state.digests_compared", Kind.COUNTER, "digests", "State digests that matched the other servers'"),
            Figure.metric("state.disputed", Kind.GAUGE, "",
                    "1 while the state may be wrong and cannot be repaired automatically"),
            Figure.metric("state.scrubs", Kind.COUNTER, "scrubs", "Completed scrubs (full checks of the state)"),
            Figure.metric("state.scrub.last.time.seconds", Kind.GAUGE, "", "Unix time when the last scrub ended, initially 0"),
            Figure.metric("state.scrub.last.duration.ms", Kind.GAUGE, "ms", "Duration of the last scrub"),
            Figure.metric("storage.set.aside", Kind.GAUGE, "directories",
                    "Quarantined `damaged-*` and `other-history-*` directories"),
            Figure.metric("storage.files.deleted", Kind.GAUGE, "files",
                    "Files of this server that were found deleted; 0 again an hour after the last"),
            Figure.metric(MissingFiles.GAUGE, Kind.GAUGE, "files", "Deleted files that this server has not restored yet"),
            Figure.metric(LateSnapshot.GAUGE, Kind.GAUGE, "seconds",
                    "How long the [snapshot in `version-2`](disks.md#snapshots) has been overdue; 0 while it is on time"),
            Figure.metric("disk.free.bytes", Kind.GAUGE, "bytes", "Free space in `dataDir` or `dataLogDir`, whichever has less"),
            Figure.metric("disk.budget.used.percent", Kind.GAUGE, "",
                    "How full the fuller volume is, counting the reserve; 100 when it is low"),
            Figure.metric("disk.low", Kind.GAUGE, "", "1 while this server's disk is [low](disks.md#low-disk-space)"),
            Figure.metric("disk.shortage", Kind.GAUGE, "",
                    "What [checkpoints lack](disks.md#no-inodes-or-a-quota): 1 for space, 2 for inodes, 3 for a quota; otherwise 0"),
            Figure.metric("memory.input.bytes", Kind.GAUGE, "bytes", "Memory for requests being received, and large unanswered ones"),
            Figure.metric("memory.input.limit.bytes", Kind.GAUGE, "bytes", "[Budget](settings.md#memory-budget) for input"),
            Figure.metric("memory.input.waiting", Kind.GAUGE, "connections", "Connections whose large request waits for memory"),
            Figure.metric("memory.queued.bytes", Kind.GAUGE, "bytes", "Memory used by queued requests"),
            Figure.metric("memory.queued.limit.bytes", Kind.GAUGE, "bytes", "Budget for queued requests"),
            Figure.metric("memory.watches.bytes", Kind.GAUGE, "bytes", "Memory used by watches"),
            Figure.metric("memory.watches.limit.bytes", Kind.GAUGE, "bytes", "Budget for watches, without the reserve for small clients"),
            Figure.metric("memory.ephemerals.bytes", Kind.GAUGE, "bytes", "Memory used by ephemerals, containers, TTL nodes and quotas"),
            Figure.metric("memory.ephemerals.limit.bytes", Kind.GAUGE, "bytes", "Budget for ephemerals, without the reserve for small clients"),
            Figure.metric("memory.largest.client.percent", Kind.GAUGE, "", "Highest use of one client's limit for watches or ephemerals"),
            Figure.metric("memory.cache.bytes", Kind.GAUGE, "bytes", "Memory used of `cacheBytes`"),
            Figure.metric("memory.writes.bytes", Kind.GAUGE, "bytes", "Memory used by writes being replicated"),
            Figure.metric("memory.writes.limit.bytes", Kind.GAUGE, "bytes", "Budget for writes being replicated"),
            Figure.metric("memory.changes.bytes", Kind.GAUGE, "bytes", "Memory used by changes not yet checkpointed"),
            Figure.metric("memory.changes.limit.bytes", Kind.GAUGE, "bytes", "Budget for changes not yet checkpointed"),
            Figure.metric("memory.streamed.bytes", Kind.GAUGE, "bytes", "Memory used by streamed responses"),
            Figure.metric("memory.streamed.limit.bytes", Kind.GAUGE, "bytes", "Budget for streamed responses"),
            Figure.metric("memory.audit.percent", Kind.GAUGE, "", "How full the audit log's queue is; at 100, entries are dropped"),
            Figure.metric("memory.output.bytes", Kind.GAUGE, "bytes", "Unsent replies and watch events"),
            Figure.metric("memory.output.limit.bytes", Kind.GAUGE, "bytes", "Budget for unsent output"),
            Figure.metric("memory.output.waiting", Kind.GAUGE, "connections", "Connections whose large reply waits for memory"),
            Figure.metric("journal.bytes", Kind.GAUGE, "bytes", "Size of the event journal"),
            Figure.metric("journal.reach.seconds", Kind.GAUGE, "", "Age of the oldest change in the event journal"),
            Figure.metric("journal.replays.running", Kind.GAUGE, "connections", "Connections that are receiving missed events"),
            Figure.metric("journal.replayed.events", Kind.COUNTER, "events", "Watch events sent from the journal"),
            Figure.metric("journal.gaps", Kind.COUNTER, "requests",
                    "`setWatches2` requests that may have missed events. Without `eventReplay`, that is every reconnect after a write"),
            Figure.metric("clock.skew.ms", Kind.GAUGE, "ms", "How far the wall clock is ahead of the ensemble's time; negative if behind"),
            Figure.metric("tls.certificates.expiring", Kind.GAUGE, "certificates",
                    "Certificates in use, including CAs, that [expire soon](security.md#certificate-expiry)"),
            Figure.metric("tls.certificates.expired", Kind.GAUGE, "certificates", "Certificates in use, including CAs, that have expired"),
            Figure.metric("tls.first.expiry.time.seconds", Kind.GAUGE, "", "Unix time when the first certificate in use expires"),
            Figure.timer("view.change", "Time without service before each new view"),
            Figure.metric("lockstep.transport", Kind.GAUGE, "", "1 if this server has opened an RDMA device, otherwise 0"),
            Figure.metric("lockstep.rdma.lanes", Kind.GAUGE, "servers", "Peers connected over RDMA"),
            Figure.metric("lockstep.rdma.bytes_sent", Kind.GAUGE, "bytes", "Data sent over RDMA"),
            Figure.metric("lockstep.rdma.slots_sent", Kind.GAUGE, "batches", "Batches sent over RDMA"),
            Figure.metric("lockstep.rdma.slots_received", Kind.GAUGE, "batches", "Batches received over RDMA"));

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
        List<Figure> all = new ArrayList<>(ASKED);
        all.addAll(ALIASES);
        all.addAll(METERS.values());
        return all;
    }

    /** What the server itself must be asked for, on the thread that owns it. Numbers are copied, nothing is sorted or formatted. */
    public static List<Reading> asked(ServerFacts server) {
        List<Reading> readings = new ArrayList<>(ASKED.size());
        for (Figure figure : ASKED) {
            add(readings, figure, figure.source().apply(server));
        }
        return readings;
    }

    /** What the meters say, on any thread. */
    public static List<Reading> metered(MetricRegistry registry) {
        Map<String, Metric> meters = new TreeMap<>(registry.getMetrics());
        Map<String, Object> values = new HashMap<>(); // aliases share a snapshot, which is then sorted only once
        meters.forEach((name, meter) -> values.put(name, Figure.valueOf(meter)));
        List<Reading> readings = new ArrayList<>(ALIASES.size() + meters.size());
        for (Figure alias : ALIASES) {
            add(readings, alias, values.get(alias.metric()));
        }
        meters.forEach((name, meter) -> {
            Figure known = METERS.get(name);
            if (known != null || !ALIASED.contains(name)) {
                add(readings, known == null ? Figure.unknown(name, meter) : known, values.get(name));
            }
        });
        return readings;
    }

    private static void add(List<Reading> readings, Figure figure, Object value) {
        if (value != null) {
            readings.add(new Reading(figure, value));
        }
    }
}
