package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.JuteWriter;

/** The door over real sockets: framing, handshakes, four-letter words, pauses, held output, and bytes that make no sense. */
class ClientDoorTest {
    private static final int FRAME_MAX = 1000;
    private static final int SLOW = 96;
    private static final int SPLICED = 95;
    private static final int BUDGET_BYTES = 256 << 10;
    private static final int PATIENCE_MILLIS = 180_000;

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private volatile ClientConnection last;
    private volatile boolean accepting = true;
    private volatile int slowCount;
    /** What {@link #slowCount} was at the latest answer to {@link #last}. */
    private volatile int slowCountAtAnswer;
    private EventLoopGroup group;
    private EventLoop loop;
    private ClientDoor door;
    private InetSocketAddress address;
    private EventLoopGroup ioLoops;
    /** Idle clients that take the main thread's share of sockets. */
    private final List<Client> idle = new ArrayList<>();

    /** Echoes every request's body; opcode 99 throws, 98 pauses reading, 97 runs out of memory, 96 takes its time. */
    private final class Echo implements Reception {
        private final JuteWriter out = new JuteWriter();
        private final Refusals refusals = new Refusals();
        private final InputBudget budget = new InputBudget(loop, BUDGET_BYTES);

        @Override
        public InputBudget inputBudget() {
            return budget;
        }

        @Override
        public void onMemoryReserved(ClientConnection connection) {
            connection.resumeReading(ClientConnection.Pause.MEMORY);
        }

        @Override
        public Refusals refusals() {
            return refusals;
        }

        @Override
        public boolean onAccept(ClientConnection connection) {
            last = connection;
            return accepting;
        }

        @Override
        public void onConnect(ClientConnection connection, ConnectRequest request) {
            seen.add("connect " + request.timeoutMillis() + " " + request.knowsReadOnly());
            connection.acceptSession(request.timeoutMillis(), 7, new byte[16], false);
        }

        @Override
        public void onRequest(ClientConnection connection, int xid, int opcode, byte[] frame, int offset, int length) {
            if (opcode == 99) {
                throw new IllegalStateException("asked to fail");
            }
            if (opcode == SLOW) {
                long start = System.nanoTime();
                while (System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(2)) {
                    Thread.onSpinWait();
                }
                slowCount++;
            }
            if (opcode == 97) {
                throw new OutOfMemoryError("asked to");
            }
            if (opcode == 98) {
                connection.pauseReading(ClientConnection.Pause.OUTSTANDING_LIMIT);
                seen.add("paused");
            }
            if (connection == last) {
                slowCountAtAnswer = slowCount;
            }
            if (opcode == SPLICED) {
                out.reset().writeByte(frame[offset]).writeByte(frame[offset + length - 1]);
                connection.replySpliced(xid, 5, out, 1, Arrays.copyOfRange(frame, offset + 1, offset + length - 1));
                return;
            }
            out.reset().writeRaw(frame, offset, length);
            connection.reply(xid, 5, 0, out);
        }

        @Override
        public void onReadComplete(ClientConnection connection) {
            connection.flush();
        }

        @Override
        public WordAnswer onFourLetterWord(ClientConnection connection, String word) {
            return switch (word) {
                case "ruok" -> new WordAnswer.Text("imok");
                case "long" -> new WordAnswer.Listing(() -> Collections.nCopies(100_000, "line\n").iterator());
                case "ever" -> new WordAnswer.Listing(() -> Stream.generate(() -> "line\n").iterator());
                case "fail" -> new WordAnswer.Listing(() -> Stream.of("x").map(text -> text.substring(2)).iterator());
                default -> null;
            };
        }

        @Override
        public void onWritabilityChanged(ClientConnection connection) {}

        @Override
        public void onClosed(ClientConnection connection) {
            seen.add("closed");
        }
    }

    @BeforeEach
    void open() throws IOException {
        group = ClientDoor.newEventLoop("door-test", new SpinBeforeSleep(0), (thread, e) -> failures.add(e));
        loop = group.next();
        ioLoops = ClientDoor.newIoLoops("door-test-io", 1, (thread, e) -> failures.add(e));
        listen(options(0), new Echo());
    }

