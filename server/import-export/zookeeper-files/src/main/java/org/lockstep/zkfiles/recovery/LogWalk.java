package org.lockstep.zkfiles.recovery;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.Damage;
import org.lockstep.log.order.LogSalvage;
import org.lockstep.log.order.LogSalvage.Source;

/**
 * Puts the views and slots of one server's log in the order in which the ensemble applied them, or would have.
 *
 * <p>The log may lack a slot in front of one that it has. From there on, replay gives zxids to other writes than the
 * ensemble did, so a client's last zxid no longer shows which writes it saw. The walk reports that point.
 */
@NullMarked
final class LogWalk {
    private static final Position NEVER = new Position(Long.MAX_VALUE, 0, 0);

    private final LogSalvage log;
    private final Recovered found;
    private final Visitor visitor;
    private final boolean isRebuilt;
    private Position at;
    private boolean stopped;

    interface Visitor {
        void view(ViewRecord view);

        /** A view begins whose record a rebuilt log has lost. */
        void unknownView(long viewId);

        void slot(Slot slot);

        /** Slots may be missing in front of the next one. */
        void possibleGap();

        /** The rest of the log is unusable for this reason. */
        void problem(String description);
    }

    /** @param applied the position of the state */
    LogWalk(LogSalvage log, Recovered found, boolean isRebuilt, Position applied, Visitor visitor) {
        this.isRebuilt = isRebuilt;
        this.log = log;
        this.found = found;
        this.at = applied;
        this.visitor = visitor;
    }

    void run() {
        Position copied = continues(Source.COPIED) ? log.copiedUpTo() : null;
        if (copied != null) {
            read(Source.COPIED, position -> position.compareTo(copied) <= 0, NEVER);
        }
        ViewRecord staged = copied == null ? null : stagedView();
        ViewRecord installed = found.installed();
        if (staged != null) {
            readStaged(staged);
        } else if (installed != null && installed.viewId() >= at.viewId() && continues(Source.OWN)) {
            readOwn(installed);
        } else if (copied != null) {
            read(Source.COPIED, position -> true, Position.START); // the beginning of an interrupted staging
        } else if (installed == null && isRebuilt && continues(Source.OWN)) {
            read(Source.OWN, position -> true, Position.START); // its trims are applied already
        } else if (installed != null && installed.viewId() >= at.viewId()) {
            stop("the state is at " + at + ", but the log begins after " + log.start(Source.OWN));
        }
        beginCompleteViews();
    }

    private boolean continues(Source source) {
        return log.start(source).compareTo(at) <= 0;
    }

    /** Staged proposals share their slots and differ in the trim. One that was decided or accepted is preferred. */
    private @Nullable ViewRecord stagedView() {
        List<ViewRecord> staged = found.staged();
        if (staged.isEmpty() || staged.get(0).viewId() <= at.viewId()) {
            return null;
        }
        ViewRecord chosen = decidedOrAccepted(staged.get(0).viewId());
        return chosen != null && staged.contains(chosen) ? chosen : staged.get(staged.size() - 1);
    }

    private void readStaged(ViewRecord staged) {
        ViewRecord decided = log.decidedView(staged.viewId());
        boolean superseded = !staged.equals(decided) && newestViewId() >= staged.viewId();
        read(Source.COPIED, within(staged.baseViewId(), staged.trim()), superseded ? Position.START : NEVER);
    }

    /**
     * Any proposed trim covers all that its view delivered. If the proposal was decided, the members dropped the slots
     * above the trim, and replaying those could change the results of acknowledged writes.
     *
     * <p>But a restart that was only accepted may come from restored disks, and drop acknowledged writes. Its trim
     * only limits the zxids that are trusted.
     */
    private void readOwn(ViewRecord installed) {
        long viewId = installed.viewId();
        ViewRecord decided = log.viewAfter(viewId, Long.MAX_VALUE);
        ViewRecord next = decided != null ? decided : decidedOrAccepted(viewId + 1);
        if (next == null || next.baseViewId() != viewId) {
            read(Source.OWN, within(viewId, found.last()), firstGap(installed, null));
        } else if (decided == null && next.newHistory() != null && next.origin() != ViewRecord.Origin.SURVIVORS) {
            Position gap = firstGap(installed, next.trim());
            Position cut = firstCutOff(viewId, next.trim());
            read(Source.OWN, within(viewId, found.last()), cut.compareTo(gap) < 0 ? cut : gap);
        } else {
            read(Source.OWN, within(viewId, next.trim()), firstGap(installed, next.trim()));
        }
    }

