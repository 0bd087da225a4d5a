package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;

/** A server dials again with protocol version 2 when an older release refuses its hello. */
@Timeout(600)
class VersionFallbackTest {
    private static final int SELF = 4;
    private static final Hello REFUSAL =
            new Hello(Hello.Kind.REFUSED, null, 0, null, Refusal.OTHER_VERSION, "too new", 2, 2, null);

    /**
     * One round of the event loop closes the dial to one server, falls back for the other, and then finds an event for
     * the closed dial. A socket opened in that round would reuse its file descriptor, and receive that event.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theSecondDialIsNotDisturbedByEventsOfAClosedSocket(int caller) throws Exception {
        try (LogLines log = new LogLines();
                ServerSocket callerPort = listen();
                ServerSocket refuserPort = listen()) {
            PeerAddress self = new PeerAddress(SELF, "127.0.0.1", Ports.free());
            List<PeerAddress> peers = List.of(
                    new PeerAddress(1, "127.0.0.1", (caller == 1 ? callerPort : refuserPort).getLocalPort()),
                    new PeerAddress(2, "127.0.0.1", (caller == 1 ? refuserPort : callerPort).getLocalPort()));
            try (TestNode node = new TestNode(SELF, TestNode.patient(self, peers)).open();
                    Socket incoming = new Socket("127.0.0.1", self.port());
                    Socket toCaller = callerPort.accept();
                    Socket toRefuser = refuserPort.accept()) {
                readHello(toCaller);
                readHello(toRefuser);
                TestNode.sleep(200); // the incoming connection is accepted, and the loop is idle
                List<DatagramChannel> fillers = new ArrayList<>();
                while (fillers.size() < 20) {
                    fillers.add(DatagramChannel.open()); // takes any lower descriptor that is free
                }

                node.call(() -> {
                    MemberId member = new MemberId(caller, new UUID(caller, 1), 1);
                    send(incoming, new Hello(Hello.Kind.ORDER, member, SELF, null, null, null));
                    send(toRefuser, REFUSAL);
                    send(toCaller, REFUSAL);
                    return null;
                });

                try (Socket again = refuserPort.accept()) {
                    assertEquals(2, readHello(again).newest());
                }
                for (DatagramChannel filler : fillers) {
                    filler.close();
                }
                assertEquals(0, log.count("Error during a handshake"));
            }
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    private static void send(Socket socket, Hello hello) throws IOException {
        socket.getOutputStream().write(hello.encode());
    }

    private static Hello readHello(Socket socket) throws IOException, MalformedMessageException {
        byte[] prefix = socket.getInputStream().readNBytes(Hello.PREFIX_BYTES);
        byte[] rest = socket.getInputStream().readNBytes(ByteBuffer.wrap(prefix).getShort(Hello.PREFIX_BYTES - 2));
        return Hello.decode(ByteBuffer.allocate(prefix.length + rest.length)
                .put(prefix)
                .put(rest)
                .array());
    }
}
