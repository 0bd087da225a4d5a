package org.lockstep.frontend.connection;

import org.jspecify.annotations.NullMarked;

/** One step on a request's way from the socket to its reply. */
@NullMarked
@FunctionalInterface
public interface Stage {
    /** What a stage has decided. */
    enum Outcome {
        /** The request goes on to the next stage. */
        NEXT,
        /**
         * The request stays at this stage, and no later request of its connection passes it. The stage is asked again
         * when the connection is {@linkplain Connection#resume resumed}, which may also happen for other reasons.
         */
        NOT_YET,
        /** The request skips any remaining stages and waits for its turn to be answered. */
        DISPATCHED,
        /** The stage has answered the request itself, or has closed the connection. */
        DONE
    }

    Outcome process(Request request);
}
