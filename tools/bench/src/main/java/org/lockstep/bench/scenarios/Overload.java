package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.BusyLoops;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Overloads all servers alike, with a saturating write load and two busy loops per core, and counts view changes and
 * expired sessions. The sessions belong to idle Apache ZooKeeper clients with the shortest timeout allowed.
 */
@NullMarked
public final class Overload {
    private static final int CONNECTIONS = 48;
    private static final int DEPTH = 64;
    private static final int BUSY_LOOPS_PER_CORE = 2;
    private static final int SESSIONS_PER_SERVER = 3;
    private static final int SESSION_TIMEOUT_MILLIS = 4000;
    private static final int RETRY_MILLIS = 100;

    private Overload() {}

    public static void measure(Service service, double seconds, Scoreboard board) throws IOException {
        List<ZooKeeper> clients = new ArrayList<>();
        try {
            for (int i = 0; i < SESSIONS_PER_SERVER * service.servers().size(); i++) {
                InetSocketAddress server = service.address(i);
                String connectString = server.getHostString() + ":" + server.getPort();
                clients.add(new ZooKeeper(connectString, SESSION_TIMEOUT_MILLIS, event -> {}));
            }
            countExpired(clients); // waits until they are connected
            long view = service.view();
            int interruptions = saturate(service, seconds);
            service.ensemble().awaitServing(ServerProcess.PATIENCE);
            double perMinute = (service.view() - view) * 60 / seconds;
            int expired = countExpired(clients);
            String name = "overload for " + Math.round(seconds) + " s: ";
            board.never(name + "sessions lost, of " + clients.size(), "sessions")
                    .count(service.isBaseline(), expired);
            board.row(name + "view changes or elections", "per minute", Target.valueAtMost(1))
                    .add(service.isBaseline(), perMinute);
            board.row(name + "load interrupted by a lost connection", "times", Target.none())
                    .count(service.isBaseline(), interruptions);
            service.log("overload: %d sessions lost, %.1f view changes per minute", expired, perMinute);
            for (ZooKeeper client : clients) {
                client.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Returns how often the load had to be started again. */
    private static int saturate(Service service, double seconds) throws IOException {
        BenchOptions load = BenchOptions.of(service.addresses(), Op.SET).withShape(CONNECTIONS, DEPTH);
        long endNanos = System.nanoTime() + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        BusyLoops others =
                new BusyLoops(BUSY_LOOPS_PER_CORE * Runtime.getRuntime().availableProcessors());
        int interruptions = 0;
        try {
            for (double left = seconds; left > 0; left = (endNanos - System.nanoTime()) / 1e9) {
                try {
                    BenchResult result = Bench.run(load.withTimes(left, 0));
                    service.log("overload: %.0f ops/s", result.operationsPerSecond());
                } catch (IOException e) {
                    interruptions++;
                    service.log("overload: %s", e.toString());
                    Sleep.millis(RETRY_MILLIS);
                }
            }
        } finally {
            others.stop();
        }
        return interruptions;
    }

    static int countExpired(List<ZooKeeper> clients) throws IOException, InterruptedException {
        int expired = 0;
        for (ZooKeeper client : clients) {
            expired += hasSession(client) ? 0 : 1;
        }
        return expired;
    }

    private static boolean hasSession(ZooKeeper client) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + ServerProcess.PATIENCE.toNanos();
        while (true) {
            try {
                client.exists("/", false);
                return true;
            } catch (KeeperException.SessionExpiredException e) {
                return false;
            } catch (KeeperException e) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new IOException("a client could not reconnect: " + e.getMessage(), e);
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }
}
