package org.lockstep.directory;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.lockstep.directory.FullDiskTest.run;
import static org.lockstep.log.Fixtures.SMALL;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.DiskSpace;

/** The data is part of a container's image, so the first change of a file copies it to the upper layer. */
@Tag("slow")
@Tag("root")
class OverlayTest {
    private static final String MANIFEST = "lockstep-3/state.manifest";
    private static final FileTime OLD = FileTime.fromMillis(0);

    @Test
    void aFileThatGetsANewInodeWithItsNewTimeIsNotForeign(@TempDir Path temp) throws Exception {
        run("mount", "-t", "tmpfs", "tmpfs", temp.toString()); // an upper layer cannot itself be on an overlay
        try {
            Path lower = temp.resolve("lower");
            DataDirectory.open(lower, SMALL).close();
            // Linux keeps the inode number of such a copy unless the file has a second name.
            Files.createLink(lower.resolve("backup"), lower.resolve(MANIFEST));
            Files.setLastModifiedTime(lower.resolve(MANIFEST), OLD);
            Path data = Files.createDirectory(temp.resolve("data"));
            String layers = "lowerdir=" + lower + ",upperdir=" + Files.createDirectory(temp.resolve("upper"))
                    + ",workdir=" + Files.createDirectory(temp.resolve("work"));
            run("mount", "-t", "overlay", "-o", layers, "overlay", data.toString());
            try (ServerDirectories directories = new ServerDirectories(data, data);
                    DataDirectory directory = directories.open(SMALL, false)) {
                new FileCheck(directory, () -> {}, () -> DiskSpace.UNLIMITED).begin();
                assertNotEquals(OLD, Files.getLastModifiedTime(data.resolve(MANIFEST)));
                assertNull(directories.check());
            }
        } finally {
            run("umount", "--recursive", temp.toString());
        }
    }
}
