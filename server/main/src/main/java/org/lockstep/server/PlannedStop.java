package org.lockstep.server;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.Frontend;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.replica.Replica;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.wire.door.DetachedListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The first part of a shutdown: the server leaves the view, and then answers the requests that it has submitted. */
@NullMarked
final class PlannedStop {
    private static final Logger LOG = LoggerFactory.getLogger(PlannedStop.class);
    private static final int DRAIN_MILLIS = 3_000;
    private static final int CATCH_UP_MILLIS = 500;
    /** Both steps have their own timers, but those need an event loop that still runs. */
    private static final int WAIT_MILLIS = 8_000;

    private static final String NO_RESPONSE =
            "Stopping without answering the requests in flight: the main event loop does not respond";

    private PlannedStop() {}

    /** Returns when every client connection is closed, or the time is up. Not to be called on the event loop. */
    static void run(Executor loop, Replica replica, Frontend frontend) {
        CountDownLatch drained = new CountDownLatch(1);
        try {
            loop.execute(() -> replica.shutdown().leave(() -> frontend.drain(DRAIN_MILLIS, drained::countDown)));
            if (!drained.await(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn(NO_RESPONSE);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("The main event loop has already ended", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Applies what other servers have acknowledged so far. If they are stopping too, their last messages arrive. */
    static void catchUp(Executor loop, Replica replica) {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        loop.execute(() -> replica.submitMarker(() -> applied.complete(true)));
        applied.completeOnTimeout(false, CATCH_UP_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    /** As {@link #run}, but gives the listeners, and the connections that can move, to {@code sink}. */
    static void handOver(
            Executor loop,
            Replica replica,
            Frontend frontend,
            Supplier<List<DetachedListener>> detachListeners,
            HandoverSink sink) {
        try {
            CountDownLatch left = new CountDownLatch(1);
            loop.execute(() -> replica.shutdown().leave(left::countDown));
            if (left.await(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                sink.listeners(detachListeners.get());
                passConnections(loop, frontend, sink);
            } else {
                LOG.warn(NO_RESPONSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The sink may block, so it is not called on the event loop. */
    private static void passConnections(Executor loop, Frontend frontend, HandoverSink sink)
            throws InterruptedException {
        BlockingQueue<Optional<KeptConnection>> detached = new LinkedBlockingQueue<>();
        AtomicInteger closedSessions = new AtomicInteger();
        IntConsumer done = closed -> {
            closedSessions.set(closed);
            detached.add(Optional.empty());
        };
        loop.execute(() -> frontend.handOver(DRAIN_MILLIS, kept -> detached.add(Optional.of(kept)), done));
        Optional<KeptConnection> next;
        while ((next = detached.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS)) != null && next.isPresent()) {
            sink.connection(next.get());
        }
        if (next == null) {
            LOG.warn(NO_RESPONSE);
        }
        sink.finished(closedSessions.get());
    }
}
