package org.lockstep.files;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choices made for Windows and Alpine. The tests do not run on those systems. */
class OtherSystemsTest {
    private static final String MAPPING = "7f2c1a400000-7f2c1a414000 r--p 00000000 00:2f 1315 ";

    @Test
    void onlyWindowsSkipsTheDirectoryFsync(@TempDir Path directory) {
        Path unopenable = directory.resolve("missing");
        assertDoesNotThrow(() -> DurableFiles.syncDirectory(unopenable, "Windows 11"));
        assertThrows(IOException.class, () -> DurableFiles.syncDirectory(unopenable, "Mac OS X"));
        assertThrows(IOException.class, () -> DurableFiles.syncDirectory(unopenable));
    }

    @ParameterizedTest
    @CsvSource({"amd64, x86_64", "aarch64, aarch64"})
    void muslGetsABuildThatLmdbjavaContains(String arch, String machine) {
        String memoryMap = MAPPING + "/lib/ld-musl-" + machine + ".so.1\n";
        String resource = LmdbLibrary.linuxBuild(memoryMap, arch).orElseThrow();
        assertEquals("org/lmdbjava/native/" + machine + "-linux-musl.so", resource);
        assertNotNull(getClass().getClassLoader().getResource(resource));
    }

    @Test
    void glibcIsNotLeftToLmdbjavasOwnCheck() {
        String glibc = MAPPING + "/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2\n";
        assertEquals(Optional.of("org/lmdbjava/native/x86_64-linux-gnu.so"), LmdbLibrary.linuxBuild(glibc, "amd64"));
    }

    @Test
    void otherSystemsKeepTheDefaultBuild() {
        assertEquals(Optional.empty(), LmdbLibrary.linuxBuild("", "aarch64"));
    }
}
