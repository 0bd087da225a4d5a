package org.lockstep.state;

/**
 * How long work may go on before others are served. Long work tells it of its steps, stops where it can when the turn is over, and
 * goes on in another. Where turns end has no bearing on what comes of the work.
 */
@FunctionalInterface
public interface Turn {
    /** For work that is to be done in one go. */
    Turn ENDLESS = steps -> false;

    /** Copying or comparing so much is a step. */
    int BYTES_PER_STEP = 512;

    /** Used in place of an error code, only within this module: the turn ended before the request did. */
    int UNFINISHED = -10_001;

    /** @param steps done since the last call, 0 or more; one is about a microsecond: a node changed, a name listed, an event sent */
    boolean isOver(int steps);
}
