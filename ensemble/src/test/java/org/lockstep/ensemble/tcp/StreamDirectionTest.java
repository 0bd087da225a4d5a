package org.lockstep.ensemble.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.PeerAddress;

/** Bulk streams between two servers of which only one can dial the other. Server 2 dials the main connection. */
@Timeout(600)
class StreamDirectionTest {
    private static final String FINISHED = "finished";

    private final PeerAddress first = new PeerAddress(1, "one.test", Ports.free());
    private final PeerAddress second = new PeerAddress(2, "two.test", Ports.free());
    private final Set<String> resolvable = ConcurrentHashMap.newKeySet();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final Guard guardOfOne = new Guard();
    private TestNode one;
    private TestNode two;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void streamsFlowBothWaysWhileNoNameResolves() throws Exception {
        connect();
        resolvable.clear();

        assertEquals(FINISHED, send(one, 2, "down").get());
        assertEquals(FINISHED, send(two, 1, "up").get());
        assertEquals(List.of("2 got down: down", "1 got up: up"), received);
        awaitNoStreams();
    }

    @Test
    void concurrentStreamsKeepTheirOwnDataAndAnAbortedOneHarmsNoOther() throws Exception {
        connect();
        List<CompletableFuture<String>> results = one.call(() -> {
            new Source(one, 2, "aborted").sender.abort("not needed");
            return List.of(new Source(one, 2, "a").result, new Source(one, 2, "b").result);
        });

        for (CompletableFuture<String> result : results) {
            assertEquals(FINISHED, result.get());
        }
        assertEquals(
                List.of("2 got a: a", "2 got b: b"), received.stream().sorted().toList());
        awaitNoStreams();
    }

    @Test
    void theOtherDirectionIsTriedWhenTheListenerHasMoved() throws Exception {
        connect();
        one.transport.moveTo(new PeerAddress(1, "127.0.0.1", Ports.free()));
        TestNode.await("the move", () -> one.transport.port() != first.port());

        String failure = send(one, 2, "lost").get();
        assertTrue(failure.startsWith("server 2 cannot connect to this server: " + first), failure);
        assertTrue(failure.endsWith("; cannot reach server 2 at " + second + ": unknown host name"), failure);

        resolvable.add(second.host());
        assertEquals(FINISHED, send(one, 2, "down").get());
        assertEquals(FINISHED, send(two, 1, "up").get());
        awaitNoStreams();
    }

    @Test
    void aCallbackThatFailsAuthenticationGetsNoData() throws Exception {
        connect();
        guardOfOne.doubt = "its certificate was revoked";

        String failure = send(one, 2, "secret").get();
        assertTrue(failure.contains("its certificate was revoked"), failure);
        assertEquals(List.of(), received);
    }

    @Test
    void aCallbackWithLessProtectionThanADialGetsNoData() throws Exception {
        connect();
        guardOfOne.asSafeAsDialed = false;

        String failure = send(one, 2, "secret").get();
        assertTrue(failure.contains("it connects without the TLS or SASL that server 1 uses"), failure);
        assertEquals(List.of(), received);

        resolvable.add(second.host());
        assertEquals(FINISHED, send(one, 2, "dialed").get());
        awaitNoStreams();
    }

    private byte[] startFrame() {
        return one.call(() -> {
            ByteBuf frame = one.transport.frames().of(Frames.START);
            byte[] bytes = ByteBufUtil.getBytes(frame);
            frame.release();
            return bytes;
        });
    }

    private static Hello readHello(Socket socket) throws Exception {
        byte[] prefix = socket.getInputStream().readNBytes(Hello.PREFIX_BYTES);
        int rest = ByteBuffer.wrap(prefix).getShort(Hello.PREFIX_BYTES - Short.BYTES);
        byte[] whole = Arrays.copyOf(prefix, Hello.PREFIX_BYTES + rest);
        socket.getInputStream().readNBytes(whole, Hello.PREFIX_BYTES, rest);
        return Hello.decode(whole);
    }

    private void connect() throws IOException {
        resolvable.add(first.host());
        one = open(first, second, guardOfOne);
        two = open(second, first, new Guard());
        TestNode.awaitConnected(one, two);
    }

    private TestNode open(PeerAddress self, PeerAddress other, Guard guard) throws IOException {
        PeerAddress listening = new PeerAddress(self.serverId(), "127.0.0.1", self.port());
        TestNode node = new TestNode(
                self.serverId(),
                TestNode.patient(listening, List.of(other))
                        .withLookup(this::lookUp)
                        .withSecurity(guard));
        node.onBulk = (from, head, stream) -> new Sink(node.id + " got " + text(head) + ": ", stream);
        opened.add(node);
        return node.open();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        if (!resolvable.contains(host)) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.getByName("127.0.0.1")};
    }

    private void awaitNoStreams() {
        TestNode.await(
                "all streams to end",
                () -> one.call(() -> one.transport.peer(2).streamCount()) == 0
                        && two.call(() -> two.transport.peer(1).streamCount()) == 0);
    }

    private static CompletableFuture<String> send(TestNode from, int to, String text) {
        return from.call(() -> new Source(from, to, text).result);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** A stream whose head and only chunk are both {@code text}. */
    private static final class Source implements BulkSender.Listener {
        final CompletableFuture<String> result = new CompletableFuture<>();
        final BulkSender sender;
        private final byte[] content;

        Source(TestNode from, int to, String text) {
            content = text.getBytes(StandardCharsets.US_ASCII);
            sender = from.transport.openBulk(to, content, this);
        }

        @Override
        public void onRoom() {
            sender.send(content);
            sender.finish();
        }

        @Override
        public void onFinished() {
            result.complete(FINISHED);
        }

        @Override
        public void onFailed(String why) {
            result.complete(why);
        }
    }

    private final class Sink implements BulkReceiver {
        private final String prefix;
        private final Stream stream;

        Sink(String prefix, Stream stream) {
            this.prefix = prefix;
            this.stream = stream;
        }

        @Override
        public void onChunk(byte[] chunk) {
            received.add(prefix + text(chunk));
            stream.taken();
        }

        @Override
        public void onEnd() {}

        @Override
        public void onFailed(String why) {
            received.add(prefix + why);
        }
    }

    /** Judges incoming connections as the test says. */
    private static final class Guard implements PeerSecurity {
        volatile String doubt;
        volatile boolean asSafeAsDialed = true;

        @Override
        public void guardArrival(Channel channel) {}

        @Override
        public void guardDial(Channel channel, PeerAddress peer) {}

        @Override
        public String doubt(Channel channel, PeerAddress claimed) {
            return doubt;
        }

        @Override
        public boolean isAsSafeAsDialed(Channel arrival) {
            return asSafeAsDialed;
        }

        @Override
        public boolean joinsFrames() {
            return false;
        }
    }
}
