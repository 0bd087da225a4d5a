package org.lockstep.server.admin;

import static org.lockstep.server.admin.Figure.Kind.COUNTER;
import static org.lockstep.server.admin.Figure.Kind.DETAILED_SUMMARY;
import static org.lockstep.server.admin.Figure.Kind.SUMMARY;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.Summary;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.server.admin.Figure.Kind;

/** ZooKeeper's metrics for events that cannot happen here. Stock monitors report an error if they are missing. */
@NullMarked
final class ZeroMetrics {
    private static final SummarySnapshot EMPTY = new Summary().snapshot();
    private static final String NO_CACHE = "there is no response cache";
    private static final String NO_FORWARDING = "no request is forwarded to a leader";
    private static final String NO_POOL = "there is no pool of worker threads";
    private static final String NO_OBSERVER_MASTER = "members feed observers without an ObserverMaster";

    static final List<Figure> ALL = List.of(
            zero("response_packet_cache_hits", COUNTER, NO_CACHE),
            zero("response_packet_cache_misses", COUNTER, NO_CACHE),
            zero("response_packet_get_children_cache_hits", COUNTER, NO_CACHE),
            zero("response_packet_get_children_cache_misses", COUNTER, NO_CACHE),
            zero("concurrent_request_processing_in_commit_processor", SUMMARY, NO_POOL),
            zero("time_waiting_empty_pool_in_commit_processor_read_ms", SUMMARY, NO_POOL),
            zero("om_proposal_process_time_ms", DETAILED_SUMMARY, NO_OBSERVER_MASTER),
            zero("om_commit_process_time_ms", DETAILED_SUMMARY, NO_OBSERVER_MASTER),
            zero("learner_request_processor_queue_size", SUMMARY, NO_FORWARDING),
            zero("skip_learner_request_to_next_processor_count", COUNTER, NO_FORWARDING),
            zero("requests_not_forwarded_to_commit_processor", COUNTER, "there is no commit processor"),
            zero("add_dead_watcher_stall_time", COUNTER, "closing a connection never waits for the watch cleanup"),
            zero("quit_leading_due_to_disloyal_voter", COUNTER, "no leader is elected"),
            zero("unrecoverable_error_count", COUNTER, "such an error ends the process"));

    private ZeroMetrics() {}

    private static Figure zero(String name, Kind kind, String reason) {
        Object value = kind == COUNTER ? Long.valueOf(0) : EMPTY;
        return Figure.asked(name, kind, "", "Always 0: " + reason, server -> value);
    }
}
