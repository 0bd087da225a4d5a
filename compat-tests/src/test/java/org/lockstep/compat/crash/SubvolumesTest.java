package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.FileSystemId;

/** Needs root. */
@NullMarked
@Tag("slow")
@Tag("root")
class SubvolumesTest {
    @Test
    void twoSubvolumesOfOneBtrfsAreOneDisk(@TempDir Path scratch) throws IOException {
        try (SmallDisk disk = new SmallDisk(scratch.resolve("pool"), 300, SmallDisk.FileSystem.BTRFS)) {
            Path state = subvolume(disk, "state");
            Path log = subvolume(disk, "log");

            assertNotEquals(Files.getAttribute(state, "unix:dev"), Files.getAttribute(log, "unix:dev"));
            assertTrue(FileSystemId.isOneDisk(state, log));
            assertFalse(FileSystemId.isOneDisk(state, scratch));
        }
    }

    private static Path subvolume(SmallDisk disk, String name) throws IOException {
        Path path = disk.mount().resolve(name);
        SmallDisk.run("btrfs", "subvolume", "create", path.toString());
        return Files.createDirectory(path.resolve("data"));
    }
}
