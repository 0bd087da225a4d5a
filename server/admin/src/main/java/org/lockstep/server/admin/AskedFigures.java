package org.lockstep.server.admin;

import static org.lockstep.server.admin.Figure.Kind.COUNTER;
import static org.lockstep.server.admin.Figure.Kind.DETAILED_SUMMARY;
import static org.lockstep.server.admin.Figure.Kind.GAUGE;
import static org.lockstep.server.admin.Figure.Kind.WORD;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.metrics.OptionalFacility;
import org.lockstep.state.tables.MigrationStatus.Phase;
import org.lockstep.wire.door.Refusal;

/** The figures that no meter holds: the server is asked for them. Names and order are ZooKeeper's where it has them. */
final class AskedFigures {
    static final List<Figure> ALL = withGenerated(
            word("version", "Server version", server -> Version.full()),
            word("server_state", "`standalone`, `leader` (rank 0), `follower`, `observer` or `read-only`", ServerFacts::mode),
            word("peer_state", "Role, such as `following - broadcast`",
                    ensemble(AskedFigures::peerState)),
            gauge("avg_latency", "ms", "Average request latency since `srst`",
                    server -> server.stats().averageLatencyMillis()),
            gauge("min_latency", "ms", "Minimum request latency since `srst`", server -> server.stats().minLatencyMillis()),
            gauge("max_latency", "ms", "Maximum request latency since `srst`", server -> server.stats().maxLatencyMillis()),
            gauge("packets_received", "packets", "Requests and four-letter words received since `srst`",
                    server -> server.stats().receivedCount()),
            gauge("packets_sent", "packets", "Replies and watch events sent since `srst`",
                    server -> server.stats().sentCount()),
            gauge("num_alive_connections", "connections", "Open client connections", ServerFacts::connectionCount),
            gauge("outstanding_requests", "requests", "Unanswered writes; reads are not counted", ServerFacts::outstandingRequests),
            gauge("znode_count", "znodes", "Znodes; the root counts twice, as in ZooKeeper", ServerFacts::nodeCount),
            gauge("watch_count", "watches", "Watches on this server", ServerFacts::watchCount),
            gauge("ephemerals_count", "znodes", "Ephemeral znodes", ServerFacts::ephemeralCount),
            gauge("approximate_data_size", "bytes", "Total size of znode paths and data", ServerFacts::approximateDataBytes),
            gauge("global_sessions", "sessions", "Sessions in the whole ensemble", ServerFacts::sessionCount),
            gauge("local_sessions", "sessions", "Always 0: every session is global", server -> 0),
            gauge("uptime", "ms", "Time since the server began serving", ServerFacts::uptimeMillis),
            gauge("quorum_size", "servers", "Voters in the ensemble",
                    server -> server.ensemble() == null ? null : server.config().ensemble().voterIds().size()),
            gauge("learners", "servers", "Leader only: followers, observers and servers catching up",
                    leader(status -> status.servingVoters() - 1 + status.learnersNotServing() + status.observers().size())),
            gauge("followers", "servers", "Leader only: other members of the view, and standby voters",
                    leader(status -> status.servingVoters() - 1)),
            gauge("synced_followers", "servers", "Leader only: other members of the view, and standby voters",
                    leader(status -> status.servingVoters() - 1)),
            gauge("synced_observers", "servers", "Leader only: observers in sync",
                    leader(status -> status.observers().size())),
            gauge("synced_non_voting_followers", "servers", "Leader only: [guests](../tasks/change-membership.md)",
                    leader(status -> status.guests().size())),
            gauge("pending_syncs", "servers", "Leader only: servers catching up", leader(EnsembleStatus::learnersNotServing)),
            gauge("observer_master_id", "", "Observer only: id of the server it follows",
                    ensemble(status -> status.role() instanceof Role.Observer ? status.followsId() : null)),
            gauge("lockstep_view_id", "", "Current view id", ensemble(EnsembleStatus::viewId)),
            gauge("lockstep_view_members", "servers", "Members of the current view", ensemble(status -> status.members().size())),
            gauge("lockstep_view_rank", "", "Rank in the view; -1 outside it", ensemble(EnsembleStatus::rank)),
            gauge("lockstep_suspected_members", "servers", "Suspected members", ensemble(status ->
                    status.suspected().size())),
            gauge("lockstep_standby_servers", "servers", "Known [standby voters](failures.md#standby-voters)",
                    ensemble(status -> status.standbys().size())),
            gauge("lockstep_standby", "", "1 while on standby",
                    ensemble(status -> status.standbyReason() == null ? 0 : 1)),
            gauge("lockstep_follows_zookeeper", "", "Live migration only: 0 during the initial copy, then 1",
                    following(follows -> follows.phase() == Phase.FOLLOWING ? 1 : 0)),
            gauge("lockstep_follow_lag_ms", "ms",
                    "Live migration only: lag behind ZooKeeper, which grows if `zkMigrate.sh` stops; alert above 10000",
                    following(follows -> follows.lagMillis() < 0 ? null : follows.lagMillis())),
            gauge("open_file_descriptor_count", "files", "Open file descriptors",
                    unix(UnixOperatingSystemMXBean::getOpenFileDescriptorCount)),
            gauge("max_file_descriptor_count", "files", "File descriptor limit",
                    unix(UnixOperatingSystemMXBean::getMaxFileDescriptorCount)),
            gauge("fsync_policy", "", "0 `durable`, 1 `write-barrier`, 2 `no-sync`",
                    server -> server.settings().inForce().fsyncPolicy().number()),
            gauge("unsafe_fsync_policy", "", "1 unless the policy is `durable`; alert if unintended",
                    server -> server.settings().inForce().fsyncPolicy().isLazy() ? 1 : 0),
            gauge("feature_level", "", "The active [feature level](releases.md#feature-levels)",
                    server -> server.settings().inForce().featureLevel()),
            gauge("settings_differences", "settings", "[Replicated settings](ensemble.md#replicated-settings)"
                    + " that a reachable server configures differently", server -> server.settings().differences().size()),
            gauge("lockstep_server_list_pending", "", "1 while a voter's [server list](../tasks/change-membership.md#edit-the-server-lists) is not in force",
                    server -> server.pendingList().isEmpty() ? 0 : 1),
            gauge("lockstep_unsynced_writes", "writes",
                    "Upper bound on the acknowledged writes that a total power loss would lose",
                    server -> server.exposure().writes()),
            gauge("lockstep_unsynced_age_ms", "ms", "Age of the oldest unsynced write, or 0",
                    server -> server.exposure().ageMillis()),
            gauge("auth_failed_count", "requests", "Failed authentication attempts", server -> server.stats().authFailedCount()),
            gauge("last_client_response_size", "bytes", "Latest reply size, initially -1",
                    server -> server.stats().lastReplyBytes()),
            gauge("min_client_response_size", "bytes", "Smallest reply size", server -> server.stats().minReplyBytes()),
            gauge("max_client_response_size", "bytes", "Largest reply size", server -> server.stats().maxReplyBytes()),
            Figure.asked("readlatency", DETAILED_SUMMARY, "ms", "Latency of reads and `sync`",
                    server -> server.stats().reads()),
            Figure.asked("updatelatency", DETAILED_SUMMARY, "ms",
                    "Latency of requests that take a zxid", server -> server.stats().updates()));

