package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.NoRouteToHostException;
import org.junit.jupiter.api.Test;

class SocketsTest {
    @Test
    void aMissingRouteIsNamed() {
        // This is what Netty's epoll transport throws.
        Throwable failure = new NoRouteToHostException("null: /192.0.2.1:2888");
        assertEquals("No route to host", Sockets.reason(failure));
    }
}
