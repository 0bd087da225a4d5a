package org.lockstep.replica.sim;

import java.util.function.UnaryOperator;
import org.lockstep.frontend.SimFrontends.Budgets;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.settings.ReplicaOptions;

/** The parts of a machine that a script can replace. Random runs keep the defaults. */
final class Overrides {
    // These four take effect at the next start.
    Budgets budgets = Budgets.AMPLE;
    UnaryOperator<ReplicaOptions> options = UnaryOperator.identity();
    UnaryOperator<CheckpointStore> store = UnaryOperator.identity();
    /** If set, it replaces those of the directory. */
    DeadlyRequests poisonRequests;

    /** Whether it is pinned to standby, from the next start on. */
    boolean pinned;

    boolean logHasRoomForLargeWrites;
    /** How long a new process rehearses before it joins. */
    long warmUpNanos;

    /** Unless 0, how long a checkpoint takes, whatever the log's fsyncs do. */
    long checkpointNanos;

    Runnable beforeClosingMark = () -> {};
    /** If set, it receives fatal errors and the process lives on, like an embedded server. */
    FatalHandler fatal;
}
