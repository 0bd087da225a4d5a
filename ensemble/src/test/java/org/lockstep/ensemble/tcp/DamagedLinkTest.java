package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;

/** Connections that deliver bytes, but not the right ones. {@code -Dlink.seeds=N} runs more seeds. */
@Timeout(600)
class DamagedLinkTest {
    private static final long NEVER_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final String DAMAGED = "a frame from it was damaged on the way";

    private final LogLines log = new LogLines();
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(log));
    private volatile FaultyRelay.Fault fault = (bytes, offset) -> bytes;
    private TestNode one;
    private TestNode two;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T closing(T closeable) {
        opened.add(closeable);
        return closeable;
    }

    private FaultyRelay relay(int target) {
        return closing(new FaultyRelay(target, (bytes, offset) -> fault.apply(bytes, offset)));
    }

    /** No silence ends these connections. */
    private void connect() throws IOException {
        int first = Ports.free();
        int second = Ports.free();
        one = closing(DamagedLink.node(1, first, relay(second), NEVER_MILLIS)).open();
        two = closing(DamagedLink.node(2, second, relay(first), NEVER_MILLIS)).open();
        TestNode.awaitConnected(one, two);
    }

    private static Message.Data data(byte[] payload) {
        return new Message.Data(new Slot(new Position(1, 1, 0), payload), 0);
    }

    private static byte[] frame(int type) {
        ByteBuf frame = new Frames(UnpooledByteBufAllocator.DEFAULT, 64, false).of(type);
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return bytes;
    }

    @Tag("slow")
    @Test
    void noWrongFrameIsAcceptedAndTheLinkAlwaysRecovers() {
        for (long seed = 1; seed <= Long.getLong("link.seeds", 3); seed++) {
            DamagedLink.run(seed, 30_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLengthThatIsTooLargeRenewsTheConnection(int directions) throws IOException {
        connect();
        AtomicInteger flips = new AtomicInteger();
        fault = (bytes, offset) -> {
            if (bytes.length > 300 && flips.getAndIncrement() < directions) {
                bytes[1] ^= 0x40;
            }
            return bytes;
        };
        one.send(2, data(new byte[300]));
        two.send(1, data(new byte[300]));
        log.await(DAMAGED);
        TestNode.await("both to reconnect", () -> one.events.contains("down 2") && two.events.contains("down 1"));
        TestNode.awaitConnected(one, two);
    }

    @Test
    void aLargeFrameGetsThroughANarrowLinkEvenIfItLooksLikePongs() throws IOException {
        connect();
        ByteBuffer payload = ByteBuffer.allocate(90_000);
        while (payload.hasRemaining()) {
            payload.put(frame(Frames.PONG));
        }
        fault = (bytes, offset) -> {
            TestNode.sleep(bytes.length / 50);
            return bytes;
        };
        one.send(2, data(payload.array()));
        TestNode.await("the frame", () -> !two.arrived.isEmpty() || two.events.size() > 1);
        assertEquals(List.of("up 1"), two.events);
        assertArrayEquals(
                payload.array(),
                ((Message.Data) two.messages().getFirst()).slot().payload());
    }

    @Test
    void noLengthIsAllocatedBeforeItsBytesHaveCome() {
        for (int bit = 1; bit < Integer.SIZE; bit++) {
            UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
            EmbeddedChannel channel = new EmbeddedChannel(new FrameReader(Integer.MAX_VALUE / 2) {
                private boolean over;

                @Override
                void onFrame(int type, ByteBuffer frame) {
                    throw new AssertionError("a frame with a wrong length is accepted");
                }

                @Override
                void end(String why) {
                    over = true;
                }

                @Override
                boolean isOver() {
                    return over;
                }

                @Override
                void onInactive() {}

                @Override
                public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
                    throw new AssertionError(thrown);
                }
            });
            channel.config().setAllocator(allocator);
            for (int i = 0; i < 100; i++) {
                channel.writeInbound(
                        allocator.heapBuffer().writeBytes(frame(Frames.PING)).setInt(0, 1 ^ 1 << bit));
            }
            assertTrue(allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory() < 8192);
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void aStreamOfWhichNothingArrivesAnyMoreEnds() throws IOException {
        connect();
        TestNode.await(
                "the lifeline",
                () -> one.call(() -> one.transport.peer(2).lifelines().size()) == 1);
        List<String> events = new CopyOnWriteArrayList<>();
        byte[] head = new byte[5000];
        fault = (bytes, offset) -> bytes.length > head.length ? new byte[0] : bytes;
        one.run(() -> one.transport.openBulk(2, head, new BulkSender.Listener() {
            @Override
            public void onRoom() {
                events.add("connected");
            }

            @Override
            public void onFinished() {}

            @Override
            public void onFailed(String why) {
                events.add(why);
            }
        }));
        TestNode.await("the stream", () -> !events.isEmpty());
        // Just after a message, so that only the stream has been silent.
        one.onArrival = arrived -> one.transport.peer(2).checkSilence(System.nanoTime() + 151 * SECOND, 0, SECOND);
        one.run(() -> one.transport.peer(2).checkSilence(System.nanoTime(), 0, NEVER_MILLIS * 1_000_000));
        two.send(1, data(new byte[1]));
        log.await("Closed a transfer connection with server 2: nothing was received for 150000 ms");
        TestNode.await("the sender to be told", () -> events.size() == 2);
    }

    /** Plays a server of protocol version 9, up to its welcome. */
    private static Socket welcomeAsVersion9(ServerSocket listener, PeerAddress self) throws IOException {
        Socket socket = listener.accept();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(Hello.PREFIX_BYTES - Short.BYTES);
        in.skipNBytes(in.readShort());
        MemberId member = new MemberId(2, UUID.randomUUID(), 1);
        socket.getOutputStream().write(new Hello(Hello.Kind.WELCOME, member, 1, null, null, null, 9, 9, self).encode());
        return socket;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOlderPeerIsLetGoWhicheverDirectionIsStuck(boolean itsReaderIsStuck) throws IOException {
        ServerSocket listener = closing(new ServerSocket(0, 5, InetAddress.getLoopbackAddress()));
        PeerAddress old = new PeerAddress(2, "127.0.0.1", listener.getLocalPort());
        one = closing(new TestNode(1, TestNode.patient(new PeerAddress(1, "127.0.0.1", Ports.free()), List.of(old))));
        one.onArrival = arrived -> {};
        one.open();
        Socket socket = closing(welcomeAsVersion9(listener, old));
        TestNode.await("the connection", () -> one.isConnected(2));
        if (itsReaderIsStuck) {
            PeerConnection connection = one.call(() -> one.transport.peer(2).connection());
            one.run(() -> {
                for (long now = System.nanoTime(), i = 0; i < 30 && !connection.isOver(); i++, now += SECOND / 2) {
                    connection
                            .channel()
                            .pipeline()
                            .fireChannelRead(one.transport.frames().of(Frames.SIDE));
                    connection.checkSilence(now, 0, 2 * SECOND);
                }
            });
            log.await("it still sends, but has stopped answering pings");
        } else {
            socket.getOutputStream()
                    .write(ByteBuffer.wrap(frame(Frames.PING)).putInt(1 << 20).array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (byte[] header; (header = in.readNBytes(Frames.HEADER_BYTES)).length > 0; ) {
                if (Arrays.equals(in.readNBytes(ByteBuffer.wrap(header).getInt()), new byte[] {(byte) Frames.PING})) {
                    socket.getOutputStream().write(frame(Frames.PONG));
                }
            }
            log.await(DAMAGED);
        }
    }

    @Test
    void anOlderPeerHasTimeForWhatIsQueuedBeforeAPing() {
        UnansweredPings pings = new UnansweredPings();
        pings.moved(1 << 20);
        pings.sent();
        for (int heartbeats = 0; heartbeats < 100_000; heartbeats++) {
            pings.moved(100);
        }
        List<Boolean> overdue = List.of(0L, 70L, 80L).stream()
                .map(seconds -> pings.isOverdue(seconds * SECOND, 0, 2 * SECOND))
                .toList();
        assertEquals(List.of(false, false, true), overdue);
    }

    @Test
    void theProbeReportsWhatBecameOfALargeMessage() throws IOException {
        connect();
        assertEquals(
                List.of(new LinkProbe.Result(true, "a message of 256 KiB came back intact")),
                LinkProbe.run(one.options));

        fault = (bytes, offset) -> {
            bytes[0] += (byte) (offset > 100_000 ? 1 : 0);
            return bytes;
        };
        assertProbe("a message of 256 KiB came back changed, at byte \\d+", one.options);

        fault = (bytes, offset) -> bytes.length > 1400 || offset > 1400 ? new byte[0] : bytes;
        assertProbe(
                "only 0 bytes of a message of 256 KiB came back within 250 ms|the handshake failed: .*",
                one.options.withTimes(50, 50, 50));

        fault = (bytes, offset) -> bytes;
        PeerAddress unlisted = new PeerAddress(7, "127.0.0.1", 1);
        assertProbe(".* came back intact", TestNode.patient(unlisted, one.options.peers()));
        PeerAddress misplaced =
                new PeerAddress(5, "127.0.0.1", two.options.self().port());
        assertProbe("it refused this server: .* but reached server 2", TestNode.patient(unlisted, List.of(misplaced)));
        assertEquals(List.of("up 1"), two.events, "the running server's connection stays");
    }

    private static void assertProbe(String expected, TcpOptions options) {
        String text = LinkProbe.run(options).getFirst().text();
        assertTrue(text.matches(expected), text);
    }
}
