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
            selectBuild();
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
        selectBuild();
        NativeLibrary.load(fallback);
    }

    /**
     * Makes lmdbjava use its musl build in a JVM that runs on musl, as on Alpine. Left alone, it takes the glibc build on every
     * Linux. Call this before the first use of LMDB. A build chosen by lmdbjava's system properties takes precedence.
     */
    public static void selectBuild() {
        muslBuild(memoryMap(), System.getProperty("os.arch"))
                .ifPresent(resource -> System.getProperties().putIfAbsent(TargetName.LMDB_EMBEDDED_LIB_PROP, resource));
    }

    /** The resource with the musl build for {@code arch}; empty if the process with this memory map does not run on musl. */
    static Optional<String> muslBuild(String memoryMap, String arch) {
        String machine = arch.equals("amd64") ? "x86_64" : arch;
        if (!memoryMap.contains("/ld-musl-" + machine + ".so")) {
            return Optional.empty();
        }
        // The package has another name in the shaded test library.
        return Optional.of(TargetName.class.getPackageName().replace('.', '/') + "/native/" + machine + "-linux-musl.so");
    }

    private static String memoryMap() {
        try {
            return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // not Linux
        }
    }
}