    /** The first position of the installed view at which the log may have a slot that {@code trim} does not cover. */
    private Position firstCutOff(long viewId, Trim trim) {
        return IntStream.range(0, found.last().ranks())
                .filter(rank -> found.last().lastIndex(rank) > trim.lastIndex(rank))
                .mapToObj(rank -> new Position(viewId, trim.lastIndex(rank) + 1, rank))
                .min(Position::compareTo)
                .orElse(NEVER);
    }

    private @Nullable ViewRecord decidedOrAccepted(long viewId) {
        ViewRecord decided = log.decidedView(viewId);
        AcceptorRecord acceptor = found.acceptor();
        return decided == null && acceptor != null && acceptor.viewId() == viewId ? acceptor.accepted() : decided;
    }

    private static Predicate<Position> within(long viewId, Trim trim) {
        return position -> position.viewId() < viewId
                || position.viewId() == viewId
                        && position.rank() < trim.ranks()
                        && trim.covers(position.index(), position.rank());
    }

    /** The first position of the installed view at which the ensemble may have delivered a slot that the log lacks. */
    private Position firstGap(ViewRecord installed, @Nullable Trim trim) {
        long viewId = installed.viewId();
        boolean wasLeftBehind = log.copiedUpTo() != null || newestViewId() > viewId;
        if (trim == null && found.kept() == Kept.ALL && !found.damaged() && !wasLeftBehind) {
            return NEVER; // a slot is delivered only after every member has appended it
        }
        Position first = NEVER;
        for (int rank = 0; rank < found.last().ranks(); rank++) {
            Position next = new Position(viewId, found.last().lastIndex(rank) + 1, rank);
            boolean lacksSome = trim == null || trim.covers(next.index(), rank) && !isApplied(viewId, trim, rank);
            if (lacksSome && next.compareTo(first) < 0) {
                first = next;
            }
        }
        Position stable = Position.of(viewId, found.flushedMark());
        return first.compareTo(stable) > 0 ? first : new Position(viewId, stable.index(), stable.rank() + 1);
    }

    /** Whether the walk has passed the last slot that {@code trim} gives this sender. */
    private boolean isApplied(long viewId, Trim trim, int rank) {
        return trim.lastIndex(rank) < 0 || new Position(viewId, trim.lastIndex(rank), rank).compareTo(at) <= 0;
    }

    private long newestViewId() {
        ViewRecord newest = log.newestView();
        return newest == null ? 0 : newest.viewId();
    }

    private void read(Source source, Predicate<Position> wanted, Position firstGap) {
        try {
            log.scan(source, slot -> {
                Position position = slot.position();
                if (!stopped
                        && position.compareTo(at) > 0
                        && wanted.test(position)
                        && beginViewsUpTo(position.viewId())) {
                    if (position.compareTo(firstGap) >= 0) {
                        visitor.possibleGap();
                    }
                    visitor.slot(slot);
                    at = position;
                }
                return !stopped;
            });
        } catch (LogDamagedException e) {
            stop(Damage.reason(String.valueOf(e.getMessage())));
        }
    }

    private boolean beginViewsUpTo(long viewId) {
        while (at.viewId() < viewId) {
            ViewRecord next = log.viewAfter(at.viewId(), viewId);
            if (next == null && isRebuilt && viewId == at.viewId() + 1) {
                visitor.unknownView(viewId);
                at = Position.beginOf(viewId);
                return true;
            }
            if (next == null || !next.continues(at)) {
                stop("the state is at " + at + ", and the log's view " + (at.viewId() + 1)
                        + " does not continue from there");
                return false;
            }
            begin(next);
        }
        return true;
    }

    /** Begins the views that have no slot here. Clients that saw nothing but their start then keep their sessions. */
    private void beginCompleteViews() {
        ViewRecord next = log.viewAfter(at.viewId(), Long.MAX_VALUE);
        while (!stopped && next != null && next.continues(at) && isComplete(next)) {
            begin(next);
            next = log.viewAfter(at.viewId(), Long.MAX_VALUE);
        }
    }

    private boolean isComplete(ViewRecord next) {
        ViewRecord installed = found.installed();
        if (installed != null && next.viewId() <= installed.viewId()) {
            return true;
        }
        for (int rank = 0; rank < next.trim().ranks(); rank++) {
            if (!isApplied(at.viewId(), next.trim(), rank)) {
                return false;
            }
        }
        return true;
    }

    private void begin(ViewRecord view) {
        visitor.view(view);
        at = Position.beginOf(view.viewId());
    }

    private void stop(String reason) {
        if (!stopped) {
            stopped = true;
            visitor.problem(reason);
        }
    }
}
