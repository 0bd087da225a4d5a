package org.lockstep.testing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;
import org.apache.curator.test.TestingServer;
import org.apache.curator.test.TestingZooKeeperServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Written as for Curator's own library. */
class CuratorClassesTest {
    private static CuratorFramework client(String connectString) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(connectString, new RetryForever(20));
        client.start();
        return client;
    }

    @Test
    void aServerKeepsItsPortAndDataOverARestart() throws Exception {
        TestingServer server = new TestingServer();
        try (CuratorFramework client = client(server.getConnectString())) {
            client.create().idempotent().forPath("/a", new byte[] {7});
            server.restart();
            assertArrayEquals(new byte[] {7}, client.getData().forPath("/a"));
        }
        server.close();
        assertFalse(server.getTempDirectory().exists());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aClusterOutlivesOneOfItsServers() throws Exception {
        try (TestingCluster cluster = new TestingCluster(3)) {
            cluster.start();
            try (CuratorFramework client = client(cluster.getConnectString())) {
                client.create().idempotent().forPath("/a");
                InstanceSpec first = cluster.findConnectionInstance(client.getZookeeperClient().getZooKeeper());
                assertTrue(cluster.killServer(first));
                client.create().idempotent().forPath("/b");
                assertTrue(cluster.restartServer(first));
                try (CuratorFramework there = client(first.getConnectString())) {
                    assertTrue(there.checkExists().forPath("/b") != null);
                }
            }
        }
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aClusterComesBackOneServerAfterTheOther() throws Exception {
        TestingCluster cluster = new TestingCluster(3);
        try (cluster; CuratorFramework client = client(cluster.getConnectString())) {
            cluster.start();
            client.create().idempotent().forPath("/a", new byte[] {7});
            cluster.stop();
            for (TestingZooKeeperServer server : cluster.getServers()) {
                server.restart();
            }
            assertArrayEquals(new byte[] {7}, client.getData().forPath("/a"));
        }
        cluster.close();
        assertFalse(cluster.getInstances().iterator().next().getDataDirectory().exists());
    }
}
