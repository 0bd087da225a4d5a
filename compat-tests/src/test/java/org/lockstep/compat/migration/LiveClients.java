package org.lockstep.compat.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Clients that know nothing of a migration: each has an ephemeral node and a watch, and together they write up to 1000 times a
 * second.
 */
final class LiveClients implements AutoCloseable {
    /** Asked for; servers grant 40 s unless they are told otherwise. A machine under load takes its time to start them. */
    static final int TIMEOUT_MILLIS = 180_000;
    /** A few clients must leave the processors to six servers and the tools. */
    private static final int WRITE_PAUSE_MILLIS_MIN = 80;
    private static final int PAUSE_MILLIS = 5;

    private final List<ZooKeeper> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final AtomicInteger expired = new AtomicInteger();
    private final AtomicInteger backwards = new AtomicInteger();
    private final AtomicInteger fired = new AtomicInteger();
    private final AtomicLong lastAnswerNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestGapNanos = new AtomicLong();
    private final int pauseMillis;
    private List<Long> latenciesNanos = new ArrayList<>();
    private volatile boolean over;

    LiveClients(String servers, int count) throws Exception {
        pauseMillis = Math.max(count, WRITE_PAUSE_MILLIS_MIN);
        for (int i = 0; i < count; i++) {
            ZooKeeper client = new ZooKeeper(servers, TIMEOUT_MILLIS, event -> {
                if (event.getState() == Watcher.Event.KeeperState.Expired) {
                    expired.incrementAndGet();
                }
            });
            clients.add(client);
            String top = "/client-" + i;
            create(client, top, CreateMode.PERSISTENT);
            create(client, top + "/alive", CreateMode.EPHEMERAL);
            client.exists(top + "/watched", event -> {
                if (event.getType() == Watcher.Event.EventType.NodeCreated) {
                    fired.incrementAndGet();
                }
            });
            Thread thread = new Thread(() -> write(client, top), "client-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    private static void create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        for (boolean again = false; ; again = true) {
            try {
                client.create(path, new byte[50], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
                return;
            } catch (KeeperException.NodeExistsException e) {
                if (again) { // only the answer was lost
                    return;
                }
                throw e;
            } catch (KeeperException.ConnectionLossException e) {
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private void write(ZooKeeper client, String top) {
        String last = "";
        while (!over) {
            try {
                Thread.sleep(pauseMillis);
                long sentNanos = System.nanoTime();
                String made = client.create(top + "/n-", new byte[50], ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT_SEQUENTIAL);
                answered(made, sentNanos);
                backwards.addAndGet(made.compareTo(last) > 0 ? 0 : 1);
                last = made;
                if (made.endsWith("5")) {
                    client.setData(top, made.getBytes(java.nio.charset.StandardCharsets.UTF_8), -1);
                } else if (made.endsWith("7")) {
                    unlist(made);
                    client.delete(made, -1);
                }
            } catch (KeeperException.SessionExpiredException | InterruptedException e) {
                return;
            } catch (KeeperException e) {
                pause(); // what became of it nobody knows
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void answered(String path, long sentNanos) {
        acknowledged.add(path);
        long now = System.nanoTime();
        latenciesNanos.add(now - sentNanos);
        longestGapNanos.accumulateAndGet(now - lastAnswerNanos.getAndSet(now), Math::max);
    }

    private synchronized void unlist(String path) {
        acknowledged.remove(path);
    }

    synchronized int count() {
        return acknowledged.size();
    }

    /** The longest time without an answer to any of them, since this was asked last. */
    long takeLongestGapMillis() {
        return longestGapNanos.getAndSet(0) / 1_000_000;
    }

    /** What 99 % of the writes took no longer than, since this was asked last. */
    synchronized double takeP99Millis() {
        List<Long> sorted = new ArrayList<>(latenciesNanos);
        latenciesNanos = new ArrayList<>();
        sorted.sort(null);
        return sorted.isEmpty() ? 0 : sorted.get(sorted.size() * 99 / 100) / 1e6;
    }

    int expired() {
        return expired.get();
    }

    /** How many sequential nodes got a number that was not above the one before. */
    int backwards() {
        return backwards.get();
    }

    /** How many watches on {@code /client-N/watched} have fired. */
    int fired() {
        return fired.get();
    }

    List<Long> sessionIds() {
        return clients.stream().map(ZooKeeper::getSessionId).toList();
    }

    /** Ends the writing; the sessions stay. */
    void stop() throws InterruptedException {
        over = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** What was acknowledged and is not there. */
    synchronized Set<String> missing(ZooKeeper reader) throws Exception {
        Set<String> missing = new TreeSet<>(acknowledged);
        for (int i = 0; i < clients.size(); i++) {
            String top = "/client-" + i;
            for (String name : reader.getChildren(top, false)) {
                missing.remove(top + "/" + name);
            }
        }
        return missing;
    }

    @Override
    public void close() {
        try {
            stop();
            for (ZooKeeper client : clients) {
                client.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
