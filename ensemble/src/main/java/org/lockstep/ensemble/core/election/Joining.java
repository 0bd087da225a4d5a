package org.lockstep.ensemble.core.election;

import java.util.function.Supplier;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * How a joiner comes to hold the base of a view before that view is decided. The driver moves the content; here is said who
 * may send it, who takes it, and when the joiner is ready. State transfer cannot turn an undecided slot into a decided one:
 * what is staged counts for nothing, not for stability, not for votes, not as a source, until a decided view lists the disk.
 */
public final class Joining {
    private final Context context;
    private final DiskState disk;
    private final Supplier<AppliedSlots> followed;
    private Mending mending;
    private ViewRecord refused;

    /** @param followed how far this process has applied the order from outside the view */
    public Joining(Context context, DiskState disk, Supplier<AppliedSlots> followed) {
        this.followed = followed;
        this.context = context;
        this.disk = disk;
        mending = new Mending(context, disk);
    }

    public Mending mending() {
        return mending;
    }

    /** The log now holds another view, to which nothing that was fetched or fsynced for the last one applies. */
    public void viewInstalled() {
        mending = new Mending(context, disk);
    }

    /** This member is to be the source; {@code active} is its live view, or null. */
    public void onRequest(Message.TransferRequest request, ActiveView active) {
        boolean mayGive = context.self.equals(request.value().source()) && (active != null || mending.holdsAll(request.value()));
        if (mayGive && active == null) {
            if (refuses(request.value())) {
                return;
            }
            disk.takesPartIn(request.value());
        }
        boolean fromCopy = mayGive && isOnlyInCopy(request.value());
        boolean isOwn = request.joinerId() == context.self.serverId();
        if (fromCopy && !disk.holdsStaged(request.value())) {
            if (isOwn) {
                stage(new Message.Transfer(request.ballot(), request.attempt(), request.value(), null));
            }
        } else if (mayGive && isOwn) {
            sayReady(request.ballot(), request.attempt(), request.value());
        } else if (mayGive) {
            // The joiner needs everything up to the trim, also what is not delivered yet, because the others will deliver it.
            context.out.add(new Effect.SendTransfer(request, fromCopy));
        }
    }

    /**
     * Whether this process has the base of a restart not in its log, but because it followed the last view or staged an earlier cut.
     * It stages that first.
     */
    private boolean isOnlyInCopy(ViewRecord value) {
        if (value.origin() != ViewRecord.Origin.RESTART_CUT || disk.isBaseOf(value)) {
            return false;
        }
        return value.isRestore() || Trim.upTo(disk.copiedUpTo(value.viewId(), followed.get().position()), value.trim().ranks())
                .reaches(value.trim());
    }

    /**
     * The source offers the base. Who has the log of the view before needs only what that lacks; everybody else has the base
     * staged, and so has who lacks what no log holds any more.
     */
    public void onTransfer(Message.Transfer transfer) {
        if (transfer.value().rankOf(context.self) < 0 || refuses(transfer.value())) {
            return;
        }
        disk.takesPartIn(transfer.value());
        if (disk.holdsStaged(transfer.value())) {
            sayReady(transfer.ballot(), transfer.attempt(), transfer.value());
        } else if (mending.applies(transfer.value()) && !mending.isInVain()) {
            mending.join(transfer);
            onMended();
        } else {
            stage(transfer);
        }
    }

    /** Whether joining {@code value} would overwrite writes of this server. Warns once for each such base. */
    private boolean refuses(ViewRecord value) {
        AppliedSlots stable = disk.knownStable(followed.get());
        // That view has been decided, so a disk has forgotten its vote. A standby's promise does not show this if it never had to vote.
        boolean hasPassed = value.origin() != ViewRecord.Origin.SURVIVORS && followed.get().viewId() >= value.viewId();
        if (!hasPassed && (value.mayFollow(stable) || mayOverwrite(value))) {
            return false;
        }
        if (refused == null || !Base.of(value).endsLike(refused)) {
            refused = value;
            context.out.warn(hasPassed
                    ? "does not restart the ensemble: this server has applied writes of view " + followed.get().viewId()
                            + ", but the members' logs end in view " + (value.viewId() - 1) + ", so a disk is outdated. Start the remaining"
                            + " servers with their data, or else recover from server " + context.self.serverId() + " (docs/tasks/recovery.md)"
                    : "does not join view " + value.viewId() + ": this server has applied " + stable + ", and the log of server "
                            + value.source().serverId() + " does not continue that, so a disk is outdated. If the view begins without this"
                            + " server, its newer writes are lost to the ensemble (docs/tasks/restore-disks.md)");
        }
        return true;
    }

    /** A cut gives up unsynced writes. */
    private boolean mayOverwrite(ViewRecord value) {
        Lineage.History history = value.newHistory();
        return history == null ? value.origin() == ViewRecord.Origin.SURVIVORS : history.loss() == Lineage.Loss.UNSYNCED;
    }

    private void stage(Message.Transfer transfer) {
        disk.beginStaging(transfer.value());
        context.out.add(new Effect.Stage(transfer));
        if (disk.hasAcceptedCut(transfer.value().viewId())) {
            context.out.add(new Effect.StopFetching()); // the log may be staged, but the state must stay
        }
    }

    /** Everything asked for up to the flush {@code token} is on the medium. */
    public void flushedAll(long token) {
        mending.flushedAll(token);
        onMended();
    }

    private void onMended() {
        Message.Transfer done = mending.takeJoined();
        if (done != null) {
            sayReady(done.ballot(), done.attempt(), done.value());
        }
    }

    /** It is on the medium: only now is the coordinator told. */
    public void onStaged(Message.Transfer transfer) {
        disk.staged(transfer.value());
        sayReady(transfer.ballot(), transfer.attempt(), transfer.value());
    }

    private void sayReady(Ballot ballot, int attempt, ViewRecord value) {
        context.out.send(ballot.serverId(), new Message.JoinReady(ballot, attempt, value.viewId()));
    }
}
