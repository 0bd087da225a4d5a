package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.LiveRestoreSpace;
import org.lockstep.backup.LiveRestoreSpace.ExceededException;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.SpareSpace;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.warmup.WarmUp;
import org.lockstep.zkfiles.io.ScratchMap;

/** A reserve as large as the free space makes any disk a full one. */
class TemporarySpaceTest {
    private static final int MEBIBYTE = 1 << 20;

    @TempDir
    Path directory;

    private DiskSpace budget = DiskSpace.UNLIMITED;

    @Test
    void aHandoverDoesNotWarmUpInTheReserve() throws Exception {
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.toString());
        settings.setProperty("clientPort", "0");
        assertTrue(WarmUp.isPossible(ServerConfig.of(settings)));
        settings.setProperty("diskReserveBytes", Long.toString(FreeBytes.at(directory)));
        assertFalse(WarmUp.isPossible(ServerConfig.of(settings)));
    }

    /** Each of the three scratch servers preallocates 18 MiB. */
    @Test
    void aWarmUpNeedsSpaceForThePreallocatedLogs() throws Exception {
        long freeBytes = FreeBytes.at(directory);
        long unclaimedBytes = freeBytes - 32 * MEBIBYTE;
        long reserveBytes = (unclaimedBytes - 35 * MEBIBYTE) / 3 * 2; // half as much again stays free
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.toString());
        settings.setProperty("clientPort", "0");
        settings.setProperty("diskReserveBytes", Long.toString(reserveBytes));

        boolean isPossible = WarmUp.isPossible(ServerConfig.of(settings));

        boolean othersFreedSpace = FreeBytes.at(directory) > freeBytes + MEBIBYTE;
        assertTrue(!isPossible || othersFreedSpace);
    }

    @Test
    void znodesWithoutDataCountAsWell() {
        fillDisk();
        try (ScratchMap map = new ScratchMap(directory, newRestore()::beforeTemporaryWrite)) {
            assertThrows(ExceededException.class, () -> {
                for (int i = 0; i < 20_000; i++) {
                    map.put(ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), new byte[100]);
                }
            });
        }
    }

    @Test
    void aRestoreStopsIfTheDiskFillsMeanwhile() {
        LiveRestoreSpace space = newRestore();
        space.beforeFirstChange(() -> 2 * MEBIBYTE, () -> 2 * MEBIBYTE);
        space.beforeGrowth(MEBIBYTE);
        fillDisk();
        String message = assertThrows(ExceededException.class, () -> space.beforeGrowth(MEBIBYTE))
                .getMessage();
        assertTrue(message.matches("the restore is incomplete.*free up space.*resume"), message);
    }

    @Test
    void onlyWhatTheServerLacksMustFit() {
        fillDisk();
        newRestore().beforeFirstChange(() -> 100 * MEBIBYTE, () -> 0);
        assertThrows(
                ExceededException.class, () -> newRestore().beforeFirstChange(() -> 100 * MEBIBYTE, () -> MEBIBYTE));
    }

    private LiveRestoreSpace newRestore() {
        return new LiveRestoreSpace(new SpareSpace(directory, directory, () -> budget), Map.of());
    }

    private void fillDisk() {
        budget = new DiskSpace(0, 0, FreeBytes.at(directory), DiskSpace.Usage.NONE, true);
    }
}
