package org.lockstep.bench.events;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Periodic;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Counts the events that persistent watches miss. One client creates numbered znodes, while the watching clients are
 * cut at random and all three servers restart in turn.
 */
@NullMarked
public final class MissedEvents {
    static final String ROOT = "/events";
    static final int SESSION_TIMEOUT_MILLIS = 30_000;

    private static final int LISTENERS = 20;
    private static final int WRITE_PAUSE_MILLIS = 5;
    private static final int CUT_PAUSE_MILLIS = 250;

    private final List<Listener> listeners = new ArrayList<>();
    private final ZooKeeper writer;
    private volatile boolean stopping;

    private MissedEvents(ZooKeeper writer) {
        this.writer = writer;
    }

    public static void measure(Contender contender) throws IOException {
        try (Service service = contender.start(server -> server.set("eventReplay", "true"))) {
            String connectString = service.ensemble().connectString();
            MissedEvents trial = new MissedEvents(new ZooKeeper(connectString, SESSION_TIMEOUT_MILLIS, event -> {}));
            try {
                trial.watch(connectString);
                trial.report(contender, trial.disturb(service, (int)
                        (contender.options().seconds() * 1000)));
            } finally {
                trial.close();
            }
        } catch (KeeperException e) {
            throw new IOException("a client failed: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private void watch(String connectString) throws IOException, KeeperException, InterruptedException {
        create(ROOT);
        for (int i = 0; i < LISTENERS; i++) {
            listeners.add(new Listener(connectString, i % 2 == 0));
        }
        for (Listener listener : listeners) {
            // Otherwise a server that lags could report the creation of the root.
            listener.awaitEvents();
            listener.watch();
        }
    }

    /** Returns the number of znodes that were created meanwhile. */
    private int disturb(Service service, int pauseMillis) throws IOException {
        Background<Integer> writes = new Background<>("event-writer", this::write);
        Periodic cuts = new Periodic("event-cutter", CUT_PAUSE_MILLIS, this::cutOne);
        try (cuts) {
            for (ServerProcess server : service.servers()) {
                Sleep.millis(pauseMillis);
                server.stop();
                server.start();
            }
            Sleep.millis(pauseMillis);
        } finally {
            stopping = true;
        }
        return writes.join();
    }

    private int write() throws IOException, KeeperException, InterruptedException {
        int created = 0;
        while (!stopping) {
            create(ROOT + "/" + created++);
            Sleep.millis(WRITE_PAUSE_MILLIS);
        }
        return created;
    }

    /** Retries until the znode exists, so that every number stands for exactly one event. */
    private void create(String path) throws IOException, KeeperException, InterruptedException {
        while (true) {
            try {
                writer.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                return;
            } catch (KeeperException.NodeExistsException earlierAttemptSucceeded) {
                return;
            } catch (KeeperException.ConnectionLossException e) {
                Sleep.millis(WRITE_PAUSE_MILLIS);
            }
        }
    }

    private void cutOne() throws IOException {
        listeners.get(ThreadLocalRandom.current().nextInt(LISTENERS)).cut();
    }

    private void report(Contender contender, int created) throws KeeperException {
        for (Listener listener : listeners) {
            listener.awaitEvents();
        }
        contender.add("reconnections", "times", sum(Listener::reconnections));
        contender.add("events due", "events", sum(listener -> created));
        contender.add("events missed", "events", sum(listener -> created - listener.distinctEvents()));
        contender.add(
                "clients that missed any", "sessions", sum(listener -> listener.distinctEvents() < created ? 1 : 0));
        contender.add("events repeated after a planned stop", "events", sum(Listener::repeatsAfterStops));
        contender.add(
                "events repeated after a cut, to clients that read", "events", sum(true, Listener::repeatsAfterCuts));
        contender.add("the same, to clients that only listen", "events", sum(false, Listener::repeatsAfterCuts));
    }

    private long sum(ToIntFunction<Listener> count) {
        return sum(true, count) + sum(false, count);
    }

    private long sum(boolean reads, ToIntFunction<Listener> count) {
        return listeners.stream()
                .filter(listener -> listener.reads() == reads)
                .mapToLong(count::applyAsInt)
                .sum();
    }

    private void close() throws InterruptedException {
        writer.close();
        for (Listener listener : listeners) {
            listener.close();
        }
    }
}
