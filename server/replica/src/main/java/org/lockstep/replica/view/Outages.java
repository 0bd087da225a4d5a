package org.lockstep.replica.view;

import org.jspecify.annotations.NullMarked;

/** When the servers were running but failed their clients. Times are monotonic. On the main event loop. */
@NullMarked
public interface Outages {
    Outages NONE = new Outages() {};

    /** Whether this server serves clients, but no write can commit. A load balancer may then keep clients away. */
    default boolean isStalled() {
        return false;
    }

    /** Whether this server may have kept clients out since then, or another voter has done so just now. */
    default boolean mayHaveKeptClientsOut(long sinceNanos) {
        return false;
    }

    /** Whether that server was heard from within the failure timeout. */
    default boolean hears(int serverId) {
        return true;
    }

    /** Whether committed writes have had to wait long for reads of this server's state since then. */
    default boolean wasCold(long sinceNanos) {
        return false;
    }
}
