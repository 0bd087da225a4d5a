package org.lockstep.replica;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.OpCode;

/**
 * Takes this server's requests, and submits them to the core in batches.
 *
 * <p>There is no timer. Requests gather during one iteration of the event loop and become one slot at its end, or later
 * if too many own slots are in flight.
 */
@NullMarked
final class RequestIntake implements RequestOrder {
    /** The recursive removals of all servers together may take one in this many bytes of the heap. */
    private static final int HEAP_PARTS_FOR_REMOVALS = 3;

    private final ReplicaParts parts;
    private final ArrayDeque<Runnable> awaitingWhole = new ArrayDeque<>();
    private Runnable beforeDelivery = () -> {};
    private Runnable afterDelivery = () -> {};
    private Runnable roomMade = () -> {};
    private BooleanSupplier quiet = () -> false;

    RequestIntake(ReplicaParts parts) {
        this.parts = parts;
    }

    // ---- for the front end

    @Override
    public Role role() {
        return parts.role.get();
    }

    @Override
    public StateMachine state() {
        return parts.state;
    }

    @Override
    public long expiryTimeMillis() {
        return parts.clock.earliestMillis();
    }

    @Override
    public void submit(
            Pending pending,
            int opcode,
            long sessionId,
            int attach,
            int cxid,
            byte[] ids,
            byte[] body,
            int offset,
            int length) {
        try {
            parts.medium.submitted(opcode == OpCode.MULTI ? length : 0, parts.own.outstandingBytes());
            parts.own.add(pending, opcode, sessionId, attach, cxid, ids, body, offset, length);
        } catch (Throwable e) {
            parts.fatal.onFatal("adding a request to its batch failed", e); // half of it must not get into the log
        }
        parts.incarnation().scheduleTurn();
    }

    @Override
    public void keepTogether(int count, int bytes) {
        parts.own.makeRoom((long) count * BatchWriter.COMMAND_BYTES + bytes);
    }

    @Override
    public AppliedRequest appliedRequest() {
        return parts.applier;
    }

    @Override
    public void afterOwnWrites(Pending read) {
        if (!parts.own.addRead(read)) {
            read.onPlace(null);
        }
    }

    @Override
    public void whenWhole(Runnable task) {
        if (parts.applier.isInSlot()) {
            awaitingWhole.add(task);
        } else {
            task.run();
        }
    }

    @Override
    public FreshReads freshReads() {
        return parts.freshReads;
    }

    @Override
    public boolean isFull() {
        return parts.own.outstandingCount() >= parts.options.outstandingMax() || isShortOfMemory();
    }

    @Override
    public boolean isShortOfMemory() {
        OwnBatches own = parts.own;
        return own.outstandingBytes() >= parts.outstandingBytesMax
                || parts.medium.isBehind()
                || parts.medium.isOverDiskBudget(own.outstandingCount(), own.outstandingBytes());
    }

    /**
     * All servers may submit their share at the same moment, and a member applies them without a checkpoint between.
     */
    @Override
    public long removalShareBytes() {
        int servers = parts.resources.otherServerIds().size() + 1;
        return parts.options.heapBytes() / HEAP_PARTS_FOR_REMOVALS / servers;
    }

    @Override
    public boolean awaitFlush(Runnable released) {
        if (!parts.settings.inForce().fsyncPolicy().syncFlushes()) {
            return false;
        }
        awaitBarrier(released);
        return true;
    }

    @Override
    public void awaitBarrier(Runnable released) {
        parts.barriers.add(parts.applier.applied(), released);
    }

    @Override
    public void sendSessionReport(int serverId, byte[] report) {
        parts.notes.sendSessionReport(serverId, report);
    }

    @Override
    public void setSessionReportListener(Consumer<byte[]> listener) {
        parts.notes.setSessionReportListener(listener);
    }

    @Override
    public void setQuiet(BooleanSupplier isQuiet) {
        quiet = isQuiet;
    }

    @Override
    public void setRoomMade(Runnable task) {
        roomMade = task;
    }

    @Override
    public void setAroundDelivery(Runnable before, Runnable after) {
        beforeDelivery = before;
        afterDelivery = after;
    }

    // ---- for the other parts

    /** Orders a request that does nothing, and runs {@code then} when it is applied. */
    void submitMarker(Runnable then) {
        submit(reply -> then.run(), OpCode.MARKER, 0, 0, 0, Identities.NONE.encoded(), new byte[0], 0, 0);
    }

    /** Gives the core as many batches as it takes now. To be called whenever its window may have opened. */
    void offerBatches() {
        parts.freshReads.look();
        EnsembleMember core = parts.core();
        if (parts.incarnation().isInTransition() || core.status().role().isInView() && !role().isInView()) {
            return; // earlier batches may have to be sent again first, or their clients are about to be dropped
        }
        OwnBatches own = parts.own;
        while (own.hasNext()
                && core.mayTakeMore()
                && !parts.view.zxidsAreUsedUp(own.inFlightCount(), core)
                && parts.pacing.tryPass()) {
            core.submit(own.takeNext());
        }
    }

    boolean isQuiet() {
        return quiet.getAsBoolean();
    }

    void roomMade() {
        roomMade.run();
    }

    void beforeDelivery() {
        beforeDelivery.run();
    }

    /** Answers the reads that no longer wait, and lets replies leave. */
    void afterDelivery() {
        parts.freshReads.look();
        afterDelivery.run();
    }

    /** Runs what {@link #whenWhole} has postponed, unless a slot is still half applied. */
    void runAwaitingWhole() {
        while (!awaitingWhole.isEmpty() && !parts.applier.isInSlot()) {
            awaitingWhole.remove().run();
        }
    }
}
