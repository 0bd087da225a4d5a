package org.lockstep.replica.catchup;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.loop.MainLoop;

/**
 * Keeps the log after a state that another server is copying, because that server needs it next. The log may grow by a
 * fixed allowance plus twice the size of the state, which suffices under {@link CatchUpPacing}, and never by more than
 * the disk can spare, because its file does not shrink. A server that needs more copies a newer state. On the main
 * event loop.
 */
@NullMarked
public final class TransferHolds {
    /** What the writers can add before they are slowed. */
    private static final long HEADROOM_BYTES = 256L << 20;
    /** How long the other server has to fetch the log once the transfer has ended. */
    private static final long AFTER_TRANSFER_NANOS = 60_000_000_000L;

    private static final long CHECK_MILLIS = 250;

    private final MainLoop loop;
    private final EnsembleMember core;
    private final Function<Position, Runnable> keepLog;
    private final LongSupplier appliedBytes;
    private final long allowanceBytes;
    private final LongSupplier roomBytes;

    /**
     * @param keepLog keeps the log after a position, until its result is run
     * @param appliedBytes the size of all slots applied so far
     * @param roomBytes how much log the disk has space for, which overrides the allowance
     */
    public TransferHolds(
            MainLoop loop,
            EnsembleMember core,
            Function<Position, Runnable> keepLog,
            LongSupplier appliedBytes,
            long logKeptBytes,
            LongSupplier roomBytes) {
        this.core = core;
        this.roomBytes = roomBytes;
        this.loop = loop;
        this.keepLog = keepLog;
        this.appliedBytes = appliedBytes;
        this.allowanceBytes = logKeptBytes + HEADROOM_BYTES;
    }

    Hold hold(Position from, int serverId) {
        Hold hold = new Hold(keepLog.apply(from), () -> hasCaughtUp(serverId, from));
        hold.check();
        return hold;
    }

    /**
     * Whether a server that has copied the state as of {@code from} is back: as a member, or serving clients from
     * outside the view. It need not follow this member, so its own reports decide.
     */
    private boolean hasCaughtUp(int serverId, Position from) {
        ViewRecord now = core.status().view();
        if (now != null && now.members().stream().anyMatch(member -> member.serverId() == serverId)) {
            return now.viewId() > from.viewId();
        }
        Standing standing = core.standing();
        return standing.observers().contains(serverId) || standing.standbys().containsKey(serverId);
    }

    /** The hold of one transfer. */
    final class Hold {
        private final Runnable release;
        private final BooleanSupplier isBack;
        private final long startBytes = appliedBytes.getAsLong();
        private long limitBytes = allowanceBytes;
        private long endsAt = Long.MAX_VALUE;

        private Hold(Runnable release, BooleanSupplier isBack) {
            this.isBack = isBack;
            this.release = release;
        }

        void sent(int stateBytes) {
            limitBytes += 2L * stateBytes;
        }

        /** @param wasSent whether all of the state was sent, so that the other server may have it */
        void transferEnded(boolean wasSent) {
            endsAt = loop.nanoTime() + (wasSent ? AFTER_TRANSFER_NANOS : 0);
        }

        private void check() {
            boolean isOver = loop.nanoTime() > endsAt || endsAt != Long.MAX_VALUE && isBack.getAsBoolean();
            long keptBytes = appliedBytes.getAsLong() - startBytes;
            if (keptBytes > Math.min(limitBytes, roomBytes.getAsLong()) || isOver) {
                release.run();
            } else {
                loop.schedule(this::check, CHECK_MILLIS);
            }
        }
    }
}
