package org.lockstep.server.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.serving.TestServer;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

/** The servers of an early release had agreed on a takeover, and were stopped before they had imported the data. */
@Tag("slow")
class OldTakeoverTest {
    private static final Progress QUIET = Progress.lines(_ -> {});

    @TempDir
    Path directory;

    @Test
    void itIsResumedAtTheLowestLevelThatIsServed() throws Exception {
        Path source = directory.resolve("source");
        LockstepServer.start(TestServer.config(source)).close();
        String[] voters = {"server.1", address(), "server.2", address()};
        List<Callable<LockstepServer>> starts = new ArrayList<>();
        for (String id : List.of("1", "2")) {
            Path dataDir = directory.resolve(id);
            Exporter.write(source, source, dataDir, QUIET);
            Files.writeString(dataDir.resolve("myid"), id);
            noteAgreement(dataDir);
            starts.add(() -> LockstepServer.start(TestServer.config(dataDir, voters)));
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<LockstepServer>> started = threads.invokeAll(starts);
            try (LockstepServer _ = started.get(0).get();
                    LockstepServer _ = started.get(1).get()) {
                assertEquals(SharedSettings.LEVEL_OLDEST_SERVED, FeatureLevelMark.read(directory.resolve("2")));
            }
        }
    }

    private static String address() {
        return "127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next();
    }

    private static void noteAgreement(Path dataDir) throws Exception {
        try (ZooKeeperData data = ZooKeeperData.read(dataDir, dataDir, false, dataDir, QUIET)) {
            Legacies both = Legacies.of(List.of(
                    new Legacy(1, data.currentEpoch(), data.lastZxid(), data.epoch(), 0),
                    new Legacy(2, data.currentEpoch(), data.lastZxid(), data.epoch(), 0)));
            new TakeoverNote(ZooKeeperData.newestFile(dataDir, dataDir), both, SharedSettings.LEVEL_MIN, false)
                    .write(dataDir);
        }
    }
}
