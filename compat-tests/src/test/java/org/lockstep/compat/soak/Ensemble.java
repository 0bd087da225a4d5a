package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.NetworkLab;
import org.lockstep.compat.servers.ServerProcess;

/** Three servers in network namespaces, and what an operator does with all of them. */
final class Ensemble implements AutoCloseable {
    static final int SIZE = 3;
    static final int SESSION_TIMEOUT_MILLIS = 20_000;

    private final NetworkLab network = new NetworkLab(SIZE);
    private final List<Server> servers = new ArrayList<>();

    /** Work that may be repeated. */
    interface Request<T> {
        T send(ZooKeeperAdmin client) throws Exception;
    }

    Ensemble(Path directory) throws IOException {
        for (int index = 0; index < SIZE; index++) {
            servers.add(new Server(network, index, directory));
        }
    }

    void start() throws Exception {
        for (Server server : servers) {
            server.install(servers);
            server.start();
        }
        awaitWhole();
    }

    NetworkLab network() {
        return network;
    }

    List<Server> servers() {
        return servers;
    }

    /** The server whose one process runs from start to end, so that its leaks add up. */
    Server survivor() {
        return servers.get(0);
    }

    List<InetSocketAddress> addresses() {
        return servers.stream().map(Server::address).toList();
    }

    String connectString() {
        return servers.stream().map(Server::connectString).collect(Collectors.joining(","));
    }

    /** Waits until every server serves, as a member or a standby. Returns the id of the view. */
    long awaitWhole() throws Exception {
        AtomicLong view = new AtomicLong();
        Await.until("all servers serve", ServerProcess.PATIENCE, () -> {
            view.set(0);
            for (Server server : servers) {
                Map<String, String> metrics = server.metrics();
                if (metrics.isEmpty()) {
                    return false;
                }
                assertEquals("0", metrics.get("zk_digest_mismatches_count"), server + " has seen states differ");
                assertEquals("0", metrics.get("zk_storage_set_aside"), server + " has found its data damaged");
                if (String.valueOf(SIZE - 1).equals(metrics.get("zk_synced_followers"))) {
                    view.set(Long.parseLong(metrics.get("zk_lockstep_view_id")));
                }
            }
            return view.get() > 0;
        });
        return view.get();
    }

    /** Sends a request to the survivor as the super user, again and again if the ensemble cannot take it now. */
    <T> T ask(Request<T> request) throws Exception {
        String address = survivor().connectString();
        long deadline = System.nanoTime() + ServerProcess.PATIENCE.toNanos();
        while (true) {
            ZooKeeperAdmin client = JavaClients.connect(
                    address, watcher -> new ZooKeeperAdmin(address, SESSION_TIMEOUT_MILLIS, watcher));
            try {
                client.addAuthInfo("digest", Server.SUPER_USER.getBytes(StandardCharsets.UTF_8));
                return request.send(client);
            } catch (KeeperException | ExecutionException e) {
                if (!isTransient(e instanceof ExecutionException ? e.getCause() : e) || System.nanoTime() > deadline) {
                    throw e;
                }
                Thread.sleep(200);
            } finally {
                client.close();
            }
        }
    }

    /** Whether a fault or a busy machine explains this failure. */
    static boolean isTransient(Throwable failure) {
        return failure instanceof KeeperException e
                && switch (e.code()) {
                    case CONNECTIONLOSS, SESSIONEXPIRED, SESSIONMOVED, NEWCONFIGNOQUORUM, RECONFIGINPROGRESS -> true;
                    default -> false;
                };
    }

    @Override
    public void close() {
        servers.forEach(Server::close);
        network.close();
    }
}
