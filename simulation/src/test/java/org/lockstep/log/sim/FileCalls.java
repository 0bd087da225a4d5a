package org.lockstep.log.sim;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Set;
import org.lmdbjava.Txn;
import org.lockstep.files.DataFiles;
import org.lockstep.files.IoBudget;

/**
 * Where {@link InstrumentedStorage} sends the file operations of the code under test. Before and after each, another
 * thread may run or the process may crash. One run at a time uses this class.
 */
public final class FileCalls {
    private static VolatileDisk disk;
    private static Scheduler scheduler;

    private FileCalls() {}

    static void attach(VolatileDisk newDisk, Scheduler newScheduler) {
        disk = newDisk;
        scheduler = newScheduler;
    }

    public static void crashPoint() {
        scheduler.crashPoint();
    }

    public static void awaitHeldFiles() {
        scheduler.awaitMonitor();
    }

    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        List<OpenOption> given = List.of(options);
        if (given.contains(StandardOpenOption.CREATE_NEW)
                || given.contains(StandardOpenOption.TRUNCATE_EXISTING)
                || given.contains(StandardOpenOption.CREATE) && !Files.exists(file)) {
            crashPoint();
            FileChannel created = disk.open(file, options);
            scheduler.interruptionPoint();
            return created;
        }
        return disk.open(file, options);
    }

    /** A file's mode makes no difference to a crash. */
    public static FileChannel open(Path file, Set<? extends OpenOption> options, FileAttribute<?>... mode)
            throws IOException {
        return open(file, options.toArray(OpenOption[]::new));
    }

    public static int write(FileChannel channel, ByteBuffer bytes) throws IOException {
        int written = write(channel, bytes, channel.position());
        channel.position(channel.position() + written);
        return written;
    }

    public static int write(FileChannel channel, ByteBuffer bytes, long offset) throws IOException {
        crashPoint();
        int written = disk.write(channel, bytes, offset);
        crashPoint();
        return written;
    }

    /** What is written while an fsync runs is not covered by it. */
    public static void force(FileChannel channel, boolean metadata) throws IOException {
        Runnable completion = disk.beginFsync(channel);
        crashPoint();
        channel.size(); // fails if another thread has closed the file meanwhile
        disk.countFsync();
        completion.run();
        crashPoint();
    }

    public static FileChannel truncate(FileChannel channel, long size) throws IOException {
        crashPoint();
        disk.truncate(channel, size);
        crashPoint();
        return channel;
    }

    public static Path move(Path from, Path to, CopyOption... options) throws IOException {
        crashPoint();
        disk.move(from, to, options);
        aimAt(from);
        crashPoint();
        return to;
    }

    public static Path createLink(Path link, Path existing) throws IOException {
        crashPoint();
        disk.createLink(link, existing);
        crashPoint();
        return link;
    }

    public static boolean deleteIfExists(Path file) throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        crashPoint();
        disk.delete(file);
        aimAt(file);
        crashPoint();
        return true;
    }

    /** A state is replaced so rarely that a crash at a random point would hardly ever interrupt that. */
    private static void aimAt(Path goneName) {
        boolean replacesState = goneName.getFileName().toString().matches("state\\.manifest(\\.import)?");
        scheduler.mayCrashSoon(replacesState ? 2 : 32);
    }

    public static long getUsableSpace(File directory) {
        return disk.freeBytes();
    }

    /** A budget that never sleeps. Nobody shares it, so the real duration of the log's fsyncs has no effect. */
    public static IoBudget ioBudget(DataFiles directory) {
        return new IoBudget(() -> 0, nanos -> {});
    }

    /** An LMDB commit is atomic and durable here. {@code PowerLossTest} crashes inside commits. */
    public static void commit(Txn<?> txn) {
        crashPoint();
        txn.commit();
        crashPoint();
    }
}
