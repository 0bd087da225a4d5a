package org.lockstep.server.storage;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.ReserveFile;
import org.lockstep.replica.space.ReserveFileUse;

/** Writes a {@link ReserveFile} into each directory in the background, and restores it after it has been used. */
@NullMarked
final class ReserveKeeper implements AutoCloseable {
    private static final int PAUSE_MILLIS = 30_000;
    /** Spreads the writes, because the log's fsyncs may have to wait for them. */
    private static final int STEP_PAUSE_MILLIS = 10;
    /** With this much free space the file can wait, so short-lived servers, such as those of tests, never write it. */
    private static final long AMPLE_BYTES = 2L << 30;

    private static final long AMPLE_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The servers of a new ensemble all write their files at once, so a burst would stall every disk. */
    private static final int AMPLE_STEP_PAUSE_MILLIS = 1000;

    private final List<Path> directories;
    private final LongSupplier diskReserveBytes;
    private final ToLongFunction<Path> keptBytes;
    private final Map<Path, ReserveFile> files = new HashMap<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread = new Thread(this::run, "lockstep-disk-reserve");
    private volatile ReserveFileUse use = ReserveFileUse.KEEP;

    /** @param keptBytes what must stay free on a directory's disk */
    ReserveKeeper(List<Path> directories, LongSupplier diskReserveBytes, ToLongFunction<Path> keptBytes) {
        this.keptBytes = keptBytes;
        this.directories = directories;
        this.diskReserveBytes = diskReserveBytes;
        thread.setDaemon(true);
        thread.start();
    }

    /** The free space or {@code diskReserveBytes} has changed. */
    void wake() {
        wakeUps.release();
    }

    void setUse(ReserveFileUse next) {
        use = next;
        wake();
    }

    private void run() {
        long startNanos = System.nanoTime();
        try {
            while (true) {
                for (Path directory : directories) {
                    if (System.nanoTime() - startNanos > AMPLE_DELAY_NANOS || FreeBytes.at(directory) < AMPLE_BYTES) {
                        files.computeIfAbsent(directory, ReserveFile::new);
                    }
                }
                if (use == ReserveFileUse.RELEASE) {
                    directories.forEach(each -> new ReserveFile(each).releaseForCatchUp(diskReserveBytes.getAsLong()));
                }
                if (use == ReserveFileUse.GROW
                        && ReserveFile.adjustAll(files.values(), diskReserveBytes.getAsLong(), keptBytes)) {
                    boolean canWait = directories.stream().allMatch(each -> FreeBytes.at(each) >= AMPLE_BYTES);
                    Thread.sleep(canWait ? AMPLE_STEP_PAUSE_MILLIS : STEP_PAUSE_MILLIS);
                } else if (wakeUps.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
