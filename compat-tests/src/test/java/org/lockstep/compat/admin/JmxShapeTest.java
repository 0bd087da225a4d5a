package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import javax.management.Attribute;
import javax.management.InvalidAttributeValueException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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

    private Map<String, String> members(int server, String part) throws Exception {
        MBeanInfo info = BEANS.get(server).beans().getMBeanInfo(name(server, part));
        Map<String, String> types = new TreeMap<>();
        for (MBeanAttributeInfo attribute : info.getAttributes()) {
            types.put(attribute.getName(), attribute.getType());
        }
        for (MBeanOperationInfo operation : info.getOperations()) {
            types.put(operation.getName() + "()", operation.getReturnType());
        }
        return types;
    }

    @Test
    void sameNames() throws Exception {
        assertEquals(BEANS.get(0).all().keySet(), BEANS.get(1).all().keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"InMemoryDataTree", CONNECTION})
    void sameMembers(String bean) throws Exception {
        assertEquals(members(0, bean), members(1, bean));
    }

    /** ZooKeeper's has more: knobs of what does not exist here. */
    @Test
    void theServersOwnMembersAreZooKeepers() throws Exception {
        Map<String, String> zooKeepers = members(0, "StandaloneServer_portN");
        Map<String, String> own = members(1, "StandaloneServer_portN");
        own.forEach((member, type) -> assertEquals(zooKeepers.get(member), type, member));
        assertTrue(own.size() > 25, own.toString());
    }

    @Test
    void everyAttributeHasAValue() throws Exception {
        for (ObjectName name : BEANS.get(1).all().values()) {
            for (MBeanAttributeInfo attribute : BEANS.get(1).beans().getMBeanInfo(name).getAttributes()) {
                Object value = BEANS.get(1).beans().getAttribute(name, attribute.getName());
                String type = value.getClass().getSimpleName().replace("Integer", "int").toLowerCase();
                assertTrue(attribute.getType().toLowerCase().endsWith(type) || value instanceof String[], name + " " + attribute);
            }
        }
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
