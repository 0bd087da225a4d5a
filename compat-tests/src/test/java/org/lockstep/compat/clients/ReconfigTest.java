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

    private String text(int... ids) {
        StringBuilder text = new StringBuilder();
        IntStream.of(ids).forEach(id -> text.append(line(id)).append('\n'));
        return text.toString();
    }

    @Tag("release")
    @Test
    void oneServerBecomesThreeAndGivesWayToOthers() throws Exception {
        killable.addAll(List.of(1, 2, 3));
        start(1, 1).awaitServing(PATIENCE);
        ZooKeeperAdmin zk = connect(1);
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
        ZooKeeperAdmin third = connect(3);
        assertEquals("here", new String(third.getData("/kept", false, null), UTF_8), "the session has lived through it all");
        assertThrows(KeeperException.BadVersionException.class, () -> third.reconfigure((String) null, "1", null, 5, null));
        third.reconfigure((String) null, "1", null, -1, stat);
        assertEquals(text(2, 3) + "version=" + Long.toHexString(stat.getMzxid()), new String(third.getConfig(false, null), UTF_8));
        third.setData("/kept", "still".getBytes(UTF_8), -1);
        servers.values().forEach(ServerProcess::kill);
        start(2, 1, 2); // as it was configured once
        start(3, 1, 2, 3);
        servers.get(2).awaitServing(PATIENCE);
        zk = connect(2);
        assertTrue(new String(zk.getConfig(false, null), UTF_8).startsWith(text(2, 3)));
        zk.create("/after", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Test
    void everyServerIsReplacedWhileClientsWrite() throws Exception {
        startThree(1, 2, 3);
        IntStream.rangeClosed(1, 6).forEach(this::line);
        String all = ports.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        try (AcknowledgedWrites writes = new AcknowledgedWrites(all)) {
            for (int old = 1; old <= 3; old++) {
                int next = old + 3;
                start(next, IntStream.rangeClosed(old, next).toArray());
                ZooKeeperAdmin admin = connect(next - 1);
                admin.reconfigure(line(next), Integer.toString(old), null, -1, null);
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
        ZooKeeperAdmin zk = connect(1);
        assertThrows(KeeperException.NewConfigNoQuorum.class, () -> zk.reconfigure(line(2) + "," + line(3), null, null, -1, null));
        assertTrue(new String(zk.getConfig(false, null), UTF_8).startsWith(text(1) + "version="));
        zk.create("/goes-on", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        zk.reconfigure(line(2).replace("participant", "observer"), null, null, -1, null); // they need not be there
        start(2, 1, 2).awaitServing(PATIENCE);
        zk.reconfigure(line(2), null, null, -1, null);
        assertTrue(new String(zk.getConfig(false, null), UTF_8).startsWith(text(1, 2) + "version="));
    }

    /** The same requests, one after the other, to ensembles of both programs. */
    @Test
    void refusesAndAnswersAsApacheZooKeeper() throws Exception {
        List<String> apaches = answers(ApacheProcess::new);
        cleanup.closeAll();
        assertEquals(apaches, answers(LockstepProcess::new));
    }

    private List<String> answers(Function<ServerOptions, ServerProcess> chosen) throws Exception {
        program = chosen;
        home = "server-" + answeredBy++;
        startThree();
        List<String> answers = new ArrayList<>();
        ZooKeeperAdmin admin = connect(1);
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
        return answers;
    }

    private static String answer(ZooKeeperAdmin admin, String joining, String leaving, String all, long version) throws Exception {
        try {
            Stat stat = new Stat();
            String text = new String(admin.reconfigure(joining, leaving, all, version, stat), UTF_8);
            assertTrue(text.endsWith("version=" + Long.toHexString(stat.getMzxid())), text);
            return text.replaceAll("version=.*", "version " + stat.getVersion());
        } catch (KeeperException e) {
            return e.code().toString();
        }
    }
}
