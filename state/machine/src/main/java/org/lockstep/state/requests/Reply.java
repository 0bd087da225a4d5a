package org.lockstep.state.requests;

import java.util.List;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.PluggedSchemes;
import org.lockstep.state.tree.BarrierPaths;
import org.lockstep.state.tree.QuotaExcess;
import org.lockstep.wire.JuteWriter;

/** What became of one command: refilled by {@code StateMachine.apply}, valid until its next call. */
public final class Reply {
    /** The zxid for the reply header. */
    public long zxid;
    /** The error code for the reply header; when not 0, {@link #body} is empty. */
    public int err;
    /** The reply record. */
    public final JuteWriter body = new JuteWriter();
    /** With {@link PluggedSchemes#UNDECIDED}: what has to be asked before the command is submitted again, as far as is known. */
    public List<AclQuestion> questions;
    /** The quota that the command exceeded and the log should tell of; null when there is none. */
    public QuotaExcess quotaExcess;
    /** Whether the command has failed because its removals exceed the {@link RemovalBudget}. */
    public boolean removalTooLarge;
    /** Whether the subtree of a new quota was too large to count. That fails the command, unless it is a live migration's. */
    public boolean quotaTooLarge;
    /** Whether the command wrote to one of the {@link BarrierPaths}, or tried to. */
    public boolean needsBarrier;
}
