package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.GuardedFiles;
import org.lockstep.store.table.Parity;

/** The tables and manifests in a data directory, as files. */
@NullMarked
public final class TableFiles {
    private TableFiles() {}

    /** The manifest of a state that was received completely, but is not in use yet. */
    public static Path importManifest(DataFiles directory) {
        return directory.manifestFile().resolveSibling(DataFiles.MANIFEST_FILE + ".import");
    }

    private static Path parentOf(DataFiles directory) {
        return directory.manifestFile().resolveSibling("");
    }

    static int unusedGeneration(DataFiles directory) {
        try {
            return TableNames.list(parentOf(directory)).stream()
                            .mapToInt(TableNames::generationOf)
                            .max()
                            .orElse(TableNames.FIRST_GENERATION)
                    + 1;
        } catch (IOException e) {
            throw directory.unusable("cannot list " + parentOf(directory), e);
        }
    }

    /** Atomically and durably makes the directory's state one without tables. */
    public static void writeBlankManifest(DataFiles directory) throws IOException {
        directory.markFeatureLevel(FeatureLevelMark.TABLES);
        writeBlankManifest(directory.manifestFile(), directory.diskId());
    }

    /** The same in a directory that is not in use yet. The caller marks it. */
    public static void writeBlankManifest(Path manifest, String diskId) throws IOException {
        TableNames names = new TableNames(manifest.resolveSibling(""), TableNames.FIRST_GENERATION);
        Manifest.write(manifest, diskId, names, 1, Version.EMPTY);
    }

    /** The state's tables and value files, even if its manifest is damaged, but not those of a complete import. */
    public static List<Path> list(DataFiles directory) throws IOException {
        List<Path> files = new ArrayList<>(TableNames.list(parentOf(directory)));
        files.removeAll(listedIn(importManifest(directory)));
        return files;
    }

    /** The disk id in {@code manifest}. */
    public static String diskIdIn(Path manifest) {
        return Manifest.read(manifest).diskId();
    }

    /** The mark of the last checkpoint in {@code manifest}; null before the first. */
    public static byte @Nullable [] markIn(Path manifest) {
        return Manifest.read(manifest).mark();
    }

    /** Empty if the manifest is missing or damaged. */
    private static Set<Path> listedIn(Path manifest) {
        try {
            return Manifest.read(manifest).paths();
        } catch (DataDirectoryException e) {
            if (e.isDamage()) {
                return Set.of();
            }
            throw e;
        }
    }

    /** Removes a complete import that was not activated. */
    public static void discardImport(DataFiles directory) throws IOException {
        Set<Path> files = listedIn(importManifest(directory));
        if (GuardedFiles.deleteIfExists(importManifest(directory))) {
            DurableFiles.syncDirectory(parentOf(directory));
        }
        for (Path file : new TreeSet<>(files)) {
            delete(file);
        }
    }

    /**
     * Deletes the tables that no manifest lists. The state must be closed.
     *
     * @return false if the state looks damaged; nothing is deleted then
     */
    public static boolean removeLeftovers(DataFiles directory) throws IOException {
        DurableFiles.syncDirectory(parentOf(directory)); // the last rename may not be durable yet
        Set<Path> used;
        try {
            used = Manifest.read(directory.manifestFile()).paths();
        } catch (DataDirectoryException e) {
            return false; // opening the state reports it
        }
        if (!used.stream().allMatch(Files::exists)) {
            return false;
        }
        for (Path file : list(directory)) {
            if (!used.contains(file)) {
                delete(file);
            }
        }
        // A crash, a quarantine or an older release can leave the parity of a file that is gone.
        for (String name : new TreeSet<>(parityNames(parentOf(directory)))) {
            if (Files.notExists(parentOf(directory).resolve(name.replace(Parity.SUFFIX, "")))) {
                GuardedFiles.deleteIfExists(parentOf(directory).resolve(name));
            }
        }
        return true;
    }

    private static List<String> parityNames(Path directory) {
        String[] names = directory.toFile().list((_, name) -> name.endsWith(Parity.SUFFIX));
        return names == null ? List.of() : List.of(names);
    }

    /** Deletes a table or value file, and its parity. */
    static void delete(Path file) throws IOException {
        GuardedFiles.deleteIfExists(file);
        GuardedFiles.deleteIfExists(Parity.pathFor(file));
    }
}
