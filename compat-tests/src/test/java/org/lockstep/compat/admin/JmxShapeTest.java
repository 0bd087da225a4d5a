package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.management.Attribute;
import javax.management.InvalidAttributeValueException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.ServerOptions;

/** The beans of both servers: what monitors that were made for ZooKeeper ask for is there, under the same names and types. */
@Tag("slow")
class JmxShapeTest extends BothServersFixture {
    private static final String CONNECTION = "name1=Connections,name2=127.0.0.1,name3=0xN";
    private static final List<Jmx> BEANS = new ArrayList<>();

    @Override
    void configure(ServerOptions options, int freePort) {
        Jmx.flags(freePort).forEach(options::jvmFlag);
    }

    @BeforeAll
    void connect() throws Exception {
        for (int i = 0; i < servers.size(); i++) {
            BEANS.add(cleanup.closeLater(new Jmx(ports.get(i))));
            name(i, CONNECTION);
        }
    }

    private ObjectName name(int server, String part) throws Exception {
        return BEANS.get(server).await(servers.get(server), part);
    }

    @Test
    void sameBeans() throws Exception {
        JmxComparison.assertSame(BEANS.get(0), 0, BEANS.get(1), 0);
    }

    @Test
    void theManualNamesTheExceptions() throws Exception {
        JmxComparison.assertTheManualNamesTheExceptions();
    }

    @Test
    void limitsCanBeSet() throws Exception {
        ObjectName server = name(1, "StandaloneServer_portN");
        ObjectName zooKeepers = name(0, "StandaloneServer_portN");
        for (int i = 0; i < 2; i++) {
            ObjectName bean = i == 0 ? zooKeepers : server;
            BEANS.get(i).beans().setAttribute(bean, new Attribute("MaxClientCnxnsPerHost", 17));
            assertEquals(17, BEANS.get(i).beans().getAttribute(bean, "MaxClientCnxnsPerHost"));
        }
        assertThrows(InvalidAttributeValueException.class,
                () -> BEANS.get(1).beans().setAttribute(server, new Attribute("MinSessionTimeout", Integer.MAX_VALUE)));
    }

    @Tag("release")
    @Test
    void sessionsCanBeEnded() throws Exception {
        for (int i = 0; i < 2; i++) {
            CountDownLatch connected = new CountDownLatch(1);
            CountDownLatch expired = new CountDownLatch(1);
            ZooKeeper client = new ZooKeeper(servers.get(i).connectString(), 30_000, event -> {
                if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                    connected.countDown();
                } else if (event.getState() == Watcher.Event.KeeperState.Expired) {
                    expired.countDown();
                }
            });
            connected.await();
            String id = "0x" + Long.toHexString(client.getSessionId());
            ObjectName bean = new ObjectName(name(i, CONNECTION).toString().replaceAll("0x[0-9a-f]+", id));
            MBeanServerConnection beans = BEANS.get(i).beans();
            Await.until(servers.get(i), () -> beans.isRegistered(bean));
            BEANS.get(i).beans().invoke(bean, "terminateSession", new Object[0], new String[0]);
            expired.await();
            client.close();
            Await.until(servers.get(i), () -> !beans.isRegistered(bean)); // it goes a moment later, and no other test may find it
        }
    }
}
