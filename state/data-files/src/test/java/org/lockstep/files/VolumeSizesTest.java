package org.lockstep.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeSizesTest {
    @ParameterizedTest
    @CsvSource({"20, 20, 4", "100, 100, 6", "100, 9000, 6", "9000, 100, 6", "1024, 1024, 64", "9000, 9000, 64"})
    void theSmallerVolumeScalesTheReserve(long stateMebibytes, long logMebibytes, long reserveMebibytes) {
        VolumeSizes volumes = new VolumeSizes(stateMebibytes << 20, logMebibytes << 20);
        assertEquals(reserveMebibytes << 20, volumes.scaleReserve(64 << 20));
    }

    @ParameterizedTest
    @CsvSource({"610, 100, 50", "610, 35, 75", "110, 100, 99", "109, 100, 100", "610, 9, 100"})
    void theGaugeFollowsTheFullerVolume(long freeStateBytes, long freeLogBytes, int percent) {
        DiskSpace space = DiskSpace.UNLIMITED.next(freeStateBytes, freeLogBytes, 10, new DiskSpace.Usage(100, 0, 1));
        assertEquals(percent, new VolumeSizes(1000, 100).usedPercent(space));
    }
}
