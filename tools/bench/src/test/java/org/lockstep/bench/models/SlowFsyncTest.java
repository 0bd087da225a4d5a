package org.lockstep.bench.models;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Needs a C compiler. It checks only a lower bound, which holds on any machine. */
@Tag("slow")
@Tag("bench")
class SlowFsyncTest {
    private static final int CALLS = 100;

    @TempDir
    Path directory;

    /** With these options, sync(1) calls fsync or fdatasync for each argument. */
    @ParameterizedTest
    @ValueSource(strings = {"--", "--data"})
    void everyCallTakesFiveMilliseconds(String option) throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        ProcessBuilder sync = new ProcessBuilder("sync", option);
        sync.command().addAll(Collections.nCopies(CALLS, file.toString()));
        sync.environment().putAll(SlowFsync.environment(directory));

        long began = System.nanoTime();
        assertEquals(0, sync.start().waitFor());

        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        assertTrue(millis >= 5 * CALLS, millis + " ms");
    }
}
