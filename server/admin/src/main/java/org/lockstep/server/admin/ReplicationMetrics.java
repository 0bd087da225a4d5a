package org.lockstep.server.admin;

import static org.lockstep.server.admin.Figure.Kind.COUNTER;
import static org.lockstep.server.admin.Figure.Kind.DETAILED_SUMMARY;
import static org.lockstep.server.admin.Figure.Kind.GAUGE;
import static org.lockstep.server.admin.Figure.Kind.SUMMARY;

import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.Summary;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.replica.stats.ReplicaStats;
import org.lockstep.server.admin.Figure.Kind;

/**
 * ZooKeeper's metrics for its write path and for Zab, each mapped to its nearest equivalent here. Every server proposes
 * its own clients' writes, so what ZooKeeper counts on the leader is the sum over all servers.
 */
@NullMarked
final class ReplicationMetrics {
    private static final String SUBMITTED = "Local requests queued for the log";
    private static final String ACKNOWLEDGED = "Time from sending a batch until it is applied; not split by peer";
    private static final String AGE = "Age of any batch when applied";
    private static final String PER_ROUND = "Requests per round of applying batches";
    private static final String APPLY = "Duration of one round of applying batches";
    private static final String PER_APPEND = "Batches per log append";

    /** Read on the main event loop. */
    static final List<Figure> ASKED = List.of(
            counter("prep_processor_request_queued", SUBMITTED, stats -> stats.ownSubmitted),
            counter("outstanding_changes_queued", SUBMITTED, stats -> stats.ownSubmitted),
            Figure.asked(
                    "outstanding_changes_removed",
                    COUNTER,
                    "requests",
                    "Local requests applied or abandoned",
                    server -> server.replicaStats().ownSubmitted - server.outstandingRequests()),
            counter("proposal_count", "Local requests sent to the log", stats -> stats.ownSent),
            counter("commit_count", "Local requests applied", stats -> stats.ownApplied),
            counter("learner_proposal_received_count", "Remote requests received", stats -> stats.othersReceived),
            counter("learner_commit_received_count", "Remote requests applied", stats -> stats.othersApplied),
            counter(
                    "sync_processor_request_queued",
                    "All requests sent or received",
                    stats -> stats.ownSent + stats.othersReceived),
            counter("request_commit_queued", "All requests applied", stats -> stats.ownApplied + stats.othersApplied),
            proposalSize("last", "Latest", SummarySnapshot::last),
            proposalSize("min", "Smallest", SummarySnapshot::lowest),
            proposalSize("max", "Largest", SummarySnapshot::highest),
            sizes(
                    "write_commit_proc_req_queued",
                    "requests",
                    "Unapplied local requests when a batch is sent",
                    stats -> stats.outstandingAtSend),
            sizes(
                    "learner_handler_qp_size",
                    "batches",
                    "Local batches in flight when one is sent; not split by peer",
                    stats -> stats.batchesInFlight),
            sizes("commit_commit_proc_req_queued", "requests", PER_ROUND, stats -> stats.requestsPerDelivery),
            sizes("write_commit_proc_issued", "requests", PER_ROUND, stats -> stats.requestsPerDelivery),
            nanos("quorum_ack_latency", DETAILED_SUMMARY, ACKNOWLEDGED, stats -> stats.acknowledgeNanos),
            nanos("ack_latency", DETAILED_SUMMARY, ACKNOWLEDGED, stats -> stats.acknowledgeNanos),
            millis("proposal_latency", "Age of a remote batch on arrival", stats -> stats.othersAgeAtAppendMillis),
            millis(
                    "server_write_committed_time_ms",
                    "Age of a remote batch when applied",
                    stats -> stats.othersAgeAtApplyMillis),
            millis("propagation_latency", AGE, stats -> stats.ageAtApplyMillis),
            millis("commit_propagation_latency", AGE, stats -> stats.ageAtApplyMillis),
            sizes(
                    "startup_txns_loaded",
                    "requests",
                    "Requests replayed at startup or on rejoining",
                    stats -> stats.replayedRequests),
            nanos("startup_txns_load_time", SUMMARY, "Duration of a log replay", stats -> stats.replayNanos));

