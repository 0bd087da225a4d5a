package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.ProtocolVersions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.tcp.ReleaseProbe.Finding;

/** Who is not let in, and what both sides log. */
@Timeout(600)
class RefusalTest {
    private static final UUID ENSEMBLE = new UUID(4, 2);

    private final List<TestNode> opened = new ArrayList<>();
    private LogLines log;
    private PeerAddress first;
    private PeerAddress second;
    private TestNode one;

    @BeforeEach
    void openServerOne() throws IOException {
        log = new LogLines();
        first = new PeerAddress(1, "127.0.0.1", Ports.free());
        second = new PeerAddress(2, "127.0.0.1", Ports.free());
        one = keep(new TestNode(1, TestNode.patient(first, List.of(second))));
        one.ensembleId = ENSEMBLE;
        one.open();
    }

    @AfterEach
    void close() {
        opened.forEach(TestNode::close);
        log.close();
    }

    private TestNode keep(TestNode node) {
        opened.add(node);
        return node;
    }

    @Test
    void aServerOfAnotherEnsemble() throws IOException {
        TestNode two = keep(new TestNode(2, TestNode.patient(second, List.of(first))));
        two.ensembleId = new UUID(6, 6);
        two.open();

        String text = "belongs to ensemble";
        log.await(text);
        TestNode.sleep(500);
        assertEquals(List.of(), one.events);
        assertEquals(List.of(), two.events);
        assertTrue(log.count(text) <= 6, "not one line for each attempt");
    }

    @Test
    void aServerThatLearnsLaterThatItIsOfAnotherEnsemble() throws IOException {
        TestNode two = keep(new TestNode(2, TestNode.patient(second, List.of(first)))).open();
        TestNode.awaitConnected(one, two);
        two.run(() -> two.transport.setEnsembleId(new UUID(6, 6)));

        TestNode.await("both to let go", () -> one.events.contains("down 2") && two.events.contains("down 1"));
        log.await("it belongs to another ensemble");
        TestNode.sleep(300);
        assertFalse(one.isConnected(2));
    }

    @Test
    void aBlankServerIsWelcomeAndStaysWhenItLearnsTheSame() throws IOException {
        TestNode two = keep(new TestNode(2, TestNode.patient(second, List.of(first)))).open();
        TestNode.awaitConnected(one, two);
        two.run(() -> two.transport.setEnsembleId(ENSEMBLE));
        TestNode.sleep(200);

        assertEquals(List.of("up 2"), one.events);
    }

    @Test
    void aSecondProcessWithTheSameIdAsAConnectedOne() throws IOException {
        TestNode two = keep(new TestNode(2, TestNode.patient(second, List.of(first)))).open();
        TestNode.awaitConnected(one, two);
        TestNode other = keep(new TestNode(2, TestNode.patient(new PeerAddress(2, "127.0.0.1", Ports.free()), List.of(first)),
                new UUID(8, 8))).open();

        log.await("it claims to be server 2, but another process at 127.0.0.1:");
        log.await("Server 1 at " + first
                + " refused this server: it claims to be server 2, but another process at");
        TestNode.sleep(1500);
        assertEquals(List.of("up 2"), one.events, "the connected one stays");
        assertEquals(List.of(), other.events);
    }

