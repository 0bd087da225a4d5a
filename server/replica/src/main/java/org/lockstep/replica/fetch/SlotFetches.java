package org.lockstep.replica.fetch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.time.StallTimer;
import org.lockstep.replica.loop.Alarm;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.machine.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has other threads read what stable slots will need from the disk, and says which slots still wait for that. Waiting
 * changes no result, so servers may differ in it. On the main event loop.
 *
 * <p>No slot waits while a fetch is overdue, so a disk that hangs stops the main loop. That is intended: the other
 * servers and the clients then go on without this server. Otherwise it would stay a member and answer pings, but send
 * no watch event and expire no session.
 */
@NullMarked
public final class SlotFetches {
    private static final Logger LOG = LoggerFactory.getLogger(SlotFetches.class);
    /** A few milliseconds. Planning must keep up with the slots that one iteration of the loop can bring. */
    private static final int STEPS_PER_TURN = 4096;

    private static final int OVERDUE_SECONDS = 2;
    private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MainLoop loop;
    private final StateMachine state;
    private final FetchQueue.Readers readers;
    private final FetchQueue queue;
    private final Runnable ready;
    /** In the order of the log. */
    private final Deque<Slot> waiting = new ArrayDeque<>();
    /** When each running fetch is overdue, the earliest first. */
    private final Deque<Long> deadlines = new ArrayDeque<>();

    private final Alarm alarm;
    private final StallTimer sampleWait;
    /** The slot whose wait is being measured. */
    private Position sample = Position.START;

    /** Whether anything was read during that wait. Planning alone can take long on a busy processor. */
    private boolean hasRead;

    private boolean behind;
    private boolean overdue;
    private boolean adding;
    private boolean closed;

    /** @param ready runs when the oldest slot that waited no longer does, unless that happens within {@link #add} */
    public SlotFetches(MainLoop loop, StateMachine state, FetchQueue.Readers readers, Runnable ready) {
        this.loop = loop;
        this.state = state;
        this.readers = readers;
        this.alarm = new Alarm(loop, this::checkDeadline);
        this.queue = new FetchQueue(this::run, DiskReaders.THREADS, STEPS_PER_TURN, task -> loop.schedule(task, 0));
        this.ready = ready;
        this.sampleWait = new StallTimer(loop::nanoTime);
    }

    /** Begins to fetch for the next slot of the log. */
    public void add(Slot slot) {
        if (!closed && !overdue && state.mayNeedFetches()) {
            waiting.add(slot);
            adding = true;
            queue.addLazily(() -> state.newFetchPlan().ofSlot(slot.payload()), () -> fetched(slot));
            adding = false;
        }
    }

    private void run(Runnable fetch, Runnable done) {
        Long deadline = loop.nanoTime() + TimeUnit.SECONDS.toNanos(OVERDUE_SECONDS);
        deadlines.add(deadline);
        hasRead = true;
        if (!overdue && !alarm.isSet()) {
            alarm.set(deadlines.element());
        }
        readers.run(fetch, () -> {
            deadlines.remove(deadline);
            if (overdue) {
                checkDeadline();
            }
            done.run();
        });
    }

    private void checkDeadline() {
        boolean wasOverdue = overdue;
        Long first = closed ? null : deadlines.peek();
        overdue = first != null && loop.nanoTime() - first >= 0;
        if (first != null && !overdue) {
            alarm.set(first);
        } else if (overdue && !wasOverdue) {
            LOG.warn(
                    "Reading the state has taken over {} s, so this server may stall. Check the disk of dataDir",
                    OVERDUE_SECONDS);
            ready.run();
        }
    }

    private void fetched(Slot slot) {
        boolean wasOldest = holds(slot);
        waiting.remove(slot);
        if (wasOldest && !adding) {
            ready.run();
        }
    }

    /** Whether this slot waits for the disk. Those before it must not. */
    public boolean holds(Slot slot) {
        return !overdue && slot.equals(waiting.peek());
    }

    /** Whether no slot waits for the disk. */
    public boolean isIdle() {
        return overdue || waiting.isEmpty();
    }

    /** Returns whether slots wait for over a second, however quick each fetch is. To be called periodically. */
    public boolean checkBehind() {
        boolean waitedLong = hasRead && sampleWait.nanos() > BEHIND_NANOS;
        if (waiting.isEmpty()) {
            behind = false;
            sampleWait.setWaiting(false);
        } else if (waiting.getFirst().position().compareTo(sample) <= 0) {
            behind |= waitedLong;
        } else {
            behind &= waitedLong;
            sample = waiting.getLast().position();
            sampleWait.restart();
            hasRead = !deadlines.isEmpty();
        }
        return behind;
    }

    /** From now on no slot waits. */
    public void close() {
        closed = true;
        alarm.clear();
        waiting.clear();
        queue.close();
    }
}