    /** Other names for meters, which any thread may read. */
    static final List<Figure> ALIASES = List.of(
            Figure.alias("prep_process_time", SUMMARY, "write.decode", "Time to read and validate a burst of writes"),
            Figure.alias("prep_processor_queue_size", SUMMARY, "requests", "write.batch_size", "Requests per batch"),
            Figure.alias("sync_process_time", SUMMARY, "log.secure", "Duration of one log append, excluding fsync"),
            Figure.alias(
                    "sync_processor_queue_time_ms",
                    DETAILED_SUMMARY,
                    "write.queue",
                    "Time a batch waits to be appended"),
            Figure.alias("sync_processor_queue_flush_time_ms", DETAILED_SUMMARY, "log.flush", "Duration of log fsyncs"),
            Figure.alias("sync_processor_queue_size", SUMMARY, "batches", "log.commit.slots", PER_APPEND),
            Figure.alias("sync_processor_batch_size", SUMMARY, "batches", "log.commit.slots", PER_APPEND),
            Figure.alias(
                    "proposal_ack_creation_latency",
                    DETAILED_SUMMARY,
                    "write.secure",
                    "Time from sending a batch until this server's log has it"),
            Figure.alias(
                    "local_write_committed_time_ms",
                    DETAILED_SUMMARY,
                    "write.stable",
                    "Time a batch in this server's log waits to be applied"),
            Figure.alias("commit_process_time", SUMMARY, "write.apply", APPLY),
            Figure.alias("write_batch_time_in_commit_processor", SUMMARY, "write.apply", APPLY),
            Figure.alias("write_final_proc_time_ms", DETAILED_SUMMARY, "write.apply", APPLY),
            Figure.alias("dbinittime", SUMMARY, "storage.open", "Time to open the log and the state"),
            Figure.alias("startup_snap_load_time", SUMMARY, "state.open", "Time to open the state"),
            Figure.alias(
                    "looking_count",
                    COUNTER,
                    "",
                    "view.looking",
                    "Periods without a view or majority, including startup; 0 when standalone"),
            Figure.alias("follower_sync_time", SUMMARY, "view.sync", "Time from losing the view until serving again"),
            Figure.alias("leader_uptime", GAUGE, "ms", "view.leader.uptime", "Leader only: time at rank 0"),
            Figure.alias("diff_count", COUNTER, "transfers", "catchup.log", "Catch-ups begun from this server's log"),
            Figure.alias("snap_count", COUNTER, "transfers", "catchup.state", "State transfers sent"),
            Figure.alias(
                    "digest_mismatches_count",
                    COUNTER,
                    "digests",
                    "state.digest_mismatches",
                    "State digests that differed from another server's"));

    private ReplicationMetrics() {}

    private static Figure counter(String name, String meaning, Function<ReplicaStats, Object> source) {
        return Figure.asked(name, COUNTER, "requests", meaning, source.compose(ServerFacts::replicaStats));
    }

    private static Figure sizes(String name, String unit, String meaning, Function<ReplicaStats, Summary> source) {
        return Figure.asked(name, SUMMARY, unit, meaning, snapshotOf(source));
    }

    private static Figure millis(String name, String meaning, Function<ReplicaStats, Summary> source) {
        return Figure.asked(name, DETAILED_SUMMARY, "ms", meaning, snapshotOf(source));
    }

    private static Figure nanos(String name, Kind kind, String meaning, Function<ReplicaStats, Summary> source) {
        return Figure.askedNanos(name, kind, meaning, snapshotOf(source));
    }

    private static Function<ServerFacts, Object> snapshotOf(Function<ReplicaStats, Summary> source) {
        return server -> source.apply(server.replicaStats()).snapshot();
    }

    private static Figure proposalSize(String prefix, String which, ToLongFunction<SummarySnapshot> part) {
        String meaning = which + " local batch size, initially -1";
        return Figure.asked(prefix + "_proposal_size", GAUGE, "bytes", meaning, server -> {
            Object batches = Figure.valueOf(server.metrics().getMetrics().get("write.batch_bytes"));
            return batches instanceof SummarySnapshot sizes && sizes.count() > 0 ? part.applyAsLong(sizes) : -1L;
        });
    }
}
