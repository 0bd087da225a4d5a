package org.lockstep.server.admin;

import static org.lockstep.server.admin.Figure.Kind.COUNTER;
import static org.lockstep.server.admin.Figure.Kind.DETAILED_SUMMARY;
import static org.lockstep.server.admin.Figure.Kind.GAUGE;
import static org.lockstep.server.admin.Figure.Kind.PER_NAMESPACE;
import static org.lockstep.server.admin.Figure.Kind.SUMMARY;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.stats.PipelineStats;
import org.lockstep.metrics.Summary;
import org.lockstep.server.admin.Figure.Kind;
import org.lockstep.wire.EventType;

/** ZooKeeper's metrics for connections, request queues and watches, each mapped to its nearest equivalent here. */
@NullMarked
final class PipelineMetrics {
    private static final String READS_PER_BURST = "Reads answered per burst";
    private static final String READS_AFTER_WRITE = "Queued reads answered right after their connection's write";
    private static final String CONNECTIONS_ANSWERED = "Connections answered per round of applying batches";

    private static final List<Figure> CONNECTIONS = List.of(
            counter("bytes_received_count", "bytes", "Bytes received from clients", stats -> stats.receivedBytes),
            counter("connection_request_count", "connections", "Session handshakes", stats -> stats.handshakes),
            counter(
                    "connection_revalidate_count",
                    "connections",
                    "Attempts to resume a session",
                    stats -> stats.resumeAttempts),
            Figure.asked(
                    "revalidate_count",
                    COUNTER,
                    "connections",
                    "Attempts to resume a session; 0 when standalone",
                    server -> server.config().ensemble().standalone()
                            ? 0
                            : server.stats().pipeline().resumeAttempts),
            Figure.asked(
                    "connection_drop_probability",
                    GAUGE,
                    "",
                    "Probability that the throttle drops a handshake",
                    ServerFacts::connectionDropProbability),
            summary(
                    "connection_token_deficit",
                    "tokens",
                    "Throttle tokens missing at each admitted handshake",
                    stats -> stats.tokenDeficit),
            Figure.asked(
                    "outstanding_tls_handshake",
                    GAUGE,
                    "connections",
                    "Unfinished client TLS handshakes",
                    server -> server.tlsHandshakes().outstanding()),
            Figure.asked(
                    "tls_handshake_exceeded",
                    COUNTER,
                    "connections",
                    "Closed: their address had `maxClientCnxns` unfinished TLS handshakes",
                    server -> server.tlsHandshakes().rejected()),
            counter(
                    "ensemble_auth_success",
                    "requests",
                    "Clients that named this ensemble (`ensembleAuthName`)",
                    stats -> stats.ensembleAuthSuccesses),
            counter(
                    "ensemble_auth_fail",
                    "requests",
                    "Clients that named another ensemble",
                    stats -> stats.ensembleAuthFailures),
            counter(
                    "ensemble_auth_skip",
                    "requests",
                    "Ensemble checks where either side had no name",
                    stats -> stats.ensembleAuthSkips),
            Figure.asked(
                    "stale_sessions_expired",
                    COUNTER,
                    "sessions",
                    "Sessions expired by this server",
                    ServerFacts::expiredSessionCount));

