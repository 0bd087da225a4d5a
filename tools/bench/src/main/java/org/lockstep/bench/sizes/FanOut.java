package org.lockstep.bench.sizes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.Connection;
import org.lockstep.bench.client.ConnectionLoop;
import org.lockstep.bench.client.Template;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.KeySpace;
import org.lockstep.wire.ErrorCode;

/** Measures how long one change takes to reach many watchers, each with a connection of its own. */
@NullMarked
final class FanOut extends ConnectionLoop {
    private static final int TIMEOUT_SECONDS = 30;
    private static final int MIN_CHANGES = 3;

    private int missingFrames;

    private FanOut() throws IOException {
        super(TIMEOUT_SECONDS);
    }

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
                fanOut.add(new Connection(i, server, false, 1, set.length(), TIMEOUT_SECONDS * 1000));
            }
            long endNanos = System.nanoTime() + (long) (seconds * 1e9);
            while (millis.size() < MIN_CHANGES || System.nanoTime() < endNanos) {
                fanOut.askAll(watch);
                long startNanos = System.nanoTime();
                ask(fanOut.connections.get(watcherCount - 1), set);
                fanOut.awaitFrames(watcherCount + 1);
                millis.add((System.nanoTime() - startNanos) / 1e6);
            }
            fanOut.leave(TIMEOUT_SECONDS);
        }
        millis.sort(null);
        return millis.get(millis.size() / 2);
    }

    private void askAll(Template request) throws IOException {
        for (Connection connection : connections) {
            ask(connection, request);
        }
        awaitFrames(connections.size());
    }

    private static void ask(Connection connection, Template request) throws IOException {
        request.append(connection.out, connection.nextXid());
        connection.flush();
    }

    private void awaitFrames(int count) throws IOException {
        missingFrames = count;
        while (missingFrames > 0) {
            select();
        }
    }

    @Override
    protected void onReply(Connection connection, int at, int length, long sentNanos, long now) throws IOException {
        int error = connection.in.getInt(at + ERROR_AT);
        if (error != ErrorCode.OK) {
            throw new IOException("a watcher received error " + error);
        }
        missingFrames--;
    }

    @Override
    protected void onNotification() {
        missingFrames--;
    }
}
