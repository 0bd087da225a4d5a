package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.session.Renewals.Attach;
import org.lockstep.replica.view.FreshReads;

/**
 * Lets a member confirm its own clients' sessions to another server, so that a dead third one holds up nobody. The
 * proof is that for a ping: no other server times these sessions before a view without this member is decided, and its
 * lease shows that none was.
 */
@NullMarked
final class OwnerRenewals {
    private static final long PATIENCE_NANOS = SECONDS.toNanos(1);
    private static final int MAX_WAITING = 64;

    private record Question(long arrivedNanos, List<Attach> attaches, Consumer<List<Attach>> confirmed) {}

    private final GuardedSessions guarded;
    private final FreshReads reads;
    private final SessionTicks ticks;
    private final FrontendClock clock;
    /** They wait for a lease; oldest first. */
    private final Deque<Question> waiting = new ArrayDeque<>();

    OwnerRenewals(GuardedSessions guarded, FreshReads reads, SessionTicks ticks, FrontendClock clock) {
        this.guarded = guarded;
        this.reads = reads;
        this.ticks = ticks;
        this.clock = clock;
    }

    /** Of sessions that have just been renewed here, passes on those that no other server can expire, if any. */
    void confirm(List<Attach> renewed, Consumer<List<Attach>> confirmed) {
        List<Attach> own = timedOnlyHere(renewed);
        if (!own.isEmpty() && waiting.size() < MAX_WAITING) {
            waiting.add(new Question(clock.exactNanos(), own, confirmed));
            tick();
        }
    }

    void tick() {
        waiting.removeIf(question -> clock.exactNanos() - question.arrivedNanos() > PATIENCE_NANOS);
        while (!waiting.isEmpty() && wasMemberAt(waiting.element().arrivedNanos())) {
            Question question = waiting.remove();
            List<Attach> own = timedOnlyHere(question.attaches());
            if (!own.isEmpty()) {
                question.confirmed().accept(own);
            }
        }
        if (!waiting.isEmpty()) {
            ticks.request();
        }
    }

    /** Asks for a lease if there is none. A short one may have come and gone since the last tick. */
    private boolean wasMemberAt(long nanos) {
        return reads.isCertainlyMember() || clock.exactNanos() - reads.uncertainNanos() >= nanos;
    }

    private List<Attach> timedOnlyHere(List<Attach> attaches) {
        return attaches.stream().filter(this::isTimedOnlyHere).toList();
    }

    /** Another server may have applied an attach that this one has only stored, and then has a timer of its own. */
    private boolean isTimedOnlyHere(Attach attach) {
        LocalSession session = guarded.get(attach.sessionId());
        return session != null
                && session.attach == attach.counter()
                && session.wasTimedOnlyHere
                && session.canExpire()
                && !reads.mayMove(session.id)
                && !reads.mayEnd(session.id);
    }
}
