package org.lockstep.files;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Identifies the file system of a directory.
 *
 * @param device its device number, which differs for each btrfs subvolume and ZFS dataset
 * @param type as in /proc/mounts, or empty if that is unknown
 * @param source what was mounted, such as {@code /dev/sda1} or {@code tank/zookeeper/log}
 */
@NullMarked
public record FileSystemId(long device, String type, String source) {
    /** Directories that cannot be told apart count as one disk, which is the cautious answer. */
    public static boolean isOneDisk(Path first, Path second) {
        try {
            return of(first).sharesSpaceWith(of(second));
        } catch (IOException | UnsupportedOperationException e) {
            return true;
        }
    }

    private static FileSystemId of(Path directory) throws IOException {
        long device = (Long) Files.getAttribute(directory, "unix:dev");
        try {
            FileStore store = Files.getFileStore(directory);
            return new FileSystemId(device, store.type(), store.name());
        } catch (IOException e) {
            return new FileSystemId(device, "", ""); // there is no /proc/mounts
        }
    }

    /** Whether a write to one takes free space from the other: rule S24 of docs/internals/storage.md. */
    public boolean sharesSpaceWith(FileSystemId other) {
        return device == other.device || !pool().isEmpty() && pool().equals(other.pool());
    }

    /** Empty for a file system that has its space to itself. */
    private String pool() {
        return switch (type) {
            case "btrfs" -> source;
            case "zfs" -> source.split("/", 2)[0];
            default -> "";
        };
    }
}
