package org.lockstep.server;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.Frontend;
import org.lockstep.replica.Replica;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The first part of a shutdown: the server leaves the view, and then answers the requests that it has submitted. */
@NullMarked
final class PlannedStop {
    private static final Logger LOG = LoggerFactory.getLogger(PlannedStop.class);

    private static final int DRAIN_MILLIS = 3_000;

    /** Both steps have their own timers, but those need an event loop that still runs. */
    private static final int WAIT_MILLIS = 8_000;

    private PlannedStop() {}

    /** Returns when every client connection is closed, or the time is up. Not to be called on the event loop. */
    static void run(Executor loop, Replica replica, Frontend frontend) {
        CountDownLatch drained = new CountDownLatch(1);
        try {
            loop.execute(() -> replica.shutdown().leave(() -> frontend.drain(DRAIN_MILLIS, drained::countDown)));
            if (!drained.await(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("Stopping without answering the requests in flight: the main event loop does not respond");
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("The main event loop has already ended", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
