package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.compat.crash.SmallDisk.FileSystem;
import org.lockstep.files.ReserveFile;

/** The reserve file holds real space, and leaves the kernel nothing to write in a burst. Needs root. */
@Tag("slow")
@Tag("root")
class ReserveFileTest {
    private static final int DISK_MEGABYTES = 300;
    private static final long RESERVE_BYTES = 8 << 20;
    private static final long FILE_BYTES = 2 * RESERVE_BYTES;
    private static final long METADATA_BYTES = 1 << 20;

    @TempDir
    Path scratch;

    @Test
    void ext4ReservesTheSpaceWithoutWritingIt() throws IOException {
        try (SmallDisk disk = new SmallDisk(scratch, DISK_MEGABYTES)) {
            long freeBytes = disk.freeBytes();
            long before = writtenBytes(disk);
            grow(disk, 0);
            sync(disk);

            assertTrue(freeBytes - disk.freeBytes() >= FILE_BYTES);
            assertTrue(writtenBytes(disk) - before < FILE_BYTES / 2);
        }
    }

    @Test
    void itLeavesTheSpaceThatMustStayFree() throws IOException {
        try (SmallDisk disk = new SmallDisk(scratch, DISK_MEGABYTES)) {
            long keptBytes = disk.freeBytes() - FILE_BYTES / 2;
            grow(disk, keptBytes);

            assertTrue(disk.freeBytes() >= keptBytes);
            assertEquals(keptBytes, disk.freeBytes(), METADATA_BYTES);
        }
    }

    @Test
    void otherFileSystemsGetEachStepFlushed() throws IOException {
        try (SmallDisk disk = new SmallDisk(scratch, DISK_MEGABYTES, FileSystem.EXT2)) {
            long before = writtenBytes(disk);
            grow(disk, 0);

            assertTrue(writtenBytes(disk) - before >= FILE_BYTES);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EXT4", "EXT2"})
    void aSparseCopyGetsItsSpaceBack(FileSystem type) throws IOException {
        try (SmallDisk disk = new SmallDisk(scratch, DISK_MEGABYTES, type)) {
            try (RandomAccessFile copy = new RandomAccessFile(
                    disk.mount().resolve("lockstep.reserve").toFile(), "rw")) {
                copy.setLength(FILE_BYTES);
            }
            long freeBytes = disk.freeBytes();
            grow(disk, 0);

            assertEquals(FILE_BYTES, freeBytes - disk.freeBytes(), METADATA_BYTES);
        }
    }

    private static void grow(SmallDisk disk, long keptBytes) {
        ReserveFile file = new ReserveFile(disk.mount());
        for (int steps = 0; file.adjust(RESERVE_BYTES, keptBytes); steps++) {
            assertTrue(steps < DISK_MEGABYTES, "it never ends");
        }
    }

    private static void sync(SmallDisk disk) throws IOException {
        SmallDisk.run("sync", "-f", disk.mount().toString());
    }

    private static long writtenBytes(SmallDisk disk) throws IOException {
        Path stat = Path.of(Files.getFileStore(disk.mount()).name().replace("/dev/", "/sys/block/"), "stat");
        return 512 * Long.parseLong(Files.readString(stat).strip().split("\\s+")[6]);
    }
}
