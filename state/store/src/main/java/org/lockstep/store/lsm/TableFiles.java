package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;

/** The tables and manifests in a data directory, as files. */
@NullMarked
public final class TableFiles {
    private TableFiles() {}

    static Path importManifest(DataFiles directory) {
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
        TableNames names = new TableNames(parentOf(directory), TableNames.FIRST_GENERATION);
        Manifest.write(directory.manifestFile(), directory.diskId(), names, 1, Version.EMPTY);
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
            GuardedFiles.deleteIfExists(file);
        }
    }

    /**
     * Deletes what an interrupted checkpoint, merge, import or migration has left. The state must be closed. Nothing is
     * deleted from a state that looks damaged.
     */
    public static void removeLeftovers(DataFiles directory) throws IOException {
        DurableFiles.syncDirectory(parentOf(directory)); // the last rename may not be durable yet
        boolean hasManifest = Files.exists(directory.manifestFile());
        Set<Path> used = Set.of();
        if (hasManifest) {
            try {
                used = Manifest.read(directory.manifestFile()).paths();
            } catch (DataDirectoryException e) {
                return; // opening the state reports it
            }
        }
        if (hasManifest ? !used.stream().allMatch(Files::exists) : !Files.exists(directory.stateFile())) {
            return;
        }
        Set<Path> imported = listedIn(importManifest(directory));
        for (Path file : TableNames.list(parentOf(directory))) {
            if (!used.contains(file) && !imported.contains(file)) {
                GuardedFiles.deleteIfExists(file);
            }
        }
        if (hasManifest) {
            deleteLmdbState(directory);
        }
    }

    /** Deletes {@code state.mdb}, which a manifest has replaced. */
    public static void deleteLmdbState(DataFiles directory) throws IOException {
        GuardedFiles.deleteIfExists(directory.stateFile());
        GuardedFiles.deleteIfExists(Path.of(directory.stateFile() + "-lock"));
    }
}
