package org.lockstep.compat.admin;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** The audit log has the same lines as Apache ZooKeeper's. */
@Tag("slow")
class AuditLogTest {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;
    private static final Pattern ENTRY = Pattern.compile("(?:session=0x[0-9a-f]+\t)?(?:user=.*\t)?operation=.*result=\\w+");

    @TempDir
    Path directory;

    @Test
    void linesAreThoseOfZooKeeper() throws Exception {
        List<String> theirs;
        List<String> ours;
        try (ServerProcess apache = new ApacheProcess(options("apache")).start()) {
            theirs = lines(apache);
        }
        try (ServerProcess lockstep = new LockstepProcess(options("lockstep")).start()) {
            ours = lines(lockstep);
        }
        assertEquals(String.join("\n", theirs), String.join("\n", ours));
    }

    private ServerOptions options(String name) throws IOException {
        return new ServerOptions(Files.createDirectories(directory.resolve(name))).heapMegabytes(256).set("audit.enable", "true")
                .jvmFlag("-Dzookeeper.audit.enable=true").jvmFlag("-Dzookeeper.extendedTypesEnabled=true");
    }

    /** What the log says of one client's deeds, with the session's number taken out. */
    private static List<String> lines(ServerProcess server) throws Exception {
        ZooKeeper client = JavaClients.connect(server.connectString(), SESSION_TIMEOUT_MILLIS);
        act(client);
        String session = Long.toHexString(client.getSessionId());
        client.close();
        List<String> entries = List.of();
        for (int i = 0; i < 1200 && entries.stream().filter(line -> line.contains("OnSessionClose")).count() < 3; i++) {
            Thread.sleep(50);
            entries = Files.readAllLines(server.logFile()).stream().map(ENTRY::matcher).filter(Matcher::find)
                    .map(found -> found.group().replace(session, "SESSION")).toList();
        }
        return inOneOrder(entries);
    }

    /** ZooKeeper names identities, and the ephemerals that a session takes along, in the order of its hash tables. */
    private static List<String> inOneOrder(List<String> entries) {
        List<String> same = new ArrayList<>(entries.stream().map(line -> line.replace("user=127.0.0.1,bob", "user=bob,127.0.0.1"))
                .filter(line -> !line.contains("OnSessionClose")).toList());
        entries.stream().filter(line -> line.contains("OnSessionClose")).sorted().forEach(same::add);
        return same;
    }

    private static void act(ZooKeeper client) throws Exception {
        client.create("/a", new byte[1], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/a/s-", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        client.create("/a/e", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.create("/a/e-", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        client.create("/c", null, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        client.create("/t", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 100_000);
        assertThrows(KeeperException.class, () -> client.create("/a", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        assertThrows(KeeperException.class, () -> client.create("/none/b", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        client.setData("/a", new byte[2], -1);
        assertThrows(KeeperException.class, () -> client.setData("/a", new byte[2], 99));
        assertThrows(KeeperException.class, () -> client.delete("/a", -1));
        client.delete("/c", -1);
        client.getData("/a", false, null);
        client.addAuthInfo("digest", "bob:secret".getBytes());
        client.setACL("/t", Arrays.asList(new ACL(ZooDefs.Perms.READ | ZooDefs.Perms.ADMIN, new Id("auth", "")),
                new ACL(ZooDefs.Perms.ALL, new Id("ip", "127.0.0.1"))), -1);
        assertThrows(KeeperException.class, () -> client.setACL("/none", OPEN_ACL_UNSAFE, -1));
        client.create("/mine", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        client.multi(Arrays.asList(Op.create("/m", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL), Op.setData("/m", new byte[3], 0),
                Op.check("/a", -1), Op.delete("/t", -1)));
        assertThrows(KeeperException.class, () -> client.multi(Arrays.asList(
                Op.create("/n", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT), Op.delete("/none", -1))));
        client.sync("/", (code, path, context) -> {}, null);
    }
}
