package org.lockstep.frontend.stats;

import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.Summary;

/**
 * What has passed through the request pipeline since the server started. {@code srst} resets nothing here. Only the
 * main event loop reads and writes it, so an update is a few plain stores.
 */
@NullMarked
public final class PipelineStats {
    /** Includes length prefixes and headers. */
    public long receivedBytes;

    public long handshakes;
    /** How often a connection has got its session. */
    public long sessionsBound;
    /** Handshakes that named an existing session. */
    public long resumeAttempts;
    /** Tokens missing from the connection throttle's bucket, at each admitted handshake. */
    public final Summary tokenDeficit = new Summary();

    public long throttledRequests;
    /** Requests that were dropped because their connection closed. */
    public long staleRequests;
    /** Submitted writes whose connection closed before the reply. */
    public long staleReplies;

    public long ensembleAuthSuccesses;
    public long ensembleAuthFailures;
    public long ensembleAuthSkips;

    /** A burst is what one connection is served in one go. */
    public final Summary readsPerBurst = new Summary();

    public final Summary readBurstNanos = new Summary();
    public final Summary queuedRequests = new Summary();
    public final Summary queuedBytes = new Summary();
    public final Summary readsAfterWrite = new Summary();
    public final Summary connectionsPerDelivery = new Summary();
    public final Summary closeSessionMillis = new Summary();

    public final OperationCounts operations = new OperationCounts();
    public final WatchStats watches = new WatchStats();
    public final NamespaceBytes readBytes = new NamespaceBytes();
    public final NamespaceBytes writtenBytes = new NamespaceBytes();

    private int readsInBurst;

    public void readAnswered() {
        readsInBurst++;
    }

    /** A burst has ended, leaving so many requests in its connection's queue. */
    public void burstEnded(int requestsLeft, long bytesLeft) {
        if (readsInBurst > 0) {
            readsPerBurst.update(readsInBurst);
            readsInBurst = 0;
        }
        if (requestsLeft > 0) {
            queuedRequests.update(requestsLeft);
            queuedBytes.update(bytesLeft);
        }
    }
}
