package org.lockstep.frontend;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.admission.Admission;
import org.lockstep.frontend.auth.Authenticator;
import org.lockstep.frontend.auth.ProviderAuth;
import org.lockstep.frontend.auth.ProviderWrites;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.LargeReplyQueue;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.RequestQueue;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.frontend.connection.Stage.Outcome;
import org.lockstep.frontend.session.ExpiryGuard;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.requests.KeeperExtensions;
import org.lockstep.state.requests.Reply;
import org.lockstep.wire.door.ClientConnection.Pause;

/**
 * Moves each connection's requests through the stages, and answers them in the order of their arrival. That includes
 * pings, because some clients pair replies with requests by their order alone.
 *
 * <pre>
 * read:   authenticate, fetch from the disk, replay events, confirm the session, admit, prepare,
 *         fix what it waits for; then, in its turn: read the state and reply
 * write:  authenticate, admit, submit to the replica;
 *         then, when applied: reply
 * </pre>
 *
 * A stage may say "not yet". The request then stays in its connection's {@link RequestQueue}, and the socket is
 * usually not read until the request has moved on. A request that has left the stages holds nobody up, so many can wait
 * together.
 */
@NullMarked
final class Pipeline {
    /** Costly reads that are answered in one go, before other connections are served. */
    static final int COSTLY_READS_MAX = 4;
    /** Behind a request that {@link Request#keepsReading}, reading goes on until this many are queued. */
    private static final int READ_AHEAD_MAX = 100;

    private final FetchStage fetches;
    private final CountFetches countFetches;
    private final Authenticator authenticator;
    private final ReplayStage replays;
    private final ExpiryGuard expiryGuard;
    private final Admission admission;
    private final LongReads longReads;
    private final LargeReplyQueue largeReplyQueue;
    private final Replies replies;
    private final ReplyStreams streams;
    private final ReadStage reads;
    private final WriteStage writes;
    private final KeeperExtensions keeper;
    private Stage[] readStages = {};
    private Stage[] writeStages = {};
    private @Nullable ProviderAuth providers;
    private @Nullable ProviderWrites providerWrites;

    Pipeline(
            RequestOrder order,
            Authenticator authenticator,
            ExpiryGuard expiryGuard,
            Admission admission,
            Replies replies,
            LargeReplyQueue largeReplyQueue,
            ReplayStage replays,
            Audit audit,
            BackgroundTasks tasks,
            FrontendClock clock,
            long outputBytesMax) {
        this.fetches = new FetchStage(order, tasks);
        this.countFetches = new CountFetches(order);
        this.authenticator = authenticator;
        this.replays = replays;
        this.expiryGuard = expiryGuard;
        this.admission = admission;
        this.replies = replies;
        this.largeReplyQueue = largeReplyQueue;
        this.keeper = order.state().keeperExtensions();
        this.longReads = new LongReads(order.state(), tasks);
        this.streams = new ReplyStreams(tasks, clock, outputBytesMax);
        this.reads = new ReadStage(order, expiryGuard, replies, streams, largeReplyQueue, tasks, clock);
        this.writes = new WriteStage(order, audit, this::answerReads);
        listStages();
    }

    private void listStages() {
        List<Stage> forReads = new ArrayList<>();
        forReads.add(Reconfigurations::holdBack);
        if (providerWrites != null) {
            forReads.add(providerWrites);
        }
        forReads.add(authenticator);
        List<Stage> forWrites = new ArrayList<>(forReads);

        forReads.add(fetches);
        forReads.add(countFetches);
        forReads.add(replays);
        forReads.add(expiryGuard);
        forReads.addAll(admission.readStages());
        forReads.add(longReads);
        forReads.add(reads);
        readStages = forReads.toArray(Stage[]::new);

        forWrites.add(WriteStage::waitForReads);
        forWrites.addAll(admission.writeStages());
        if (providerWrites != null) {
            forWrites.add(providerWrites); // the batch may have begun while the write waited for admission
        }
        forWrites.add(writes);
        writeStages = forWrites.toArray(Stage[]::new);
    }

    /** To be called before the first request. */
    void enableProviders(ProviderAuth providers, ProviderWrites batches) {
        this.providers = providers;
        providerWrites = batches;
        authenticator.enableProviders(providers);
        reads.enableProviders(providers);
        writes.enableProviders(batches);
        listStages();
    }

    /** Only to be called if providers are enabled. */
    ProviderAuth providers() {
        return requireNonNull(providers);
    }

    void enableReconfig(Reconfigurations reconfigurations) {
        writes.enableReconfig(reconfigurations);
    }

    /** Takes a request in. The frame is only valid during the call. */
    void receive(Connection connection, int xid, int opcode, byte[] frame, int offset, int length, long nowNanos) {
        Request request = connection.queue.add(xid, opcode, frame, offset, length, nowNanos);
        if (request.type().isKeeperExtension() && !keeper.isActive()) {
            request.markUnknown();
        }
        fetches.arrived(request);
        advance(connection);
        connection.queue.returnFrame(request);
    }

