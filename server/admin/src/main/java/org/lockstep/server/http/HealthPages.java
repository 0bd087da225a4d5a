package org.lockstep.server.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.EnsembleConfig;

/**
 * For who starts and stops servers. Alive is a process whose main event loop goes round: to restart a server because it has no view
 * would only make it worse. Ready is one whose clients can write, which takes a view that commits, and that the
 * server has caught up with it. With {@code balancer=true}, a server that cannot commit is also ready while no other is better.
 * Stoppable is a ready one that gives the others no reason to keep it running.
 */
final class HealthPages {
    static final String LIVE = "/health/live";
    static final String READY = "/health/ready";
    static final String STOPPABLE = "/health/stoppable";
    /** Longer than any request takes, and than a disk that comes back; peers have long given this server up. */
    static final long STANDS_STILL_MILLIS_MAX = 60_000;

    /** Kubernetes gives a probe one second. */
    private static final long SOLE_VOTER_WAIT_MILLIS = 500;

    private final Facts facts;
    /** The last readiness for a balancer if this is the only voter, otherwise null. */
    private volatile Map<String, Object> ofSoleVoter;
    private CompletableFuture<Map<String, Object>> pending = CompletableFuture.completedFuture(null);
    /** As {@link #pending}, but null once that is overdue. All probes share it, so their waits do not add up. */
    private CompletableFuture<Map<String, Object>> timely = pending;

    HealthPages(Facts facts) {
        this.facts = facts;
    }

    /** The answer, or null when {@code query} is for something else. */
    Answer answer(Query query) {
        return switch (query.path()) {
            case LIVE -> live(facts.standsStillMillis());
            case READY -> ready(isOfBalancer(query) ? forBalancer() : facts.ask(server -> readiness(server, false)));
            case STOPPABLE -> stoppable(facts.ask(HealthPages::stopAdvice));
            default -> null;
        };
    }

    static boolean isOfBalancer(Query query) {
        return "true".equals(query.parameters().get("balancer"));
    }

    /** A sole voter may fsync on its main loop, which then cannot answer while the disk hangs. No other server is better. */
    private synchronized Map<String, Object> forBalancer() {
        if (ofSoleVoter == null) {
            return askForBalancer();
        }
        if (pending.isDone()) {
            pending = CompletableFuture.supplyAsync(this::askForBalancer);
            timely = pending.copy().completeOnTimeout(null, SOLE_VOTER_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        Map<String, Object> current = timely.join();
        return current != null ? current : ofSoleVoter;
    }

    private Map<String, Object> askForBalancer() {
        long startNanos = System.nanoTime();
        Map<String, Object> answer = facts.ask(server -> {
            Map<String, Object> readiness = readiness(server, true);
            EnsembleConfig config = server.config().ensemble();
            ofSoleVoter = config.voterIds().stream().allMatch(id -> id == config.myId()) ? readiness : null;
            return readiness;
        });
        // A stalled loop lets the question time out. A server that is closing or reinitializing declines it at once.
        if (answer == null && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < SOLE_VOTER_WAIT_MILLIS) {
            ofSoleVoter = null;
        }
        return answer;
    }

    private static Answer live(long standsStillMillis) {
        boolean live = standsStillMillis <= STANDS_STILL_MILLIS_MAX;
        return live ? Answer.json(200, Map.of("live", true))
                : Answer.json(503, Map.of("live", false, "standsStillMillis", standsStillMillis));
    }

    /** Null unless the server is ready. */
    private static RestartAdvice stopAdvice(ServerFacts server) {
        if (!server.role().ready()) {
            return null;
        }
        EnsembleConfig config = server.config().ensemble();
        return RestartAdvice.beforeStop(server.ensemble(), config.voterIds().size(), config.minView()).unlessFilesAreMissing(server)
                .withNote(server.pendingList());
    }

    private static Answer stoppable(RestartAdvice advice) {
        if (advice == null) {
            return Answer.json(503, RestartAdvice.NOT_SERVING.toMap());
        }
        return Answer.json(advice.answer() == RestartAdvice.Answer.NO ? 409 : 200, advice.toMap());
    }

    private static Map<String, Object> readiness(ServerFacts server, boolean forBalancer) {
        RoleReport role = server.role();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("ready", role.wantsClients() && (role.ready() || forBalancer));
        data.put("mode", server.shownMode());
        data.putAll(RoleText.fields(role));
        return data;
    }

    /** @param readiness null while the server starts */
    private static Answer ready(Map<String, Object> readiness) {
        Map<String, Object> data = readiness;
        if (data == null) {
            data = new LinkedHashMap<>();
            data.put("ready", false);
            data.put("mode", "starting");
        }
        return Answer.json(data.get("ready").equals(true) ? 200 : 503, data);
    }
}
