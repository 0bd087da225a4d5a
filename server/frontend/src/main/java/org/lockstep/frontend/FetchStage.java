package org.lockstep.frontend;

import io.netty.channel.Channel;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.RequestQueue;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.replica.fetch.FetchQueue;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.FetchPlan;

/**
 * Holds a read back while other threads bring its znodes into memory. Its fetches start when it arrives, and the socket
 * is read on meanwhile, so those of one connection overlap.
 *
 * <p>A write waits here only behind a read. Its own znodes are fetched for its slot, on every server.
 */
@NullMarked
final class FetchStage implements Stage {
    /** Enough to keep a cloud volume busy. More would only make other clients and the log queue for it. */
    private static final int FETCHES_PER_CONNECTION = 8;

    private static final int QUEUED_REQUESTS_MAX = 128;
    private static final int STEPS_PER_TURN = 256;

    private final RequestOrder order;
    private final StateMachine state;
    private final Executor nextTurn;
    private final FetchPlan quickPlan;
    private final Consumer<Runnable> noteMiss = fetch -> missed = true;
    private boolean missed;

    FetchStage(RequestOrder order, BackgroundTasks tasks) {
        this.order = order;
        this.state = order.state();
        this.nextTurn = task -> tasks.add(turn -> {
            task.run();
            return true;
        });
        this.quickPlan = state.newFetchPlan();
    }

    /** Starts the fetches of a request that has just arrived, if it needs any. */
    void arrived(Request request) {
        if (!mayReadZnodes(request) || !state.mayNeedFetches()) {
            return;
        }
        if (missesAtOnce(request) || !quickPlan.isDone()) {
            fetch(request);
            request.hasFetchPlan = true;
        }
        request.mayBeEvicted = blocks(request.connection.queue);
    }

    private void fetch(Request request) {
        Connection connection = request.connection;
        if (connection.fetches == null) {
            connection.fetches =
                    new FetchQueue(readersFor(connection), FETCHES_PER_CONNECTION, STEPS_PER_TURN, nextTurn);
        }
        request.awaitsFetch = true;
        FetchPlan plan = state.newFetchPlan().ofRead(request.opcode(), request.body(), 0, request.length());
        connection.fetches.add(plan, () -> fetched(request));
    }

    /** Clients that give up and come back must not fill the threads' queue with fetches that nobody waits for. */
    private FetchQueue.Readers readersFor(Connection connection) {
        Channel socket = connection.channel.channel();
        return (fetch, done) -> order.fetch(
                () -> {
                    if (socket.isOpen()) {
                        fetch.run();
                    }
                },
                done);
    }

    private static boolean mayReadZnodes(Request request) {
        return request.type().readsNodes() || ReplayStage.isSetWatches(request);
    }

    /** Most reads take one step, and need neither a plan of their own nor a copy of their body. */
    private boolean missesAtOnce(Request read) {
        missed = false;
        quickPlan
                .ofRead(read.opcode(), read.buffer(), read.offset(), read.length())
                .step(noteMiss);
        return missed;
    }

    private static void fetched(Request read) {
        read.awaitsFetch = false;
        if (read.connection.queue.nextToDispatch() == read) {
            read.connection.resumeLater();
        }
    }

    @Override
    public Outcome process(Request read) {
        if (read.mayBeEvicted && !read.awaitsFetch) {
            read.mayBeEvicted = false; // only once, so that the read ends however short memory is
            if (missesAtOnce(read)) {
                fetch(read);
            }
        }
        return read.awaitsFetch ? Outcome.NOT_YET : Outcome.NEXT;
    }

    /** Whether the queue is blocked by a fetch. */
    static boolean blocks(RequestQueue queue) {
        Request next = queue.nextToDispatch();
        return next != null && next.awaitsFetch;
    }

    /** Whether to read more requests although the queue is blocked. */
    static boolean readsAhead(RequestQueue queue) {
        return blocks(queue) && queue.size() < QUEUED_REQUESTS_MAX;
    }

    /** The requests of the connection that are still in the stages will not be answered. */
    static void cancel(Connection connection) {
        if (connection.fetches != null) {
            connection.fetches.close();
            connection.fetches = null;
        }
    }
}
