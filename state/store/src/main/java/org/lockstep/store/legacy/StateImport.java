package org.lockstep.store.legacy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;
import org.lockstep.store.common.ChunkReader;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateTransferException;
import org.lockstep.store.lsm.TableFiles;

/**
 * Takes a state that {@link StateExport} of another server sends, into a file beside this server's state, {@code
 * state.mdb.import}, and puts it in its place when it is whole. Until then the old state is not touched.
 *
 * <p>Chunks are written in transactions of a MiB or so. Only an import that is whole outlasts its process ({@link #whole}). One
 * thread.
 */
public final class StateImport implements ReceivedState {
    /** Whoever else flushes to this disk waits for such a flush: with 8 MiB, one in a hundred took 4 ms more. */
    private static final int COMMIT_BYTES = 1 << 20;
    private static final byte[] HEADER = "import.header".getBytes(StandardCharsets.UTF_8);
    private static final byte[] WHOLE = "import.whole".getBytes(StandardCharsets.UTF_8);

    private final DataFiles directory;
    private final Path file;
    private final LmdbEnv env;
    private final EntryTable system;
    private final Appender appender;
    private final ChunkReader chunks;
    private boolean whole;
    private boolean closed;

    private StateImport(DataFiles directory, Path file, ChunkReader chunks, LmdbEnv env) {
        this.directory = directory;
        this.file = file;
        this.chunks = chunks;
        this.env = env;
        system = new EntryTable(env, LmdbState.SYSTEM);
        appender = new Appender(env);
    }

    /**
     * Begins the import of the state that {@code headerBytes} names, in place of any other.
     *
     * @throws StateTransferException when {@code headerBytes} is no header of this version
     * @throws DataDirectoryException when the file cannot be made
     */
    public static StateImport open(DataFiles directory, StorageOptions options, byte[] headerBytes) {
        ChunkReader chunks = new ChunkReader(headerBytes);
        Path file = importFile(directory);
        discard(directory);
        LmdbState.format(file, directory.diskId(), options);
        StateImport begun = new StateImport(directory, file, chunks, LmdbEnv.open(file, options.stateMapBytes()));
        begun.appender.commit(txn -> begun.system.put(txn, HEADER, headerBytes));
        return begun;
    }

    /**
     * The import that an earlier process has brought to its end and not put in the state's place, or null. Whether it is to be
     * put there is told by the log: its floor stands at the mark of the state that belongs to it.
     */
    public static StateImport whole(DataFiles directory, StorageOptions options) {
        Path file = importFile(directory);
        byte[] headerBytes = Files.exists(file) ? headerIfWhole(file, options) : null;
        if (headerBytes == null) {
            return null;
        }
        StateImport found = new StateImport(directory, file, new ChunkReader(headerBytes),
                LmdbEnv.open(file, options.stateMapBytes()));
        found.whole = true;
        return found;
    }

    private static byte[] headerIfWhole(Path file, StorageOptions options) {
        try (LmdbEnv env = LmdbEnv.open(file, options.stateMapBytes())) {
            LmdbState.tableNames().forEach(env::table); // a file that lacks one is damaged
            EntryTable system = new EntryTable(env, LmdbState.SYSTEM);
            try (Txn<ByteBuffer> txn = env.read()) {
                return system.get(txn, WHOLE) == null ? null : system.get(txn, HEADER);
            }
        } catch (DataDirectoryException e) {
            return null; // half made, or damaged: of no use
        } catch (LmdbException e) {
            if (LmdbEnv.isImpossibleLength(e)) {
                return null;
            }
            throw e;
        }
    }

    private static Path importFile(DataFiles directory) {
        Path state = directory.stateFile();
        return state.resolveSibling(state.getFileName() + ".import");
    }

    /** Removes an import that was begun and is not wanted any more. */
    public static void discard(DataFiles directory) {
        Path file = importFile(directory);
        try {
            GuardedFiles.deleteIfExists(file);
            GuardedFiles.deleteIfExists(Path.of(file + "-lock"));
        } catch (IOException e) {
            throw directory.unusable("cannot remove " + file, e);
        }
    }

    /** True once the last chunk is on the medium and everything was counted. */
    @Override
    public boolean isWhole() {
        return whole;
    }

    /** The mark that the state will have. */
    @Override
    public byte[] mark() {
        return chunks.header().mark().clone();
    }

    /**
     * Takes the next chunk.
     *
     * @throws StateTransferException when it is damaged, not the next one, or the last and the count is wrong
     * @throws org.lockstep.ensemble.core.LogFailedException when it cannot be written
     */
    @Override
    public void write(byte[] chunk) {
        if (!chunks.read(chunk, appender)) {
            appender.commit(txn -> {
                system.put(txn, LmdbState.MARK, chunks.header().mark());
                system.put(txn, WHOLE, new byte[1]);
            });
            whole = true;
        } else if (appender.pendingBytes() >= COMMIT_BYTES) {
            appender.commit(txn -> { });
        }
    }

    /**
     * Puts the imported state in the place of this server's, at once and for good. The old one must be closed; the new one is
     * then opened as usual. Closes this import.
     */
    @Override
    public void activate() {
        if (!whole) {
            throw new IllegalStateException("the imported state is incomplete");
        }
        directory.requireStateClosed();
        close();
        try {
            GuardedFiles.deleteIfExists(Path.of(directory.stateFile() + "-lock"));
            GuardedFiles.deleteIfExists(Path.of(file + "-lock"));
            if (Files.exists(directory.manifestFile())) { // a migration has ended since this import began
                removeTables();
            }
            GuardedFiles.move(file, directory.stateFile(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            DurableFiles.syncDirectory(directory.path());
        } catch (IOException e) {
            throw directory.unusable("cannot replace the state with " + file, e);
        }
    }

    /** Leaves a blank state.mdb, because a start would take a directory without any state for a damaged one. */
    private void removeTables() throws IOException {
        TableFiles.deleteLmdbState(directory);
        LmdbState.format(directory.stateFile(), directory.diskId(), StorageOptions.DEFAULT);
        GuardedFiles.deleteIfExists(Path.of(directory.stateFile() + "-lock"));
        DurableFiles.syncDirectory(directory.path());
        GuardedFiles.deleteIfExists(directory.manifestFile());
        DurableFiles.syncDirectory(directory.path());
        TableFiles.removeLeftovers(directory);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            env.close();
        }
    }
}
