package org.lockstep.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Creates files and directories that only their owner can use, whatever the umask. Existing ones keep their modes. */
@NullMarked
public final class OwnerOnly {
    /** For native code that creates files. */
    static final int FILE_MODE = 0b110_000_000;

    private OwnerOnly() {}

    /** As {@link FileChannel#open(Path, OpenOption...)}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), mode(file, "rw-------"));
    }

    /** Creates {@code file} if it is missing, for code that cannot choose the mode itself. */
    public static Path ensureFile(Path file) throws IOException {
        open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
        return file;
    }

    /** Creates an empty file in place of any old one, which would keep its mode. */
    public static Path replaceFile(Path file) throws IOException {
        Files.deleteIfExists(file);
        return ensureFile(file);
    }

    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, mode(directory, "rwx------"));
    }

    /** Creates {@code directory} if it is missing. New parents get the usual mode, because others may share them. */
    public static Path ensureDirectory(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        return Files.createDirectories(directory, mode(directory, "rwx------"));
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
