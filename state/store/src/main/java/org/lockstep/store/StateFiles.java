package org.lockstep.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.StorageOptions;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.legacy.LmdbLoader;
import org.lockstep.store.legacy.LmdbState;
import org.lockstep.store.legacy.StateImport;
import org.lockstep.store.lsm.TableFiles;
import org.lockstep.store.lsm.TableImport;
import org.lockstep.store.lsm.TableLimits;
import org.lockstep.store.lsm.TableLoader;

/** Creates, receives and moves the files of a state, in the format that the directory's feature level allows. */
@NullMarked
public final class StateFiles {
    private StateFiles() {}

    static boolean usesTables(int featureLevel) {
        return featureLevel >= SharedSettings.LEVEL_TABLES;
    }

    static TableLimits limits() {
        return TableLimits.forHeap(Runtime.getRuntime().maxMemory());
    }

    /** Leaves a new directory without a state, because a server learns its feature level only from its first view. */
    public static void defer(Path directory) throws IOException {
        DurableFiles.write(
                directory.resolve(DataFiles.BLANK_FILE),
                "This server has no state yet. It creates one when it knows the feature level.\n");
    }

    /** An older release ignores the placeholder, so a state beside it takes precedence. */
    static boolean isDeferred(DataFiles directory) {
        return Files.exists(directory.blankFile())
                && Files.notExists(directory.stateFile())
                && Files.notExists(directory.manifestFile());
    }

    /** Creates the state that {@link #defer} has left out, if it is still missing. The feature level must be known. */
    public static void createDeferred(DataFiles directory) throws IOException {
        if (isDeferred(directory)) {
            createBlank(directory);
        }
        deletePlaceholder(directory);
    }

    /** A placeholder that outlives a crash would hide the loss of the state. */
    private static void deletePlaceholder(DataFiles directory) throws IOException {
        if (GuardedFiles.deleteIfExists(directory.blankFile())) {
            DurableFiles.syncDirectory(directory.path());
        }
    }

    /** Creates a blank state atomically and durably, in the format of the directory's feature level. */
    public static void createBlank(DataFiles directory) throws IOException {
        Path draft = Path.of(directory.stateFile() + ".new");
        Path draftLock = Path.of(draft + "-lock");
        GuardedFiles.deleteIfExists(draft);
        GuardedFiles.deleteIfExists(draftLock);
        if (usesTables(directory.featureLevel())) {
            TableFiles.writeBlankManifest(directory);
        } else {
            LmdbState.format(draft, directory.diskId(), StorageOptions.DEFAULT);
            GuardedFiles.deleteIfExists(draftLock);
            GuardedFiles.move(draft, directory.stateFile(), StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(directory.path());
        }
    }

    /** Creates a state in {@code directory} that the caller fills. */
    public static StateBuild build(Path directory, String diskId, int featureLevel, StorageOptions options) {
        return new StateBuild(
                usesTables(featureLevel)
                        ? new TableLoader(directory.resolve(DataFiles.MANIFEST_FILE), diskId, limits())
                        : new LmdbLoader(directory.resolve(DataFiles.STATE_FILE), diskId, options),
                directory);
    }

    public static boolean exists(DataFiles directory) {
        return Files.exists(mainFile(directory));
    }

    /**
     * The manifest or {@code state.mdb}, whichever holds the state or is missing, or else the placeholder of a new
     * directory. A manifest takes precedence.
     */
    public static Path mainFile(DataFiles directory) {
        if (isDeferred(directory)) {
            return directory.blankFile();
        }
        boolean isLmdb = Files.exists(directory.stateFile()) || !usesTables(directory.featureLevel());
        return isLmdb && !Files.exists(directory.manifestFile()) ? directory.stateFile() : directory.manifestFile();
    }

    /** All files of the state. Tables come last, because they mean nothing without the manifest. */
    public static List<Path> list(DataFiles directory) throws IOException {
        List<Path> files = new ArrayList<>(
                List.of(directory.stateFile(), Path.of(directory.stateFile() + "-lock"), directory.manifestFile()));
        files.addAll(TableFiles.list(directory));
        files.removeIf(Files::notExists);
        return files;
    }

    /** Deletes the files that a crash has left. The state must be closed. */
    public static void removeLeftovers(DataFiles directory) throws IOException {
        TableFiles.removeLeftovers(directory);
        if (!isDeferred(directory)) {
            deletePlaceholder(directory);
        }
    }

    /** Atomically replaces a state in tables with a blank one, and frees its space. The state must be closed. */
    public static void discard(DataFiles directory) throws IOException {
        directory.requireStateClosed();
        if (Files.notExists(directory.manifestFile())) {
            throw new IllegalStateException(directory.path() + " has no state in tables");
        }
        TableFiles.writeBlankManifest(directory);
        removeLeftovers(directory);
    }

    /** Replaces the blank state of {@code target} with these files of a closed state. Not atomic. */
    public static void moveInto(DataFiles target, List<Path> files) throws IOException {
        for (Path blank : list(target)) {
            GuardedFiles.deleteIfExists(blank);
        }
        for (Path file : files) {
            GuardedFiles.move(file, target.path().resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /**
     * Begins to receive the state with this header, in place of any other import.
     *
     * @throws StateTransferException if the header is invalid
     */
    public static ReceivedState receive(DataFiles directory, StorageOptions options, byte[] header) {
        return receive(directory, options, limits(), header);
    }

    /** As {@link #receive(DataFiles, StorageOptions, byte[])}, with other sizes for the tables. */
    public static ReceivedState receive(
            DataFiles directory, StorageOptions options, TableLimits limits, byte[] header) {
        StateChunks.Header.decode(header);
        discardReceived(directory);
        return openImport(directory, options, limits, header);
    }

    /** No other import may exist. */
    static ReceivedState openImport(DataFiles directory, StorageOptions options, TableLimits limits, byte[] header) {
        return usesTables(directory.featureLevel())
                ? TableImport.open(directory, limits, header)
                : StateImport.open(directory, options, header);
    }

    /** The state that was received completely but not activated, or null. */
    public static @Nullable ReceivedState received(DataFiles directory, StorageOptions options) {
        ReceivedState tables = TableImport.whole(directory);
        return tables != null ? tables : StateImport.whole(directory, options);
    }

    /** Removes a received state, which must be closed. */
    public static void discardReceived(DataFiles directory) {
        StateImport.discard(directory);
        try {
            TableFiles.discardImport(directory);
        } catch (IOException e) {
            throw directory.unusable("cannot remove a received state in " + directory.path(), e);
        }
    }
}