    private static final List<Figure> REQUESTS = List.of(
            counter(
                    "stale_requests",
                    "requests",
                    "Requests dropped because their connection closed",
                    stats -> stats.staleRequests),
            counter(
                    "stale_replies",
                    "requests",
                    "Submitted writes whose connection closed before the reply",
                    stats -> stats.staleReplies),
            counter(
                    "request_throttle_wait_count",
                    "requests",
                    "Writes delayed by `request_throttle_max_requests`",
                    stats -> stats.throttledRequests),
            summary("read_commit_proc_req_queued", "requests", READS_PER_BURST, stats -> stats.readsPerBurst),
            summary("read_commit_proc_issued", "requests", READS_PER_BURST, stats -> stats.readsPerBurst),
            Figure.asked(
                    "read_commitproc_time_ms",
                    DETAILED_SUMMARY,
                    "ms",
                    "Latency of reads and `sync`",
                    server -> server.stats().reads()),
            Figure.askedNanos(
                    "read_final_proc_time_ms",
                    DETAILED_SUMMARY,
                    "Duration of a read-only burst",
                    server -> server.stats().pipeline().readBurstNanos.snapshot()),
            metric(
                    "close_session_prep_time",
                    DETAILED_SUMMARY,
                    "ms",
                    "Latency of `closeSession`",
                    stats -> stats.closeSessionMillis.snapshot()),
            summary(
                    "requests_in_session_queue",
                    "requests",
                    "A connection's unanswered requests after a burst, if any",
                    stats -> stats.queuedRequests),
            summary(
                    "netty_queued_buffer_capacity",
                    "bytes",
                    "Size of a connection's unanswered requests after a burst",
                    stats -> stats.queuedBytes),
            summary(
                    "reads_after_write_in_session_queue",
                    "requests",
                    READS_AFTER_WRITE,
                    stats -> stats.readsAfterWrite),
            summary("reads_issued_from_session_queue", "requests", READS_AFTER_WRITE, stats -> stats.readsAfterWrite),
            summary(
                    "pending_session_queue_size",
                    "connections",
                    CONNECTIONS_ANSWERED,
                    stats -> stats.connectionsPerDelivery),
            summary(
                    "session_queues_drained",
                    "connections",
                    CONNECTIONS_ANSWERED,
                    stats -> stats.connectionsPerDelivery),
            Figure.asked(
                    "read_per_namespace",
                    PER_NAMESPACE,
                    "bytes",
                    "Size of successful read replies",
                    server -> NamespaceTotals.of(server.stats().pipeline().readBytes)),
            Figure.asked(
                    "write_per_namespace",
                    PER_NAMESPACE,
                    "bytes",
                    "Size of local writes",
                    server -> NamespaceTotals.of(server.stats().pipeline().writtenBytes)));

    private static final List<Figure> WATCHES = List.of(
            watchers("node_created_watch_count", "creation", EventType.NODE_CREATED),
            watchers("node_deleted_watch_count", "deletion", EventType.NODE_DELETED),
            watchers("node_changed_watch_count", "change of data", EventType.NODE_DATA_CHANGED),
            watchers("node_children_watch_count", "change of children", EventType.NODE_CHILDREN_CHANGED),
            counter(
                    "dead_watchers_queued",
                    "connections",
                    "Closed connections whose many watches need a background cleanup",
                    stats -> stats.watches.cleanupsQueued()),
            counter(
                    "dead_watchers_cleared",
                    "connections",
                    "Background watch cleanups finished",
                    stats -> stats.watches.cleanupsFinished()),
            Figure.askedNanos(
                    "dead_watchers_cleaner_latency",
                    DETAILED_SUMMARY,
                    "Duration of a background watch cleanup",
                    server -> server.stats().pipeline().watches.cleanupNanos()));

    static final List<Figure> ALL =
            Stream.of(CONNECTIONS, REQUESTS, WATCHES).flatMap(List::stream).toList();

    private PipelineMetrics() {}

    private static Figure metric(
            String name, Kind kind, String unit, String meaning, Function<PipelineStats, Object> source) {
        return Figure.asked(
                name, kind, unit, meaning, server -> source.apply(server.stats().pipeline()));
    }

    private static Figure counter(String name, String unit, String meaning, Function<PipelineStats, Object> source) {
        return metric(name, COUNTER, unit, meaning, source);
    }

    private static Figure summary(String name, String unit, String meaning, Function<PipelineStats, Summary> source) {
        return metric(name, SUMMARY, unit, meaning, source.andThen(Summary::snapshot));
    }

    private static Figure watchers(String name, String change, int eventType) {
        return metric(
                name,
                SUMMARY,
                "watches",
                "Watches triggered per " + change,
                stats -> stats.watches.watchersPerChange(eventType));
    }
}
