package org.lockstep.server.handover;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.frontend.session.KeptSession.Kind;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.door.DetachedSocket;

/** An answered ping promises that the session lives on, also between two processes. */
@EnabledOnOs(OS.LINUX)
class HeldConnectionsTest {
    private static final int TIMEOUT_MINUTES = 90;
    private static final String PING = "00000008fffffffe0000000b";
    private static final String PING_REPLY = "00000010fffffffe000000000000002a00000000";
    private static final String REQUEST = "00000009000000010000000301";
    private static final String WAITING = REQUEST + PING + REQUEST + "0000";

    private final HeldConnections held = new HeldConnections();
    private SocketChannel client;
    private Socket socket;

    /** A Unix socket delivers at once, so nothing has to be waited for. */
    @BeforeEach
    void connect(@TempDir Path directory) throws IOException {
        Epoll.ensureAvailability();
        Socket listener = Socket.newSocketDomain();
        listener.bind(new DomainSocketAddress(directory.resolve("s").toString()));
        listener.listen(1);
        client = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("s")));
        client.configureBlocking(false);
        socket = new Socket(listener.accept(new byte[256]));
        listener.close();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        socket.close();
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    /** Holds the connection with half of a ping. The client sends the rest, and another ping between requests. */
    private void holdAndPoll(Kind kind, int confirmedMinutesAgo) throws IOException {
        long confirmedNanos = System.nanoTime() - TimeUnit.MINUTES.toNanos(confirmedMinutesAgo);
        KeptSession session = new KeptSession(1, TIMEOUT_MINUTES * 60_000, 0, kind, confirmedNanos);
        held.add(new KeptConnection(
                new DetachedSocket(socket, bytes(PING.substring(0, 10)), bytes("abcd")),
                new KeptClient(session, 42, 0, Identities.NONE, new byte[0])));
        client.write(ByteBuffer.wrap(bytes(PING.substring(10) + WAITING)));
        held.poll();
    }

    private String received() throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(100);
        client.read(buffer);
        return HexFormat.of().formatHex(buffer.array(), 0, buffer.position());
    }

    private void assertInputLeft(String hex) {
        DetachedSocket left = held.take(session -> true).get(0).socket();
        assertArrayEquals(bytes(hex), left.input());
        assertEquals(0, left.output().length);
    }

    @Test
    void pingsAreAnsweredInOrderForAThirdOfTheTimeout() throws IOException {
        holdAndPoll(Kind.SHARED, 20);
        assertEquals("abcd" + PING_REPLY, received());
        assertInputLeft(WAITING);
    }

    @Test
    void laterPingsWait() throws IOException {
        holdAndPoll(Kind.SHARED, 31);
        assertEquals("abcd", received());
        assertInputLeft(PING + WAITING);
    }

    @Test
    void afterTwoThirdsTheClientIsSentElsewhere() throws IOException {
        holdAndPoll(Kind.SHARED, 61);
        assertFalse(socket.isOpen());
        assertEquals(List.of(), held.sessions());
    }

    @Test
    void theRequestsOfAClientThatHasHungUpAreKeptWhenOthersAreDismissed() throws IOException {
        holdAndPoll(Kind.SHARED, 0);
        client.close();
        held.dismiss();
        assertFalse(socket.isOpen());
        assertInputLeft(WAITING);
    }

    @Test
    void aDismissedClientIsClosedLongBeforeItsSessionIsInDanger() throws IOException {
        holdAndPoll(Kind.SHARED, 0);
        held.dismiss();
        assertFalse(socket.isOpen());
        assertEquals(List.of(), held.sessions());
    }

    @Test
    void aReadOnlyClientIsNotDismissed() throws IOException {
        holdAndPoll(Kind.READ_ONLY, 0);
        held.dismiss();
        assertTrue(socket.isOpen());
    }

    @Test
    void theOnlyVoterAnswersPingsHoweverLongItTakes() throws IOException {
        holdAndPoll(Kind.SOLE, 1000);
        assertEquals("abcd" + PING_REPLY, received());
        assertTrue(socket.isOpen());
    }
}
