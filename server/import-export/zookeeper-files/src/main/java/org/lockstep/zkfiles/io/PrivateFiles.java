package org.lockstep.zkfiles.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.NullMarked;

/** Creates what only its owner may open, whatever the umask: a copy of the tree is not protected by its ACLs. */
@NullMarked
public final class PrivateFiles {
    private PrivateFiles() {}

    /** An existing directory keeps its mode. Missing parents get the usual one, since they may serve others too. */
    public static Path createDirectory(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && Files.notExists(parent)) {
            Files.createDirectories(parent);
        }
        return Files.createDirectories(directory, mode(directory, "rwx------"));
    }

    /** Creates an empty file, in place of any old one. */
    public static Path createFile(Path file) throws IOException {
        Files.deleteIfExists(file);
        return Files.createFile(file, mode(file, "rw-------"));
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
