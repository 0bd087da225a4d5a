package org.lockstep.files;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.lmdbjava.Meta;
import org.lmdbjava.TargetName;

/**
 * The native part of LMDB. lmdbjava unpacks it into the temporary directory and deletes it when the process ends; one that is
 * killed would leave it there, and each start another. Once it is loaded nobody needs the file.
 */
final class NativeLibrary {
    private static final List<String> DIRECTORY_PROPERTIES = List.of("lmdbjava.extract.dir", "jffi.extract.dir");
    private static final List<String> ARCHITECTURES = List.of("amd64", "x86_64", "aarch64", "arm64");
    private static boolean loaded;

    private NativeLibrary() {}

    /** Loads it, unless that needs a directory and the temporary one is unusable: a JVM has only one attempt. */
    static synchronized void loadIfPossible() {
        if (!loaded && (NativeDirectory.installed(NativeDirectory.LMDB).isPresent() || NativeDirectory.isTemporaryUsable())) {
            load(NativeDirectory.temporary());
        }
    }

    /** Loads it, if this JVM has not done so yet. It is unpacked in {@code fallback} if the temporary directory is unusable. */
    static synchronized void load(Path fallback) {
        if (loaded) {
            return;
        }
        UnsafeAccess.problem().ifPresent(why -> {
            throw new DataDirectoryException(DataDirectoryException.Kind.UNUSABLE, why);
        });
        LmdbLibrary.selectBuild();
        Optional<Path> installed = NativeDirectory.installed(NativeDirectory.LMDB);
        installed.ifPresent(file -> System.getProperties().putIfAbsent(TargetName.LMDB_NATIVE_LIB_PROP, file.toString()));
        List<Path> parents = Stream.of(NativeDirectory.temporary(), fallback).distinct().toList();
        try {
            if (installed.isPresent() || !NativeDirectory.withFirstUsable(parents, DIRECTORY_PROPERTIES, directory -> Meta.version())) {
                Meta.version();
            }
        } catch (LinkageError e) {
            String why = architectureProblem().orElseGet(() -> NativeDirectory.explain("LMDB", parents, e));
            throw new DataDirectoryException(DataDirectoryException.Kind.UNUSABLE, why, e);
        }
        loaded = true;
    }

    private static Optional<String> architectureProblem() {
        String architecture = System.getProperty("os.arch");
        if (ARCHITECTURES.contains(architecture) || System.getProperty(TargetName.LMDB_NATIVE_LIB_PROP) != null) {
            return Optional.empty();
        }
        return Optional.of("cannot load the native library of LMDB: Lockstep does not support the architecture " + architecture
                + "; use a 64-bit JVM on x86_64 or aarch64");
    }
}
