package org.lockstep.server;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/** Tells from any thread whether an event loop still goes round. */
final class Pulse {
    private static final long BEAT_MILLIS = 1000;

    private volatile long beatNanos = System.nanoTime();

    Pulse(EventLoop loop) {
        RepeatedTask.start(loop, () -> beatNanos = System.nanoTime(), BEAT_MILLIS);
    }

    /** For how long the loop has been at one and the same task; 0 when it goes round. */
    long standsStillMillis() {
        long sinceMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beatNanos);
        return sinceMillis <= BEAT_MILLIS * 3 / 2 ? 0 : sinceMillis;
    }
}
