package org.lockstep.replica.catchup;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Message;

/**
 * One offer of catch-up data to a joiner, and when it may be repeated. Each offer opens a connection. With TLS and SASL
 * on a slow machine, repeating it by the clock would pile up handshakes until none of them finishes.
 */
@NullMarked
final class Offer {
    /** After the offer come the joiner's answer and the data, each with a handshake of its own. */
    private static final int HANDSHAKES = 4;

    private final Message.TransferRequest request;
    private final long sentAt;
    private long pauseNanos;
    private boolean inFlight = true;

    Offer(Message.TransferRequest request, long nowNanos, long minPauseNanos) {
        this.request = request;
        sentAt = nowNanos;
        pauseNanos = minPauseNanos;
    }

    Message.TransferRequest request() {
        return request;
    }

    void arrived(long nowNanos) {
        inFlight = false;
        pauseNanos = Math.max(pauseNanos, HANDSHAKES * (nowNanos - sentAt));
    }

    void failed() {
        inFlight = false;
    }

    boolean mayBeRepeated(long nowNanos) {
        return !inFlight && nowNanos - sentAt >= pauseNanos;
    }
}
