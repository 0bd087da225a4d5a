package org.lockstep.server.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.ResourceLimits;

@NullMarked
class WarmUpLimitsTest {
    private static final String LIMIT = "lockstep.limits.mebibytes";

    /** A server with a full heap of 200 MB has used 326 MB in its warm-up, and 60 MB for files. */
    @ParameterizedTest
    @CsvSource({"200, 340, false", "200, 400, false", "200, 448, true", "256, 512, true", "1024, 2048, true"})
    void theLimitMustCoverTheScratchServersAndTheirFiles(long heapMebibytes, long limit, boolean fits) {
        assertEquals(fits, new ResourceLimits(Long.MAX_VALUE, limit, "").hasRoomToWarmUp(heapMebibytes << 20));
    }

    @Test
    void aServerWhoseHeapJustFitsJoinsWithoutAWarmUp(@TempDir Path directory) throws Exception {
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.toString());
        settings.setProperty("clientPort", "0");
        long heap = Runtime.getRuntime().maxMemory() >> 20;
        System.setProperty(LIMIT, Long.toString(heap + heap / 16 + 128));
        try {
            assertFalse(new JoinRehearsal(
                            (config, listeners) -> fail("a scratch server was started"), ServerConfig.of(settings))
                    .run(true));
        } finally {
            System.clearProperty(LIMIT);
        }
    }
}
