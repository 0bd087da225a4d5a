package org.lockstep.replica.disk;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.state.machine.StateMachine;

/**
 * Moves applied changes from the overlay into the state environment, one generation at a time, on a thread of its own.
 *
 * <p>Write-ahead: a generation is written only when the log has flushed every slot it contains, so the flushed end of the log is
 * never behind the state. When it is written, the log's slots up to there are no longer needed.
 */
public final class Checkpointer {
    private static final long RETRY_MILLIS = 1000;

    private final MainLoop loop;
    private final StateMachine state;
    private final Supplier<byte[]> mark;
    private final CheckpointStore store;
    private final Consumer<Position> deleteBelow;
    private final Runnable done;
    private final FatalHandler fatal;
    private final ExecutorService thread;
    private final Compactor compactor;
    private long bytesSinceLast;
    private long currentBytes;
    private Checkpoint current;
    private Position currentPosition;
    private boolean writing;
    private Runnable next;
    private boolean ending;
    private boolean lacksSpace;

    public Checkpointer(MainLoop loop, StateMachine state, Supplier<byte[]> mark, CheckpointStore store, Consumer<Position> deleteBelow,
            Runnable done, FatalHandler fatal) {
        this.loop = loop;
        this.state = state;
        this.mark = mark;
        this.store = store;
        this.deleteBelow = deleteBelow;
        this.done = done;
        this.fatal = fatal;
        this.thread = loop.newWorker("lockstep-checkpoint", true);
        this.compactor = new Compactor(loop::execute, thread, store, done, fatal);
    }

    /** What checkpoints have left to do in the store, in the unit of {@link StateMachine#changedBytes}. */
    public long compactionBytes() {
        return compactor.backlogBytes();
    }

    /** Payload bytes applied since the last checkpoint began, as {@link #noteApplied} was told them. */
    public long bytesSinceLast() {
        return bytesSinceLast;
    }

    /** Payload bytes applied that the state on the medium does not have: the overlay holds them. */
    public long unwrittenBytes() {
        return bytesSinceLast + currentBytes;
    }

    public void noteApplied(int payloadBytes) {
        bytesSinceLast += payloadBytes;
    }

    /**
     * Begins a checkpoint at {@code applied}, where the state stands now; does nothing while one is under way. It is written when
     * the log is flushed up to there; {@code flushed} is how far it is now.
     */
    public void begin(Position applied, Position flushed) {
        if (current != null || ending) {
            return;
        }
        currentBytes = bytesSinceLast;
        bytesSinceLast = 0;
        current = state.freeze(mark.get());
        if (current == null) {
            currentBytes = 0;
            compactor.resume();
            return;
        }
        currentPosition = applied;
        onFlushed(flushed);
    }

    /** No checkpoint begins now, but a merge may be due. */
    public void skip() {
        if (current == null) {
            compactor.resume();
        }
    }

    /**
     * Has {@code then} run when the state on the medium stands at {@code applied}, where the state stands now. The log is flushed
     * up to there, and nothing is applied meanwhile. It also runs if the disk {@link #lacksSpace} for that.
     */
    public void bringTo(Position applied, Runnable then) {
        if (ending) {
            return;
        }
        if (lacksSpace) {
            then.run();
        } else if (current == null) {
            begin(applied, applied);
            if (current == null) {
                then.run();
            } else {
                next = then;
            }
        } else {
            next = () -> bringTo(applied, then);
            onFlushed(applied);
        }
    }

    /** Whether no checkpoint is under way. */
    public boolean isIdle() {
        return current == null;
    }

    /** Whether the current checkpoint has not fitted on the disk so far. It is tried again until it does. */
    public boolean lacksSpace() {
        return lacksSpace;
    }

    /** Whether a checkpoint waits for the log to be flushed. */
    public boolean isWaiting() {
        return current != null && !writing;
    }

    /** The log is flushed up to {@code flushed}. */
    public void onFlushed(Position flushed) {
        if (current != null && !writing && !ending && flushed.compareTo(currentPosition) >= 0) {
            write();
        }
    }

    private void write() {
        writing = true;
        Checkpoint checkpoint = current;
        thread.execute(() -> {
            try {
                store.write(checkpoint);
                loop.execute(this::written);
            } catch (StateDoesNotFitException e) {
                loop.execute(this::retryLater);
            } catch (Throwable e) {
                fatal.onFatal("a checkpoint failed", e);
            }
        });
    }

    private void retryLater() {
        lacksSpace = true;
        loop.schedule(() -> {
            if (!ending) {
                write();
            }
        }, RETRY_MILLIS);
        resumeOthers();
    }

    private void written() {
        try {
            state.checkpointDone(current);
        } catch (Throwable e) {
            fatal.onFatal("completing a checkpoint failed", e);
            return;
        }
        deleteBelow.accept(currentPosition);
        current = null;
        currentBytes = 0;
        writing = false;
        lacksSpace = false;
        resumeOthers();
    }

    private void resumeOthers() {
        compactor.resume();
        done.run();
        if (next != null) {
            Runnable mine = next;
            next = null;
            mine.run();
        }
    }

    /**
     * With the log flushed to its end and the threads ended: writes what is left, so that the next start has nothing to apply.
     */
    public void writeLast(Position applied) {
        Checkpoint last = current == null ? state.freeze(mark.get()) : null;
        try {
            if (last != null) {
                store.write(last);
                state.checkpointDone(last);
            }
        } catch (StateDoesNotFitException e) {
            // As after a crash, the next start applies the log.
        }
    }

    /** No other checkpoint begins: {@link #stop} follows. */
    public void end() {
        ending = true;
        next = null;
        compactor.end();
    }

    /** Waits for the checkpoint being written, if any, and ends the thread. */
    public void stop() throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
            fatal.onFatal("the last checkpoint did not finish within a minute", null);
        }
    }
}
