package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Servers come and go while the ensemble serves, by the reconfig of ZooKeeper's own client. */
@Tag("slow")
class ReconfigTest extends ReconfigFixture {
    private int answeredBy;

    ReconfigTest() {
        super("failureTimeout=3000");
    }

    /** A session that ends with its block. */
    private record Admin(ZooKeeperAdmin zk) implements AutoCloseable {
        @Override
        public void close() {
            try {
                zk.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Admin connect(int id) throws Exception {
        return new Admin(admin(id, TIMEOUT_MILLIS));
    }

    private String text(int... ids) {
        StringBuilder text = new StringBuilder();
        IntStream.of(ids).forEach(id -> text.append(line(id)).append('\n'));
        return text.toString();
    }

    @Tag("release")
    @Test
    void oneServerBecomesThreeAndGivesWayToOthers() throws Exception {
        start(1, 1).awaitServing(PATIENCE);
        try (Admin first = connect(1)) {
            ZooKeeperAdmin zk = first.zk();
            zk.create("/kept", "here".getBytes(UTF_8), OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            CountDownLatch changed = new CountDownLatch(1);
            assertEquals(text(1) + "version=100000000", new String(zk.getConfig(event -> changed.countDown(), null), UTF_8));

            start(2, 1, 2).awaitServing(PATIENCE);
            Stat stat = new Stat();
            byte[] two = zk.reconfigure(line(2), null, null, -1, stat);
            assertEquals(text(1, 2) + "version=" + Long.toHexString(stat.getMzxid()), new String(two, UTF_8));
            Await.open("the event of the change", changed);
            servers.get(2).awaitServing(PATIENCE);

            start(3, 1, 2, 3);
            zk.reconfigure(line(3), null, null, stat.getMzxid(), stat);
            servers.get(3).awaitServing(PATIENCE);
            try (Admin last = connect(3)) {
                ZooKeeperAdmin third = last.zk();
                assertEquals("here", new String(third.getData("/kept", false, null), UTF_8), "the session has lived through it all");
                assertThrows(KeeperException.BadVersionException.class, () -> third.reconfigure((String) null, "1", null, 5, null));
                third.reconfigure((String) null, "1", null, -1, stat);
                assertEquals(text(2, 3) + "version=" + Long.toHexString(stat.getMzxid()), new String(third.getConfig(false, null), UTF_8));
                third.setData("/kept", "still".getBytes(UTF_8), -1);
            }
        }
        servers.get(1).close();
        for (int id = 2; id <= 3; id++) {
            servers.get(id).close();
        }
        start(2, 1, 2); // as it was configured once
        start(3, 1, 2, 3);
        servers.get(2).awaitServing(PATIENCE);
        try (Admin second = connect(2)) {
            ZooKeeperAdmin zk = second.zk();
            assertTrue(new String(zk.getConfig(false, null), UTF_8).startsWith(text(2, 3)));
            zk.create("/after", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    @Test
    void everyServerIsReplacedWhileClientsWrite() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id, 1, 2, 3);
        }
        servers.get(1).awaitServing(PATIENCE);
        IntStream.rangeClosed(1, 6).forEach(this::line);
        String all = ports.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        try (AcknowledgedWrites writes = new AcknowledgedWrites(all)) {
            for (int old = 1; old <= 3; old++) {
                int next = old + 3;
                start(next, IntStream.rangeClosed(old, next).toArray());
                try (Admin admin = connect(next - 1)) {
                    admin.zk().reconfigure(line(next), Integer.toString(old), null, -1, null);
                }
                writes.awaitMore();
                servers.get(old).kill();
                writes.awaitMore();
            }
            assertTrue(writes.stop() > 0);
            assertEquals(List.of(), writes.missing(writes.client()));
        }
    }

    /** Nobody may be left with an ensemble that waits for servers which never come. */
    @Tag("release")
    @Test
    void whoAsksForServersThatAreNotThereKeepsTheOldOnes() throws Exception {
        start(1, 1).awaitServing(PATIENCE);
        try (Admin admin = connect(1)) {
            ZooKeeperAdmin zk = admin.zk();
            assertThrows(KeeperException.NewConfigNoQuorum.class, () -> zk.reconfigure(line(2) + "," + line(3), null, null, -1, null));
            assertTrue(new String(zk.getConfig(false, null), UTF_8).startsWith(text(1) + "version="));
            zk.create("/goes-on", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.reconfigure(line(2).replace("participant", "observer"), null, null, -1, null); // they need not be there
            start(2, 1, 2).awaitServing(PATIENCE);
            zk.reconfigure(line(2), null, null, -1, null);
            assertTrue(new String(zk.getConfig(false, null), UTF_8).startsWith(text(1, 2) + "version="));
        }
    }

    /** The same requests, one after the other, to ensembles of both programs. */
    @Test
    void refusesAndAnswersAsApacheZooKeeper() throws Exception {
        List<String> apaches = answers(ApacheProcess::new);
        for (ServerProcess server : servers.values()) {
            server.close();
        }
        assertEquals(apaches, answers(LockstepProcess::new));
    }

    private List<String> answers(Function<ServerOptions, ServerProcess> chosen) throws Exception {
        program = chosen;
        home = "server-" + answeredBy++;
        for (int id = 1; id <= 3; id++) {
            start(id, 1, 2, 3);
        }
        for (ServerProcess server : servers.values()) {
            server.awaitServing(PATIENCE);
        }
        List<String> answers = new ArrayList<>();
        try (Admin admin = connect(1)) {
            String observer = line(4).replace("participant", "observer");
            answers.add(answer(admin, null, null, null, -1));
            answers.add(answer(admin, "server.4=127.0.0.1:1:2", null, null, -1));
            answers.add(answer(admin, "nonsense", null, null, -1));
            answers.add(answer(admin, null, "x", null, -1));
            answers.add(answer(admin, null, "1,2,3", null, -1));
            answers.add(answer(admin, line(4), null, null, 77));
            answers.add(answer(admin, observer, null, null, -1));
            answers.add(answer(admin, null, "4", null, -1));
            answers.add(answer(admin, null, "17", null, -1));
            answers.add(answer(admin, null, null, line(1) + "," + line(2) + "," + line(3) + "," + observer, -1));
        }
        return answers;
    }

    private static String answer(Admin admin, String joining, String leaving, String all, long version) throws Exception {
        try {
            Stat stat = new Stat();
            String text = new String(admin.zk().reconfigure(joining, leaving, all, version, stat), UTF_8);
            assertTrue(text.endsWith("version=" + Long.toHexString(stat.getMzxid())), text);
            return text.replaceAll("version=.*", "version " + stat.getVersion());
        } catch (KeeperException e) {
            return e.code().toString();
        }
    }
}
