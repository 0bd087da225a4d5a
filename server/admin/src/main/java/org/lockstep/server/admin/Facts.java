package org.lockstep.server.admin;

import java.util.function.BiConsumer;
import java.util.function.Function;
import org.lockstep.metrics.RecentEvents;
import org.lockstep.server.tls.ServerTls;

/** The way from any thread to what the main event loop owns. */
public interface Facts {
    /**
     * Has {@code question} answered on the main event loop, and waits for it. Whatever it returns must be a copy, and made in well
     * below a millisecond where it can be: nobody is served meanwhile.
     *
     * @return null while there is no server to be asked: it starts, starts over, or does not come to answer; that is neither
     *         a yes nor a no, and may happen between any two questions
     */
    <T> T ask(Function<ServerFacts, T> question);

    /** For how long the main event loop has been at one and the same task, so that nobody is served; 0 when it goes round. */
    long standsStillMillis();

    /** {@code listener} hears what other servers {@link ServerFacts#tell} this one, with their ids; on the main event loop. */
    void onNote(BiConsumer<Integer, byte[]> listener);

    /** The events of this process. */
    default RecentEvents events() {
        return new RecentEvents(System::currentTimeMillis);
    }

    /** Includes the certificates of an HTTPS port in the server's metrics. */
    default void watchExpiry(ServerTls port) {}
}
