package org.lockstep.replica.intake;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Role;
import org.lockstep.replica.apply.AppliedRequest;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.state.machine.StateMachine;

/**
 * The one order of requests as those who serve clients see it: put a request in, and be called when it has been applied here.
 * All calls, in both directions, come on the main event loop.
 */
public interface RequestOrder {
    /** As much as fits into one slot in any case. */
    int TOGETHER_BYTES_MAX = OwnBatches.BATCH_BYTES_MAX / 2;

    /** This server's role, as far as it is applied here. {@code ViewListener} hears when that affects the clients. */
    Role role();

    /** The state as far as it is applied here. */
    StateMachine state();

    /** The time by which TTLs and unused containers expire. It is the ensemble's, and never later than that of the next request. */
    long expiryTimeMillis();

    /**
     * Puts a request into the order. {@code pending} is called when it is applied; never, when this process is excluded from
     * the view before. What one server submits is applied in the order submitted, across changes of view too. Only the end of a
     * session may be overtaken, also by {@link #afterOwnWrites}: see {@link SessionEnds}.
     *
     * @param attach the session's attach counter as this server knows it
     * @param ids the connection's identities as a jute vector; kept, never changed
     * @param body holds the request record; copied
     */
    void submit(Pending pending, int opcode, long sessionId, int attach, int cxid, byte[] ids, byte[] body, int offset,
            int length);

    /**
     * What is submitted next, in the same task of the event loop, goes into one slot: {@code count} requests whose identities and
     * records take {@code bytes}, no more than {@link #TOGETHER_BYTES_MAX} unless there is only one.
     */
    void keepTogether(int count, int bytes);

    /** The request that was applied just now. Only to be asked within {@link Pending#onPlace}, by who submitted it. */
    AppliedRequest appliedRequest();

    /** Calls {@code read} after everything submitted so far; at once when nothing is outstanding. */
    void afterOwnWrites(Pending read);

    /** Runs {@code task} when no slot is half applied; at once when none is. */
    default void whenWhole(Runnable task) {
        task.run();
    }

    /** Events of the request that is being applied are about to be sent, so it can no longer be skipped after a crash. */
    default void outputLeaves() {}

    /** What a read waits for so that it sees what the clients of other servers were told. */
    FreshReads freshReads();

    /** Runs a fetch for a read on another thread, and then {@code done} on the main event loop. */
    void fetch(Runnable fetch, Runnable done);

    /** True when no more requests should be taken in. */
    boolean isFull();

    /** True when it is full because of the heap or disk that its requests need, and not merely the number of requests. */
    default boolean isShortOfMemory() {
        return false;
    }

    /** True when the requests in flight may need all the disk space that they can have. It is then short of memory too. */
    default boolean isOverDiskBudget() {
        return false;
    }

    /** How much of every server's heap the recursive removals that this server has in flight may take. */
    default long removalShareBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Calls {@code released} when everything ordered up to the request just applied has reached the medium, as far as a
     * {@code sync} promises that under the fsync policy; returns false when it promises nothing of the kind.
     */
    boolean awaitFlush(Runnable released);

    /**
     * Calls {@code released} when every member has fsynced the request just applied, whose reply needs a barrier. An order without a
     * disk has nothing to wait for.
     */
    default void awaitBarrier(Runnable released) {
        released.run();
    }

    /** Sends the record of a {@code SESSIONS_HEARD} request straight to another server, bypassing the log. It may be lost. */
    void sendSessionReport(int serverId, byte[] report);

    /** The same over the connection that carries the slots. Returns false if there is none. */
    default boolean trySendSessionReportInline(int serverId, byte[] report) {
        return false;
    }

    /** {@code listener} receives what other servers send with {@link #sendSessionReport}. */
    void setSessionReportListener(Consumer<byte[]> listener);

    /** {@code isQuiet} tells whether no client was heard of late, or a single one, which then need not share the event loop. */
    void setQuiet(BooleanSupplier isQuiet);

    /** {@code task} runs when background work has made room, so that {@link #isFull} may no longer hold. */
    void setRoomMade(Runnable task);

    /** {@code before} runs ahead of each delivery; {@code after} when it is over: the place to flush connections. */
    void setAroundDelivery(Runnable before, Runnable after);
}
