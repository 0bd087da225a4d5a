package org.lockstep.bench.fleet;

import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** What happens to a fleet of clients. */
@NullMarked
public enum FleetFault implements Choice {
    FROZEN_WATCHERS("900 clients with a recursive watch stop reading"),
    MASS_EXPIRY("100 sessions with 2,000 ephemerals each expire, --rounds times"),
    WATCH_RESTORE("a server with 10 million watches is killed (Lockstep only)"),
    LIMITED_RESTORE("the same, with a quarter core for each server");

    private final String description;

    FleetFault(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    boolean killsServer() {
        return this == WATCH_RESTORE || this == LIMITED_RESTORE;
    }
}
