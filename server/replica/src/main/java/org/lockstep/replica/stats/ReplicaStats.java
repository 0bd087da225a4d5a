package org.lockstep.replica.stats;

import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.Summary;
import org.lockstep.state.BatchReader;

/**
 * Counts the requests that pass through the replicated log. Only the main event loop reads and writes it.
 *
 * <p>The age of a batch is measured from the time that its sender put into it, as ZooKeeper does for proposals. Both
 * servers use the ensemble's time, so a wrong wall clock does not distort it.
 */
@NullMarked
public final class ReplicaStats {
    // Requests that this server has put into the log.
    public long ownSubmitted;
    public long ownSent;
    public long ownApplied;

    // Requests that other servers have put into the log.
    public long othersReceived;
    public long othersApplied;

    /** This server's unapplied requests, each time it sends a batch. */
    public final Summary outstandingAtSend = new Summary();
    /** This server's undelivered batches, each time it sends one. */
    public final Summary batchesInFlight = new Summary();
    /** From sending a batch until it is stable and its turn has come. */
    public final Summary acknowledgeNanos = new Summary();

    public final Summary othersAgeAtAppendMillis = new Summary();
    public final Summary othersAgeAtApplyMillis = new Summary();
    public final Summary ageAtApplyMillis = new Summary();
    public final Summary requestsPerDelivery = new Summary();

    public final Summary replayedRequests = new Summary();
    public final Summary replayNanos = new Summary();

    private int requestsInDelivery;

    /** Another server's batch is about to be appended to the log. */
    public void received(byte[] batch, long nowMillis) {
        othersAgeAtAppendMillis.update(ageMillis(batch, nowMillis));
        othersReceived += BatchReader.countOf(batch);
    }

    /** @param appended whether it has passed {@link #received}, which a batch fed to a follower has not */
    public void applied(byte[] batch, boolean isOwn, boolean appended, long nowMillis) {
        int requests = BatchReader.countOf(batch);
        long ageMillis = ageMillis(batch, nowMillis);
        requestsInDelivery += requests;
        ageAtApplyMillis.update(ageMillis);
        if (!isOwn) {
            othersApplied += requests;
            othersAgeAtApplyMillis.update(ageMillis);
            if (!appended) {
                received(batch, nowMillis);
            }
        }
    }

    public void deliveryEnded() {
        requestsPerDelivery.update(requestsInDelivery);
        requestsInDelivery = 0;
    }

    private static long ageMillis(byte[] batch, long nowMillis) {
        return Math.max(0, nowMillis - BatchReader.timeMillisOf(batch));
    }
}
