package org.lockstep.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.lmdbjava.TargetName;

/** The library that the data is kept with. */
public final class LmdbLibrary {
    private LmdbLibrary() {}

    /**
     * Loads it into the process, which takes some hundred milliseconds at its first use: call it early on a thread of its own. Does
     * nothing when that has happened; what goes wrong is told when a directory is opened. Nothing is logged here, so that it may run
     * while logging is being set up.
     */
    public static void load() {
        try {
            NativeLibrary.loadIfPossible();
        } catch (DataDirectoryException e) {
            return;
        }
    }

    /**
     * Loads it now. It is unpacked in {@code fallback} if the temporary directory is read-only or mounted noexec.
     *
     * @throws DataDirectoryException if it cannot be loaded
     */
    public static void require(Path fallback) {
        NativeLibrary.load(fallback);
    }

    /**
     * Chooses between lmdbjava's builds for glibc and musl. Its own check fails if the name of a mapped file is not valid UTF-8.
     * A build chosen by lmdbjava's system properties takes precedence.
     */
    public static void selectBuild() {
        linuxBuild(memoryMap(), System.getProperty("os.arch"))
                .ifPresent(resource -> System.getProperties().putIfAbsent(TargetName.LMDB_EMBEDDED_LIB_PROP, resource));
    }

    /** The resource with the build for {@code arch} and the C library in this memory map; empty without a memory map. */
    static Optional<String> linuxBuild(String memoryMap, String arch) {
        if (memoryMap.isEmpty()) {
            return Optional.empty();
        }
        String machine = arch.equals("amd64") ? "x86_64" : arch;
        String libc = memoryMap.contains("/ld-musl-" + machine + ".so") ? "musl" : "gnu";
        // The package has another name in the shaded test library.
        return Optional.of(TargetName.class.getPackageName().replace('.', '/') + "/native/" + machine + "-linux-" + libc + ".so");
    }

    private static String memoryMap() {
        try {
            return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // not Linux
        }
    }
}
