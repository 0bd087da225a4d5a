package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.Fixtures;
import org.lockstep.log.LogDirectory;

@Tag("slow")
class UnevenCommitsTest {
    private static final int SLOT_BYTES = 50_000;

    @TempDir
    Path dataDir;

    private int next;

    @Test
    void theFileLevelsOffWhenLargeCommitsFollowSmallOnes() throws IOException {
        try (LogDirectory directory = Fixtures.openDirectory(dataDir);
                LmdbLog log = Fixtures.openLog(directory, FsyncPolicy.NO_SYNC)) {
            Fixtures.installFirstView(log);
            write(log, 12);
            long early = Files.size(directory.logFile());
            write(log, 12);
            long late = Files.size(directory.logFile());
            assertTrue(late <= early + (1 << 20), "log.mdb grew from " + early + " to " + late + " bytes");
        }
    }

    private void write(LmdbLog log, int rounds) {
        for (int round = 0; round < rounds; round++) {
            commit(log, 20);
            for (int i = 0; i < 40; i++) {
                commit(log, 2);
            }
        }
    }

    private void commit(LmdbLog log, int slots) {
        log.secure(Fixtures.slots(1, next, next + slots, SLOT_BYTES));
        log.flushAll();
        next += slots;
        log.deleteBelow(Fixtures.at(1, Math.max(0, next - 150)));
    }
}
