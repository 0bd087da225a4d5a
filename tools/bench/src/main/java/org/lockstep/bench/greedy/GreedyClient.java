package org.lockstep.bench.greedy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.lockstep.bench.support.Sleep;
import org.lockstep.wire.OpCode;

/** One of the ten: does one thing until its process ends, and comes back when it is thrown out. */
final class GreedyClient implements Runnable {
    private static final int DEPTH = 4;
    private static final int BIG_BYTES = 900_000;
    private static final int MULTI_OPERATIONS = 10_000;
    private static final int WATCHED_OPERATIONS = 1000;
    private static final int WATCHES_IN_A_MEGABYTE = 41_000;
    private static final int PAUSE_MILLIS = 10;
    private static final int PING_MILLIS = 5000;

    private final Greed greed;
    private final InetSocketAddress server;
    private final int number;
    private final Tally tally;
    private final int delayMillis;
    private final CountDownLatch ready = new CountDownLatch(1);
    private final CountDownLatch measured = new CountDownLatch(1);

    /** @param delayMillis from the start of the measurement to the end of its session with ephemerals */
    GreedyClient(Greed greed, InetSocketAddress server, int number, Tally tally, int delayMillis) {
        this.greed = greed;
        this.server = server;
        this.number = number;
        this.tally = tally;
        this.delayMillis = delayMillis;
    }

    /** The node that client {@code number} writes to. */
    static String home(int number) {
        return GreedyFrames.OWN + "/" + number;
    }

    boolean isReady() {
        return ready.getCount() == 0;
    }

    void measurementBegins() {
        measured.countDown();
    }

    @Override
    public void run() {
        List<ByteBuffer> frames = frames(home(number));
        try {
            if (greed == Greed.EPHEMERALS) {
                endSession(frames);
            } else {
                ready.countDown();
                insist(frames);
            }
        } catch (IOException e) {
            tally.refused().increment();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<ByteBuffer> frames(String home) {
        String child = GreedyFrames.PARENT + "/new" + number;
        return switch (greed) {
            case LIST, UNREAD -> List.of(GreedyFrames.list());
            case COUNT -> List.of(GreedyFrames.count());
            case CHANGING -> List.of(GreedyFrames.create(child, 0), GreedyFrames.list(), GreedyFrames.delete(child),
                    GreedyFrames.count());
            case WATCHES -> IntStream.range(0, GreedyFrames.CHILDREN / GreedyFrames.BATCH)
                    .mapToObj(i -> GreedyFrames.setWatches(GreedyFrames.PARENT, i * GreedyFrames.BATCH, GreedyFrames.BATCH))
                    .toList();
            case SET_WATCHES -> List.of(GreedyFrames.setWatches("/greedy/gone", 0, WATCHES_IN_A_MEGABYTE));
            case CREATES -> List.of(GreedyFrames.create(home + "/big", BIG_BYTES), GreedyFrames.delete(home + "/big"));
            case MULTIS -> List.of(GreedyFrames.sets(home, MULTI_OPERATIONS));
            case EVENTS -> List.of(GreedyFrames.sets(home, WATCHED_OPERATIONS));
            case EPHEMERALS -> GreedyFrames.children(home, GreedyFrames.CHILDREN, GreedyFrames.EPHEMERAL);
            case HANDSHAKES, SESSIONS -> List.of();
        };
    }

    private void insist(List<ByteBuffer> frames) throws InterruptedException {
        while (true) {
            try {
                switch (greed) {
                    case HANDSHAKES, SESSIONS -> new Knocker(greed == Greed.HANDSHAKES, tally).knock(server);
                    case UNREAD -> neverRead(frames);
                    default -> pipeline(frames);
                }
            } catch (IOException thrownOut) {
                tally.refused().increment();
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private void pipeline(List<ByteBuffer> frames) throws IOException {
        try (GreedyConnection connection = new GreedyConnection(server, DEPTH, tally).reading()) {
            if (greed == Greed.WATCHES) {
                connection.complete(frames);
                return;
            }
            if (greed == Greed.EVENTS) {
                connection.complete(List.of(GreedyFrames.watchBelow(GreedyFrames.OWN)));
            }
            while (true) {
                connection.send(frames);
            }
        }
    }

    private void neverRead(List<ByteBuffer> frames) throws IOException {
        try (GreedyConnection connection = new GreedyConnection(server, Integer.MAX_VALUE, tally)) {
            while (true) {
                connection.send(frames);
                Sleep.millis(PAUSE_MILLIS);
            }
        }
    }

    /** To make the ephemerals takes longer than a measurement, so that comes before it; a small session is the warm-up. */
    private void endSession(List<ByteBuffer> creates) throws IOException, InterruptedException {
        ByteBuffer close = GreedyFrames.bare(OpCode.CLOSE_SESSION);
        try (GreedyConnection small = new GreedyConnection(server, 1, tally).reading()) {
            small.complete(List.of(creates.get(0), close));
        }
        try (GreedyConnection connection = new GreedyConnection(server, 1, tally).reading()) {
            connection.complete(creates);
            if (tally.refused().sum() > 0) {
                return; // never ready: fewer ephemerals would be another contest
            }
            ready.countDown();
            while (!measured.await(PING_MILLIS, TimeUnit.MILLISECONDS)) {
                connection.complete(List.of(GreedyFrames.bare(OpCode.PING)));
            }
            Thread.sleep(delayMillis);
            connection.complete(List.of(close));
        }
    }
}
