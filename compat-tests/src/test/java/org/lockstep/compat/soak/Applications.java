package org.lockstep.compat.soak;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.ServerProcess;

/** Runs the workloads at a gentle pace, each on a thread of its own, and stops them for their checks. */
final class Applications implements AutoCloseable {
    private static final int RETRY_MILLIS = 200;

    private final List<CuratorFramework> curators = new ArrayList<>();
    private final List<Paced> workloads = new ArrayList<>();
    private final List<Future<?>> running = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean stopping;

    private record Paced(Workload workload, int pauseMillis, AtomicLong steps) {
        String name() {
            return workload.getClass().getSimpleName();
        }
    }

    void connect(Ensemble ensemble, long seed) throws Exception {
        for (int i = 0; i < Ensemble.SIZE; i++) {
            int timeout = Ensemble.SESSION_TIMEOUT_MILLIS;
            curators.add(CuratorFrameworkFactory.newClient(
                    ensemble.connectString(), timeout, timeout, new RetryForever(RETRY_MILLIS)));
            curators.get(i).start();
        }
        for (String root : List.of(LargeValues.ROOT, Caches.ROOT, Ephemerals.ROOT, CuratorLock.ROOT)) {
            curators.get(0).create().orSetData().forPath(root);
        }
        add(new LargeValues(curators, seed), 1000);
        add(new Caches(curators, seed), 300);
        add(new Ephemerals(curators), 1000);
        for (int i = 0; i < Ensemble.SIZE; i++) {
            add(new CuratorLock(curators.get(i)), 1500);
            add(new Watches(curators.get(i), ensemble.addresses(), i, seed), 500);
        }
    }

    private void add(Workload workload, int pauseMillis) {
        workloads.add(new Paced(workload, pauseMillis, new AtomicLong()));
    }

    void resume() {
        stopping = false;
        workloads.forEach(paced -> running.add(threads.submit(() -> work(paced))));
    }

    private Void work(Paced paced) throws Exception {
        while (!stopping) {
            try {
                if (paced.workload().step()) {
                    paced.steps().incrementAndGet();
                }
            } catch (KeeperException e) {
                if (!Ensemble.isTransient(e)) {
                    throw e;
                }
            }
            Thread.sleep(paced.pauseMillis());
        }
        return null;
    }

    /** Returns when every workload has succeeded once more. Fails if one has found a violation. */
    void awaitProgress() throws Exception {
        Map<Paced, Long> before = new HashMap<>();
        workloads.forEach(paced -> before.put(paced, paced.steps().get()));
        Await.untilEmpty("workloads that make no progress", () -> {
            for (Future<?> thread : running) {
                if (thread.isDone()) {
                    thread.get();
                }
            }
            return workloads.stream()
                    .filter(paced -> paced.steps().get() == before.get(paced))
                    .map(Paced::name)
                    .toList();
        });
    }

    void stopAndCheck() throws Exception {
        stopping = true;
        for (Future<?> thread : running) {
            thread.get(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        running.clear();
        for (Paced paced : workloads) {
            paced.workload().check();
        }
    }

    /** Successful steps, by kind of workload. */
    Map<String, Long> steps() {
        Map<String, Long> steps = new TreeMap<>();
        workloads.forEach(paced -> steps.merge(paced.name(), paced.steps().get(), Long::sum));
        return steps;
    }

    @Override
    public void close() {
        stopping = true;
        threads.shutdownNow();
        workloads.forEach(paced -> paced.workload().close());
        curators.forEach(CuratorFramework::close);
    }
}
