package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.crash.Checkpoints;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Reconfigs that once left a server or the whole ensemble unable to serve. Each test fails for a defect of its own. */
@Tag("slow")
@Tag("release")
class ReconfigDefectsTest extends ReconfigFixture {
    ReconfigDefectsTest() {
        super("slowTimeout=30000");
    }

    private String observer(int id) {
        return line(id).replace("participant", "observer");
    }

    private void awaitUp(int id) throws Exception {
        awaitAnswer(id, "ruok", "imok");
    }

    private void awaitAnswer(int id, String word, String regex) throws Exception {
        Await.until(servers.get(id), () -> {
            try {
                return Pattern.compile(regex).matcher(FourLetterWord.ask("127.0.0.1", ports.get(id), word, 2000)).find();
            } catch (java.io.IOException notYet) {
                return false;
            }
        });
    }

    /** A request with a wrong version changes nothing, and its error tells whether another change is in progress. */
    private static boolean isPending(ZooKeeperAdmin zk) {
        return assertThrows(KeeperException.class, () -> zk.reconfigure((String) null, "99", null, 1, null))
                instanceof KeeperException.ReconfigInProgress;
    }

    private static void awaitPending(ZooKeeperAdmin zk) throws Exception {
        Await.until("the change is ordered", () -> isPending(zk));
    }

    /** What is stored must be what can be read again: else every server dies of it, at every start. */
    @Test
    void aListThatCannotBeReadAgainIsRefused() throws Exception {
        start(1, 1).awaitServing(PATIENCE);
        ZooKeeperAdmin zk = connect(1);
        assertThrows(KeeperException.BadArgumentsException.class, () -> zk.reconfigure(null, null,
                line(1) + ",server.9=127.0.0.1\\u002cx:1:2:observer;127.0.0.1:5", -1, null));
        assertTrue(servers.get(1).isAlive());
    }

