package org.lockstep.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.requests.FetchPlan;

/**
 * Carries out {@link FetchPlan}s. It begins them in order and keeps a limited number of fetches running, so that no user
 * of a shared disk takes all of it. On the main event loop.
 */
@NullMarked
public final class FetchQueue {
    /** Runs a fetch on another thread. */
    public interface Readers {
        /** @param done runs afterwards, in a task of the main event loop */
        void run(Runnable fetch, Runnable done);
    }

    private final Readers readers;
    private final int maxRunning;
    private final int stepsPerTurn;
    private final Executor nextTurn;
    private final Deque<Job> unplanned = new ArrayDeque<>();
    private int running;
    private boolean awaitsTurn;
    private boolean closed;

    /**
     * @param stepsPerTurn how long it may plan before it yields, in the steps of a {@code Turn}
     * @param nextTurn runs a task after others have used the loop
     */
    public FetchQueue(Readers readers, int maxRunning, int stepsPerTurn, Executor nextTurn) {
        this.readers = readers;
        this.maxRunning = maxRunning;
        this.stepsPerTurn = stepsPerTurn;
        this.nextTurn = nextTurn;
    }

    /** @param done runs when all fetches of the plan have ended, possibly within this call, and out of order */
    public void add(FetchPlan plan, Runnable done) {
        unplanned.add(new Job(plan, done));
        plan();
    }

    /** Starts no further fetch, and calls nobody back. */
    public void close() {
        closed = true;
    }

    private void plan() {
        int steps = 0;
        while (!closed && !unplanned.isEmpty() && running < maxRunning) {
            if (steps >= stepsPerTurn) {
                awaitTurn();
                return;
            }
            Job job = unplanned.element();
            steps += job.plan.step(job);
            if (job.plan.isDone()) {
                unplanned.remove();
                job.endIfDone();
            }
        }
    }

    private void awaitTurn() {
        if (!awaitsTurn) {
            awaitsTurn = true;
            nextTurn.execute(() -> {
                awaitsTurn = false;
                plan();
            });
        }
    }

    private final class Job implements Consumer<Runnable> {
        final FetchPlan plan;
        private final Runnable done;
        private int fetches;

        Job(FetchPlan plan, Runnable done) {
            this.plan = plan;
            this.done = done;
        }

        @Override
        public void accept(Runnable fetch) {
            fetches++;
            running++;
            readers.run(fetch, this::fetched);
        }

        private void fetched() {
            fetches--;
            running--;
            endIfDone();
            plan();
        }

        void endIfDone() {
            if (fetches == 0 && plan.isDone() && !closed) {
                done.run();
            }
        }
    }
}
