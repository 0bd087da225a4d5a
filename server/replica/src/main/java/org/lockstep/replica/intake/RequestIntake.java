package org.lockstep.replica.intake;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.apply.AppliedRequest;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.apply.SlotInFlight;
import org.lockstep.replica.barriers.Barriers;
import org.lockstep.replica.catchup.CatchUpPacing;
import org.lockstep.replica.catchup.Notes;
import org.lockstep.replica.checkpoint.Backlog;
import org.lockstep.replica.fetch.FetchQueue;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.replica.view.RunningCore;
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
public final class RequestIntake implements RequestOrder {
    private final RunningCore current;
    private final Supplier<Set<Integer>> otherServerIds;
    private final OwnBatches own;
    private final Backlog backlog;
    private final CatchUpPacing pacing;
    private final CurrentView view;
    private final Applier applier;
    private final FreshReads freshReads;
    private final Barriers barriers;
    private final Notes notes;
    private final FetchQueue.Readers readers;
    private final SessionEnds sessionEnds;
    private final FatalHandler fatal;
    private Runnable beforeDelivery = () -> {};
    private Runnable afterDelivery = () -> {};
    private Runnable roomMade = () -> {};
    private BooleanSupplier quiet = () -> false;

    public RequestIntake(
            RunningCore current,
            Supplier<Set<Integer>> otherServerIds,
            OwnBatches own,
            Backlog backlog,
            CatchUpPacing pacing,
            CurrentView view,
            Applier applier,
            FreshReads freshReads,
            Barriers barriers,
            Notes notes,
            FetchQueue.Readers readers,
            FatalHandler fatal) {
        this.current = current;
        this.otherServerIds = otherServerIds;
        this.own = own;
        this.backlog = backlog;
        this.pacing = pacing;
        this.view = view;
        this.applier = applier;
        this.freshReads = freshReads;
        this.barriers = barriers;
        this.notes = notes;
        this.readers = readers;
        this.fatal = fatal;
        sessionEnds = new SessionEnds(
                applier.state(),
                own,
                backlog::changedBytesMax,
                this::removalShareBytes,
                backlog.sessionEndBytesMax(),
                this::fetchWhileRunning,
                current::scheduleTurn);
    }

    private void fetchWhileRunning(Runnable fetch, Runnable done) {
        readers.run(fetch, () -> {
            if (current.isRunning()) {
                done.run();
            }
        });
    }

    // ---- for the front end

    @Override
    public Role role() {
        return view.role();
    }

    @Override
    public StateMachine state() {
        return applier.state();
    }

