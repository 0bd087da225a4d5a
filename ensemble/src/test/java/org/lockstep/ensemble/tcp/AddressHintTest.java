package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.PeerAddress;

/** Three servers, of which only server 1 has a name that resolves. */
@Timeout(600)
class AddressHintTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final List<PeerAddress> all = List.of(
            new PeerAddress(1, "one.test", Ports.free()),
            new PeerAddress(2, "two.test", Ports.free()),
            new PeerAddress(3, "three.test", Ports.free()));
    private final List<TestNode> nodes = new ArrayList<>();
    private final CompletableFuture<Void> dnsAnswers = new CompletableFuture<>();

    @AfterEach
    void close() {
        dnsAnswers.complete(null);
        nodes.forEach(TestNode::close);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoServersFindEachOtherThroughAThird(boolean lookupsHang) throws IOException {
        if (!lookupsHang) {
            dnsAnswers.complete(null);
        }
        open(1);
        TestNode two = open(2);
        TestNode three = open(3);
        TestNode.awaitConnected(two, three);

        three.reincarnate();
        TestNode.await(
                "server 2 sees the new process",
                () -> two.call(() -> {
                    PeerConnection connection = two.transport.peer(3).connection();
                    return connection != null && connection.member().equals(three.self());
                }));
    }

    @Tag("slow")
    @Test
    void aHintIsKeptUntilItsServerIsListed() throws IOException {
        TestNode one = open(1);
        TestNode two = open(2, all.subList(0, 1));
        TestNode three = open(3, all.subList(0, 1));
        TestNode.awaitConnected(one, two);
        TestNode.awaitConnected(one, three);

        two.run(() -> two.transport.setPeers(TestNode.others(all, all.get(1))));
        TestNode.awaitConnected(two, three);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.9", "::1"})
    void aHintSurvivesEncoding(String ip) throws Exception {
        AddressHint hint = new AddressHint(1001, InetAddress.getByName(ip));
        WireWriter out = new WireWriter();
        out.putByte(Frames.ADDRESS_HINT);
        hint.encode(out);
        assertEquals(hint, AddressHint.decode(ByteBuffer.wrap(out.toByteArray())));
    }

    @Test
    void aTruncatedAddressIsMalformed() {
        ByteBuffer frame = ByteBuffer.wrap(new byte[] {Frames.ADDRESS_HINT, 2, 127, 0, 0});
        assertThrows(MalformedMessageException.class, () -> AddressHint.decode(frame));
    }

    private TestNode open(int id) throws IOException {
        return open(id, all);
    }

    private TestNode open(int id, List<PeerAddress> listed) throws IOException {
        PeerAddress self = all.get(id - 1);
        PeerAddress listening = new PeerAddress(id, LOOPBACK.getHostAddress(), self.port());
        TestNode node = new TestNode(
                id, TestNode.patient(listening, TestNode.others(listed, self)).withLookup(this::lookUp));
        nodes.add(node);
        return node.open();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        if (host.equals("one.test")) {
            return new InetAddress[] {LOOPBACK};
        }
        dnsAnswers.join();
        throw new UnknownHostException(host);
    }
}
