package org.lockstep.bench.models;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.door.FreePorts;

class DelayProxyTest {
    private static final int TIMEOUT_MILLIS = 180_000;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void delaysBothDirectionsAndPassesOnTheEnd() throws IOException {
        InetSocketAddress address = new InetSocketAddress(LOOPBACK, FreePorts.next());
        try (ServerSocket target = new ServerSocket(0, 1, LOOPBACK);
                DelayProxy proxy = new DelayProxy(address, new InetSocketAddress(LOOPBACK, target.getLocalPort()));
                Socket caller = new Socket(LOOPBACK, address.getPort())) {
            target.setSoTimeout(TIMEOUT_MILLIS);
            caller.setSoTimeout(TIMEOUT_MILLIS);
            proxy.setDelay(Duration.ofMillis(50));
            long start = System.nanoTime();
            try (Socket callee = target.accept()) {
                callee.setSoTimeout(TIMEOUT_MILLIS);
                caller.getOutputStream().write(1);
                assertEquals(1, callee.getInputStream().read());
                callee.getOutputStream().write(2);
            }
            assertEquals(2, caller.getInputStream().read());
            assertTrue(System.nanoTime() - start >= Duration.ofMillis(100).toNanos());
            assertEquals(-1, caller.getInputStream().read());
        }
    }
}
