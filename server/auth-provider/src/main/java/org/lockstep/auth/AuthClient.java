package org.lockstep.auth;

import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.util.List;
import org.lockstep.wire.Id;

/** One connection as providers see it: the same object each time, as some keep what they know of it. */
public interface AuthClient {
    /** What it holds by now: providers may add to it and take from it. */
    List<Id> ids();

    /** Tells it what the connection holds, if that has grown otherwise. */
    void hold(List<Id> ids);

    /** Whether a provider has asked for the end of this connection. */
    boolean isToBeClosed();

    /**
     * What does not change.
     *
     * @param certificates what the client has shown under TLS, its own first; null for none
     */
    record Facts(InetSocketAddress address, long sessionId, boolean secure, Certificate[] certificates) {}
}
