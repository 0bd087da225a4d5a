package org.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

class RelayTest {
    private static final int PATIENCE_MILLIS = 60_000;

    /** Otherwise a killed server could tell the others that it is leaving. */
    @Test
    void aCutHoldsBackEvenTheFirstMessage() throws IOException {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName(Node.HOST))) {
            Relay relay = new Relay(group.next(), listener.getLocalPort());
            try (Socket sender = new Socket(Node.HOST, relay.port());
                    Socket receiver = listener.accept()) {
                sender.getOutputStream().write(1);
                assertEquals(1, read(receiver, PATIENCE_MILLIS));

                relay.setCut(true);
                sender.getOutputStream().write(2);
                assertThrows(SocketTimeoutException.class, () -> read(receiver, 200));

                sender.getOutputStream().write(3);
                relay.setCut(false);
                assertEquals(2, read(receiver, PATIENCE_MILLIS));
                assertEquals(3, read(receiver, PATIENCE_MILLIS));
            }
        } finally {
            group.shutdownGracefully();
        }
    }

    private static int read(Socket socket, int timeoutMillis) throws IOException {
        socket.setSoTimeout(timeoutMillis);
        return socket.getInputStream().read();
    }
}
