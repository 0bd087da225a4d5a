package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one line if something happens to several clients within a few seconds. */
@NullMarked
final class Wave {
    private static final Logger LOG = LoggerFactory.getLogger(Wave.class);
    private static final int CLIENTS_MIN = 5;
    private static final long WINDOW_MILLIS = 5_000;

    private final EventTag tag;
    private final String format;
    private int count;
    private long firstMillis;
    private long lastMillis;

    /** @param format takes the number of clients, and the milliseconds between the first and the last */
    Wave(EventTag tag, String format) {
        this.tag = tag;
        this.format = format;
    }

    void add(long nowMillis) {
        tick(nowMillis);
        firstMillis = count++ == 0 ? nowMillis : firstMillis;
        lastMillis = nowMillis;
    }

    void tick(long nowMillis) {
        if (count > 0 && nowMillis - firstMillis >= WINDOW_MILLIS) {
            if (count >= CLIENTS_MIN) {
                Events.info(LOG, tag, format, count, Math.max(1, lastMillis - firstMillis));
            }
            count = 0;
        }
    }
}
