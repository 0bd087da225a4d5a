package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import org.lockstep.ensemble.core.PeerAddress;

/**
 * Protects the connections between servers, and tells whether the other end is who it says it is. Called on the event loop, which
 * must not be held up.
 */
public interface PeerSecurity {
    /**
     * The first bytes of a dialer that proves who it is before it says hello, "LOCKSASL": a server without a guard that understands them
     * says so.
     */
    long PROOF_MAGIC = 0x4c4f_434b_5341_534cL;

    /** Both of them; either may be null, and what is left is returned. What {@code inner} says goes through {@code outer}. */
    static PeerSecurity of(PeerSecurity outer, PeerSecurity inner) {
        return outer == null ? inner : inner == null ? outer : new TwoGuards(outer, inner);
    }

    /** Puts its handlers into the empty pipeline of a connection that has come in. */
    void guardArrival(Channel channel);

    /** The same for a connection that is made to {@code peer}; one that leads to somebody else must fail. */
    void guardDial(Channel channel, PeerAddress peer);

    /**
     * Whoever has come on {@code channel} says that he is {@code claimed}. Returns null when that is proven or need not be, else
     * what speaks against it, as a clause.
     */
    String doubt(Channel channel, PeerAddress claimed);

    /**
     * Whether an incoming connection that has passed {@link #doubt} is protected as well as one that this server dials. It may not
     * be while unprotected connections are still accepted.
     */
    default boolean isAsSafeAsDialed(Channel arrival) {
        return false;
    }

    /** Whether what is sent passes through handlers that may put small frames together where the first lies. */
    boolean joinsFrames();
}
