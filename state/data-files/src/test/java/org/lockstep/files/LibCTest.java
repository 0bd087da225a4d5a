package org.lockstep.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class LibCTest {
    @TempDir
    Path directory;

    @Test
    void aFailureNamesItsErrno() {
        assertEquals("open failed with errno 2", failure(() -> LibC.open(directory.resolve("missing"), LibC.O_RDWR)));
        assertEquals("ioctl failed with errno 9", failure(() -> LibC.unacknowledgedBytes(-1)));
    }

    @Test
    void aMissingFunctionFailsOnlyWhenItIsCalled() {
        LibC.Function missing = new LibC.Function("not_in_any_library");
        assertEquals("the C library has no not_in_any_library", failure(missing::call));
    }

    @Test
    void fallocateTakesOffsetsBeyondFourGibibytes() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        int descriptor = LibC.open(file, LibC.O_WRONLY);
        try {
            LibC.fallocate(descriptor, 5L << 30, 4096);
        } finally {
            LibC.close(descriptor);
        }
        assertEquals((5L << 30) + 4096, Files.size(file));
    }

    @Test
    void theKernelTakesTheAdviceToReadAtRandom() throws IOException {
        Path file = Files.write(directory.resolve("file"), new byte[1 << 16]).toRealPath();
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            var mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            assertFalse(flagsOfMapping(file).contains(" rr "));
            LibC.adviseRandom(mapped);
            assertTrue(flagsOfMapping(file).contains(" rr "));
        }
    }

    private static String flagsOfMapping(Path file) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/smaps")).stream()
                .dropWhile(line -> !line.endsWith(file.toString()))
                .filter(line -> line.startsWith("VmFlags:"))
                .findFirst()
                .orElseThrow();
    }

    private static String failure(Executable call) {
        return assertThrows(IOException.class, call).getMessage();
    }
}
