package org.lockstep.bench.fleet;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.BulkSession;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.JuteWriter;

/** {@link MovingWatcher}s that all watch the same znodes. They run only during calls, on the caller's thread. */
@NullMarked
final class WatcherFleet implements Closeable {
    /** With its number, a path has 40 characters. */
    private static final String STEM = "/zkbench-watched/a-service-instance-";
    /** About 128 kB, as in ZooKeeper's client. */
    private static final int PATHS_PER_REQUEST = 3200;

    private static final int CHANGES_AT_ONCE = 100;
    private static final int CONNECTS_AT_ONCE = 10;
    private static final int TICK_MILLIS = 20;
    private static final int RETRY_MILLIS = 500;
    /** All clients may end up at one server that is short of CPU. */
    private static final Duration RESTORE_TIMEOUT = Duration.ofMinutes(6);

    private final List<InetSocketAddress> servers;
    private final List<String> paths;
    private final Selector selector = Selector.open();
    private final List<MovingWatcher> watchers = new ArrayList<>();
    private @Nullable BulkSession writer;

    WatcherFleet(List<InetSocketAddress> servers, int watchesEach) throws IOException {
        this.servers = servers;
        paths = IntStream.range(0, watchesEach)
                .mapToObj(i -> STEM + MovingWatcher.suffix(i))
                .toList();
    }

    /** Creates the znodes, and returns when this many clients watch them. */
    void connectToFirstServer(int clients) throws IOException {
        long zxid;
        try (BulkSession creator = new BulkSession(servers.get(0))) {
            creator.create(List.of(STEM.substring(0, STEM.lastIndexOf('/'))));
            zxid = creator.create(paths);
        }
        MovingWatcher.Restore restore = restoreRequests(zxid);
        while (watchers.size() < clients) {
            for (int i = 0; i < CONNECTS_AT_ONCE && watchers.size() < clients; i++) {
                List<InetSocketAddress> order = new ArrayList<>(servers);
                Collections.rotate(order.subList(1, order.size()), watchers.size());
                watchers.add(new MovingWatcher(selector, order, restore));
            }
            if (!runUntil(deadlineNanos(), watcher -> watcher.isWatching() && watcher.isAtFirstServer())) {
                throw new IOException("the first server did not accept all watches: " + this);
            }
        }
    }

    private MovingWatcher.Restore restoreRequests(long zxid) {
        JuteWriter all = new JuteWriter();
        int requests = 0;
        for (int from = 0; from < paths.size(); from += PATHS_PER_REQUEST) {
            List<String> part = paths.subList(from, Math.min(paths.size(), from + PATHS_PER_REQUEST));
            JuteWriter frame = FrameSocket.sealed(BulkSession.setWatches(zxid, part, List.of()));
            all.writeRaw(frame.array(), 0, frame.length());
            requests++;
        }
        ByteBuffer frames = ByteBuffer.allocateDirect(all.length()).put(all.toByteArray());
        return new MovingWatcher.Restore(frames.flip(), requests, zxid);
    }

    /** Returns whether all clients have their watches at another server in time. */
    boolean awaitRestored() throws IOException {
        long deadlineNanos = System.nanoTime() + RESTORE_TIMEOUT.toNanos();
        return runUntil(deadlineNanos, watcher -> watcher.isWatching() && !watcher.isAtFirstServer());
    }

    /** Changes every znode, and returns how many watches have not fired. Gives up if the events stop coming. */
    long fireAll(InetSocketAddress server) throws IOException {
        long deadlineNanos = deadlineNanos();
        for (int from = 0; from < paths.size() && System.nanoTime() - deadlineNanos < 0; from += CHANGES_AT_ONCE) {
            int to = Math.min(paths.size(), from + CHANGES_AT_ONCE);
            List<String> part = paths.subList(from, to);
            Background<?> changing = Background.run("changes", () -> change(server, part));
            deadlineNanos = deadlineNanos();
            runUntil(deadlineNanos, watcher -> watcher.fired() >= to);
            changing.join();
        }
        return watchers.stream()
                .mapToLong(watcher -> paths.size() - watcher.fired())
                .sum();
    }

    /** Retries, because a server drops its clients if its only peer stalls for lack of CPU. */
    private void change(InetSocketAddress server, List<String> part) throws IOException {
        long deadlineNanos = deadlineNanos();
        while (true) {
            try {
                if (writer == null) {
                    writer = new BulkSession(server);
                }
                writer.change(part);
                return;
            } catch (IOException e) {
                closeWriter();
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw e;
                }
                Sleep.millis(RETRY_MILLIS);
            }
        }
    }

    private void closeWriter() throws IOException {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    /** Waits until the condition holds for every live client. Returns whether it holds for all. */
    private boolean runUntil(long deadlineNanos, Predicate<MovingWatcher> condition) throws IOException {
        while (!watchers.stream().allMatch(condition.or(MovingWatcher::isExpired))
                && System.nanoTime() - deadlineNanos < 0) {
            long nowNanos = System.nanoTime();
            for (MovingWatcher watcher : watchers) {
                watcher.checkTimers(nowNanos);
            }
            selector.select(key -> ((MovingWatcher) key.attachment()).onReady(key), TICK_MILLIS);
        }
        return watchers.stream().allMatch(condition);
    }

    private static long deadlineNanos() {
        return System.nanoTime() + ServerProcess.PATIENCE.toNanos();
    }

    @Override
    public String toString() {
        return "%d of %d clients have their watches, and %d have expired, after %d lost or refused connections"
                .formatted(
                        watchers.stream().filter(MovingWatcher::isWatching).count(),
                        watchers.size(),
                        watchers.stream().filter(MovingWatcher::isExpired).count(),
                        watchers.stream().mapToInt(MovingWatcher::disconnects).sum());
    }

    @Override
    public void close() throws IOException {
        watchers.forEach(MovingWatcher::disconnect);
        selector.close();
        closeWriter();
    }
}
