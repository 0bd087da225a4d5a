package org.lockstep.replica.intake;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.fetch.FetchQueue;
import org.lockstep.state.HeapShare;
import org.lockstep.state.SessionEndStep;
import org.lockstep.state.machine.EphemeralsByAge;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/**
 * Paces the ends of sessions. Such a request is tiny, but can delete any number of ephemerals, and whatever follows it
 * in the log has to wait for that. So only a few are in flight. The others wait here, where other requests pass them.
 *
 * <p>No checkpoint can free memory within a request, so large sessions end one at a time in the whole ensemble. Each is
 * first closed to its client, which also fixes their order. One that is too large even then loses its ephemerals in
 * steps of a few hundred. On the main event loop.
 */
@NullMarked
final class SessionEnds {
    /** About ten ephemerals. Such a session never waits, so that locks pass on promptly. */
    private static final long SMALL_BYTES = 8 << 10;

    /** About 600 ephemerals, which take a few milliseconds to delete. */
    private static final long WINDOW_BYTES_MAX = 512 << 10;

    private static final int WINDOWS_PER_BUDGET = 8;
    /** The paths of an ephemeral and of its parent are each in the overlay and in the checkpoint. */
    private static final int PATH_COPIES = 4;

    private static final int FETCHES_MAX = 8;
    private static final byte[] NO_BODY = {};

    private record End(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids) {}

    private record LargeEnd(End end, List<Long> earlierSessions) {}

    private final StateMachine state;
    private final OwnBatches own;
    private final LongSupplier changedBytesMax;
    private final LongSupplier shareBytes;
    private final long oneStepBytesMax;
    private final FetchQueue.Readers readers;
    private final Runnable onSubmit;
    /** The next action of each end. Those that take several steps take turns. */
    private final Deque<Runnable> waiting = new ArrayDeque<>();

    private final List<LargeEnd> awaitingEarlier = new ArrayList<>();
    private FetchQueue fetches;
    private long inFlightBytes;

    /**
     * @param changedBytesMax the heap for changes that wait for a checkpoint
     * @param shareBytes what an end may take on top of that while other servers end sessions too
     * @param oneStepBytesMax what it may take if it is the only large one
     */
    SessionEnds(
            StateMachine state,
            OwnBatches own,
            LongSupplier changedBytesMax,
            LongSupplier shareBytes,
            long oneStepBytesMax,
            FetchQueue.Readers readers,
            Runnable onSubmit) {
        this.state = state;
        this.own = own;
        this.changedBytesMax = changedBytesMax;
        this.shareBytes = shareBytes;
        this.oneStepBytesMax = oneStepBytesMax;
        this.readers = readers;
        this.onSubmit = onSubmit;
        fetches = newFetchQueue();
        own.setOnDrop(this::drop);
    }

    private FetchQueue newFetchQueue() {
        return new FetchQueue(readers, FETCHES_MAX, Integer.MAX_VALUE, Runnable::run); // its plans are short
    }

    /** Takes a close or an expiry, as {@link RequestOrder#submit} does. */
    void add(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids) {
        if (costBytes(sessionId) <= SMALL_BYTES) {
            own.add(pending, opcode, sessionId, attach, cxid, ids, NO_BODY, 0, 0);
        } else {
            End end = new End(pending, opcode, sessionId, attach, cxid, ids);
            waiting.add(() -> begin(end));
            resume();
        }
    }

    /** To be called after slots were applied, and after a checkpoint. */
    void resume() {
        for (int i = awaitingEarlier.size() - 1; i >= 0; i--) {
            if (awaitingEarlier.get(i).earlierSessions().stream().noneMatch(state::hasSession)) {
                End end = awaitingEarlier.remove(i).end();
                waiting.add(() -> beginAlone(end));
            }
        }
        while (!waiting.isEmpty() && inFlightBytes < windowBytes() && hasMemory()) {
            waiting.remove().run();
        }
    }

