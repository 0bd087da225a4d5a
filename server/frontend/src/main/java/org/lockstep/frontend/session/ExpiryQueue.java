package org.lockstep.frontend.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the sessions whose time has run out. Expiry is rounded up to whole ticks as in ZooKeeper, so it lies in (timeout, timeout +
 * tick].
 *
 * <p>Touching a session only sets a field; a session is moved to its true bucket when the bucket it lies in comes up. So a busy
 * session costs one move per timeout, however many requests it sends.
 */
final class ExpiryQueue {
    private final long tickMillis;
    private final TreeMap<Long, List<LocalSession>> buckets = new TreeMap<>();
    /** Were due, and wait for a marker. */
    private final Set<LocalSession> suspects = new HashSet<>();
    private long disturbances;
    private long disturbancesBeforeTick;

    /** The sessions that wait for one marker. */
    record Suspects(List<LocalSession> sessions, long disturbancesBefore) {}

    ExpiryQueue(long tickMillis) {
        this.tickMillis = tickMillis;
    }

    long tickMillis() {
        return tickMillis;
    }

    void add(LocalSession session) {
        session.scheduled = true;
        buckets.computeIfAbsent(dueMillis(session), key -> new ArrayList<>()).add(session);
    }

    /** The end of the tick in which the session's timeout runs out. */
    long dueMillis(LocalSession session) {
        return session.dueMillis(tickMillis);
    }

    /** When the next bucket comes up; {@code Long.MAX_VALUE} for never. */
    long nextMillis() {
        return buckets.isEmpty() ? Long.MAX_VALUE : buckets.firstKey();
    }

    void clear() {
        buckets.clear();
        suspects.clear();
    }

    /** Sorts all sessions in anew, because some have become due earlier. */
    void refill(Collection<LocalSession> sessions) {
        buckets.clear();
        sessions.stream().filter(session -> !suspects.contains(session)).forEach(this::add);
    }

    /** Makes suspects of the sessions that are due, up to {@code totalMax} in all, and returns the new ones. */
    Suspects suspectDue(long nowMillis, int totalMax) {
        List<LocalSession> due = new ArrayList<>();
        advance(nowMillis, totalMax - suspects.size(), due::add);
        return new Suspects(due.stream().filter(suspects::add).toList(), disturbancesBeforeTick);
    }

    boolean hasSuspects() {
        return !suspects.isEmpty();
    }

    boolean hasSuspectDueBy(long millis) {
        return suspects.stream().anyMatch(session -> dueMillis(session) <= millis);
    }

    /** Returns those that still wait. None does if this server has left a view meanwhile. */
    List<LocalSession> take(Suspects found) {
        return found.sessions().stream().filter(suspects::remove).toList();
    }

    /** A view has begun, or this process was paused, so handshakes may be waiting here or at other servers. */
    void disturb() {
        disturbances++;
    }

    /** Whether that has happened since the tick that found the suspects began. */
    boolean wasDisturbed(Suspects found) {
        return disturbances > found.disturbancesBefore();
    }

    /** To be called when a tick begins. */
    void forgetDisturbance() {
        disturbancesBeforeTick = disturbances;
    }

    /**
     * Takes out sessions that have not been heard of in time and hands them to {@code expired}, at most {@code countMax}; those
     * that have been heard of are looked at again later.
     */
    void advance(long nowMillis, int countMax, Consumer<LocalSession> expired) {
        for (int count = 0; count < countMax && hasDueBy(nowMillis); count++) {
            List<LocalSession> bucket = buckets.firstEntry().getValue();
            expired.accept(bucket.remove(bucket.size() - 1));
        }
    }

    /** Whether a session expires by then unless it is heard from. If so, it is the last of the first bucket. */
    boolean hasDueBy(long millis) {
        while (nextMillis() <= millis) {
            List<LocalSession> bucket = buckets.firstEntry().getValue();
            while (!bucket.isEmpty()) {
                LocalSession session = bucket.get(bucket.size() - 1);
                if (session.canExpire() && dueMillis(session) <= millis) {
                    return true;
                }
                bucket.remove(bucket.size() - 1);
                if (session.canExpire()) {
                    add(session);
                } else {
                    session.scheduled = false;
                }
            }
            buckets.pollFirstEntry();
        }
        return false;
    }
}
