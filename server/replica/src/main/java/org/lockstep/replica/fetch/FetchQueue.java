package org.lockstep.replica.fetch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.requests.FetchPlan;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@link FetchPlan}s. It begins them in order and keeps a limited number of fetches running, so that no
 * user of a shared disk takes all of it. On the main event loop.
 */
@NullMarked
public final class FetchQueue {
    private static final Logger LOG = LoggerFactory.getLogger(FetchQueue.class);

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
        addLazily(() -> plan, done);
    }

    /** As {@link #add}, for a long queue: the plan is made only when its turn has come. */
    void addLazily(Supplier<FetchPlan> newPlan, Runnable done) {
        unplanned.add(new Job(newPlan, done));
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
            steps += job.step();
            if (job.planned) {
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
        private final Supplier<FetchPlan> newPlan;
        private final Runnable done;
        private @Nullable FetchPlan plan;
        private boolean planned;
        private int fetches;

        Job(Supplier<FetchPlan> newPlan, Runnable done) {
            this.newPlan = newPlan;
            this.done = done;
        }

        /** A plan that fails is given up. Only applying a request may crash a server, because that can be skipped. */
        int step() {
            try {
                plan = plan == null ? newPlan.get() : plan;
                int steps = plan.step(this);
                planned = plan.isDone();
                return steps;
            } catch (RuntimeException e) {
                LOG.debug("Cannot plan the fetches of a request", e);
                planned = true;
                return 1;
            }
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
            if (fetches == 0 && planned && !closed) {
                done.run();
            }
        }
    }
}
