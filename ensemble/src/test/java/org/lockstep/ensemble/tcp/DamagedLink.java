package org.lockstep.ensemble.tcp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;

/**
 * Two transports exchange heartbeats and streams through relays, which damage some bytes of any connection. The seed
 * chooses the damage, but real sockets decide which bytes it meets. A violation throws {@link IllegalStateException}.
 */
public final class DamagedLink {
    private static final int FAULTS = 12;
    private static final int BEAT_MILLIS = 5;
    private static final int SILENCE_MILLIS = 200;
    private static final int CHUNKS = 3;

    private enum Kind {
        FLIP,
        /** A flip where a frame's length is, if the bytes begin with a frame. */
        FLIP_LENGTH,
        CUT,
        REPEAT,
        DELAY,
        CLOSE
    }

    /** Strikes after so many reads of the relays. */
    private record Damage(Kind kind, AtomicLong readsLeft, long seed) {}

    private final long seed;
    private final long patienceBeats;
    private final AtomicReference<Damage> armed = new AtomicReference<>();
    private final AtomicLong beats = new AtomicLong();
    /** By server id, the newest heartbeat that it has received. */
    private final AtomicLongArray heard = new AtomicLongArray(3);

    private volatile String wrong;

    private DamagedLink(long seed, long patienceBeats) {
        this.seed = seed;
        this.patienceBeats = patienceBeats;
    }

    /** @param patienceBeats how many heartbeats may be sent before the link must work again */
    public static void run(long seed, long patienceBeats) {
        try {
            new DamagedLink(seed, patienceBeats).run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static TestNode node(int id, int port, FaultyRelay toOther, long silenceMillis) {
        PeerAddress other = new PeerAddress(3 - id, "127.0.0.1", toOther.port());
        return new TestNode(
                id,
                TcpOptions.of(new PeerAddress(id, "127.0.0.1", port), List.of(other))
                        .withTimes(2 * silenceMillis, silenceMillis, silenceMillis));
    }

    private void run() throws IOException {
        int first = Ports.free();
        int second = Ports.free();
        try (FaultyRelay toOne = new FaultyRelay(first, this::damage);
                FaultyRelay toTwo = new FaultyRelay(second, this::damage);
                TestNode one = begin(node(1, first, toTwo, SILENCE_MILLIS));
                TestNode two = begin(node(2, second, toOne, SILENCE_MILLIS))) {
            Random random = new Random(seed);
            for (int i = 0; i < FAULTS; i++) {
                awaitHeartbeats();
                Kind kind = random.nextInt(3) == 0 ? Kind.FLIP_LENGTH : Kind.values()[random.nextInt(6)];
                armed.set(new Damage(kind, new AtomicLong(random.nextInt(8)), random.nextLong()));
                int traffic = random.nextInt(5);
                if (traffic == 0) {
                    one.cut(2); // for damage to a handshake
                }
                while (armed.get() != null && traffic > 1) {
                    stream(traffic == 2 ? two : one);
                }
                await("the damage never happens", () -> armed.get() == null);
            }
            awaitHeartbeats();
            await("no stream gets through", () -> stream(one) && stream(two));
        }
    }

    private byte[] damage(byte[] bytes, long offset) throws IOException {
        Damage damage = armed.get();
        if (damage == null || damage.readsLeft.getAndDecrement() != 0) {
            return bytes;
        }
        Random random = new Random(damage.seed);
        int at = random.nextInt(bytes.length);
        int count = random.nextInt(bytes.length - at);
        ByteBuffer out = ByteBuffer.allocate(2 * bytes.length);
        try {
            switch (damage.kind) {
                case FLIP -> out.put(bytes).put(at, (byte) (bytes[at] ^ 1 << random.nextInt(8)));
                case FLIP_LENGTH ->
                    out.put(bytes).array()[Math.min(bytes.length - 1, 1 + at % 3)] ^= (byte) (1 << random.nextInt(8));
                case CUT -> out.put(bytes, 0, at).put(bytes, at + count, bytes.length - at - count);
                case REPEAT -> out.put(bytes, 0, at + count).put(bytes, at, bytes.length - at);
                case DELAY -> {
                    TestNode.sleep(random.nextInt(2 * SILENCE_MILLIS));
                    out.put(bytes);
                }
                case CLOSE -> throw new IOException("closed on purpose");
            }
        } finally {
            armed.set(null);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Mostly as small as a real heartbeat, so that a long frame is not filled up by chance. */
    private static byte[] content(long number, int bytesMax) {
        Random random = new Random(number);
        byte[] bytes = new byte[1 + random.nextInt(bytesMax)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static Message heartbeat(long number) {
        return new Message.Data(new Slot(new Position(1, number, 0), content(number, 40)), number - 1);
    }

    private TestNode begin(TestNode node) throws IOException {
        node.onArrival = arrived -> {
            Slot slot = ((Message.Data) arrived.message()).slot();
            long number = slot.position().index();
            expect(content(number, 40), slot.payload());
            heard.set(node.id, number);
        };
        node.onBulk = (from, head, stream) -> new Sink(head, stream);
        node.open();
        Runnable beat = () -> {
            node.transport.send(3 - node.id, heartbeat(beats.incrementAndGet()));
            node.transport.flush();
        };
        node.loop().scheduleWithFixedDelay(beat, 0, 2 * BEAT_MILLIS, TimeUnit.MILLISECONDS);
        return node;
    }

    private void expect(byte[] expected, byte[] actual) {
        if (!Arrays.equals(expected, actual)) {
            wrong = "a wrong frame is accepted";
        }
    }

    private void awaitHeartbeats() {
        long sent = beats.get() + 2;
        await("the link stays stuck", () -> heard.get(1) > sent && heard.get(2) > sent);
    }

    private void await(String violation, BooleanSupplier condition) {
        long end = beats.get() + patienceBeats;
        while (wrong != null || !condition.getAsBoolean()) {
            if (wrong != null || beats.get() > end) {
                throw new IllegalStateException((wrong == null ? violation : wrong) + " with seed " + seed);
            }
            TestNode.sleep(1);
        }
    }

    /** Returns whether the stream has arrived. It may fail, but must end. */
    private boolean stream(TestNode from) {
        Source source = new Source();
        from.run(() -> source.sender = from.transport.openBulk(3 - from.id, content(0, 40), source));
        await("a stream stays stuck", () -> source.finished != null);
        return source.finished;
    }

    private static final class Source implements BulkSender.Listener {
        BulkSender sender;
        volatile Boolean finished;

        @Override
        public void onRoom() {
            for (int i = 0; i < CHUNKS; i++) {
                sender.send(content(i, 20_000));
            }
            sender.finish();
        }

        @Override
        public void onFinished() {
            finished = true;
        }

        @Override
        public void onFailed(String why) {
            finished = false;
        }
    }

    private final class Sink implements BulkReceiver {
        private final Stream stream;
        private int chunks;

        Sink(byte[] head, Stream stream) {
            this.stream = stream;
            expect(content(0, 40), head);
        }

        @Override
        public void onChunk(byte[] chunk) {
            expect(content(chunks++, 20_000), chunk);
            stream.taken();
        }

        @Override
        public void onEnd() {
            if (chunks != CHUNKS) {
                wrong = "a stream ends early";
            }
        }

        @Override
        public void onFailed(String why) {}
    }
}
