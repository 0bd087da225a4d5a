package org.lockstep.frontend.session;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line if something happens to several sessions within a few seconds. A session that it keeps happening to,
 * such as that of a client in a loop of reconnections, counts once.
 */
@NullMarked
final class Wave {
    private static final Logger LOG = LoggerFactory.getLogger(Wave.class);
    private static final int CLIENTS_MIN = 5;
    private static final long WINDOW_MILLIS = 5_000;

    private final EventTag tag;
    private final String format;
    private Set<Long> sessionIds = new HashSet<>();
    private Set<Long> previousIds = Set.of();
    private int count;
    private long firstMillis;
    private long lastMillis;

    /** @param format takes the number of clients, and the milliseconds between the first and the last */
    Wave(EventTag tag, String format) {
        this.tag = tag;
        this.format = format;
    }

    void add(long sessionId, long nowMillis) {
        tick(nowMillis);
        if (sessionIds.isEmpty()) {
            firstMillis = nowMillis;
            previousIds = nowMillis - lastMillis < WINDOW_MILLIS ? previousIds : Set.of();
        }
        lastMillis = nowMillis;
        if (sessionIds.add(sessionId) && !previousIds.contains(sessionId)) {
            count++;
        }
    }

    void tick(long nowMillis) {
        if (!sessionIds.isEmpty() && nowMillis - firstMillis >= WINDOW_MILLIS) {
            if (count >= CLIENTS_MIN) {
                Events.info(LOG, tag, format, count, Math.max(1, lastMillis - firstMillis));
            }
            previousIds = sessionIds;
            sessionIds = new HashSet<>();
            count = 0;
        }
    }
}
