package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GoldenFileTest {
    @Test
    void theWriteFlagAddsANewVersionButNeverOverwritesAReleasedOne(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("released.txt"), "sample-v1.txt\n");
        Path released = Files.writeString(directory.resolve("sample-v1.txt"), "a\n    01\n");
        byte[] changed = new byte[100];

        AssertionError refusal = assertThrows(
                AssertionError.class,
                () -> new GoldenFile(released).add("a", changed).verify(true));
        assertTrue(refusal.getMessage().contains("is released"), refusal.getMessage());
        assertEquals("a\n    01\n", Files.readString(released));
        assertThrows(AssertionError.class, () -> new GoldenFile(released).verify(true));
        assertThrows(
                AssertionError.class,
                () -> new GoldenFile(released).add("a", new byte[] {1}).add("b").verify(true));

        GoldenFile next = new GoldenFile(directory.resolve("sample-v2.txt")).add("a", changed);
        assertThrows(AssertionError.class, () -> next.verify(false));
        next.verify(true);
        assertArrayEquals(changed, next.stored("a"));
    }

    @Test
    void noReleasedFileIsMissing() throws IOException {
        for (String line : Files.readAllLines(GoldenFile.DIRECTORY.resolve("released.txt"))) {
            assertTrue(line.startsWith("#") || Files.exists(GoldenFile.DIRECTORY.resolve(line)), line);
        }
    }
}
