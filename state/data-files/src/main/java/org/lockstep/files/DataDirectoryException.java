package org.lockstep.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The data directory cannot be used. The message is one line that names the thing and says what to do. */
public final class DataDirectoryException extends RuntimeException {
    /** Why, for the exit code. */
    public enum Kind {
        /** It cannot be created, read or written. */
        UNUSABLE,
        /** Another server holds it. */
        IN_USE,
        /** It holds something that this version did not write. */
        FOREIGN_FORMAT,
        /** A file in it was made by another program, or with another data directory. */
        FOREIGN_FILE,
        /** A file is missing, cut short, or fails its checks. */
        DAMAGED,
        /** The file system has no space left. */
        DISK_FULL
    }

    private final Kind kind;

    public DataDirectoryException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public DataDirectoryException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** For when {@code doing} has failed in {@code directory}, which the setting {@code key} names. */
    public static DataDirectoryException unusable(String key, Path directory, String doing, IOException e) {
        if (LmdbEnv.isSpaceLow(directory) || Shortage.isCauseOf(e)) {
            return new DataDirectoryException(Kind.DISK_FULL, doing + ": " + LmdbEnv.fullDisk(directory, e), e);
        }
        if (e instanceof NoSuchFileException deleted && deleted.getReason() != null) { // the JDK gives no reason
            return new DataDirectoryException(Kind.UNUSABLE, doing + ": " + reason(e)
                    + "; stop any job that deletes or moves this server's files (docs/tasks/troubleshooting.md#files-were-deleted)", e);
        }
        return new DataDirectoryException(Kind.UNUSABLE, doing + ": " + reason(e)
                + (reason(e).startsWith("Read-only") ? "; mount it writable (under systemd, add it to ReadWritePaths=)"
                        : "; give this server's user write access there") + ", or set " + key + " to another directory", e);
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof FileAlreadyExistsException) {
            return "a file is in the place of a directory";
        }
        return e instanceof FileSystemException known && known.getReason() != null ? known.getReason() : e.toString();
    }

    /** For a file that carries another disk's id. */
    public static DataDirectoryException foreignFile(Path file) {
        return new DataDirectoryException(Kind.FOREIGN_FILE, file + " belongs to a different data directory from the FORMAT file "
                + "next to it; nothing was changed: restore the whole directory from one backup");
    }

    public Kind kind() {
        return kind;
    }

    /** Whether what is there is of no use, so that a member of an ensemble is better off without it. */
    public boolean isDamage() {
        return kind == Kind.DAMAGED || kind == Kind.FOREIGN_FILE;
    }
}
