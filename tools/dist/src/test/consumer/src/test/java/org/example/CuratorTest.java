package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Test;

class CuratorTest {
    @Test
    void aRecipeRunsOnTheTestingServer() throws Exception {
        try (TestingServer server = new TestingServer();
                CuratorFramework client =
                        CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100))) {
            client.start();
            InterProcessMutex lock = new InterProcessMutex(client, "/lock");
            assertTrue(lock.acquire(1, TimeUnit.MINUTES));
            assertEquals(1, client.getChildren().forPath("/lock").size());
            lock.release();
        }
    }
}
