package org.lockstep.bench.recipes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.machine.CpuUsage;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.support.Background;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Measures Curator's {@link InterProcessMutex}. An operation acquires and releases a lock. The clients use much of the
 * machine, so the server's CPU time per operation says more than the rate does.
 */
@NullMarked
public final class LockRecipe {
    private static final int CLIENTS = 8;
    private static final int TIMEOUT_SECONDS = 60;

    private enum Shape {
        OWN_LOCKS(CLIENTS + " clients, a lock each", CLIENTS, CLIENTS),
        CONTENDED(CLIENTS + " clients, one lock", CLIENTS, 1),
        ALONE("one client", 1, 1);

        private final String title;
        private final int clients;
        private final int locks;

        Shape(String title, int clients, int locks) {
            this.title = title;
            this.clients = clients;
            this.locks = locks;
        }
    }

    private final List<CuratorFramework> clients = new ArrayList<>();

    private LockRecipe() {}

    public static void measure(Contender contender) throws IOException {
        try (Service service = contender.start()) {
            ServerProcess server = service.servers().get(0);
            LockRecipe recipe = new LockRecipe();
            try {
                recipe.connect(server);
                recipe.measure(contender, server.pid());
            } finally {
                recipe.clients.forEach(CuratorFramework::close);
            }
        }
    }

    private void connect(ServerProcess server) {
        for (int i = 0; i < CLIENTS; i++) {
            CuratorFramework client = CuratorFrameworkFactory.builder()
                    .connectString(server.connectString())
                    .retryPolicy(new RetryOneTime(100))
                    .ensembleTracker(false)
                    .build();
            clients.add(client);
            client.start();
        }
    }

    private void measure(Contender contender, long pid) throws IOException {
        for (Shape shape : Shape.values()) {
            operations(shape, contender.options().warmupSeconds() / Shape.values().length);
        }
        for (int round = 0; round < contender.options().rounds(); round++) {
            for (Shape shape : Shape.values()) {
                CpuUsage usage = new CpuUsage(List.of(pid));
                long startNanos = System.nanoTime();
                long operations = operations(shape, contender.options().seconds());
                long nanos = System.nanoTime() - startNanos;
                // The work of the JIT compilers ends in a server that runs for long.
                long cpuNanos = usage.nanos("") - usage.nanos("C1 Compiler") - usage.nanos("C2 Compiler");
                contender.add(shape.title, "ops/s", operations * 1e9 / nanos);
                contender.add(shape.title + ": server CPU per operation", "us", cpuNanos / 1e3 / operations);
            }
        }
    }

    private long operations(Shape shape, double seconds) throws IOException {
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        List<Background<Long>> threads = new ArrayList<>();
        for (int i = 0; i < shape.clients; i++) {
            InterProcessMutex mutex = new InterProcessMutex(clients.get(i), "/locks/" + i % shape.locks);
            threads.add(new Background<>("lock-client", () -> lockUntil(mutex, endNanos)));
        }
        long operations = 0;
        for (Background<Long> thread : threads) {
            operations += thread.join();
        }
        return operations;
    }

    private static long lockUntil(InterProcessMutex mutex, long endNanos) throws Exception {
        long operations = 0;
        do {
            if (!mutex.acquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("no lock within " + TIMEOUT_SECONDS + " s");
            }
            mutex.release();
            operations++;
        } while (System.nanoTime() - endNanos < 0);
        return operations;
    }
}