    private long windowBytes() {
        return Math.min(WINDOW_BYTES_MAX, changedBytesMax.getAsLong() / WINDOWS_PER_BUDGET);
    }

    /** A checkpoint begins at half of the budget, and all writes stop when it is full. */
    private boolean hasMemory() {
        return state.changedBytes() < changedBytesMax.getAsLong() / 4 * 3;
    }

    private long costBytes(long sessionId) {
        return costBytes(state.ephemeralsOf(sessionId).size(), state.ephemeralBytesOf(sessionId));
    }

    /** The heap that deleting ephemerals takes until the next checkpoint, if each has a parent of its own. */
    private static long costBytes(int ephemerals, long pathBytes) {
        return (long) ephemerals * StateMachine.MIN_CHANGE_BYTES + PATH_COPIES * pathBytes;
    }

    private void begin(End end) {
        if (costBytes(end.sessionId()) <= shareBytes.getAsLong()) {
            finish(end);
        } else {
            // After this empty step the session can gain no ephemerals.
            submitStep(end, List.of(), 0, () -> awaitEarlier(end));
        }
    }

    private void awaitEarlier(End end) {
        List<Long> earlier = state.sessionsEndingBefore(end.sessionId());
        if (earlier.isEmpty()) {
            beginAlone(end);
        } else {
            awaitingEarlier.add(new LargeEnd(end, earlier));
        }
    }

    private void beginAlone(End end) {
        if (costBytes(end.sessionId()) <= oneStepBytesMax) {
            finish(end);
        } else {
            advance(end, state.ephemeralsByAge(end.sessionId()));
        }
    }

    private void advance(End end, EphemeralsByAge ephemerals) {
        if (!ephemerals.isSorted()) {
            fetchAndSort(end, ephemerals);
        } else if (ephemerals.hasNext()) {
            deleteNewest(end, ephemerals);
        } else {
            finish(end);
        }
    }

    private void fetchAndSort(End end, EphemeralsByAge ephemerals) {
        Runnable sort = () -> {
            ephemerals.sortMore();
            // The round trip of an empty step lets others use the event loop.
            submitStep(end, List.of(), windowBytes(), () -> advance(end, ephemerals));
        };
        if (state.mayNeedFetches()) {
            fetches.add(state.newFetchPlan().ofZnodes(ephemerals.nextToSort()), sort);
        } else {
            sort.run();
        }
    }

    private void deleteNewest(End end, EphemeralsByAge ephemerals) {
        List<String> paths = new ArrayList<>();
        long bytesMax = windowBytes();
        long bytes = 0;
        while (bytes < bytesMax && ephemerals.hasNext()) {
            String path = ephemerals.next();
            paths.add(path);
            bytes += costBytes(1, HeapShare.costBytes(path));
        }
        submitStep(end, paths, bytes, () -> advance(end, ephemerals));
    }

    private void submitStep(End end, List<String> paths, long bytes, Runnable next) {
        byte[] body = SessionEndStep.encode(end.opcode() == OpCode.EXPIRE_SESSION, paths);
        submit(end, OpCode.DELETE_EPHEMERALS, body, bytes, reply -> {
            if (reply.err == ErrorCode.OK) {
                waiting.add(next);
            } else {
                end.pending().onPlace(reply); // the session has moved, or another server has ended it
            }
        });
    }

    private void finish(End end) {
        submit(end, end.opcode(), NO_BODY, costBytes(end.sessionId()), end.pending());
    }

    private void submit(End end, int opcode, byte[] body, long bytes, Pending applied) {
        inFlightBytes += bytes;
        Pending counted = reply -> {
            inFlightBytes -= bytes;
            applied.onPlace(reply);
        };
        own.add(counted, opcode, end.sessionId(), end.attach(), end.cxid(), end.ids(), body, 0, body.length);
        onSubmit.run();
    }

    /** This server's requests are forgotten. The members will expire these sessions. */
    private void drop() {
        waiting.clear();
        awaitingEarlier.clear();
        inFlightBytes = 0;
        fetches.close();
        fetches = newFetchQueue();
    }
}
