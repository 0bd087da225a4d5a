package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One small request that makes more events than the server has memory for, for clients that do not read. */
@Tag("slow")
@Tag("release")
class UnreadEventsTest {
    private static final int WATCHERS = 12;
    private static final int EPHEMERALS = 12_000;
    private static final int PER_MULTI = 500;
    private static final int RECURSIVE = 1;

    /** Leaks are looked for in a sample of the buffers: a stack trace for each event takes longer than all the rest. */
    @RegisterExtension
    static final ServerExtension SERVER = new ServerExtension(options -> options.jvmFlag("-XX:MaxDirectMemorySize=64m")
            .jvmFlag("-Dio.netty.leakDetection.level=simple"));

    /** 11 MB of events for each watcher, and 130 for all. */
    @Test
    void theEndOfASessionWhoseNodesAreWatchedByClientsThatDoNotRead() throws Exception {
        Assumptions.assumeTrue(ServerExtension.isLockstep(), "Apache ZooKeeper keeps them all on its heap");
        String root = SERVER.newRoot("unread");
        ZooKeeper owner = SERVER.client();
        List<Op> creates = new ArrayList<>();
        for (int i = 0; i < EPHEMERALS; i++) {
            creates.add(Op.create(root + "/" + "n".repeat(900) + i, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
            if (creates.size() == PER_MULTI) {
                assertEquals(PER_MULTI, owner.multi(creates).size());
                creates.clear();
            }
        }
        for (int i = 0; i < WATCHERS; i++) {
            RawClient client = SERVER.closeLater(new RawClient(SERVER.server()));
            client.handshake(40_000);
            client.send(1, OpCode.addWatch, new AddWatchRequest(root, RECURSIVE));
            assertEquals(0, client.readReply().getErr());
        }
        CountDownLatch heard = new CountDownLatch(1);
        ZooKeeper reading = SERVER.client("", ServerExtension.SESSION_TIMEOUT_MILLIS, event -> { });
        reading.addWatch(root + "/" + "n".repeat(900) + 0, event -> heard.countDown(), AddWatchMode.PERSISTENT);
        try (Bystander bystander = new Bystander(SERVER)) {
            bystander.assertServed();
            owner.close();
            bystander.assertServed();
            Await.open("the event for who reads", heard);
            assertEquals(List.of(), reading.getChildren(root, false));
        }
        assertTrue(Files.readString(SERVER.server().logFile()).contains("the client is not reading"), "all were kept");
    }
}
