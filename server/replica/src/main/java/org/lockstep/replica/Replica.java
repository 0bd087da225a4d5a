package org.lockstep.replica;

import com.codahale.metrics.MetricRegistry;
import java.util.function.BooleanSupplier;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.replica.catchup.Notes;
import org.lockstep.replica.clock.EnsembleClock;
import org.lockstep.replica.digest.DigestCheck;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.machine.StateMachine;

/**
 * This server's copy of the service: turns requests into slots, gives them to the core, and applies what the core delivers. One
 * server is an ensemble of one. This class only starts the {@link ReplicaParts parts}, and hands each user the one that it needs.
 *
 * <p><b>Threads.</b> Every method runs on the main event loop, which also owns the connections, so nothing is shared and
 * nothing is locked. The log thread ({@code LogThread}) and the checkpoint thread ({@code Checkpointer}) answer by tasks.
 */
public final class Replica {
    private final ReplicaParts parts;

    /**
     * @param applied where {@code state} stands in the order
     * @param lostWrites what was forgotten so far; kept up to date, and stored, from here on
     * @param end ends the process; should it return, this replica does nothing any more
     */
    public Replica(MainLoop loop, StateMachine state, MemberLog log, CheckpointStore store, Position applied,
            ReplicaResources resources, LostWrites lostWrites, ReplicaOptions options, MetricRegistry registry,
            FatalHandler end) {
        parts = new ReplicaParts(loop, state, log, store, applied, resources, lostWrites, options, registry, end);
    }

    /** {@code listener} hears of views from now on; one at a time. To be set before {@link #start}. */
    public void setViewListener(ViewListener listener) {
        parts.view.setListener(listener);
    }

    /** While {@code value} holds no log is kept for servers that are away: they copy a state instead. */
    public void setRoomIsScarce(BooleanSupplier value) {
        parts.medium.setRoomIsScarce(value);
    }

    /** While {@code value} says that the disk of any server is low, this server limits its writes in flight. */
    public void setAnyDiskIsLow(BooleanSupplier value) {
        parts.medium.setAnyDiskIsLow(value);
    }

    /** Starts threads, timers and the first incarnation, which found {@code found} on its disk. Not on the main event loop. */
    public void start(Recovered found) {
        parts.log.start();
        parts.incarnations.start(found);
    }

    /** For the front end. */
    public RequestOrder requests() {
        return parts.requests;
    }

    /** For tools and probes. */
    public ReplicaStatus status() {
        return parts.status;
    }

    /** What this server and the others are configured for, and what is in force. */
    public ReplicaSettings configuration() {
        return parts.settings;
    }

    /** Messages to other servers outside the log. */
    public Notes notes() {
        return parts.notes;
    }

    public ReplicaShutdown shutdown() {
        return parts.shutdown;
    }

    /** The state as far as it is applied here. */
    public StateMachine state() {
        return parts.state;
    }

    /** The time that all servers give to znodes. */
    public EnsembleClock clock() {
        return parts.clock;
    }

    /** Compares this server's state with the others'. */
    public DigestCheck digests() {
        return parts.digests;
    }

    /** For those who keep a copy of the order outside the ensemble. */
    public OrderCopies copies() {
        return parts.copies;
    }

    /** Begins a checkpoint now, unless one is under way. */
    public void checkpoint() {
        parts.background.checkpoint();
    }

    /** What has thrown {@code cause} may have left anything half done: this replica, and with it the process, is at its end. */
    public void fail(String what, Throwable cause) {
        parts.fatal.onFatal(what, cause);
    }
}
