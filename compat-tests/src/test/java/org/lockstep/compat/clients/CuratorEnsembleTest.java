package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.directory.DirectoryReplacement;

/**
 * Curator's recipes with their sessions on different servers, while each server in turn is killed and comes back. All recipes run
 * at the same time, through the same kills; each test then looks at what came of one.
 */
@Tag("slow")
class CuratorEnsembleTest {
    private static final Kind KIND = Kind.fromSystemProperty();
    private static final int CLIENTS = 6;
    private static final int SESSION_TIMEOUT_MILLIS = 15_000;
    private static final int CALM_MILLIS = 1500;
    private static final int DOWN_MILLIS = 1000;

    private static final AtomicInteger KILLS = new AtomicInteger();
    private static EnsembleProcesses ensemble;
    private static CuratorAtWork work;

    private static void settings(ServerOptions options) {
        options.tickTimeMillis(1000).set("initLimit", "20").set("syncLimit", "4").heapMegabytes(128);
        options.jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1");
        options.set(KIND == Kind.LOCKSTEP ? "fsyncPolicy" : "forceSync", KIND == Kind.LOCKSTEP ? "no-sync" : "no");
    }

    @BeforeAll
    static void runAllThroughTheKills() throws Exception {
        Path directory = Path.of("target", "clients", CuratorEnsembleTest.class.getSimpleName());
        DirectoryReplacement.deleteTree(directory);
        Files.createDirectories(directory);
        ensemble = new EnsembleProcesses(KIND, 3, Place.LOOPBACK, directory, CuratorEnsembleTest::settings).start();
        work = new CuratorAtWork(ensemble.addresses().stream().map(at -> at.getHostString() + ":" + at.getPort()).toList(), CLIENTS,
                SESSION_TIMEOUT_MILLIS);
        work.beginUsual();
        work.begin("barrier", CuratorEnsembleTest::barrier);
        work.begin("counter", CuratorEnsembleTest::counter);
        work.begin("queue", CuratorEnsembleTest::queue);
        InProcessServer.embedAll(ensemble); // none is killed twice
        for (int victim = 0; victim < ensemble.size(); victim++) {
            Thread.sleep(CALM_MILLIS);
            ensemble.server(victim).kill();
            KILLS.incrementAndGet();
            Thread.sleep(DOWN_MILLIS);
            ensemble.server(victim).start();
        }
        Thread.sleep(CALM_MILLIS);
        work.calm();
    }

    @AfterAll
    static void stop() {
        if (work != null) {
            work.close();
        }
        if (ensemble != null) {
            ensemble.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "leader", "barrier", "counter", "queue", "cache"})
    void theRecipeKeepsItsPromise(String recipe) throws Exception {
        work.assertWorked(recipe);
    }

    private static Void barrier() throws Exception {
        int rounds = 0;
        while (work.isStorm()) {
            String path = "/barrier-" + rounds++;
            DistributedBarrier gate = new DistributedBarrier(work.curators().get(rounds % CLIENTS), path);
            gate.setBarrier();
            AtomicInteger through = new AtomicInteger();
            List<Future<Boolean>> waiting = new ArrayList<>();
            for (CuratorFramework client : work.curators()) {
                client.sync().forPath(path);
                DistributedBarrier barrier = new DistributedBarrier(client, path);
                waiting.add(work.threads().submit(() -> {
                    boolean open = barrier.waitOnBarrier(60, TimeUnit.SECONDS);
                    through.incrementAndGet();
                    return open;
                }));
            }
            Thread.sleep(100);
            assertEquals(0, through.get(), "through a closed barrier");
            gate.removeBarrier();
            for (Future<Boolean> each : waiting) {
                assertTrue(Await.value(each), "the barrier stays closed for one");
            }
        }
        assertTrue(rounds > 2, rounds + " rounds");
        return null;
    }

    /** An increment whose answer was lost may have been made and is then made again, at most one for each client and kill. */
    private static Void counter() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        List<Callable<Integer>> counting = new ArrayList<>();
        for (CuratorFramework client : work.curators()) {
            DistributedAtomicLong counter = new DistributedAtomicLong(client, "/counter", new RetryNTimes(1000, 5));
            counting.add(() -> {
                int succeeded = 0;
                while (work.isStorm()) {
                    attempts.incrementAndGet();
                    succeeded += counter.increment().succeeded() ? 1 : 0;
                    Thread.sleep(50);
                }
                return succeeded;
            });
        }
        int acknowledged = Concurrently.run(counting, work::isStorm).stream().mapToInt(Integer::intValue).sum();
        work.curators().get(0).sync().forPath("/counter");
        long counted = new DistributedAtomicLong(work.curators().get(0), "/counter", new RetryNTimes(3, 1)).get().postValue();
        assertTrue(acknowledged > CLIENTS, "hardly anything was counted: " + acknowledged);
        assertTrue(counted >= acknowledged && counted <= attempts.get() + (long) CLIENTS * KILLS.get(),
                acknowledged + " acknowledged, " + counted + " counted, " + attempts + " tried");
        return null;
    }

    /**
     * The recipe repeats a request whose answer was lost: an offer may be put in twice, and an element whose delete got no answer
     * goes to nobody. Each kill loses at most one answer for each client.
     */
    private static Void queue() throws Exception {
        Set<String> offered = ConcurrentHashMap.newKeySet();
        Set<String> taken = ConcurrentHashMap.newKeySet();
        AtomicInteger twice = new AtomicInteger();
        work.curators().get(0).create().forPath("/queue");
        List<Callable<Void>> users = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            SimpleDistributedQueue queue = new SimpleDistributedQueue(work.curators().get(i), "/queue");
            int number = i;
            users.add(Concurrently.task(i % 2 == 0 ? () -> {
                for (int element = 0; work.isStorm(); element++) {
                    offered.add(number + "." + element);
                    queue.offer((number + "." + element).getBytes(UTF_8));
                    Thread.sleep(50);
                }
            } : () -> {
                for (byte[] element = queue.poll(2, TimeUnit.SECONDS); element != null || work.isStorm();
                        element = queue.poll(2, TimeUnit.SECONDS)) {
                    twice.addAndGet(element == null || taken.add(new String(element, UTF_8)) ? 0 : 1);
                }
            }));
        }
        Concurrently.run(users, work::isStorm);
        int answersLost = CLIENTS * KILLS.get();
        assertTrue(offered.containsAll(taken), "somebody took what nobody offered");
        assertTrue(taken.size() > CLIENTS, "hardly anything went through");
        assertTrue(offered.size() - taken.size() <= answersLost && twice.get() <= answersLost,
                offered.size() + " offered, " + taken.size() + " taken, " + twice + " twice");
        return null;
    }
}
