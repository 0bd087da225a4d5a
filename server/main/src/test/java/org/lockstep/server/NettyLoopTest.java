package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NettyLoopTest {
    /** The index of the nice value among the fields that follow the name in a thread's stat file. */
    private static final int NICE_FIELD = 16;

    /** At a lower priority, a few busy processes delay a checkpoint, and so all writes, for half a minute. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void backgroundWorkersKeepThePriorityOfTheProcess() throws Exception {
        ExecutorService worker = new NettyLoop(null, null).newWorker("checkpoints", true);
        try {
            assertEquals(nice(), worker.submit(NettyLoopTest::nice).get());
        } finally {
            worker.shutdown();
        }
    }

    private static String nice() throws IOException {
        String stat = Files.readString(Path.of("/proc/thread-self/stat"));
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ")[NICE_FIELD];
    }
}
