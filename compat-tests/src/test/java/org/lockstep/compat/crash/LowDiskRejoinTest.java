package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.crash.SmallDiskServers.VALUE;

import java.nio.file.Path;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.ServerProcess;

/** Three disks of 480 MB hold a state of 200 MB, so none has space for a second copy. Needs root. */
@Tag("slow")
@Tag("root")
@Tag("release")
class LowDiskRejoinTest {
    private static final int ZNODES = 2100;
    private static final String DELETING = "Deleting this server's outdated state";

    private final SmallDiskServers trio = new SmallDiskServers();

    @TempDir
    Path scratch;

    @AfterEach
    void stop() throws Exception {
        trio.close();
    }

    @Test
    void aMemberRejoinsButKeepsItsStateUntilAMajorityRuns() throws Exception {
        trio.start(scratch, 3, 480, 64);
        ServerProcess second = trio.servers.get(1);
        ServerProcess third = trio.servers.get(2);
        Await.until(third, () -> trio.create(ZNODES - trio.paths.size()) >= 0 && trio.paths.size() == ZNODES);

        third.stop();
        overwrite(80);
        third.start();
        assertHasAllData(third);

        third.stop();
        overwrite(120); // more than the others keep
        second.stop();
        long freeBytes = trio.disks.get(2).freeBytes();
        assertTrue(freeBytes < (long) ZNODES * VALUE.length, freeBytes + " bytes are free");
        int logLength = third.log().length();
        third.launch();
        Await.until(third, () -> third.log().indexOf("Waiting for disk space to copy", logLength) >= 0);
        assertTrue(third.log().substring(logLength).matches("(?s).*needs 2\\d\\d MB of free space.*"), third::logTail);
        assertFalse(third.log().substring(logLength).contains(DELETING), third::logTail);
        assertTrue(Math.abs(trio.disks.get(2).freeBytes() - freeBytes) < 50 << 20, "its state is still there");

        second.start();
        third.awaitServing(ServerProcess.PATIENCE);
        assertTrue(third.log().substring(logLength).contains(DELETING), third::logTail);
        assertHasAllData(third);
        trio.assertAllAlive();
    }

    private void overwrite(int megabytes) {
        for (long bytes = 0; bytes < (long) megabytes << 20; bytes += VALUE.length) {
            assertDoesNotThrow(() -> trio.client().setData(trio.paths.get(0), VALUE, -1), trio::logTails);
        }
    }

    private void assertHasAllData(ServerProcess server) throws Exception {
        ZooKeeper local = trio.connect(trio.servers.indexOf(server));
        ZooKeeper first = trio.connect(0);
        try {
            assertEquals(first.exists(trio.paths.get(0), false), local.exists(trio.paths.get(0), false));
            for (String path : trio.paths) {
                assertArrayEquals(VALUE, local.getData(path, false, null), path);
            }
        } finally {
            local.close();
            first.close();
        }
    }
}
