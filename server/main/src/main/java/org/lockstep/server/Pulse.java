package org.lockstep.server;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/** Tells from any thread whether an event loop still goes round. */
final class Pulse {
    private static final long BEAT_MILLIS = 500;

    private volatile long beatNanos = System.nanoTime();

    Pulse(EventLoop loop) {
        loop.scheduleWithFixedDelay(() -> beatNanos = System.nanoTime(), BEAT_MILLIS, BEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** For how long the loop has been at one and the same task; 0 when it goes round. */
    long standsStillMillis() {
        long sinceMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beatNanos);
        return sinceMillis <= 2 * BEAT_MILLIS ? 0 : sinceMillis;
    }
}
