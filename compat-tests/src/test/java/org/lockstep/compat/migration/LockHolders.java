package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;

/** Curator clients that compete for one lock, and notice if two of them hold it or one loses its session. */
final class LockHolders implements AutoCloseable {
    private static final int HOLD_MILLIS = 100;

    private final List<CuratorFramework> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicInteger acquisitions = new AtomicInteger();
    private volatile boolean stopped;

    LockHolders(String servers, int count) {
        for (int i = 0; i < count; i++) {
            CuratorFramework client = CuratorFrameworkFactory.builder()
                    .connectString(servers)
                    .ensembleTracker(false)
                    .sessionTimeoutMs(LiveClients.TIMEOUT_MILLIS)
                    .connectionTimeoutMs(LiveClients.TIMEOUT_MILLIS)
                    .retryPolicy(new RetryForever(HOLD_MILLIS))
                    .build();
            client.getConnectionStateListenable().addListener((same, state) -> {
                if (state == ConnectionState.LOST) {
                    failures.add("a session was lost");
                }
            });
            client.start();
            clients.add(client);
            Thread thread = new Thread(() -> compete(new InterProcessMutex(client, "/lock")), "lock-holder-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    private void compete(InterProcessMutex lock) {
        try {
            while (!stopped) {
                lock.acquire();
                if (holders.incrementAndGet() > 1) {
                    failures.add("two clients held the lock");
                }
                TimeUnit.MILLISECONDS.sleep(HOLD_MILLIS);
                holders.decrementAndGet();
                acquisitions.incrementAndGet();
                lock.release();
            }
        } catch (Exception e) {
            failures.add(e.toString());
        }
    }

    int acquisitions() {
        return acquisitions.get();
    }

    /** Waits until the lock has changed hands, and checks that nothing has gone wrong so far. */
    void assertWorking() throws Exception {
        int target = acquisitions.get() + clients.size();
        TwoEnsembles.until("the lock changes hands", () -> acquisitions.get() >= target || !failures.isEmpty());
        assertEquals(List.of(), failures);
    }

    /** Lets each client finish its turn. */
    void stop() throws Exception {
        stopped = true;
        TwoEnsembles.until("the lock is released", () -> threads.stream().noneMatch(Thread::isAlive));
        assertEquals(List.of(), failures);
    }

    @Override
    public void close() {
        stopped = true;
        threads.forEach(Thread::interrupt);
        clients.forEach(CuratorFramework::close);
    }
}