    /** The servers' own records take hosts of up to 1024 bytes: a longer one stops the ensemble for ever. */
    @Test
    void aHostThatIsTooLongIsRefused() throws Exception {
        startThree();
        ZooKeeperAdmin zk = connect(1);
        assertThrows(KeeperException.BadArgumentsException.class,
                () -> zk.reconfigure("server.4=" + "x".repeat(1100) + ":1:2:observer;5", null, null, -1, null));
        zk.create("/goes-on", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** 3 and 4 are two of the voters 2, 3 and 4; the file of 3 says where 4 is. */
    @Test
    void whoWasAwayFindsNewServersByItsFile() throws Exception {
        startThree(2);
        ZooKeeperAdmin zk = connect(2);
        zk.reconfigure(observer(9), null, null, -1, null); // from here on its disk knows of a membership
        zk.reconfigure((String) null, "9", null, -1, null);
        connect(3).sync("/");
        servers.get(3).awaitServing(PATIENCE);
        servers.get(3).stop();
        start(4, 1, 2, 3, 4);
        awaitUp(4);
        zk.reconfigure(line(4), "1", null, -1, null);
        servers.get(4).awaitServing(PATIENCE);
        servers.get(1).stop();
        servers.get(2).kill();
        start(3, 2, 3, 4).awaitServing(PATIENCE);
    }

    @Test
    void aVoterThatBecameAnObserverVotesAgain() throws Exception {
        startThree();
        ZooKeeperAdmin zk = connect(2);
        zk.reconfigure(observer(1), null, null, -1, null);
        servers.get(1).awaitServing(PATIENCE);
        zk.create("/more", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        awaitAnswer(1, "srvr", "Mode: observer");
        Checkpoints.awaitCurrent(servers.get(1), PATIENCE);
        zk.reconfigure(line(1), null, null, -1, null);
        awaitAnswer(1, "srvr", "View: \\d+ \\(members ([23],)*1(,[23])*; rank");
        Checkpoints.awaitCurrent(servers.get(1), PATIENCE);
        assertTrue(servers.get(1).isAlive(), servers.get(1)::logTail);
        servers.get(1).awaitServing(PATIENCE);
    }

    /** The state on its disk is older than the reconfig, which the log has; zoo.cfg lists this server alone. */
    @Test
    void aServerThatWasAloneStartsAgainAmongOthers() throws Exception {
        settings.add("checkpointMillis=600000");
        killable.add(1);
        start(1, 1);
        start(2, 1, 2);
        servers.get(1).awaitServing(PATIENCE);
        awaitUp(2);
        connect(1).reconfigure(line(2), null, null, -1, null);
        servers.get(1).kill();
        start(1, 1).awaitServing(PATIENCE);
    }

    /** What a server is told of its own ports holds, or it is refused: others dial them from now on. */
    @Test
    void serversMoveToOtherPorts() throws Exception {
        startThree();
        for (int id = 2; id <= 3; id++) {
            lines.put(id, "server." + id + "=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next() + ":participant;127.0.0.1:" + ports.get(id));
        }
        connect(1).reconfigure(line(2) + "," + line(3), null, null, -1, null);
        servers.get(1).stop();
        start(1, 1, 2, 3).awaitServing(PATIENCE);
    }

    /** Server 3 cannot listen at the wrong address, because another process does, and the others cannot reach it there. */
    @Test
    void aWrongAddressIsMendedByAnotherReconfig() throws Exception {
        startThree();
        try (ServerSocket stranger = new ServerSocket(FreePorts.next(), 50, InetAddress.getByName("127.0.0.1"))) {
            String wrong = line(3).replaceFirst(":[0-9]+:", ":" + stranger.getLocalPort() + ":");
            connect(1).reconfigure(wrong, null, null, -1, null);
            connect(3).sync("/");
            servers.get(3).stop();
            start(3, 1, 2, 3);
            awaitUp(3);
            connect(1).reconfigure(line(3), null, null, -1, null);
            servers.get(3).awaitServing(PATIENCE);
        }
    }

    /** Whoever has asked for it is gone: without the one in charge no other change would ever be taken. */
    @Test
    void aChangeThatNobodyWaitsForIsTakenBack() throws Exception {
        startThree(3);
        connect(3).reconfigure(line(4) + "," + line(5) + "," + line(6) + "," + line(7), null, null, -1, (rc, path, context, data, stat) -> { },
                null);
        ZooKeeperAdmin zk = connect(1);
        awaitPending(zk);
        servers.get(3).kill();
        Await.until("another change is taken", () -> {
            try {
                zk.reconfigure(observer(9), null, null, -1, null);
                return true;
            } catch (KeeperException.ReconfigInProgress notYet) {
                return false;
            }
        });
    }

    /** 2 and 3 are to be observers, and no view was made for that: without their votes there would never be another. */
    @Test
    void whoIsToBeAnObserverVotesUntilThen() throws Exception {
        startThree(1, 2, 3);
        connect(1).reconfigure(observer(2) + "," + observer(3) + "," + line(4) + "," + line(5), null, null, -1,
                (rc, path, context, data, stat) -> { }, null);
        ZooKeeperAdmin zk = connect(2);
        awaitPending(zk);
        Concurrently.run(servers.values().stream() // all at once, before the change is taken back
                .map(server -> Concurrently.task(() -> Checkpoints.awaitCurrent(server, PATIENCE))).toList());
        servers.values().forEach(ServerProcess::kill);
        startThree();
        ZooKeeperAdmin later = connect(2);
        Await.until("the change is taken back", () -> !isPending(later));
        assertTrue(new String(later.getConfig(false, null)).startsWith(line(1) + "\n" + line(2) + "\n" + line(3) + "\nversion="));
    }

    /** What was ordered counts over the files, and knows nothing of a move that the files know of. */
    @Test
    void serversThatMovedWhileAllStoodStillFindEachOther() throws Exception {
        startThree();
        connect(1).reconfigure(observer(9), null, null, -1, null);
        connect(2).sync("/");
        connect(3).sync("/");
        servers.values().forEach(ServerProcess::close);
        for (int id = 1; id <= 3; id++) {
            int before = Integer.parseInt(line(id).split(":")[1]);
            cleanup.closeLater(new ServerSocket(before, 50, InetAddress.getByName("127.0.0.1")));
            lines.put(id, line(id).replaceFirst(":" + before + ":", ":" + FreePorts.next() + ":"));
        }
        startThree();
    }

    /** Another request waits behind it. */
    @Test
    void aChangeToAbsentVotersIsRolledBackUnannounced() throws Exception {
        startThree();
        ZooKeeperAdmin zk = connect(1);
        FutureTask<Object> change = new FutureTask<>(() -> zk.reconfigure(null, null,
                line(1) + "," + line(4) + "," + line(5), -1, null));
        new Thread(change).start();
        ZooKeeperAdmin other = connect(2);
        CountDownLatch announced = new CountDownLatch(1);
        String before = new String(other.getConfig(event -> announced.countDown(), null));
        awaitPending(other);
        assertTrue(zk.getChildren("/", false).contains("zookeeper"));
        assertInstanceOf(KeeperException.NewConfigNoQuorum.class, assertThrows(ExecutionException.class, change::get).getCause());
        assertEquals(before, new String(other.getConfig(false, null)));
        assertEquals(1, announced.getCount(), "a change that is rolled back fires no watch");
        assertFalse(servers.get(2).logTail().contains("does not include server"));
    }

    /** Very many watches are set in turns, and what was held with them must not come between. */
    @Test
    void answersKeepTheirOrderBehindAReconfig() throws Exception {
        start(1, 1).awaitServing(PATIENCE);
        List<String> paths = IntStream.range(0, 3_000).mapToObj(i -> "/absent/" + i).toList();
        try (RawClient client = new RawClient("127.0.0.1", ports.get(1))) {
            client.handshake(30_000);
            client.send(1, OpCode.reconfig, new ReconfigRequest(line(2), null, null, -1));
            client.send(2, OpCode.setWatches, new SetWatches(0, List.of(), paths, List.of()));
            client.send(3, OpCode.exists, new ExistsRequest("/", false));
            start(2, 1, 2);
            for (int xid = 1; xid <= 3; xid++) {
                assertEquals(xid, client.readReply().getXid());
            }
        }
    }

    /** 3 is all that would be left of the old voters, and is dead: nobody could hand over what there is. */
    @Test
    void aChangeThatOnlyTheDeadCouldMakeIsTakenBack() throws Exception {
        startThree();
        for (int id = 4; id <= 5; id++) {
            start(id, 1, 2, 3, 4, 5);
            awaitUp(id);
        }
        servers.get(3).stop();
        ZooKeeperAdmin zk = connect(1);
        assertThrows(KeeperException.NewConfigNoQuorum.class, () -> zk.reconfigure(line(4) + "," + line(5), "1,2", null, -1, null));
        zk.create("/goes-on", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** Only a member that remains a voter can change the voters, so the standby has to be admitted first. */
    @Test
    void aChangeMayKeepOnlyAStandby() throws Exception {
        start(1, 1, 2, 3);
        start(2, 1, 2, 3);
        settings.add("standby=true");
        start(3, 1, 2, 3);
        settings.clear();
        for (int id = 4; id <= 5; id++) {
            start(id, 1, 2, 3, 4, 5);
        }
        Await.until("server 3 on standby", () -> servers.get(3).log().contains("is standby from view"));
        awaitUp(4);
        awaitUp(5);

        connect(3).reconfigure(line(4) + "," + line(5), "1,2", null, -1, null);

        servers.get(1).stop();
        servers.get(2).stop();
        awaitAnswer(4, "srvr", "View: \\d+ \\(members ([35],)*4(,[35])*;");
        servers.get(4).awaitServing(PATIENCE);
        connect(4).create("/goes-on", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
}