    /** Whoever dials is told, as it takes no stranger to speak so. */
    @Test
    void aServerThatWantsToProveItself() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", first.port())) {
            socket.getOutputStream().write("LOCKSASL".getBytes(StandardCharsets.US_ASCII));
            assertEquals("LOCKSTEP", new String(socket.getInputStream().readNBytes(8), StandardCharsets.US_ASCII));
        }
        log.await("it tries to authenticate with SASL: set quorum.auth.enableSasl=true");
        assertEquals(List.of(), one.events);
    }

    @Test
    void aSecondProcessWithTheIdOfTheServerItself() throws IOException {
        keep(new TestNode(1, TestNode.patient(new PeerAddress(1, "127.0.0.1", Ports.free()),
                List.of(new PeerAddress(2, "127.0.0.1", first.port()))), new UUID(8, 8))).open();

        log.await("it claims to be server 1, which is this server's id: myid must be unique for each server");
        assertEquals(List.of(), one.events);
    }

    @Test
    void anAddressThatLeadsToAnotherServer() throws IOException {
        PeerAddress wrong = new PeerAddress(3, "127.0.0.1", first.port());
        TestNode two = keep(new TestNode(2, TestNode.patient(second, List.of(first, wrong)))).open();

        log.await("server 2 tried to connect to server 3 but reached server 1");
        TestNode.awaitConnected(one, two);
    }

    @Test
    void anAddressThatLeadsToTheServerItself() throws IOException {
        PeerAddress self = new PeerAddress(5, "127.0.0.1", Ports.free());
        TestNode five = keep(new TestNode(5, TestNode.patient(self, List.of(new PeerAddress(6, "127.0.0.1", self.port())))));
        five.open();

        log.await("this server connected to itself at the address of server 6");
        assertEquals(List.of(), five.events);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            474554202f20485454502f312e310d0a0d0a | an HTTP client
            72756f6b | a client with the four-letter word "ruok"
            0000002c00000000000000000000000000007530 | a ZooKeeper client; clients must use the client port
            0000000bffffffffffffffff | an Apache ZooKeeper server looking for its leader
            ffffffffffff0000000000000000000200000014 | an Apache ZooKeeper server in leader election
            1603010200010001fc0303 | a TLS client
            0102030405060708090a | an unknown protocol, starting with the bytes 0102030405060708
            4c4f434b535445500003000400000000 | an empty hello
            4c4f434b5354455000030008000000000000000000 | the checksum of its hello is wrong
            """)
    void whoSpeaksAnotherProtocol(String hex, String what) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", first.port())) {
            socket.setSoTimeout((int) TestNode.PATIENCE_MILLIS);
            socket.getOutputStream().write(java.util.HexFormat.of().parseHex(hex));

            int answer = socket.getInputStream().read();
            assertEquals(-1, answer, "a stranger is told nothing");
        }
        log.await("it is not a Lockstep server: " + what.substring(0, Math.min(what.length(), 60)));
        assertEquals(List.of(), one.events);
    }

    @Test
    void whoIsReachedAndHangsUpMayBeZooKeeper() throws IOException {
        try (ServerSocket leader = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            keep(new TestNode(7, TestNode.patient(new PeerAddress(7, "127.0.0.1", Ports.free()),
                    List.of(new PeerAddress(8, "127.0.0.1", leader.getLocalPort()))))).open();
            try (Socket dialed = leader.accept()) {
                assertEquals('L', dialed.getInputStream().read());
            }
            log.await("(the peer has just stopped, or is Apache ZooKeeper, which does not answer this protocol)");
        }
    }

    @Test
    void anotherVersionOfTheProtocolIsAnsweredInWordsItKnows() throws IOException, MalformedMessageException {
        byte[] future = hello(Hello.Kind.ORDER, new MemberId(2, new UUID(2, 2), 1), null).encode();
        future[9] = 11;
        ByteBuffer.wrap(future).putInt(future.length - 4, crc(future));
        Hello answer = exchange(future);

        assertEquals(Hello.Kind.REFUSED, answer.kind());
        assertEquals(Refusal.OTHER_VERSION, answer.refusal());
        assertEquals("it speaks version 11 of the protocol, this server versions 9 to 10", answer.text());
        log.await("it speaks version 11 of the protocol, this server versions 9 to 10");
    }

    @Test
    void anOlderReleaseIsToldBothWaysToUpgrade() throws IOException, MalformedMessageException {
        Hello answer = exchange(new Hello(Hello.Kind.ORDER, new MemberId(2, new UUID(2, 2), 1), 1, ENSEMBLE, null, null, 8, 8, second).encode());

        assertEquals(Refusal.OTHER_VERSION, answer.refusal());
        assertEquals("it speaks version 8 of the protocol, this server versions 9 to 10. " + SharedSettings.UPGRADE_ADVICE, answer.text());
    }

    @Test
    void aProbeTellsAnOlderReleaseFromThisOneAndFromAServerThatIsDown() throws Exception {
        try (ServerSocket older = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<PeerAddress> peers = List.of(first, new PeerAddress(3, "127.0.0.1", older.getLocalPort()),
                    new PeerAddress(4, "127.0.0.1", Ports.free()));
            CompletableFuture<List<Finding>> findings = CompletableFuture.supplyAsync(() -> ReleaseProbe.ask(TestNode.patient(second, peers)));
            try (Socket probe = older.accept()) {
                read(new DataInputStream(probe.getInputStream()));
                probe.getOutputStream().write(new Hello(Hello.Kind.REFUSED, null, 0, null, Refusal.OTHER_VERSION, "too new", 2, 2, null).encode());
                assertEquals(List.of(Finding.NO_OBSTACLE, Finding.OLDER_RELEASE, Finding.NO_OBSTACLE), findings.get());
            }
        }
        assertEquals(List.of(), one.events);
    }

    private static Hello hello(Hello.Kind kind, MemberId member, UUID ensembleId) {
        return new Hello(kind, member, 1, ensembleId, null, null, ProtocolVersions.OLDEST, ProtocolVersions.NEWEST,
                new PeerAddress(member.serverId(), "127.0.0.1", 1));
    }

    private static int crc(byte[] hello) {
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        crc.update(hello, 0, hello.length - 4);
        return (int) crc.getValue();
    }

    private Hello exchange(byte[] hello) throws IOException, MalformedMessageException {
        try (Socket socket = new Socket("127.0.0.1", first.port())) {
            socket.setSoTimeout((int) TestNode.PATIENCE_MILLIS);
            socket.getOutputStream().write(hello);
            return read(new DataInputStream(socket.getInputStream()));
        }
    }

    private static Hello read(DataInputStream in) throws IOException, MalformedMessageException {
        byte[] prefix = in.readNBytes(Hello.PREFIX_BYTES);
        assertEquals("LOCKSTEP", new String(prefix, 0, 8, StandardCharsets.US_ASCII));
        byte[] rest = in.readNBytes(ByteBuffer.wrap(prefix).getShort(10));
        return Hello.decode(ByteBuffer.allocate(prefix.length + rest.length).put(prefix).put(rest).array());
    }

    /** Dials as server 2 would, as far as the welcome. */
    private static void dialAsTwo(Socket socket) throws IOException, MalformedMessageException {
        socket.setSoTimeout((int) TestNode.PATIENCE_MILLIS);
        socket.getOutputStream().write(hello(Hello.Kind.ORDER, new MemberId(2, new UUID(2, 2), 1), null)
                .encode());
        assertEquals(Hello.Kind.WELCOME, read(new DataInputStream(socket.getInputStream())).kind());
    }

    @Test
    void damageInTheMiddleOfAConnectionEndsIt() throws IOException, MalformedMessageException {
        try (Socket socket = new Socket("127.0.0.1", first.port())) {
            dialAsTwo(socket);
            assertEquals(List.of(), one.events, "nobody hears of it before the dialer has taken it");
            socket.getOutputStream().write(frame(new byte[] {Frames.START}));
            TestNode.await("the connection", () -> one.events.contains("up 2"));
            byte[] damaged = frame(new byte[] {11, 3});
            damaged[9] = 5;
            socket.getOutputStream().write(damaged);

            TestNode.await("its end", () -> one.events.contains("down 2"));
            log.await("it sent a malformed message: the checksum of a frame of 2 bytes is wrong");
            assertEquals(List.of(), one.arrived);
        }
    }

    private static byte[] frame(byte[] body) {
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        crc.update(body);
        return ByteBuffer.allocate(8 + body.length).putInt(body.length).putInt((int) crc.getValue()).put(body).array();
    }

    @Test
    void anAnnouncedLengthIsCheckedBeforeItIsWaitedFor() throws IOException, MalformedMessageException {
        try (Socket socket = new Socket("127.0.0.1", first.port())) {
            dialAsTwo(socket);
            socket.getOutputStream().write(frame(new byte[] {Frames.START}));
            socket.getOutputStream().write(ByteBuffer.allocate(8).putInt(Integer.MAX_VALUE).putInt(0).array());

            log.await("a frame must have 1 to 16777216 bytes, not 2147483647");
        }
    }

    @Test
    void aHelloIsDecodedOrRefusedWhateverItsBytes() {
        java.util.Random random = new java.util.Random(5);
        byte[] whole = hello(Hello.Kind.BULK, new MemberId(200, new UUID(2, 2), 1), ENSEMBLE).encode();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = java.util.Arrays.copyOf(whole, i % 3 == 0 ? random.nextInt(whole.length) : whole.length);
            for (int flips = random.nextInt(4); flips > 0 && bytes.length > 0; flips--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            if (bytes.length > 16 && i % 2 == 0) {
                ByteBuffer.wrap(bytes).putInt(bytes.length - 4, crc(bytes));
            }
            try {
                assertNotEquals(null, Hello.decode(bytes).kind());
            } catch (MalformedMessageException e) {
                assertFalse(e.getMessage().isEmpty());
            }
        }
    }
}
