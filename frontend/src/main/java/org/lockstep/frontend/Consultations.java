package org.lockstep.frontend;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lockstep.frontend.auth.AuthProviders;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/**
 * Work of plugged-in authentication providers that is under way, each for one client. It is done by threads that may wait. A
 * client for whom it takes more than half of its session's timeout is sent away, as it finds another server in the other half.
 */
final class Consultations {
    private static final ClientLog LOG = ClientLog.of(Consultations.class);
    private static final int WITHOUT_SESSION_MILLIS = 10_000;

    private final Frontend desk;
    private final AuthProviders providers;
    private final Executor loop;
    /** The oldest first. */
    private final Set<Consultation<?>> ongoing = new LinkedHashSet<>();

    private static final class Consultation<T> {
        private final DeskConnection connection;
        private final Consumer<T> next;
        private final long dueMillis;
        private Future<?> task;

        Consultation(DeskConnection connection, Consumer<T> next, long dueMillis) {
            this.connection = connection;
            this.next = next;
            this.dueMillis = dueMillis;
        }
    }

    Consultations(Frontend desk, AuthProviders providers, Executor loop) {
        this.desk = desk;
        this.providers = providers;
        this.loop = loop;
    }

    /**
     * Has {@code work} done, and gives its result to {@code next}, on the event loop; null when it took too long, and the
     * connection is closed.
     */
    <T> void begin(DeskConnection connection, Supplier<T> work, Consumer<T> next) {
        int patienceMillis = connection.session == null ? WITHOUT_SESSION_MILLIS : connection.session.timeoutMillis / 2;
        long dueMillis = desk.clock().nowMillis() + patienceMillis;
        Consultation<T> begun = new Consultation<>(connection, next, dueMillis);
        ongoing.add(begun);
        begun.task = providers.submit(() -> {
            T result = work.get();
            loop.execute(() -> end(begun, result));
        });
    }

    private <T> void end(Consultation<T> ended, T result) {
        if (ongoing.remove(ended)) {
            desk.clock().refresh();
            ended.next.accept(result);
        }
    }

    /** To be called now and then. */
    void look() {
        if (ongoing.isEmpty()) {
            return;
        }
        long now = desk.clock().nowMillis();
        for (Consultation<?> each : List.copyOf(ongoing)) {
            if (now - each.dueMillis >= 0) {
                LOG.warn(each.connection.channel.refused(Refusal.PROVIDER),
                        "Closing {}: an authentication provider did not answer within half of the session timeout; the client must "
                        + "try another server", each.connection.channel.remoteAddress());
                each.task.cancel(true);
                each.connection.channel.close();
                end(each, null);
            }
        }
    }

    /** All clients are dropped, and what they had under way is forgotten. */
    void drop() {
        ongoing.forEach(each -> each.task.cancel(true));
        ongoing.clear();
    }
}
