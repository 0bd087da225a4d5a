package org.lockstep.log.sim;

import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;

/** What the processes of one seed have stored so far. It outlives their crashes. */
final class History {
    final ExpectedLog log = new ExpectedLog();
    /** The last checkpoint that has returned. */
    ExpectedState state = new ExpectedState();
    /** The checkpoint in flight, or null. A restart may find it. */
    ExpectedState nextState;
    /** The installed view, or null. */
    ViewRecord view;
    /** The view that is being installed, or null. A restart may find it. */
    ViewRecord nextView;
    /** The log may delete slots up to here. */
    Position deletable = Position.START;

    void checkpointed() {
        state = nextState;
        nextState = null;
    }

    void installed() {
        log.endView(nextView.viewId() - 1, nextView.trim());
        view = nextView;
        nextView = null;
    }
}
