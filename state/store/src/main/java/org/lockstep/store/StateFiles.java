package org.lockstep.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.lsm.TableFiles;
import org.lockstep.store.lsm.TableImport;
import org.lockstep.store.lsm.TableLimits;
import org.lockstep.store.lsm.TableLoader;
import org.lockstep.store.upgrade.OldFiles;

/** Creates, receives and moves the files of a state. */
@NullMarked
public final class StateFiles {
    private StateFiles() {}

    /** The sizes of the tables for this JVM's heap. */
    public static TableLimits limits() {
        return TableLimits.forHeap(Runtime.getRuntime().maxMemory());
    }

    /** Creates a state in {@code directory} that the caller fills. */
    public static StateBuild build(Path directory, String diskId) {
        return new StateBuild(new TableLoader(directory.resolve(DataFiles.MANIFEST_FILE), diskId, limits()), directory);
    }

    /** Whether the directory has a state, in any format. */
    public static boolean exists(DataFiles directory) {
        return Files.exists(mainFile(directory));
    }

    /** The manifest, or the file that an earlier release has in its place. */
    public static Path mainFile(DataFiles directory) {
        return Objects.requireNonNullElse(OldFiles.insteadOf(directory.manifestFile()), directory.manifestFile());
    }

    /** All files of the state. Tables come last, because they mean nothing without the manifest. */
    public static List<Path> list(DataFiles directory) throws IOException {
        List<Path> files = new ArrayList<>(OldFiles.list(directory.manifestFile()));
        files.add(directory.manifestFile());
        files.addAll(TableFiles.list(directory));
        files.removeIf(Files::notExists);
        return files;
    }

    /** Deletes what an interrupted checkpoint, merge, import or conversion has left. The state must be closed. */
    public static void removeLeftovers(DataFiles directory) throws IOException {
        if (TableFiles.removeLeftovers(directory)) {
            OldFiles.delete(directory.manifestFile());
        }
    }

    /** Atomically replaces the state with a blank one, and frees its space. The state must be closed. */
    public static void discard(DataFiles directory) throws IOException {
        directory.requireStateClosed();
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
    public static ReceivedState receive(DataFiles directory, byte[] header) {
        return receive(directory, limits(), header);
    }

    /** As {@link #receive(DataFiles, byte[])}, with other sizes for the tables. */
    public static ReceivedState receive(DataFiles directory, TableLimits limits, byte[] header) {
        StateChunks.Header.decode(header);
        discardReceived(directory);
        return TableImport.open(directory, limits, header);
    }

    /** The state that was received completely but not activated, or null. */
    public static @Nullable ReceivedState received(DataFiles directory) {
        return TableImport.whole(directory);
    }

    /** Removes a received state, which must be closed. */
    public static void discardReceived(DataFiles directory) {
        try {
            TableFiles.discardImport(directory);
        } catch (IOException e) {
            throw directory.unusable("cannot remove a received state in " + directory.path(), e);
        }
    }
}