    boolean usesIoThread() {
        return false;
    }

    private void listen(DoorOptions options, Echo echo) throws IOException {
        if (door != null) {
            door.close();
        }
        door = ClientDoor.open(loop, options, echo);
        address = door.address();
        if (usesIoThread()) {
            address = door.listen(options.bindAddress(), ioLoops);
            for (int i = 0; i < SocketSpreader.MAX_SOCKETS_ON_MAIN; i++) {
                idle.add(new Client().shakeHands());
            }
            seen.clear();
        }
    }

    private static DoorOptions options(int port) {
        return new DoorOptions(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), -1, FRAME_MAX, false);
    }

    @AfterEach
    void close() throws IOException {
        for (Client client : idle) {
            client.close();
        }
        door.close();
        ioLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** A client's end. */
    private final class Client implements AutoCloseable {
        final Socket socket = new Socket(address.getAddress(), address.getPort());
        final DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        final DataInputStream in = new DataInputStream(socket.getInputStream());

        Client() throws IOException {
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.setTcpNoDelay(true);
        }

        Client shakeHands() throws IOException {
            out.write(handshake(true));
            assertEquals(37, in.readInt());
            in.skipNBytes(37);
            return this;
        }

        byte[] readReply(int xid) throws IOException {
            int length = in.readInt();
            assertEquals(xid, in.readInt());
            assertEquals(5, in.readLong());
            assertEquals(0, in.readInt());
            return in.readNBytes(length - 16);
        }

        void assertClosed() {
            IOException end = assertThrows(IOException.class, () -> {
                while (in.read() >= 0) {
                    // whatever still comes
                }
                throw new EOFException();
            });
            assertFalse(end instanceof SocketTimeoutException, "it is open still");
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static byte[] handshake(boolean withReadOnly) {
        JuteWriter w = new JuteWriter();
        w.writeInt(withReadOnly ? 45 : 44).writeInt(0).writeLong(0).writeInt(4000).writeLong(0).writeBuffer(new byte[16]);
        if (withReadOnly) {
            w.writeBoolean(false);
        }
        return w.toByteArray();
    }

    private static byte[] request(int xid, int opcode, byte[] body) {
        JuteWriter w = new JuteWriter();
        w.writeInt(8 + body.length).writeInt(xid).writeInt(opcode).writeRaw(body, 0, body.length);
        return w.toByteArray();
    }

    @Test
    void framesArriveWholeHoweverTheBytesAreCut() throws Exception {
        try (Client client = new Client()) {
            JuteWriter all = new JuteWriter();
            byte[] shake = handshake(true);
            all.writeRaw(shake, 0, shake.length);
            Random random = new Random(7);
            byte[][] bodies = new byte[200][];
            for (int i = 0; i < bodies.length; i++) {
                bodies[i] = new byte[random.nextInt(FRAME_MAX - 8)];
                random.nextBytes(bodies[i]);
                byte[] frame = request(i, 1, bodies[i]);
                all.writeRaw(frame, 0, frame.length);
            }
            int sent = 0;
            while (sent < all.length()) {
                int piece = Math.min(1 + random.nextInt(random.nextBoolean() ? 7 : 5000), all.length() - sent);
                client.out.write(all.array(), sent, piece);
                sent += piece;
            }
            assertEquals(37, client.in.readInt());
            client.in.skipNBytes(37);
            for (int i = 0; i < bodies.length; i++) {
                assertArrayEquals(bodies[i], client.readReply(i), "request " + i);
            }
        }
    }

    @Test
    void largeRequestsAndSplicedRepliesKeepTheirBytesAndOrder() throws Exception {
        listen(new DoorOptions(options(0).bindAddress(), -1, 1 << 20, false), new Echo());
        Random random = new Random(3);
        int[] sizes = {500_000, 2, 10_000, 70_000, (1 << 20) - 8, 100, 10_000};
        byte[][] bodies = new byte[2 * sizes.length][];
        try (Client client = new Client().shakeHands()) {
            assertEquals(usesIoThread(), last.channel().eventLoop() != loop);
            for (int i = 0; i < bodies.length; i++) {
                bodies[i] = new byte[sizes[i % sizes.length]];
                random.nextBytes(bodies[i]);
                client.out.write(request(i, i % 2 == 0 ? SPLICED : 1, bodies[i]));
            }
            for (int i = 0; i < bodies.length; i++) {
                assertArrayEquals(bodies[i], client.readReply(i), "request " + i);
            }
        }
    }

    @Test
    void aLargeSplicedReplyIsHeldLikeOtherOutput() throws Exception {
        byte[] data = new byte[200_000];
        new Random(4).nextBytes(data);
        try (Client client = new Client().shakeHands()) {
            loop.submit(() -> {
                last.holdOutput();
                last.replySpliced(1, 5, new JuteWriter(), 0, data);
                last.flush();
            }).sync();
            client.socket.setSoTimeout(200);
            assertThrows(SocketTimeoutException.class, () -> client.in.readInt());
            client.socket.setSoTimeout(PATIENCE_MILLIS);
            loop.submit(() -> last.releaseOutput()).sync();
            assertArrayEquals(data, client.readReply(1));
        }
    }

    @Test
    void anInvalidLengthWaitsBehindThePausedRequestsBeforeIt() throws Exception {
        Echo echo = new Echo();
        listen(options(0), echo);
        try (Client client = new Client().shakeHands()) {
            byte[] pausing = requests(98, 2);
            client.out.write(new JuteWriter().writeRaw(pausing, 0, pausing.length).writeInt(-1).toByteArray());
            for (int xid = 0; xid < 2; xid++) {
                client.readReply(xid);
                assertTrue(loop.submit(() -> last.isOpen()).get());
                loop.submit(() -> last.resumeReading(ClientConnection.Pause.OUTSTANDING_LIMIT)).sync();
            }
            client.assertClosed();
            assertEquals(1, echo.refusals().count(Refusal.FRAME_SIZE));
        }
    }

    @Test
    void aWordIsAnsweredInPiecesButNotAfterTheHandshake() throws Exception {
        try (Client probe = new Client(); Client client = new Client().shakeHands()) {
            probe.out.write("ru".getBytes(StandardCharsets.US_ASCII));
            client.out.write("ruok".getBytes(StandardCharsets.US_ASCII));
            assertEquals(-1, client.in.read());
            probe.out.write("ok".getBytes(StandardCharsets.US_ASCII));
            assertEquals("imok", new String(probe.in.readAllBytes(), StandardCharsets.US_ASCII));
        }
    }

    @Test
    void aClientThatSendsNoReadOnlyByteGetsNone() throws Exception {
        try (Client client = new Client()) {
            client.out.write(handshake(false));
            assertEquals(36, client.in.readInt());
            assertEquals("connect 4000 false", seen.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    @Test
    void aFourLetterWordIsAnsweredAndTheConnectionClosed() throws Exception {
        try (Client client = new Client()) {
            client.out.write("ruok\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals("imok", new String(client.in.readAllBytes(), StandardCharsets.US_ASCII));
        }
    }

    @Test
    void aListingIsProducedAsItIsReadAndDelaysOnlyOtherListings() throws Exception {
        try (Client next = new Client(); Client probe = new Client(); Client failing = new Client()) {
            try (Client endless = new Client()) {
                endless.out.writeBytes("ever");
                assertEquals('l', endless.in.read());
                failing.out.writeBytes("fail");
                next.out.writeBytes("long");
                next.socket.shutdownOutput();
                probe.out.writeBytes("ruok");
                assertEquals("imok", new String(probe.in.readAllBytes(), StandardCharsets.US_ASCII));
            }
            failing.assertClosed();
            assertEquals("line\n".repeat(100_000), new String(next.in.readAllBytes(), StandardCharsets.US_ASCII));
        }
        assertEquals(List.of(), List.copyOf(failures));
    }

    @Test
    void anUnknownWordIsAnOversizedFrame() throws Exception {
        try (Client client = new Client()) {
            client.out.write("nope".getBytes(StandardCharsets.US_ASCII));
            client.assertClosed();
        }
    }

    @Test
    void framesThatAreTooLongNegativeOrHeaderlessCloseOnlyTheirConnection() throws Exception {
        try (Client other = new Client().shakeHands()) {
            for (byte[] bad : new byte[][] {
                new JuteWriter().writeInt(FRAME_MAX + 1).toByteArray(),
                new JuteWriter().writeInt(-1).toByteArray(),
                new JuteWriter().writeInt(Integer.MIN_VALUE).toByteArray(),
                new JuteWriter().writeInt(3).writeInt(0).toByteArray()
            }) {
                try (Client client = new Client().shakeHands()) {
                    client.out.write(bad);
                    client.assertClosed();
                }
            }
            other.out.write(request(3, 1, new byte[] {9}));
            assertArrayEquals(new byte[] {9}, other.readReply(3));
        }
    }

    @Test
    void aBrokenHandshakeClosesTheConnection() throws Exception {
        try (Client client = new Client()) {
            client.out.write(new JuteWriter().writeInt(5).writeInt(0).writeByte(1).toByteArray());
            client.assertClosed();
            assertEquals("closed", seen.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    @Test
    void anErrorInTheReceptionClosesOnlyThatConnection() throws Exception {
        try (Client client = new Client().shakeHands(); Client other = new Client().shakeHands()) {
            client.out.write(request(1, 99, new byte[0]));
            client.assertClosed();
            other.out.write(request(3, 1, new byte[] {9}));
            assertArrayEquals(new byte[] {9}, other.readReply(3));
        }
    }

    @Test
    void soItDoesWhenTheRequestHasStoodInLine() throws Exception {
        try (Client client = new Client().shakeHands()) {
            byte[] slow = request(1, SLOW, new byte[0]);
            byte[] failing = request(2, 99, new byte[0]);
            client.out.write(new JuteWriter().writeRaw(slow, 0, slow.length).writeRaw(failing, 0, failing.length).toByteArray());
            client.assertClosed();
            assertTrue(failures.isEmpty(), failures::toString);
        }
    }

    @Test
    void whatATaskATimerOrTheJvmThrowsIsHeardOf() throws Exception {
        loop.execute(() -> {
            throw new IllegalStateException("a task");
        });
        assertEquals("a task", failures.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).getMessage());
        loop.schedule(() -> {
            throw new AssertionError("a timer");
        }, 1, TimeUnit.MILLISECONDS);
        assertEquals("a timer", failures.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).getMessage());
        try (Client client = new Client().shakeHands()) {
            client.out.write(request(1, 97, new byte[0]));
            assertEquals("asked to", failures.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).getMessage());
        }
    }

    /** What one client has sent at once is not all done before another one's turn comes. */
    @Test
    void whoeverSendsMuchWaitsForWhoeverSendsLittle() throws Exception {
        int many = 300;
        int few = 20;
        try (Client greedy = new Client().shakeHands(); Client modest = new Client().shakeHands()) {
            greedy.out.write(requests(SLOW, many));
            while (slowCount == 0) {
                Thread.onSpinWait();
            }
            // Only what is done while a request waits at the door counts: this thread may stand still at any time.
            int ahead = 0;
            for (int i = 0; i < few; i++) {
                modest.out.write(request(i, 1, new byte[0]));
                int sentAt = slowCount;
                modest.readReply(i);
                ahead += Math.max(0, slowCountAtAnswer - sentAt);
            }
            assertTrue(ahead < many / 2, ahead + " slow requests were done during " + few + " quick ones");
            modest.out.write(requests(SLOW, few));
            int before = slowCount;
            for (int i = 0; i < few; i++) {
                modest.readReply(i);
            }
            assertTrue(slowCountAtAnswer - before <= 3 * few, slowCountAtAnswer - before + " slow requests for " + few);
            for (int i = 0; i < many; i++) {
                greedy.readReply(i);
            }
        }
    }

    private Echo listenForLargeFrames() throws IOException {
        Echo echo = new Echo();
        listen(new DoorOptions(options(0).bindAddress(), -1, 1 << 20, false), echo);
        return echo;
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        for (int waited = 0; !condition.getAsBoolean(); waited++) {
            assertTrue(waited < PATIENCE_MILLIS, "timed out");
            Thread.sleep(1);
        }
    }

    /** Sends on another thread, because the server may not be reading. */
    private static void sendLater(Client client, byte[] bytes, int length) {
        new Thread(() -> {
            try {
                client.out.write(bytes, 0, length);
            } catch (IOException closed) {
                // the test notices when it reads
            }
        }).start();
    }

    @Test
    void framesThatEachExceedTheBudgetAllGetTheirTurn() throws Exception {
        Echo echo = listenForLargeFrames();
        byte[] body = new byte[2 * BUDGET_BYTES];
        new Random(1).nextBytes(body);
        byte[] frame = request(1, 1, body);
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            clients.add(new Client().shakeHands());
        }
        clients.forEach(client -> sendLater(client, frame, frame.length));
        for (Client client : clients) {
            assertArrayEquals(body, client.readReply(1));
            client.close();
        }
        await(() -> echo.budget.usedBytes() == 0);
    }

    @Test
    void aStalledFrameDelaysOnlyLargeOnesAndIsClosedWhenTheyWait() throws Exception {
        Echo echo = listenForLargeFrames();
        byte[] frame = request(1, 1, new byte[2 * BUDGET_BYTES]);
        try (Client stalled = new Client().shakeHands(); Client small = new Client().shakeHands();
                Client large = new Client().shakeHands()) {
            AtomicInteger readOfLarge = countReadBytes(last);
            stalled.out.write(frame, 0, BUDGET_BYTES);
            await(() -> echo.budget.usedBytes() >= BUDGET_BYTES);
            sendLater(large, frame, frame.length);
            await(() -> echo.budget.waitingCount() == 1);
            assertTrue(readOfLarge.get() <= 4 * InputBudget.SMALL_BYTES, "the waiting frame is not read");

            for (int bytes : new int[] {0, 1000, 30_000}) {
                small.out.write(request(2, 1, new byte[bytes]));
                assertEquals(bytes, small.readReply(2).length);
            }
            large.readReply(1);
            stalled.assertClosed();
        }
        await(() -> echo.budget.usedBytes() == 0);
    }

    private static AtomicInteger countReadBytes(ClientConnection connection) {
        AtomicInteger bytes = new AtomicInteger();
        connection.channel().pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                bytes.addAndGet(((ByteBuf) message).readableBytes());
                context.fireChannelRead(message);
            }
        });
        return bytes;
    }

    /** Other clients then need no reservation, so their requests could keep the lane full forever. */
    @Test
    void aWaitingFrameGetsItsTurnWhenMemoryIsNoLongerTight() throws Exception {
        Echo echo = listenForLargeFrames();
        int keptBytes = BUDGET_BYTES / 4;
        try (Client waiting = new Client().shakeHands(); Client busy = new Client().shakeHands()) {
            ClientConnection keeper = last;
            loop.submit(() -> {
                keeper.countKeptRequest(keptBytes);
                keeper.countKeptRequest(keptBytes);
            }).sync();
            waiting.out.write(request(1, 1, new byte[30_000]));
            await(() -> echo.budget.waitingCount() == 1);

            loop.submit(() -> keeper.countKeptRequest(-keptBytes)).sync();
            busy.out.write(request(2, 1, new byte[30_000]));
            busy.readReply(2);
            waiting.socket.setSoTimeout(10_000);
            waiting.readReply(1);
        }
    }

    private static byte[] requests(int opcode, int count) {
        JuteWriter all = new JuteWriter();
        for (int i = 0; i < count; i++) {
            byte[] frame = request(i, opcode, new byte[0]);
            all.writeRaw(frame, 0, frame.length);
        }
        return all.toByteArray();
    }

    @Test
    void requestsThatWaitForAResumedSessionOutlastTheClientsHangUp() throws Exception {
        try (Client client = new Client().shakeHands()) {
            loop.submit(() -> last.awaitSession()).sync();
            sendAndHangUp(client, requests(SLOW, 5));
            loop.submit(() -> last.resumeSession()).sync();
            client.assertClosed();
            assertEquals(5, slowCount);
        }
    }

    @Test
    void requestsGoToTheNextProcessAfterTheClientsHangUp() throws Exception {
        try (Client client = new Client().shakeHands()) {
            loop.submit(() -> last.awaitDetach()).sync();
            sendAndHangUp(client, requests(1, 5));
            CompletableFuture<DetachedSocket> detached = new CompletableFuture<>();
            loop.execute(() -> last.detach(new JuteWriter(), detached::complete));
            DetachedSocket socket = detached.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            DetachedSocket.close(socket.descriptor());
            assertArrayEquals(requests(1, 5), socket.input());
        }
    }

    /** Returns once the end of the stream has been passed on to {@link #last}. */
    private void sendAndHangUp(Client client, byte[] bytes) throws Exception {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        last.channel().closeFuture().addListener(closed -> ended.complete(false));
        last.channel().pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                context.fireUserEventTriggered(event);
                ended.complete(true);
            }
        });
        last.channel().eventLoop().submit(() -> { }).sync();
        client.out.write(bytes);
        client.socket.shutdownOutput();
        assertTrue(ended.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS), "the connection was closed");
    }

    @Test
    void aPausedConnectionIsReadOnWhereItStopped() throws Exception {
        try (Client client = new Client().shakeHands()) {
            client.out.write(request(1, 98, new byte[] {1}));
            client.out.write(request(2, 1, new byte[] {2}));
            assertArrayEquals(new byte[] {1}, client.readReply(1));
            client.socket.setSoTimeout(200);
            assertThrows(java.net.SocketTimeoutException.class, () -> client.in.readInt());
            client.socket.setSoTimeout(PATIENCE_MILLIS);
            loop.submit(() -> {
                last.resumeReading(ClientConnection.Pause.OUTSTANDING_LIMIT);
                last.flush();
            }).sync();
            assertArrayEquals(new byte[] {2}, client.readReply(2));
        }
    }

    @Test
    void heldOutputLeavesInOrderWhenReleased() throws Exception {
        try (Client client = new Client().shakeHands()) {
            loop.submit(() -> last.holdOutput()).sync();
            client.out.write(request(1, 1, new byte[] {1}));
            client.out.write(request(2, 1, new byte[] {2}));
            client.socket.setSoTimeout(200);
            assertThrows(java.net.SocketTimeoutException.class, () -> client.in.readInt());
            client.socket.setSoTimeout(PATIENCE_MILLIS);
            loop.submit(() -> last.releaseOutput()).sync();
            assertArrayEquals(new byte[] {1}, client.readReply(1));
            assertArrayEquals(new byte[] {2}, client.readReply(2));
        }
    }

    @Test
    void aRefusedConnectionIsClosedWithoutAByte() throws Exception {
        accepting = false;
        try (Client client = new Client()) {
            client.assertClosed();
        }
        assertTrue(seen.isEmpty(), "a connection that was not accepted is not reported closed");
    }

    @Test
    void anEventCarriesItsPathAndZxid() throws Exception {
        try (Client client = new Client().shakeHands()) {
            loop.submit(() -> {
                last.event(3, "/ä", 77);
                last.flush();
            }).sync();
            byte[] path = "/ä".getBytes(StandardCharsets.UTF_8);
            assertEquals(16 + 12 + path.length, client.in.readInt());
            assertEquals(-1, client.in.readInt());
            assertEquals(77, client.in.readLong());
            assertEquals(0, client.in.readInt());
            assertEquals(3, client.in.readInt());
            assertEquals(3, client.in.readInt());
            assertArrayEquals(path, client.in.readNBytes(client.in.readInt()));
        }
    }

    @Test
    void aPortInUseIsNamed() {
        IOException e = assertThrows(IOException.class, () -> ClientDoor.open(loop, options(door.address().getPort()), new Echo()));
        assertTrue(e.getMessage().contains(String.valueOf(door.address().getPort())), e.getMessage());
    }

    @Test
    void manyClientsAreServedThroughIoThreadsWhichDoNotReadFarAhead() throws Exception {
        EventLoopGroup io = ClientDoor.newIoLoops("io-test", 2, (thread, e) -> failures.add(e));
        List<Client> clients = new ArrayList<>();
        try {
            address = door.listen(options(0).bindAddress(), io);
            for (int i = 0; i <= SocketSpreader.MAX_SOCKETS_ON_MAIN; i++) {
                clients.add(new Client().shakeHands());
                assertEquals(i < SocketSpreader.MAX_SOCKETS_ON_MAIN, last.channel().eventLoop() == loop, "client " + i);
            }
            Client spread = clients.get(SocketSpreader.MAX_SOCKETS_ON_MAIN);
            CompletableFuture<Void> mainMayGoOn = new CompletableFuture<>();
            loop.execute(mainMayGoOn::join);
            byte[] body = new byte[FRAME_MAX - 8];
            int sent = 0;
            try {
                while (last.channel().config().isAutoRead()) {
                    assertTrue(sent < 100_000, "the I/O thread goes on reading");
                    spread.out.write(request(sent++, 1, body));
                    LockSupport.parkNanos(100_000);
                }
            } finally {
                mainMayGoOn.complete(null);
            }
            spread.out.write(request(sent++, 1, body));
            for (int xid = 0; xid < sent; xid++) {
                assertArrayEquals(body, spread.readReply(xid));
            }
            try (Client probe = new Client()) {
                probe.out.writeBytes("ruok");
                probe.socket.shutdownOutput();
                assertEquals("imok", new String(probe.in.readAllBytes(), StandardCharsets.US_ASCII));
            }
            spread.socket.shutdownOutput();
            spread.assertClosed();
        } finally {
            for (Client client : clients) {
                client.close();
            }
            io.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void aPausedSocketIsSwitchedOffOnlyWhenMoreArrives() throws Exception {
        try (Client client = new Client().shakeHands()) {
            loop.submit(() -> last.pauseReading(ClientConnection.Pause.OUTSTANDING_LIMIT)).get();
            assertTrue(last.channel().config().isAutoRead());
            long received = loop.submit(() -> last.stats().receivedCount).get();

            client.out.write(new JuteWriter().writeInt(8).writeInt(2).writeInt(1).toByteArray());
            for (int waited = 0; last.channel().config().isAutoRead(); waited++) {
                assertTrue(waited < PATIENCE_MILLIS, "the socket is still being read");
                Thread.sleep(1);
            }
            assertEquals(received, (long) loop.submit(() -> last.stats().receivedCount).get());

            loop.submit(() -> last.resumeReading(ClientConnection.Pause.OUTSTANDING_LIMIT)).get();
            client.readReply(2);
            client.out.write(new JuteWriter().writeInt(8).writeInt(3).writeInt(1).toByteArray());
            client.readReply(3);
        }
    }

    /** Netty throws this if an I/O thread is told to read a socket that the client has just reset. */
    @Test
    void anUncheckedSocketErrorCountsAsADroppedConnection() throws Exception {
        Echo echo = new Echo();
        listen(options(0), echo);
        try (Client client = new Client().shakeHands()) {
            last.channel().pipeline().fireExceptionCaught(new UncheckedIOException(new IOException("epoll_ctl failed")));
            client.assertClosed();
            assertEquals(0, echo.refusals().count(Refusal.INTERNAL_ERROR));
            assertEquals(1, echo.refusals().count(Refusal.DROPPED));
        }
    }
}
