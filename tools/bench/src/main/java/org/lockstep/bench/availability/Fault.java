package org.lockstep.bench.availability;

import org.jspecify.annotations.NullMarked;

/** What happens to one server in a {@link Trial}. */
@NullMarked
enum Fault {
    KILL,
    /** SIGTERM. */
    STOP,
    /** SIGSTOP, until the server is to return. */
    FREEZE,
    /** One pause of 300 ms. */
    PAUSE,
    /** A pause of 200 ms each second. */
    PAUSES,
    /** 20 ms from the others, each way. */
    DISTANT,
    HUNG_DISK,
    /** For the trials that measure no gap. */
    NONE;

    boolean endsProcess() {
        return this == KILL || this == STOP;
    }
}
