package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Transport;

/** Connections with servers that are not in the list of peers. */
@Timeout(600)
class GuestConnectionTest {
    private static final UUID ENSEMBLE = new UUID(4, 2);
    private static final Message MESSAGE = new Message.Behind(7);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final PeerAddress first = loopback(1);
    private final PeerAddress second = loopback(2);

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void anUnlistedServerExchangesMessagesAndIsForgottenWhenItStops() throws IOException {
        TestNode member = open(TestNode.patient(first, List.of()), ENSEMBLE);
        TestNode guest = open(TestNode.patient(second, List.of(first)), null);
        TestNode.awaitConnected(member, guest);
        assertExchangesMessages(member, guest);
        assertEquals(second, member.call(() -> member.transport.peer(2).address()));

        guest.transport.close();
        TestNode.await("the guest to be forgotten", () -> !knows(member, 2));
        assertEquals(List.of("up 2", "down 2"), member.events.subList(0, 2));
        assertEquals(List.of(), member.invitations);
    }

    @Test
    void aConnectionSurvivesRemovalAndReadmission() throws IOException {
        TestNode member = open(TestNode.patient(first, List.of(second)), ENSEMBLE);
        TestNode removed = open(TestNode.patient(second, List.of(first)), ENSEMBLE);
        TestNode.awaitConnected(member, removed);

        member.run(() -> member.transport.setPeers(List.of()));
        assertExchangesMessages(member, removed);
        member.run(() -> member.transport.setPeers(List.of(second)));
        assertEquals(List.of("up 2"), member.events);

        removed.transport.close();
        TestNode.await("the connection to end", () -> member.events.contains("down 2"));
        assertTrue(knows(member, 2), "a listed server is dialed again");
    }

    @Test
    void aBlankServerLearnsWhichEnsembleDialedIt() throws IOException {
        TestNode blank = open(TestNode.patient(first, List.of()), null);
        TestNode member = open(TestNode.patient(second, List.of(first)), ENSEMBLE);
        TestNode.awaitConnected(blank, member);

        assertEquals(List.of(ENSEMBLE + " by 2 at " + second), blank.invitations);
    }

    @Test
    void theNumberOfGuestsIsLimited() throws Exception {
        TestNode member = open(TestNode.patient(first, List.of()), ENSEMBLE);
        for (int id = 2; id < 2 + Transport.GUESTS_MAX; id++) {
            assertEquals(Hello.Kind.WELCOME, greet(id, "127.0.0.1").kind());
        }
        assertEquals(
                "server 1 already has 16 unlisted servers: add server 99 by reconfig",
                greet(99, "127.0.0.1").text());

        opened.get(1).close();
        TestNode.await("the first guest to be forgotten", () -> !knows(member, 2));
        assertEquals(Hello.Kind.WELCOME, greet(99, "127.0.0.1").kind());
    }

    @Test
    void aGuestNeedsAUsableAddress() throws Exception {
        TestNode member = open(TestNode.patient(first, List.of()), ENSEMBLE);

        Hello answer = greet(2, "two\nlines");
        assertEquals(Refusal.UNKNOWN_SERVER, answer.refusal());
        assertEquals("it claims to be server 2, which is not in the configuration of server 1", answer.text());
        assertEquals(Hello.Kind.WELCOME, greet(2, "0.0.0.0").kind());
        assertEquals(
                "127.0.0.1",
                member.call(() -> member.transport.peer(2).address().host()));
    }

    @Test
    void aGuestAuthenticatesForItsOwnHostAndAgainOnceItIsListed() throws Exception {
        TestNode member = open(TestNode.patient(first, List.of()).withSecurity(new OnlyHost("127.0.0.1")), ENSEMBLE);
        assertEquals(Refusal.UNPROVEN, greet(2, "localhost").refusal());
        assertFalse(knows(member, 2));

        TestNode guest = open(TestNode.patient(second, List.of(first)), null);
        TestNode.awaitConnected(member, guest);
        member.run(() -> member.transport.setPeers(List.of(new PeerAddress(2, "localhost", Ports.free()))));

        TestNode.await("the connection to end", () -> member.events.contains("down 2"));
        assertEquals(Refusal.UNPROVEN, greet(2, "127.0.0.1").refusal());
    }

    @Test
    void aStreamReachesAServerThatHasMovedBeforeItsPeersKnow() throws Exception {
        TestNode member = open(TestNode.patient(first, List.of(loopback(2))), ENSEMBLE);
        TestNode moved = open(TestNode.patient(second, List.of(first)), ENSEMBLE);
        TestNode.awaitConnected(member, moved);

        assertTrue(streamOpens(member, 2), "although nothing listens at the listed address");
    }

    private static PeerAddress loopback(int serverId) {
        return new PeerAddress(serverId, "127.0.0.1", Ports.free());
    }

    private TestNode open(TcpOptions options, UUID ensembleId) throws IOException {
        TestNode node = new TestNode(options.self().serverId(), options);
        node.ensembleId = ensembleId;
        opened.add(node);
        return node.open();
    }

    /**
     * Whether the transport keeps anything about that server; for an unknown one it makes a new placeholder each time.
     */
    private static boolean knows(TestNode node, int serverId) {
        return node.call(() -> node.transport.peer(serverId) == node.transport.peer(serverId));
    }

    private static void assertExchangesMessages(TestNode one, TestNode other) {
        one.send(other.id, MESSAGE);
        other.send(one.id, MESSAGE);
        TestNode.await(
                "both messages",
                () -> one.messages().contains(MESSAGE) && other.messages().contains(MESSAGE));
    }

    /** Sends server 1 a hello and returns its answer. The socket stays open. */
    private Hello greet(int serverId, String host) throws Exception {
        Socket socket = new Socket(InetAddress.getByName(first.host()), first.port());
        opened.add(socket);
        MemberId self = new MemberId(serverId, new UUID(serverId, 1), 1);
        PeerAddress address = new PeerAddress(serverId, host, second.port());
        socket.getOutputStream().write(new Hello(Hello.Kind.ORDER, self, 1, null, null, null, 9, 10, address).encode());

        byte[] prefix = socket.getInputStream().readNBytes(Hello.PREFIX_BYTES);
        int rest = ByteBuffer.wrap(prefix).getShort(Hello.PREFIX_BYTES - Short.BYTES);
        byte[] whole = Arrays.copyOf(prefix, Hello.PREFIX_BYTES + rest);
        socket.getInputStream().readNBytes(whole, Hello.PREFIX_BYTES, rest);
        return Hello.decode(whole);
    }

    private static boolean streamOpens(TestNode node, int serverId) throws Exception {
        CompletableFuture<Boolean> opens = new CompletableFuture<>();
        node.run(() -> node.transport.openBulk(serverId, new byte[] {1}, new BulkSender.Listener() {
            @Override
            public void onRoom() {
                opens.complete(true);
            }

            @Override
            public void onFinished() {
                opens.complete(true);
            }

            @Override
            public void onFailed(String why) {
                opens.complete(false);
            }
        }));
        return opens.get();
    }

    /** Acts as if every connection had presented a certificate for one host. */
    private record OnlyHost(String host) implements PeerSecurity {
        @Override
        public void guardArrival(Channel channel) {}

        @Override
        public void guardDial(Channel channel, PeerAddress peer) {}

        @Override
        public String doubt(Channel channel, PeerAddress claimed) {
            return claimed.host().equals(host) ? null : "its certificate does not match " + claimed.host();
        }

        @Override
        public boolean joinsFrames() {
            return false;
        }
    }
}