    /** Answers and dispatches as many of the connection's requests as possible. */
    void advance(Connection connection) {
        RequestQueue queue = connection.queue;
        if (!queue.tryLock()) {
            connection.resumeLater();
            return;
        }
        boolean blocked;
        try {
            do {
                answerInOrder(connection);
            } while (dispatchNext(connection));
            if (connection.isLingering()) {
                dropUndispatched(connection); // others may wait for what these requests hold
            }
            blocked = queue.nextToDispatch() != null && !readsAhead(queue);
        } finally {
            queue.unlock();
        }
        if (blocked) {
            connection.channel.pauseReading(Pause.BLOCKED);
        } else if (connection.channel.isPaused(Pause.BLOCKED)) {
            connection.resumeReading(Pause.BLOCKED);
        }
        connection.channel.deferClose(FetchStage.blocks(queue));
    }

    /** Returns whether a request has left the stages. */
    private boolean dispatchNext(Connection connection) {
        Request request = connection.queue.nextToDispatch();
        if (request == null || request.isSuspended() || !connection.isServed()) {
            return false;
        }
        Stage[] stages = request.isOrdered() ? writeStages : readStages;
        Outcome outcome;
        while ((outcome = stages[request.stage].process(request)) == Outcome.NEXT) {
            request.stage++;
        }
        if (outcome == Outcome.DISPATCHED) {
            connection.queue.markDispatched(request);
        } else if (outcome == Outcome.DONE) {
            drop(request);
        }
        return outcome != Outcome.NOT_YET;
    }

    /** Answers the reads at the front of the queue, up to the first that has to wait. */
    private void answerInOrder(Connection connection) {
        RequestQueue queue = connection.queue;
        int costly = 0;
        while (queue.waitingReads() > 0 && connection.isServed()) {
            Request first = requireNonNull(queue.first());
            // With a later write in flight, the reads cannot be postponed: they would see it.
            if (queue.writesInFlight() == 0) {
                if (connection.isBackedUp()) {
                    return; // the connection is resumed when its output has left
                }
                if (first.isCostlyRead() && ++costly > COSTLY_READS_MAX) {
                    connection.resumeLater();
                    return;
                }
            }
            if (first.isSubmitted() || !reads.tryAnswer(first)) {
                return;
            }
        }
    }

    /** Whether to read more requests although the queue is blocked. */
    private static boolean readsAhead(RequestQueue queue) {
        return FetchStage.readsAhead(queue)
                || requireNonNull(queue.first()).keepsReading && queue.size() <= READ_AHEAD_MAX;
    }

    /** The replica has applied a write. The reads behind it are answered before it applies anything else. */
    void applied(Request write, Reply reply) {
        if (write.connection.isLingering()) {
            replies.appliedWithoutReply(write, reply); // held output would carry the reply along
            return;
        }
        if (write.previous() != null && write.connection.isOpen()) {
            write.connection.channel.closeAfterError(
                    new IllegalStateException("a write has overtaken an earlier request"));
        }
        replies.applied(write, reply);
        answerReads(write.connection);
    }

    /** Answers what can be answered while the replica is applying a slot. Dispatching is left until after the slot. */
    private void answerReads(Connection connection) {
        RequestQueue queue = connection.queue;
        if (queue.waitingReads() > 0 && queue.tryLock()) {
            try {
                int waiting = queue.waitingReads();
                answerInOrder(connection);
                connection.pipelineStats().readsAfterWrite.update(waiting - queue.waitingReads());
                replies.flushAfterDelivery(connection);
            } catch (RuntimeException e) {
                connection.channel.closeAfterError(e); // a failed read concerns only its own client
            } finally {
                queue.unlock();
            }
        }
        if (queue.nextToDispatch() != null) {
            connection.resumeLater();
        }
    }

    long streamedBytes() {
        return reads.streamedBytes();
    }

    void tick() {
        admission.tick();
        streams.tick();
    }

    /** The replica may have freed memory. */
    void roomMade() {
        admission.roomMade();
    }

    /** All clients are dropped. */
    void reset() {
        admission.reset();
    }

    /** Drops the requests that are still in the stages. */
    void dropUndispatched(Connection connection) {
        FetchStage.cancel(connection);
        longReads.cancel(connection);
        for (Request request; (request = connection.queue.nextToDispatch()) != null; ) {
            drop(request);
        }
    }

    private void drop(Request request) {
        admission.release(request);
        request.connection.queue.remove(request);
    }

    /** Forgets the requests of a closed connection. Those that were submitted are still applied. */
    void closed(Connection connection) {
        largeReplyQueue.closed(connection);
        FetchStage.cancel(connection);
        longReads.cancel(connection);
        replays.closed(connection);
        streams.closed(connection);
        admission.closed(connection);
        if (providerWrites != null) {
            providerWrites.closed(connection);
        }
        for (Request request; (request = connection.queue.first()) != null; ) {
            if (request.isSubmitted()) {
                connection.pipelineStats().staleReplies++;
            } else {
                connection.pipelineStats().staleRequests++;
            }
            request.stopWaiting();
            connection.queue.remove(request);
        }
    }
}