    private AskedFigures() {}

    private static List<Figure> withGenerated(Figure... others) {
        List<Figure> all = new ArrayList<>(List.of(others));
        for (StandbyReason reason : StandbyReason.values()) {
            all.add(gauge("lockstep_standby_" + reason.label(), "", "1 while on standby for the reason in its name",
                    ensemble(status -> status.standbyReason() == reason ? 1 : 0)));
        }
        for (Refusal kind : Refusal.values()) {
            all.add(counter(kind.figure(), kind.unit(), kind.meaning(), server -> server.refusedCount(kind)));
        }
        return List.copyOf(all);
    }

    private static Figure word(String name, String meaning, Function<ServerFacts, Object> source) {
        return Figure.asked(name, WORD, "", meaning, source);
    }

    private static Figure gauge(String name, String unit, String meaning, Function<ServerFacts, Object> source) {
        return Figure.asked(name, GAUGE, unit, meaning, source);
    }

    private static Figure counter(String name, String unit, String meaning, Function<ServerFacts, Object> source) {
        return Figure.asked(name, COUNTER, unit, meaning, source);
    }

    private static Function<ServerFacts, Object> ensemble(Function<EnsembleStatus, Object> source) {
        return server -> server.ensemble() == null ? null : source.apply(server.ensemble());
    }

    private static Function<ServerFacts, Object> following(Function<Following, Object> source) {
        return server -> server.following() == null ? null : source.apply(server.following());
    }

    private static Function<ServerFacts, Object> leader(Function<EnsembleStatus, Object> source) {
        return ensemble(status -> status.rank() == 0 ? source.apply(status) : null);
    }

    private static Function<ServerFacts, Object> unix(ToLongFunction<UnixOperatingSystemMXBean> source) {
        return server -> ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? OptionalFacility.PROCESS_STATISTICS.attempt(() -> source.applyAsLong(unix)).orElse(null) : null;
    }

    /** Who is in a view always broadcasts. */
    private static String peerState(EnsembleStatus status) {
        return switch (status.mode()) {
            case "leader" -> "leading - broadcast";
            case "follower" -> "following - broadcast";
            case "observer" -> "observing - broadcast";
            default -> "looking";
        };
    }
}
