package org.lockstep.bench.sizes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Connection;
import org.lockstep.bench.client.Template;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.KeySpace;
import org.lockstep.wire.ErrorCode;

/** Measures how long one change takes to reach many watchers, each with a connection of its own. */
@NullMarked
final class FanOut implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int MIN_CHANGES = 3;
    private static final int ERROR_AT = 16;

    private final Selector selector = Selector.open();
    private final List<Connection> watchers = new ArrayList<>();

    private FanOut() throws IOException {}

    /**
     * The median time from sending a set until the last watcher has its notification.
     *
     * @param path a znode from {@link KeySpace#firstPath}
     */
    static double medianMillis(InetSocketAddress server, String path, int watcherCount, double seconds)
            throws IOException {
        String stem = path.substring(0, path.length() - Template.DIGITS);
        Template watch = Template.getData(stem, true);
        Template set = Template.setData(stem, new byte[BenchOptions.VALUE_BYTES]);
        List<Double> millis = new ArrayList<>();
        try (FanOut fanOut = new FanOut()) {
            // The last connection sends the sets, and is notified like the others.
            for (int i = 0; i < watcherCount; i++) {
                fanOut.connect(server, set.length());
            }
            long endNanos = System.nanoTime() + (long) (seconds * 1e9);
            while (millis.size() < MIN_CHANGES || System.nanoTime() < endNanos) {
                fanOut.askAll(watch);
                long startNanos = System.nanoTime();
                send(fanOut.watchers.get(watcherCount - 1), set);
                fanOut.awaitFrames(watcherCount + 1);
                millis.add((System.nanoTime() - startNanos) / 1e6);
            }
            fanOut.askAll(Template.closeSession());
        }
        millis.sort(null);
        return millis.get(millis.size() / 2);
    }

    private void connect(InetSocketAddress server, int requestBytes) throws IOException {
        Connection connection = new Connection(watchers.size(), server, false, 1, requestBytes, TIMEOUT_MILLIS);
        watchers.add(connection);
        connection.channel.register(selector, SelectionKey.OP_READ, connection);
    }

    private void askAll(Template request) throws IOException {
        for (Connection connection : watchers) {
            send(connection, request);
        }
        awaitFrames(watchers.size());
    }

    private static void send(Connection connection, Template request) throws IOException {
        request.append(connection.out.clear(), connection.nextXid());
        if (!connection.write(connection.out.flip())) {
            throw new IOException("watcher " + connection.index + ": the server does not read its requests");
        }
    }

    private void awaitFrames(int count) throws IOException {
        int missing = count;
        while (missing > 0) {
            if (selector.select(TIMEOUT_MILLIS) == 0) {
                throw new IOException(missing + " of " + count + " replies or notifications did not arrive");
            }
            for (SelectionKey key : selector.selectedKeys()) {
                missing -= readFrames(key);
            }
            selector.selectedKeys().clear();
        }
    }

    private static int readFrames(SelectionKey key) throws IOException {
        Connection connection = (Connection) key.attachment();
        if (connection.read() < 0) {
            key.cancel(); // expected after its session was closed; otherwise a frame will be missing
        }
        ByteBuffer in = connection.in;
        int frames = 0;
        int at = 0;
        while (in.position() - at >= Integer.BYTES && in.position() - at >= Integer.BYTES + in.getInt(at)) {
            if (in.getInt(at + ERROR_AT) != ErrorCode.OK) {
                throw new IOException("watcher " + connection.index + " received error " + in.getInt(at + ERROR_AT));
            }
            at += Integer.BYTES + in.getInt(at);
            frames++;
        }
        connection.keepFrom(at);
        return frames;
    }

    @Override
    public void close() throws IOException {
        try (selector) {
            for (Connection connection : watchers) {
                connection.close();
            }
        }
    }
}
