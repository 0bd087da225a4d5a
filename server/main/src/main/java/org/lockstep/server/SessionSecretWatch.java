package org.lockstep.server;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.server.admin.SessionSecretText;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.SessionSecrets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds session secrets that would end sessions. Each server announces the fingerprints of those that it uses, and of
 * those that it would use after a restart. On the main loop.
 */
@NullMarked
final class SessionSecretWatch {
    static final String IN_USE = "sessionSecret";
    static final String AFTER_RESTART = "sessionSecretAfterRestart";
    static final String INVALID = "invalid";

    private static final Logger LOG = LoggerFactory.getLogger(SessionSecretWatch.class);
    private static final Executor READERS =
            Executors.newCachedThreadPool(new DefaultThreadFactory("lockstep-session-secret", true));

    private final ReplicaSettings settings;
    private @Nullable CompletableFuture<String> reading;
    private String afterRestart;
    private List<String> logged = List.of();

    SessionSecretWatch(ServerConfig config, ReplicaSettings settings) {
        this.settings = settings;
        afterRestart = SecretFingerprints.of(config.sessionSecrets()).text();
        settings.announce(IN_USE, afterRestart);
    }

    /** To be called periodically. The files are read on another thread, because their disk may hang. */
    void check(ServerConfig config, List<String> problems) {
        if (!problems.equals(logged)) {
            logged = problems;
            problems.forEach(problem -> LOG.warn(SessionSecretText.warning(problem)));
        }
        if (config.sessionSecrets().secret() == null || reading != null && !reading.isDone()) {
            return;
        }
        CompletableFuture<String> done = reading;
        reading = CompletableFuture.supplyAsync(() -> read(config), READERS);
        if (done != null && !done.join().equals(afterRestart)) {
            afterRestart = done.join();
            settings.announce(AFTER_RESTART, afterRestart);
        }
    }

    private static String read(ServerConfig config) {
        try {
            return SecretFingerprints.of(SessionSecrets.afterRestart(config)).text();
        } catch (ConfigException e) {
            return INVALID;
        }
    }

    /** One clause for each problem among the reachable servers. An older release announces nothing, and is left out. */
    static List<String> problems(List<Integer> serverIds, IntFunction<@Nullable ServerSettings> announced) {
        SortedMap<Integer, SecretFingerprints> inUse = new TreeMap<>();
        Map<Integer, String> afterRestart = new TreeMap<>();
        for (int id : serverIds) {
            ServerSettings settings = announced.apply(id);
            if (settings != null) {
                SecretFingerprints.parse(settings.details().get(IN_USE)).ifPresent(used -> {
                    inUse.put(id, used);
                    afterRestart.put(id, settings.details().getOrDefault(AFTER_RESTART, used.text()));
                });
            }
        }
        List<String> problems = new ArrayList<>();
        inUse.forEach((id, one) -> inUse.forEach((otherId, other) -> {
            if (one.differsFrom(other)) {
                if (id < otherId) {
                    problems.add("servers " + id + " and " + otherId + " use different session secrets");
                }
            } else if (!one.acceptsPasswordsOf(other)) {
                problems.add("server " + id + " refuses the session passwords that server " + otherId + " issues");
            }
        }));
        afterRestart.forEach((id, text) -> restartProblem(id, text, inUse).ifPresent(problems::add));
        return problems;
    }

    private static Optional<String> restartProblem(int id, String text, Map<Integer, SecretFingerprints> inUse) {
        if (text.equals(INVALID)) {
            return Optional.of("a session secret file of server " + id + " is missing or invalid");
        }
        return SecretFingerprints.parse(text)
                .filter(next -> !next.equals(inUse.get(id)))
                .filter(next -> inUse.entrySet().stream()
                        .anyMatch(other -> next.differsFrom(other.getValue())
                                || !next.acceptsPasswordsOf(other.getValue())
                                || other.getKey() != id && !other.getValue().acceptsPasswordsOf(next)))
                .map(next -> "after a restart, the session secret of server " + id + " would not match the one in use");
    }
}
