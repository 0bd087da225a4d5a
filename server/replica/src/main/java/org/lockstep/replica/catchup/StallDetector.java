package org.lockstep.replica.catchup;

import org.lockstep.replica.loop.MainLoop;

/**
 * Tells whether a stream has come to a stop at its sender: one whose disk hangs answers pings, and keeps its streams open for ever.
 * On the main event loop.
 */
final class StallDetector {
    private final MainLoop loop;
    private long since;
    private int underWayHere;

    StallDetector(MainLoop loop) {
        this.loop = loop;
        this.since = loop.nanoTime();
    }

    /** Something has come that needs no work yet. */
    void progressed() {
        since = loop.nanoTime();
    }

    /** Something has come, and this server is at work on it. */
    void workBegins() {
        underWayHere++;
    }

    /** It is done with: the sender may go on. */
    void workEnds() {
        underWayHere--;
        since = loop.nanoTime();
    }

    /** Whether the sender could have sent something for so long, and has not. */
    boolean isStalled(long nanos) {
        return underWayHere == 0 && loop.nanoTime() - since > nanos;
    }
}
