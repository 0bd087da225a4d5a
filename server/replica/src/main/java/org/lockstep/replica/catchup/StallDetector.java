package org.lockstep.replica.catchup;

import org.lockstep.ensemble.core.time.StallTimer;
import org.lockstep.replica.loop.MainLoop;

/**
 * Tells whether a stream has come to a stop at its sender: one whose disk hangs answers pings, and keeps its streams open for ever.
 * On the main event loop.
 */
final class StallDetector {
    private final StallTimer silence;
    private int underWayHere;

    StallDetector(MainLoop loop) {
        silence = new StallTimer(loop::nanoTime).restart();
    }

    /** Something has come that needs no work yet. */
    void progressed() {
        silence.restart();
    }

    /** Something has come, and this server is at work on it. */
    void workBegins() {
        underWayHere++;
    }

    /** It is done with: the sender may go on. */
    void workEnds() {
        underWayHere--;
        silence.restart();
    }

    /** Whether the sender could have sent something for so long, and has not. */
    boolean isStalled(long nanos) {
        return underWayHere == 0 && silence.nanos() > nanos;
    }
}
