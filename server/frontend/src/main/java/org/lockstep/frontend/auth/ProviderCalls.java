package org.lockstep.frontend.auth;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/**
 * Work of plugged-in authentication providers that is under way, each for one client. It is done by threads that may wait. A
 * client for whom it takes more than half of its session's timeout is sent away, as it finds another server in the other half.
 */
final class ProviderCalls {
    private static final ClientLog LOG = ClientLog.of(ProviderCalls.class);
    private static final int WITHOUT_SESSION_MILLIS = 10_000;

    private final FrontendClock clock;
    private final AuthProviders providers;
    private final Executor loop;
    /** The oldest first. */
    private final Set<Call<?>> ongoing = new LinkedHashSet<>();

    private static final class Call<T> {
        private final Connection connection;
        private final Consumer<T> next;
        private final long dueMillis;
        private Future<?> task;

        Call(Connection connection, Consumer<T> next, long dueMillis) {
            this.connection = connection;
            this.next = next;
            this.dueMillis = dueMillis;
        }
    }

    ProviderCalls(FrontendClock clock, AuthProviders providers, Executor loop) {
        this.clock = clock;
        this.providers = providers;
        this.loop = loop;
    }

    /**
     * Has {@code work} done, and gives its result to {@code next}, on the event loop; null when it took too long, and the
     * connection is closed.
     */
    <T> void begin(Connection connection, Supplier<T> work, Consumer<T> next) {
        int patienceMillis = connection.hasSession() ? connection.session().timeoutMillis() / 2 : WITHOUT_SESSION_MILLIS;
        long dueMillis = clock.nowMillis() + patienceMillis;
        Call<T> begun = new Call<>(connection, next, dueMillis);
        ongoing.add(begun);
        clock.requestTick();
        begun.task = providers.submit(() -> {
            T result = work.get();
            loop.execute(() -> end(begun, result));
        });
    }

    private <T> void end(Call<T> ended, T result) {
        if (ongoing.remove(ended)) {
            clock.refresh();
            ended.next.accept(result);
        }
    }

    /** To be called now and then. */
    void tick() {
        if (ongoing.isEmpty()) {
            return;
        }
        clock.requestTick();
        long now = clock.nowMillis();
        for (Call<?> each : List.copyOf(ongoing)) {
            if (now - each.dueMillis >= 0) {
                LOG.warn(each.connection.channel.refused(Refusal.PROVIDER),
                        "Closing {}: an authentication provider did not answer within half of the session timeout; the client must "
                        + "try another server", each.connection.describe());
                each.task.cancel(true);
                each.connection.channel.close();
                end(each, null);
            }
        }
    }

    /** All clients are dropped, and what they had under way is forgotten. */
    void reset() {
        ongoing.forEach(each -> each.task.cancel(true));
        ongoing.clear();
    }
}
