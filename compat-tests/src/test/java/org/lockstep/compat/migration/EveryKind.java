package org.lockstep.compat.migration;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** Makes a tree with every kind of node, and every kind of change behind them. */
final class EveryKind {
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    private EveryKind() {}

    /** @param hasContainers false for 3.4, which knows neither containers nor times to live */
    static void make(ZooKeeper client, String top, boolean hasContainers) throws Exception {
        make(client, top, hasContainers ? 86_400_000 : 0);
    }

    /** @param ttlMillis 0 for a server without containers and times to live */
    static void make(ZooKeeper client, String top, long ttlMillis) throws Exception {
        client.create(top, null, OPEN, CreateMode.PERSISTENT);
        client.create(top + "/empty", new byte[0], OPEN, CreateMode.PERSISTENT);
        client.create(top + "/größe-数", bytes("Größe"), OPEN, CreateMode.PERSISTENT);
        client.create(top + "/large", new byte[300_000], OPEN, CreateMode.PERSISTENT);
        for (int i = 0; i < 4; i++) {
            client.setData(top + "/empty", bytes("value " + i), i);
        }
        sequences(client, top + "/queue");
        acls(client, top + "/acls");
        multis(client, top + "/multis");
        quota(client, top + "/limited");
        if (ttlMillis > 0) {
            client.create(top + "/container", null, OPEN, CreateMode.CONTAINER);
            client.create(top + "/container/child", null, OPEN, CreateMode.PERSISTENT);
            client.create(top + "/ttl", bytes("for a while"), OPEN, CreateMode.PERSISTENT_WITH_TTL, null, ttlMillis);
        }
        client.create(top + "/session", bytes("mine"), OPEN, CreateMode.EPHEMERAL);
        client.create(top + "/session-", null, OPEN, CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    private static void sequences(ZooKeeper client, String path) throws Exception {
        client.create(path, null, OPEN, CreateMode.PERSISTENT);
        for (int i = 0; i < 12; i++) {
            String made = client.create(path + "/n-", bytes(Integer.toString(i)), OPEN, CreateMode.PERSISTENT_SEQUENTIAL);
            if (i % 3 == 0) {
                client.delete(made, -1);
            }
        }
    }

    private static void acls(ZooKeeper client, String path) throws Exception {
        client.create(path, null, OPEN, CreateMode.PERSISTENT);
        List<ACL> readers = new ArrayList<>(List.of(new ACL(ZooDefs.Perms.READ, ZooDefs.Ids.ANYONE_ID_UNSAFE)));
        client.create(path + "/read", null, readers, CreateMode.PERSISTENT);
        readers.add(new ACL(ZooDefs.Perms.ALL, new Id("digest", "u:Jq7wMyA/w2Vd5WIDAKdu4OIIFEQ=")));
        client.create(path + "/owned", bytes("secret"), readers, CreateMode.PERSISTENT);
        client.create(path + "/changed", null, OPEN, CreateMode.PERSISTENT);
        client.setACL(path + "/changed", Arrays.asList(new ACL(ZooDefs.Perms.READ | ZooDefs.Perms.WRITE, new Id("ip", "127.0.0.1"))), 0);
    }

    private static void multis(ZooKeeper client, String path) throws Exception {
        client.multi(List.of(Op.create(path, null, OPEN, CreateMode.PERSISTENT), Op.create(path + "/a", bytes("a"), OPEN, CreateMode.PERSISTENT),
                Op.setData(path + "/a", bytes("b"), 0), Op.create(path + "/gone", null, OPEN, CreateMode.PERSISTENT),
                Op.delete(path + "/gone", 0), Op.check(path, 0)));
        try {
            client.multi(List.of(Op.delete(path + "/a", -1), Op.create(path + "/missing/child", null, OPEN, CreateMode.PERSISTENT)));
            throw new AssertionError("a multi that cannot succeed did");
        } catch (KeeperException.NoNodeException expected) {
            // It is in the log, and has no effect but its number.
        }
    }

    private static void quota(ZooKeeper client, String path) throws Exception {
        client.create(path, bytes("12345"), OPEN, CreateMode.PERSISTENT);
        String quota = Quotas.quotaZookeeper;
        for (String name : path.substring(1).split("/")) {
            quota += "/" + name;
            client.create(quota, null, OPEN, CreateMode.PERSISTENT);
        }
        client.create(quota + "/" + Quotas.limitNode, bytes("count=100,bytes=100000"), OPEN, CreateMode.PERSISTENT);
        client.create(quota + "/" + Quotas.statNode, bytes("count=0,bytes=0"), OPEN, CreateMode.PERSISTENT);
        client.create(path + "/child", bytes("123"), OPEN, CreateMode.PERSISTENT);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
