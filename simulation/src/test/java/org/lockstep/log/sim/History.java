package org.lockstep.log.sim;

import java.util.List;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;

/** What the processes of one seed have stored so far. It outlives their crashes. */
final class History {
    /** How far a state from another server has got. */
    enum Transfer {
        /** A restart may find it, and discards it. */
        BEGUN,
        /** A restart must find it, and activates it. */
        COMPLETE,
        /** A restart must find it, either as the state or beside it. */
        ACTIVATING
    }

    final ExpectedLog log = new ExpectedLog();
    /** The last checkpoint that has returned. */
    ExpectedState state;
    /** The checkpoint in flight, or null. A restart may find it. */
    ExpectedState nextState;
    /** The state from another server, or null. */
    ExpectedState received;

    Transfer transfer;
    /** Whether the state is being deleted and copied back, so that a restart may also find a blank one. */
    boolean isDiscarding;
    /** The installed view, or null. */
    ViewRecord view;
    /** The view that is being installed, or null. A restart may find it. */
    ViewRecord nextView;
    /** The slots that are being copied and staged for {@link #nextView}; null if it continues the server's own log. */
    List<Slot> copiedBase;
    /** Whether staging has returned, so that a restart must find the view and its base. */
    boolean isStaged;
    /** The log may delete slots up to here. */
    Position deletable = Position.START;
    /** The highest position that any state has had. No view may cut it off. */
    Position applied = Position.START;

    /** Whether the writer of the installed view has begun to mark the log as closed. A restart may find the mark. */
    boolean isClosing;

    /** Whether that has returned, so that a restart must find the mark. */
    boolean isClosed;

    /** Whether the log is damaged, so that each start rebuilds it. */
    boolean rebuildsLog;

    History(ExpectedState blank) {
        state = blank;
    }

    /** The state after the log's slots up to {@code end}. */
    ExpectedState stateAt(Position end) {
        applied = end.compareTo(applied) > 0 ? end : applied;
        return state.apply(log.between(state.position(), end));
    }

    /** The position from which a restart may have to continue. */
    Position oldestState() {
        boolean isOlder = received != null && received.position().compareTo(state.position()) < 0;
        return (isOlder ? received : state).position();
    }

    void checkpointed() {
        state = nextState;
        nextState = null;
    }

    void installed() {
        if (copiedBase != null) {
            log.add(copiedBase); // the server's own log may have lost some of them meanwhile
        }
        log.endView(nextView.baseViewId(), nextView.trim());
        view = nextView;
        isClosing = false;
        isClosed = false;
        forgetNextView();
    }

    void forgetNextView() {
        nextView = null;
        copiedBase = null;
        isStaged = false;
    }
}
