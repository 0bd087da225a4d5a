package org.lockstep.files;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Collection;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file without meaning that holds disk space for a start on a full disk. A running server gives that space up
 * only if writes wait for it, and never all of it, because a program that is filling the disk would take it too.
 */
@NullMarked
public final class ReserveFile {
    private static final Logger LOG = LoggerFactory.getLogger(ReserveFile.class);
    private static final String NAME = "lockstep.reserve";
    private static final int STEP_BYTES = 1 << 20;
    private static final int BUFFER_BYTES = 32 << 10;

    /** The file grows to at most one in this many bytes of the disk. */
    private static final int DISK_SHARES = 10;

    /** By default, btrfs commits every 30 seconds. */
    private static final long COMMIT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(35);

    /** Enough free space for a start. */
    private static final long START_BYTES = 16 << 20;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Path directory;
    private final File file;
    private long grownNanos;
    private long freeBytesAfterGrowth;
    private long grownBytes;
    private boolean isChecked;

    /** @param directory dataDir or dataLogDir */
    public ReserveFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME).toFile();
    }

    /** Gives up most of the file if the disk has less free space than that. Call this before a start writes. */
    public void releaseIfNeeded() {
        long length = file.length();
        long released = DiskSpace.startBytes(length);
        if (FreeBytes.at(directory) >= released) {
            return;
        }
        try (RandomAccessFile out = open()) {
            truncate(out, length - released);
            long neededBytes = Math.min(released / 2, START_BYTES);
            if (FreeBytes.at(directory) < neededBytes) {
                // btrfs frees nothing of an extent that is partly in use.
                truncate(out, 0);
                LOG.info("Waiting up to 35 s for the file system to free the space of {}", file);
                awaitFree(neededBytes);
            }
            LOG.warn(
                    "The disk is nearly full: released {} kB of {} in order to start",
                    (length - out.length()) >> 10,
                    file);
        } catch (IOException e) {
            LOG.warn("Cannot resize {}: {}", file, e.getMessage());
        }
    }

    /** Gives up as much as a start would, but only once: the rest stays for a start. */
    public void releaseForCatchUp(long diskReserveBytes) {
        long released = releasableBytes(diskReserveBytes);
        if (released == 0) {
            return;
        }
        try (RandomAccessFile out = open()) {
            truncate(out, out.length() - released);
            LOG.warn("Writes need this server: released {} kB of {} in order to catch up", released >> 10, file);
        } catch (IOException e) {
            LOG.warn("Cannot resize {}: {}", file, e.getMessage());
        }
    }

    /** What {@link #releaseForCatchUp} would free now. */
    public long releasableBytes(long diskReserveBytes) {
        long fullBytes = allowedBytes(diskReserveBytes);
        long bytes = file.length() - (fullBytes - DiskSpace.startBytes(fullBytes));
        return bytes < STEP_BYTES ? 0 : bytes;
    }

    /** How much the file lacks of its full size. */
    public long missingBytes(long diskReserveBytes) {
        return Math.max(0, allowedBytes(diskReserveBytes) - file.length());
    }

    private long allowedBytes(long diskReserveBytes) {
        return Math.min(
                DiskSpace.reserveFileBytes(diskReserveBytes), directory.toFile().getTotalSpace() / DISK_SHARES);
    }

    private RandomAccessFile open() throws IOException {
        return GuardedFiles.run(
                file.toPath(),
                () -> new RandomAccessFile(OwnerOnly.ensureFile(file.toPath()).toFile(), "rw"));
    }

    private static void truncate(RandomAccessFile out, long length) throws IOException {
        out.setLength(length);
        out.getFD().sync(); // a journalling file system reuses the blocks only after its next commit
    }

    /** btrfs and ZFS report freed space only after their next commit. */
    private void awaitFree(long bytes) {
        long startNanos = System.nanoTime();
        while (FreeBytes.at(directory) < bytes && System.nanoTime() - startNanos < COMMIT_WAIT_NANOS) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /**
     * Takes one step towards the size that suits {@code diskReserveBytes}.
     *
     * @param diskReserveBytes as configured, not scaled to the disk
     * @param keptBytes what must stay free, so that the disk does not count as low
     * @return false if there is nothing to do, or if the step failed
     */
    public boolean adjust(long diskReserveBytes, long keptBytes) {
        long wanted = DiskSpace.reserveFileBytes(diskReserveBytes);
        // The disk's size limits only growth, because on ZFS it falls as the pool fills.
        long allowed = allowedBytes(diskReserveBytes);
        long length = file.length();
        boolean shrinks = length > wanted;
        long freeBytes = FreeBytes.at(directory);
        if (recentGrowthBytes() > 0) {
            // Until its next commit, btrfs reports the space of the last steps as free.
            freeBytes = Math.min(freeBytes, freeBytesAfterGrowth);
        }
        long spareBytes = freeBytes - keptBytes;
        long growthBytes = Math.min(allowed - length, spareBytes - 1) / STEP_BYTES * STEP_BYTES;
        isChecked |= length < STEP_BYTES;
        boolean checks = !isChecked && spareBytes > length;
        if (!shrinks && !checks && growthBytes <= 0) {
            return false;
        }
        try (RandomAccessFile out = open()) {
            if (shrinks) {
                out.setLength(wanted);
            } else if (checks) {
                repairIfSparse(out);
                isChecked = true;
            } else if (!Fallocate.reserve(file.toPath(), length, growthBytes)) {
                out.seek(length);
                writeRandomStep(out);
                out.getFD().sync(); // otherwise the kernel writes many steps at once, and the log's fsyncs wait
                grownBytes = recentGrowthBytes() + STEP_BYTES;
                grownNanos = System.nanoTime();
                freeBytesAfterGrowth = freeBytes - STEP_BYTES;
            }
            return true;
        } catch (IOException e) {
            LOG.debug("Cannot resize {}", file, e);
            return false;
        }
    }

    /**
     * Takes one {@linkplain #adjust step} with each file, and returns whether any has changed. They may share a disk,
     * even with different device numbers, so each allows for the others' growth that may not be reported yet.
     *
     * @param keptBytes by directory
     */
    public static boolean adjustAll(
            Collection<ReserveFile> files, long diskReserveBytes, ToLongFunction<Path> keptBytes) {
        boolean changed = false;
        for (ReserveFile each : files) {
            long unreportedBytes = files.stream()
                    .filter(other -> other != each)
                    .mapToLong(ReserveFile::recentGrowthBytes)
                    .sum();
            changed |= each.adjust(diskReserveBytes, keptBytes.applyAsLong(each.directory) + unreportedBytes);
        }
        return changed;
    }

    /** Allocated space reads as zeros, so {@code cp} makes a sparse copy, which holds no space. */
    private void repairIfSparse(RandomAccessFile out) throws IOException {
        out.seek(out.length() - Long.BYTES);
        if (out.readLong() == 0 && !Fallocate.reserve(file.toPath(), 0, out.length())) {
            out.setLength(0);
        }
    }

    private long recentGrowthBytes() {
        return System.nanoTime() - grownNanos < COMMIT_WAIT_NANOS ? grownBytes : 0;
    }

    /** Zeros take no space on a file system that compresses. Small buffers keep this from growing the heap. */
    private static void writeRandomStep(RandomAccessFile out) throws IOException {
        SplittableRandom random = new SplittableRandom();
        long[] words = new long[BUFFER_BYTES / Long.BYTES];
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.nativeOrder());
        for (int written = 0; written < STEP_BYTES; written += BUFFER_BYTES) {
            for (int i = 0; i < words.length; i++) {
                words[i] = random.nextLong();
            }
            buffer.asLongBuffer().put(words);
            out.write(buffer.array());
        }
    }
}
