package org.lockstep.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;

/** Names the only ensemble that a blank data directory may join, so that servers with old data cannot recruit it. */
@NullMarked
public final class ExpectedEnsemble {
    private static final String FILE = "JOINS-ENSEMBLE";

    private ExpectedEnsemble() {}

    public static void write(DataFiles directory, UUID ensembleId) throws IOException {
        DurableFiles.write(directory.path().resolve(FILE), ensembleId + "\n");
    }

    /** The ensemble's id, or null if the directory may join any. */
    public static @Nullable UUID of(DataFiles directory) {
        Path file = directory.path().resolve(FILE);
        if (!Files.exists(file)) {
            return null;
        }
        try {
            return UUID.fromString(
                    Files.readString(file, StandardCharsets.ISO_8859_1).strip());
        } catch (IOException e) {
            throw directory.unusable("cannot read " + file, e);
        } catch (IllegalArgumentException e) {
            throw new DataDirectoryException(
                    DataDirectoryException.Kind.UNUSABLE,
                    file + " does not contain an ensemble id: run zkServer.sh recover --join again",
                    e);
        }
    }
}
