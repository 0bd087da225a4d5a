package org.lockstep.replica.checkpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.LogRetention;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.view.RunningCore;

/** Deletes the log behind each checkpoint, except for what other servers, transfers and backups may still need. */
@NullMarked
public final class LogTrimmer {
    private final RunningCore current;
    private final LogSide log;
    private final CheckpointStore store;
    private final LogRetention retention;
    private final boolean isObserver;
    private final List<Position> holds = new ArrayList<>();
    private BooleanSupplier roomIsScarce = () -> false;
    private long installedViewId;

    public LogTrimmer(
            RunningCore current, LogSide log, CheckpointStore store, LogRetention retention, boolean isObserver) {
        this.current = current;
        this.log = log;
        this.store = store;
        this.retention = retention;
        this.isObserver = isObserver;
    }

    /** As {@code Replica.setRoomIsScarce}. */
    public void setRoomIsScarce(BooleanSupplier value) {
        roomIsScarce = value;
    }

    boolean isRoomScarce() {
        return roomIsScarce.getAsBoolean();
    }

    boolean hasRoomForLongerLog() {
        return log.hasRoomForLargeWrites() && !roomIsScarce.getAsBoolean();
    }

    /** The log has installed this view, or none. */
    public void setInstalled(@Nullable ViewRecord installed) {
        installedViewId = installed == null ? 0 : installed.viewId();
    }

    /** Keeps the log after {@code from} until the result is run. */
    public Runnable hold(Position from) {
        holds.add(from);
        return () -> holds.remove(from);
    }

    /**
     * Outside a view the next one may be built from this log, so it stays until the state has reached a later view.
     * Nobody asks for an observer's.
     *
     * @param view the one that this server is a member of
     * @param neededByMembers as {@link CheckpointSchedule#neededByMembers}
     */
    void trimBehind(Position checkpointed, @Nullable ViewRecord view, Position neededByMembers) {
        retention.limitTo(store.extraLogBytesMax());
        if (view != null) {
            EnsembleMember core = current.core();
            int members = view.members().size();
            retention.checkpointed(checkpointed);
            boolean awaitsNobody = members == view.voters().size() || roomIsScarce.getAsBoolean();
            Position needed = core.neededByFollowers();
            if (members > 1 && !isRoomScarce() && (needed == null || neededByMembers.compareTo(needed) < 0)) {
                needed = neededByMembers;
            }
            Position needless = retention.floor(awaitsNobody, members == 1, needed, holds);
            Position flushedByAll = core.flushedByMembers();
            log.deleteBelow(needless.compareTo(flushedByAll) < 0 ? needless : flushedByAll);
        } else if (isObserver) {
            log.deleteBelow(checkpointed);
        } else if (checkpointed.viewId() > installedViewId) {
            retention.checkpointed(checkpointed);
            log.deleteBelow(retention.floor(roomIsScarce.getAsBoolean(), false, null, holds));
        }
    }
}
