package org.lockstep.ensemble.sim;

import java.util.Arrays;
import org.lockstep.ensemble.core.Position;

/**
 * What anybody has been told of each path: the last write that was answered, or that a read has shown. A read that begins
 * later, wherever it may be, must show that write or a later one. As all writes are in one order, that is what linearizable
 * means here.
 */
final class Freshness {
    /** Few, so that reads meet writes. */
    static final int PATHS = 4;

    private final Position[] told = new Position[PATHS];
    private long reads;
    private boolean disabled;

    Freshness() {
        Arrays.fill(told, Position.START);
    }

    /** The path that a request writes. */
    static int pathOf(long request) {
        return Payload.session(request) % PATHS;
    }

    /** What a read that begins now must show at least. */
    Position floor(int path) {
        return told[path];
    }

    /** Somebody is told that {@code path} was written last at this place. */
    void tell(int path, Position written) {
        if (!disabled && written.compareTo(told[path]) > 0) {
            told[path] = written;
        }
    }

    /** A read has shown the write at {@code shown}; {@code floor}: what was known when it began. */
    void answered(int serverId, int path, Position floor, Position shown) {
        reads++;
        // What a restart has forgotten since lowers the floor.
        Position least = floor.compareTo(told[path]) > 0 ? told[path] : floor;
        if (shown.compareTo(least) < 0) {
            throw new SimulationFailure("server " + serverId + " shows path " + path + " as written at " + shown
                    + ", and before the read began somebody knew of " + least);
        }
        tell(path, shown);
    }

    /** Every disk has lost its tail: the order goes on behind {@code kept}. */
    void forgetAbove(Position kept) {
        for (int path = 0; path < PATHS; path++) {
            told[path] = told[path].compareTo(kept) > 0 ? Position.START : told[path];
        }
    }

    /** The log may branch from now on, and positions of two branches cannot be compared. */
    void disable() {
        disabled = true;
        forgetAbove(Position.START);
    }

    /** How many reads were answered. */
    long reads() {
        return reads;
    }
}