    @Override
    public long expiryTimeMillis() {
        return own.earliestStampMillis();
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
            backlog.submitted(opcode == OpCode.MULTI ? length : 0, own.outstandingBytes());
            if (opcode == OpCode.CLOSE_SESSION || opcode == OpCode.EXPIRE_SESSION) {
                sessionEnds.add(pending, opcode, sessionId, attach, cxid, ids);
            } else {
                own.add(pending, opcode, sessionId, attach, cxid, ids, body, offset, length);
            }
        } catch (Throwable e) {
            fatal.onFatal("adding a request to its batch failed", e); // half of it must not get into the log
        }
        current.scheduleTurn();
    }

    @Override
    public void keepTogether(int count, int bytes) {
        own.makeRoom((long) count * BatchWriter.COMMAND_BYTES + bytes);
    }

    @Override
    public AppliedRequest appliedRequest() {
        return applier;
    }

    @Override
    public void afterOwnWrites(Pending read) {
        if (!own.addRead(read)) {
            read.onPlace(null);
        }
    }

    @Override
    public void whenWhole(Runnable task) {
        applier.whenWhole(task);
    }

    @Override
    public void outputLeaves() {
        applier.outputLeaves();
    }

    @Override
    public FreshReads freshReads() {
        return freshReads;
    }

    @Override
    public void fetch(Runnable fetch, Runnable done) {
        readers.run(fetch, done);
    }

    @Override
    public boolean isFull() {
        return own.outstandingCount() >= backlog.outstandingCountMax() || isShortOfMemory();
    }

    @Override
    public boolean isShortOfMemory() {
        return own.outstandingBytes() >= backlog.outstandingBytesMax() || backlog.isBehind() || isOverDiskBudget();
    }

    @Override
    public boolean isOverDiskBudget() {
        return backlog.isOverDiskBudget(own.outstandingCount(), own.outstandingBytes());
    }

    @Override
    public long removalShareBytes() {
        return backlog.removalShareBytes(otherServerIds.get().size() + 1);
    }

    @Override
    public boolean awaitFlush(Runnable released) {
        if (!barriers.syncIsBarrier()) {
            return false;
        }
        awaitBarrier(released);
        return true;
    }

    @Override
    public void awaitBarrier(Runnable released) {
        barriers.add(applier.applied(), released);
    }

    @Override
    public void sendSessionReport(int serverId, byte[] report) {
        notes.sendSessionReport(serverId, report);
    }

    @Override
    public boolean trySendSessionReportInline(int serverId, byte[] report) {
        return notes.trySendSessionReportInline(serverId, report);
    }

    @Override
    public void setSessionReportListener(Consumer<byte[]> listener) {
        notes.setSessionReportListener(listener);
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

    /**
     * Publishes the memory budgets of writes, in place of an earlier replica's. Other threads get slightly stale
     * values.
     */
    public void registerGauges(MetricRegistry metrics) {
        Map<String, Gauge<Long>> gauges = Map.of(
                "memory.writes.bytes", own::outstandingBytes,
                "memory.writes.limit.bytes", backlog::outstandingBytesMax,
                "memory.changes.bytes", state()::changedBytes,
                "memory.changes.limit.bytes", backlog::changedBytesMax);
        gauges.keySet().forEach(metrics::remove);
        gauges.forEach(metrics::register);
    }

    /** Orders a request that does nothing, and runs {@code then} when it is applied. */
    public void submitMarker(Runnable then) {
        submit(reply -> then.run(), OpCode.MARKER, 0, 0, 0, Identities.NONE.encoded(), new byte[0], 0, 0);
    }

    /** Gives the core as many batches as it takes now. To be called whenever its window may have opened. */
    public void offerBatches() {
        freshReads.look();
        EnsembleMember core = current.core();
        if (current.isInTransition() || core.status().role().isInView() && !role().isInView()) {
            return; // earlier batches may have to be sent again first, or their clients are about to be dropped
        }
        while (own.hasNext()
                && core.mayTakeMore()
                && !view.zxidsAreUsedUp(own.inFlightCount(), core)
                && pacing.tryPass()) {
            core.submit(own.takeNext());
        }
    }

    /** To be called after slots were applied, because the next batch may have waited for them. */
    public void resumeBatches() {
        if (own.hasNext() && !pacing.isWaiting()) {
            current.scheduleTurn();
        }
    }

    public boolean isQuiet() {
        return quiet.getAsBoolean();
    }

    public void roomMade() {
        resumeSessionEnds();
        roomMade.run();
    }

    public void beforeDelivery() {
        beforeDelivery.run();
    }

    /** Answers the reads that no longer wait, and lets replies leave. */
    public void afterDelivery() {
        freshReads.look();
        afterDelivery.run();
        resumeSessionEnds();
    }

    private void resumeSessionEnds() {
        if (!current.isStopping()) {
            sessionEnds.resume();
        }
    }

    /** Who waits for {@code slot}, which a standby replays from the base of the view that it joins. */
    @Nullable
    public SlotInFlight awaiting(Slot slot) {
        return own.isNext(slot) ? own.delivered(slot) : null;
    }

    /** Runs a step of a replay, then sends the replies and watch events that it has caused. */
    public void answerAfter(Runnable applying) {
        if (!view.hasClients()) {
            applying.run();
            return;
        }
        beforeDelivery();
        applying.run();
        afterDelivery();
    }
}
