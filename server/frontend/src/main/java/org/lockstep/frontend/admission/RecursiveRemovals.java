package org.lockstep.frontend.admission;

import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.state.requests.RemovalBudget;
import org.lockstep.wire.door.ClientLog;

/**
 * Limits the heap that this server's recursive removals in flight may take. A request of a few bytes can leave tens of
 * megabytes for the next checkpoint, so the limits that go by a request's size do not cover it.
 *
 * <p>A limit that exceeds this server's share is lowered, not refused, because clients send huge limits for small
 * subtrees.
 */
@NullMarked
final class RecursiveRemovals extends Gate implements Stage {
    private static final ClientLog LOG = ClientLog.of(RecursiveRemovals.class);
    /** Another removal is admitted below this part of the share. Small ones run together, large ones one at a time. */
    private static final int PARTS_OF_SHARE = 8;
    /** A single removal with the limit that ClickHouse sends by default is never lowered. */
    private static final int MIN_LIMIT = 1000;

    private final LongSupplier shareBytes;
    private final BooleanSupplier isShortOfMemory;
    private final Set<Request> inFlight = new HashSet<>();
    private long bytesInFlight;
    private int loggedLimit;
    private boolean lastWasLimitedByDisk;

    RecursiveRemovals(LongSupplier shareBytes, BooleanSupplier isShortOfMemory, BackgroundTasks tasks) {
        super(tasks, 1);
        this.shareBytes = shareBytes;
        this.isShortOfMemory = isShortOfMemory;
    }

    @Override
    boolean isOpen() {
        return bytesInFlight <= shareBytes.getAsLong() / PARTS_OF_SHARE && !isShortOfMemory.getAsBoolean();
    }

    @Override
    public Outcome process(Request request) {
        if (request.removableZnodes == 0) {
            return Outcome.NEXT;
        }
        if (!tryPass(request.connection)) {
            return Outcome.NOT_YET;
        }
        int limit = Math.max(MIN_LIMIT, RemovalBudget.largestLimit(shareBytes.getAsLong()));
        if (request.removableZnodes > limit) {
            lower(request, limit);
            logHeapLimit(limit);
        }
        inFlight.add(request);
        bytesInFlight += RemovalBudget.maxHeapBytes(request.removableZnodes);
        return Outcome.NEXT;
    }

    /** Lowers the request's limits to what the disks have space for. ClickHouse removes a larger subtree in batches. */
    void fitDisk(Request request, int limit) {
        if (request.removableZnodes > limit) {
            lower(request, limit);
            if (!lastWasLimitedByDisk) {
                LOG.warn(
                        "A server is short of disk space, so recursive removals of more than {} znodes fail with"
                                + " NOTEMPTY; remove smaller subtrees, or free up disk space",
                        limit);
            }
            lastWasLimitedByDisk = true;
        } else if (limit > MIN_LIMIT) {
            lastWasLimitedByDisk = false;
        }
    }

    private static void lower(Request request, int limit) {
        RemovalLimits.lower(request.opcode(), request.buffer(), request.offset(), request.length(), limit);
        request.removableZnodes = limit;
    }

    private void logHeapLimit(int limit) {
        if (loggedLimit != limit) {
            loggedLimit = limit;
            LOG.warn(
                    "The limits of one request's recursive removals are lowered to {} znodes in total, and larger"
                            + " subtrees fail with NOTEMPTY. The heap must hold the removals of all servers at once;"
                            + " raise it on every server to allow more",
                    limit);
        }
    }

    void release(Request request) {
        if (request.removableZnodes > 0 && inFlight.remove(request)) {
            bytesInFlight -= RemovalBudget.maxHeapBytes(request.removableZnodes);
            signal();
        }
    }

    /** All clients are dropped, and the removals in flight may never be applied. */
    void reset() {
        inFlight.clear();
        bytesInFlight = 0;
    }
}
