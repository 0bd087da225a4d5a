package org.lockstep.replica.catchup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LogSide;

/**
 * What a process outside every view is fed, kept beside its log: with what is staged behind it, it takes the log's place when a
 * view is installed. So a joiner needs only the very end while the others wait for it.
 *
 * <p>All that comes while the log thread writes shares its next commit: else a joiner with a slow disk would have a queue of them
 * to work off while the others wait. What is still unwritten when it joins shares the commit of the base.
 */
public final class FollowedCopy {
    /** What the log thread has not written yet is on the heap. It must hold two commits' worth, or a slow disk limits throughput. */
    private static final long WAITING_BYTES_MAX = 64 << 20;

    private final LogSide log;
    private final CatchUpSpace space;
    private final Supplier<Position> durableState;
    private final Runnable checkpoint;
    private final long waitingBytesMax;
    private List<ViewRecord> views = new ArrayList<>();
    private List<Slot> slots = new ArrayList<>();
    private Position after;
    private boolean begun;
    private boolean fed;
    private boolean copied;
    /** Whether what is unwritten waits to be staged with a base. */
    private boolean heldForStaging;
    private int installs;
    private int writing;
    private long waitingBytes;

    /**
     * @param durableState where the state on the medium stands
     * @param applied where the state stands now, which is there, too
     * @param checkpoint has the state written as it stands
     * @param heapShareBytes the share of the heap that slots may take while they wait for the log
     */
    public FollowedCopy(LogSide log, CatchUpSpace space, Supplier<Position> durableState, Position applied, Runnable checkpoint,
            long heapShareBytes) {
        this.waitingBytesMax = Math.min(WAITING_BYTES_MAX, heapShareBytes);
        this.log = log;
        this.space = space;
        this.checkpoint = checkpoint;
        this.durableState = durableState;
        this.after = applied;
    }

    /** Whether the disk has space for {@code feed} now. If so, the caller must take it. */
    public boolean admits(Message.Feed feed) {
        return space.admitsFeed(bytesOf(feed.slots()), waitingBytes);
    }

    CatchUpSpace space() {
        return space;
    }

    /** A view begins in what is fed. */
    public void add(ViewRecord view) {
        views.add(view);
        heldForStaging = false;
        fed = true;
    }

    /** The next slot of what is fed. */
    public void add(Slot slot) {
        slots.add(slot);
        fed = true;
        waitingBytes += slot.payload().length;
    }

    /** Whether so much waits for the disk that no more should be taken. */
    public boolean isBehind() {
        return waitingBytes >= waitingBytesMax;
    }

    /** Whether something was applied of which the log has no copy yet, so that the state must not be written. */
    public boolean isAhead() {
        return fed && !copied;
    }

    /**
     * A view was installed, and the copy went with that. Another one begins, should the others not wait until the view does here.
     */
    public void installed() {
        installs++;
        heldForStaging = false;
        begun = false;
        copied = false;
        fed = false;
    }

    /** A member has become standby at {@code applied}. The state may not get ahead of the log before a new copy has begun. */
    public void beginAt(Position applied) {
        drop();
        installed();
        after = applied;
        fed = true;
        beginAnew();
    }

    /** A view begins here: its base has all that came. */
    public void drop() {
        heldForStaging = false;
        waitingBytes -= bytesOf(slots);
        views.clear();
        slots.clear();
    }

    private static long bytesOf(List<Slot> some) {
        return some.stream().mapToLong(slot -> slot.payload().length).sum();
    }

    /**
     * Hands what came to the log, unless that still writes what came before. While {@link #isBehind}, no feed triggers this,
     * so call it after each checkpoint: the copy may be waiting for one.
     */
    public void flush() {
        if (writing == 0 && (!heldForStaging || isBehind())) {
            handOver();
        }
    }

    /**
     * Keeps what is unwritten for {@link #unwrittenUpTo}, and returns where it ends. Null if no copy has begun that it continues:
     * {@link #readyToStage} is needed then.
     */
    Position holdForStaging() {
        if (!begun || !copied) {
            return null;
        }
        heldForStaging = true;
        return slots.isEmpty() ? after : slots.get(slots.size() - 1).position();
    }

    /** What was fed up to {@code end} and has not been handed to the log. */
    LogRange unwrittenUpTo(Position end) {
        if (!begun || after.compareTo(end) >= 0) {
            return new LogRange(end, List.of(), List.of());
        }
        return new LogRange(after, views.stream().filter(view -> view.viewId() <= end.viewId()).toList(),
                slots.stream().filter(slot -> slot.position().compareTo(end) <= 0).toList());
    }

    /**
     * Sees to it that the log has all that came before it is asked anything else; returns where the state on the medium stands.
     */
    Position readyToStage() {
        handOver();
        return durableState.get();
    }

    private void handOver() {
        if (views.isEmpty() && slots.isEmpty()) {
            return;
        }
        if (awaitsCheckpoint()) {
            beginAnew();
            return;
        }
        LogRange range = new LogRange(after, views, slots);
        views = new ArrayList<>();
        slots = new ArrayList<>();
        after = range.end();
        Position from = begun ? null : durableState.get();
        begun = true;
        int installsBefore = installs;
        writing++;
        log.execute(held -> {
            if (from != null) {
                goOn(held, from);
            }
            boolean continues = held.copyFrom() != null && range.after().compareTo(held.copiedUpTo()) <= 0;
            if (continues) { // else a view was installed meanwhile, and its base has all of this
                held.copy(range);
            }
        }, () -> {
            written(installsBefore);
            waitingBytes -= bytesOf(range.slots());
            flush();
        });
    }

    private boolean awaitsCheckpoint() {
        return !begun && durableState.get().compareTo(after) < 0;
    }

    private void written(int installsBefore) {
        writing--;
        copied |= installsBefore == installs;
    }

    /**
     * What lies between the state on the medium and what waits here was in the copy that is gone: the state is to catch up first.
     */
    private void beginAnew() {
        Position stands = durableState.get();
        int installsBefore = installs;
        writing++;
        log.execute(held -> goOn(held, stands), () -> {
            written(installsBefore);
            checkpoint.run();
            if (!awaitsCheckpoint() || isAhead()) {
                flush(); // while the log thread was busy, the checkpoint ended, or an install took the copy away
            }
        });
    }

    /** Sees to it that the copy goes on from where the durable state stands. On the log thread. */
    public static void goOn(MemberLog held, Position durable) {
        boolean reaches = held.copyFrom() != null && held.copyFrom().compareTo(durable) <= 0
                && held.copiedUpTo().compareTo(durable) >= 0;
        if (!reaches) {
            held.beginCopy(durable);
        }
    }
}
