package org.lockstep.server.http;

import java.util.function.Function;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;

/**
 * Something that the server keeps for a request until it is released. A question that got no answer in time may still be run, so
 * what releases stays on the main event loop, and {@link #release} is due whatever {@link #take} has said.
 */
final class Hold {
    private final Facts facts;
    private Runnable release = () -> { };

    Hold(Facts facts) {
        this.facts = facts;
    }

    /**
     * @param taker returns what releases
     * @return false when the server has not answered
     */
    boolean take(Function<ServerFacts, Runnable> taker) {
        return facts.ask(server -> release = taker.apply(server)) != null;
    }

    void release() {
        facts.ask(server -> {
            release.run();
            return null;
        });
    }
}
