package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.store.common.ChunkReader;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateTransferException;
import org.lockstep.store.table.StoredFile;

/** Receives a state as tables of a new generation. Renaming its manifest makes it the server's state. */
@NullMarked
public final class TableImport implements ReceivedState {
    private final DataFiles directory;
    private final byte[] mark;

    /** Both are null once the import is complete. */
    private @Nullable ChunkReader chunks;

    private @Nullable TableLoader loader;

    private TableImport(DataFiles directory, byte[] mark) {
        this.directory = directory;
        this.mark = mark;
    }

    /** Begins to import the state with this header. No other import may exist. */
    public static TableImport open(DataFiles directory, TableLimits limits, byte[] headerBytes) {
        ChunkReader chunks = new ChunkReader(headerBytes);
        TableImport begun = new TableImport(directory, chunks.header().mark());
        begun.chunks = chunks;
        begun.loader = TableLoader.forImport(directory, limits);
        return begun;
    }

    /** The import that was completed but not activated; null if there is none, or it is damaged. */
    public static @Nullable TableImport whole(DataFiles directory) {
        try {
            Manifest manifest = Manifest.read(TableFiles.importManifest(directory));
            manifest.open().files().forEach(StoredFile::close);
            return new TableImport(directory, Objects.requireNonNull(manifest.mark()));
        } catch (DataDirectoryException e) {
            if (e.isDamage()) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public void write(byte[] chunk) {
        if (chunks == null || loader == null) {
            throw new StateTransferException("received a state chunk after the last one");
        }
        if (!chunks.read(chunk, loader)) {
            loader.complete(mark, null);
            loader.publish();
            close();
            chunks = null;
        }
    }

    @Override
    public boolean isWhole() {
        return chunks == null;
    }

    @Override
    public byte[] mark() {
        return mark.clone();
    }

    @Override
    public void activate() {
        if (!isWhole()) {
            throw new IllegalStateException("the imported state is incomplete");
        }
        directory.requireStateClosed();
        Path file = TableFiles.importManifest(directory);
        try {
            GuardedFiles.move(
                    file,
                    directory.manifestFile(),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            TableFiles.removeLeftovers(directory);
        } catch (IOException e) {
            throw directory.unusable("cannot replace the state with " + file, e);
        }
    }

    @Override
    public void close() {
        if (loader != null) {
            loader.close();
            loader = null;
        }
    }
}
