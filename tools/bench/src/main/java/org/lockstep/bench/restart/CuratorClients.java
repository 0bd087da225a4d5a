package org.lockstep.bench.restart;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Periodic;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/** Curator clients that contend for one leader latch and one lock. They do not retry, so that every failure counts. */
@NullMarked
public final class CuratorClients implements Closeable {
    private static final int CLIENTS = 3;
    private static final int PAUSE_MILLIS = 50;
    private static final int LOCK_SECONDS = 60;

    private final List<CuratorFramework> clients = new ArrayList<>();
    private final List<Periodic> lockers = new ArrayList<>();
    private final AtomicInteger suspensions = new AtomicInteger();
    private final AtomicInteger elections = new AtomicInteger();
    private final AtomicInteger locks = new AtomicInteger();
    private final AtomicInteger failedLocks = new AtomicInteger();

    /** Returns when there is a leader. */
    public void start(String connectString) throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            CuratorFramework client = CuratorFrameworkFactory.builder()
                    .connectString(connectString)
                    .retryPolicy(new RetryNTimes(0, 0))
                    .ensembleTracker(false)
                    .build();
            clients.add(client);
            client.getConnectionStateListenable().addListener((source, state) -> {
                if (state == ConnectionState.SUSPENDED) {
                    suspensions.incrementAndGet();
                }
            });
            client.start();
            joinElection(client);
            InterProcessMutex mutex = new InterProcessMutex(client, "/restart-lock");
            lockers.add(new Periodic("lock-client", PAUSE_MILLIS, () -> lockOnce(mutex)));
        }
        if (!Sleep.until(ServerProcess.PATIENCE, PAUSE_MILLIS, () -> elections.get() > 0)) {
            throw new IOException("the leader latch has elected nobody");
        }
    }

    private void joinElection(CuratorFramework client) throws IOException {
        LeaderLatch latch = new LeaderLatch(client, "/restart-latch");
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                elections.incrementAndGet();
            }

            @Override
            public void notLeader() {
                // The next election counts the change.
            }
        });
        try {
            client.blockUntilConnected((int) ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            latch.start();
        } catch (Exception e) {
            throw new IOException("cannot start the leader latch", e);
        }
    }

    private void lockOnce(InterProcessMutex mutex) {
        try {
            if (mutex.acquire(LOCK_SECONDS, TimeUnit.SECONDS)) {
                mutex.release();
                locks.incrementAndGet();
            } else {
                failedLocks.incrementAndGet();
            }
        } catch (Exception e) {
            failedLocks.incrementAndGet();
        }
    }

    /** Waits for the lock operations in flight, and starts no more. */
    public void finish() throws IOException {
        for (Periodic locker : lockers) {
            locker.close();
        }
    }

    public int lostConnections() {
        return suspensions.get();
    }

    /** How often a leader was announced after the first, even if it was the same client again. */
    public int leaderChanges() {
        return elections.get() - 1;
    }

    public int locks() {
        return locks.get();
    }

    public int failedLocks() {
        return failedLocks.get();
    }

    @Override
    public void close() throws IOException {
        finish();
        clients.forEach(CuratorFramework::close);
    }
}
