package org.lockstep.frontend.connection;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of one connection, in the order of their arrival.
 *
 * <pre>
 * first()                       nextToDispatch()
 *    |                                 |
 *  [ read, write, write, read, read ][ write, read ]
 *    dispatched: awaiting their reply  still in the stages, or behind a request that is
 * </pre>
 *
 * Requests are dispatched in order and answered in order, and any number may lie between the two points.
 */
@NullMarked
public final class RequestQueue {
    private final Connection connection;
    private final QueueBudget queueBudget;
    private @Nullable Request first;
    private @Nullable Request last;
    private @Nullable Request nextToDispatch;
    private @Nullable Request spare;
    private int size;
    private long bytes;
    private int writes;
    private int reads;
    private int costlyReads;
    private int asynchronousReads;
    private boolean locked;

    RequestQueue(Connection connection, QueueBudget queueBudget) {
        this.connection = connection;
        this.queueBudget = queueBudget;
    }

    /**
     * Appends a request that borrows {@code frame}. The caller must call {@link #returnFrame} before the frame changes.
     */
    public Request add(int xid, int opcode, byte[] frame, int offset, int length, long nowNanos) {
        Request request = spare == null ? new Request(connection) : spare;
        spare = null;
        request.init(xid, opcode, frame, offset, length, nowNanos);
        request.queued = true;
        request.previous = last;
        if (last == null) {
            first = request;
        } else {
            last.next = request;
        }
        last = request;
        if (nextToDispatch == null) {
            nextToDispatch = request;
        }
        size++;
        return request;
    }

    /** Copies the body of a request that has to wait, or keeps an answered request for reuse. */
    public void returnFrame(Request request) {
        if (request.queued) {
            request.body();
            request.counted = true;
            count(request, 1);
        } else if (!request.isSubmitted()) {
            request.reset();
            spare = request;
        }
    }

    /** Moves {@link #nextToDispatch} past a request that has left the stages. */
    public void markDispatched(Request request) {
        if (request.queued) {
            request.dispatched = true;
            nextToDispatch = request.next;
            countDispatched(request, 1);
        }
    }

    /** Takes a request out, unless it is out already. */
    public void remove(Request request) {
        if (!request.queued) {
            return;
        }
        if (nextToDispatch == request) {
            nextToDispatch = request.next;
        }
        if (request.previous == null) {
            first = request.next;
        } else {
            request.previous.next = request.next;
        }
        if (request.next == null) {
            last = request.previous;
        } else {
            request.next.previous = request.previous;
        }
        request.previous = null;
        request.next = null;
        request.queued = false;
        size--;
        if (request.counted) {
            count(request, -1);
        }
        if (request.dispatched) {
            countDispatched(request, -1);
        }
    }

    private void count(Request request, int sign) {
        bytes += (long) sign * request.length();
        queueBudget.count(request, sign);
        connection.channel.countKeptRequest(sign * request.length());
    }

    private void countDispatched(Request request, int change) {
        if (request.isSubmitted()) {
            writes += change;
        } else {
            reads += change;
            costlyReads += request.isCostlyRead() ? change : 0;
            asynchronousReads += request.asynchronous ? change : 0;
        }
    }

    /**
     * Guards against re-entry: writing a reply can make the socket call back. False if the queue is being worked on.
     */
    public boolean tryLock() {
        boolean wasFree = !locked;
        locked = true;
        return wasFree;
    }

    public void unlock() {
        locked = false;
    }

    public @Nullable Request first() {
        return first;
    }

    /** The oldest request that has not left the stages, if any. */
    public @Nullable Request nextToDispatch() {
        return nextToDispatch;
    }

    public int size() {
        return size;
    }

    /** The size of the bodies of the waiting requests. */
    public long bytes() {
        return bytes;
    }

    /** The number of requests whose reply will come from the replica. */
    public int writesInFlight() {
        return writes;
    }

    /** The number of dispatched requests that this server will answer by itself, refused ones included. */
    public int waitingReads() {
        return reads;
    }

    /** How many of the waiting reads are {@linkplain Request#isCostlyRead costly}. */
    public int waitingCostlyReads() {
        return costlyReads;
    }

    /** Whether a waiting read is {@link Request#asynchronous}. */
    public boolean hasAsynchronousRead() {
        return asynchronousReads > 0;
    }
}
