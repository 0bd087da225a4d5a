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
import org.lockstep.files.StorageOptions;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.lmdb.LmdbLoader;
import org.lockstep.store.lmdb.LmdbState;
import org.lockstep.store.lmdb.StateImport;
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

    /** Creates a blank state in {@code directory}. It is a {@code state.mdb}, because no level is known yet. */
    public static void createBlank(Path directory, String diskId, StorageOptions options) {
        LmdbState.format(directory.resolve(DataFiles.STATE_FILE), diskId, options);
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

    /** The manifest or {@code state.mdb}, whichever holds the state or is missing. A manifest takes precedence. */
    public static Path mainFile(DataFiles directory) {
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
    }

    /**
     * Replaces a state in tables with a blank one, and frees its space. The state must be closed. A crash leaves one of
     * the two, because the manifest takes precedence for as long as it exists.
     */
    public static void discard(DataFiles directory, StorageOptions options) throws IOException {
        directory.requireStateClosed();
        if (Files.notExists(directory.manifestFile())) {
            throw new IllegalStateException(directory.path() + " has no state in tables");
        }
        TableFiles.deleteLmdbState(directory);
        createBlank(directory.path(), directory.diskId(), options);
        DurableFiles.syncDirectory(directory.path());
        Files.deleteIfExists(directory.manifestFile());
        removeLeftovers(directory);
    }

    /** Replaces the blank state of {@code target} with these files of a closed state. Not atomic. */
    public static void moveInto(DataFiles target, List<Path> files) throws IOException {
        TableFiles.deleteLmdbState(target);
        for (Path file : files) {
            Files.move(file, target.path().resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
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
