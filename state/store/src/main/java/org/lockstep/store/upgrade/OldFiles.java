package org.lockstep.store.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;

/**
 * The files that earlier releases had in place of a manifest: {@code state.mdb} below feature level 3, and the
 * placeholder {@code state.blank} in a new directory. A received state has the suffix {@code .import} in each format.
 */
@NullMarked
public final class OldFiles {
    private static final String LMDB = "state.mdb";
    private static final String PLACEHOLDER = "state.blank";

    private OldFiles() {}

    /** The file that holds the state in place of {@code manifest}. Null if there is none, or the manifest exists. */
    public static @Nullable Path insteadOf(Path manifest) {
        return Files.exists(manifest)
                ? null
                : existing(manifest, LMDB, PLACEHOLDER).findFirst().orElse(null);
    }

    static boolean isPlaceholder(Path file) {
        return file.endsWith(PLACEHOLDER);
    }

    /** All old files of the state of {@code manifest}. The placeholder is first, since it could hide a loss. */
    public static List<Path> list(Path manifest) {
        return existing(manifest, PLACEHOLDER, LMDB, LMDB + ".new")
                .flatMap(file -> Stream.of(Path.of(file + "-lock"), file))
                .filter(Files::exists)
                .toList();
    }

    private static Stream<Path> existing(Path manifest, String... names) {
        String suffix = manifest.getFileName().toString().substring(DataFiles.MANIFEST_FILE.length());
        return Stream.of(names)
                .map(name -> manifest.resolveSibling(name + suffix))
                .filter(Files::exists);
    }

    /** Durably deletes what {@link #list} finds. */
    public static void delete(Path manifest) throws IOException {
        for (Path file : list(manifest)) {
            GuardedFiles.deleteIfExists(file);
            DurableFiles.syncDirectory(manifest.resolveSibling(""));
        }
    }
}
