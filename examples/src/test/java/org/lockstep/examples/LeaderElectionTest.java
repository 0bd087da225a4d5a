package org.lockstep.examples;

import static org.apache.zookeeper.client.FourLetterWordMain.send4LetterWord;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.lockstep.testing.LockstepEnsemble;
import org.lockstep.testing.LockstepExtension;

/** Two workers elect a leader with Curator, and the leader's server is killed. */
@ExtendWith(LockstepExtension.class)
@Timeout(120)
class LeaderElectionTest {
    /** The application. It is ordinary Curator code, which knows nothing of Lockstep. */
    static final class Worker implements LeaderLatchListener, AutoCloseable {
        private final CuratorFramework client;
        private final LeaderLatch latch;
        private final Consumer<String> log;

        Worker(String name, String connectString, Consumer<String> log) {
            this.client = CuratorFrameworkFactory.newClient(connectString, new RetryForever(100));
            this.latch = new LeaderLatch(client, "/election", name);
            this.log = log;
        }

        void start() throws Exception {
            client.start();
            latch.addListener(this);
            latch.start();
        }

        @Override
        public void isLeader() {
            log.accept(latch.getId() + " leads");
        }

        @Override
        public void notLeader() {
            log.accept(latch.getId() + " pauses");
        }

        void resign() throws IOException {
            latch.close();
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @Test
    void theLeaderSurvivesTheLossOfItsServer(LockstepEnsemble ensemble) throws Exception {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        try (Worker first = new Worker("first", ensemble.connectString(), log::add);
                Worker second = new Worker("second", ensemble.connectString(), log::add)) {
            first.start();
            assertEquals("first leads", log.take());
            second.start();
            awaitCandidacy(second);

            ensemble.kill(serverOf(first, ensemble));

            // A disconnected leader must stop working, because it cannot know whether its session has expired.
            assertEquals("first pauses", log.take());
            // The session moves to another server and keeps its ephemeral znode, so nobody else takes over.
            assertEquals("first leads", log.take());

            // Two servers of three are enough for the next election.
            first.resign();
            assertEquals("second leads", log.take());
        }
    }

    private static void awaitCandidacy(Worker worker) throws InterruptedException {
        while (worker.latch.getOurPath() == null) {
            Thread.sleep(10);
        }
    }

    /** A client picks its server at random. The command {@code cons} lists the sessions at each server. */
    private static int serverOf(Worker worker, LockstepEnsemble ensemble) throws Exception {
        long sessionId = worker.client.getZookeeperClient().getZooKeeper().getSessionId();
        while (true) {
            for (int id = 1; id <= ensemble.size(); id++) {
                URI server = URI.create("zk://" + ensemble.connectString(id));
                String connections = send4LetterWord(server.getHost(), server.getPort(), "cons", false, 60_000);
                if (connections.contains("sid=0x" + Long.toHexString(sessionId))) {
                    return id;
                }
            }
            Thread.sleep(10);
        }
    }
}
