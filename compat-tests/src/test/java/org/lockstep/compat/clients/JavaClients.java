package org.lockstep.compat.clients;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/** Opens ZooKeeper's own client, and waits until it has a session that can write. */
public final class JavaClients {
    private JavaClients() {}

    /** Creates a client whose default watcher passes every event on to the given one. */
    public interface Factory<T extends ZooKeeper> {
        T create(Watcher watcher) throws IOException;
    }

    public static ZooKeeper connect(String servers, int timeoutMillis) throws IOException, InterruptedException {
        return connect(servers, watcher -> new ZooKeeper(servers, timeoutMillis, watcher));
    }

    /** @param servers for the message if no connection comes */
    public static <T extends ZooKeeper> T connect(String servers, Factory<T> factory)
            throws IOException, InterruptedException {
        CountDownLatch connected = new CountDownLatch(1);
        T client = factory.create(event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        try {
            Await.open("connection to " + servers, connected);
        } catch (AssertionError | InterruptedException e) {
            client.close();
            throw e;
        }
        return client;
    }
}
