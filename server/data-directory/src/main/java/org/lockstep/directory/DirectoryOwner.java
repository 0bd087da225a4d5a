package org.lockstep.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;

/**
 * The small files in a data directory that say whose it is. They can be read while the server runs. Releases that do
 * not know them ignore them.
 */
@NullMarked
public final class DirectoryOwner {
    private final Path dataDir;
    private final Path serverIdFile;
    private final Path joinedMark;

    public DirectoryOwner(Path dataDir) {
        this.dataDir = dataDir;
        Path directory = dataDir.resolve(DirectoryFormat.NAME);
        serverIdFile = directory.resolve("SERVER-ID");
        joinedMark = directory.resolve("JOINED-AN-ENSEMBLE");
    }

    /** The server that the directory belongs to. Empty for a standalone server's, and if the file is damaged. */
    public OptionalInt serverId() throws IOException {
        try {
            String text =
                    Files.readString(serverIdFile, StandardCharsets.ISO_8859_1).strip();
            return text.matches("\\d+") ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
        } catch (NoSuchFileException | NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    public void setServerId(int serverId) throws IOException {
        if (!serverId().equals(OptionalInt.of(serverId))) {
            DurableFiles.write(serverIdFile, serverId + "\n");
        }
    }

    public void clearServerId() throws IOException {
        GuardedFiles.deleteIfExists(serverIdFile);
    }

    /** Whether the server joined an ensemble while its zoo.cfg listed no other server. */
    public boolean hasJoined() {
        return Files.exists(joinedMark);
    }

    public void setJoined(boolean joined) throws IOException {
        if (joined) {
            DurableFiles.write(joinedMark, "this server joined an ensemble that its zoo.cfg did not list\n");
        } else if (Files.exists(dataDir)) {
            DirectoryLock.heldFilesIn(dataDir).delete(dataDir.toRealPath().resolve(dataDir.relativize(joinedMark)));
        }
    }
}
