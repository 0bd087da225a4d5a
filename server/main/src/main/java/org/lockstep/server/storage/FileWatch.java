package org.lockstep.server.storage;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.FileCheck;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FileRestorer;
import org.lockstep.files.OwnFiles;
import org.lockstep.metrics.Meters;
import org.lockstep.server.admin.MissingFiles;
import org.lockstep.store.StateStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link FileCheck} on a thread of its own, because restoring a large state takes long. */
@NullMarked
public final class FileWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileWatch.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FileCheck check;
    private final FileRestorer restorer;
    private final RecentDeletions deletions;
    private final OwnFiles ownFiles;
    private final Runnable reopen;
    private final Consumer<Throwable> fail;
    private final Thread thread = new Thread(this::watch, "lockstep-files");
    private final @Nullable Path myIdFile;
    private volatile boolean lacksMyId;
    private volatile boolean hasStoppedServing;
    private boolean wantsReopening;
    private boolean closed;

    /** Counts deleted files, until an hour has passed without any. It outlives the reopenings of a node. */
    public static final class RecentDeletions {
        private static final long KEPT_NANOS = TimeUnit.HOURS.toNanos(1);

        private long count;
        private long lastNanos;

        synchronized void add(int files) {
            if (files > 0) {
                count = count() + files;
                lastNanos = System.nanoTime();
            }
        }

        synchronized long count() {
            return System.nanoTime() - lastNanos < KEPT_NANOS ? count : 0;
        }
    }

    /**
     * Starts the thread. Close this before the store.
     *
     * @param myIdFile null if the next start does not need it
     * @param reopen closes the node in an orderly way and opens it again; must return at once
     * @param fail stops the server; must return at once
     */
    public FileWatch(
            DataFiles data,
            StateStore store,
            @Nullable Path myIdFile,
            RecentDeletions deletions,
            Runnable reopen,
            Consumer<Throwable> fail,
            MetricRegistry metrics) {
        this.check = new FileCheck(
                data, store::restoreDeleted, () -> hasStoppedServing ? DiskSpace.UNLIMITED : store.diskSpace());
        this.restorer = data.heldFiles().restorer();
        this.deletions = deletions;
        this.ownFiles = data.heldFiles().ownFiles();
        this.reopen = reopen;
        this.fail = fail;
        this.myIdFile = myIdFile;
        check.begin();
        checkMyId();
        deletions.add(restorer.takeDeletedCount());
        Meters.gauge(metrics, "storage.files.deleted", deletions::count);
        Meters.gauge(
                metrics, MissingFiles.GAUGE, () -> (long) restorer.missing().size() + (lacksMyId ? 1 : 0));
        thread.setDaemon(true);
        thread.start();
    }

    private void watch() {
        do {
            LockSupport.parkNanos(wantsReopening ? CONFIRMATION_NANOS : INTERVAL_NANOS);
        } while (checkOnce());
    }

    private synchronized boolean checkOnce() {
        if (closed) {
            return false;
        }
        checkMyId();
        wantsReopening = false;
        try {
            wantsReopening = check.run();
        } catch (RuntimeException | InternalError e) { // the latter is a failed read from a memory map
            LOG.warn("Cannot check whether files were deleted", e);
        }
        String replacement = ownFiles.replacement();
        if (replacement != null) {
            fail.accept(new DataDirectoryException(DataDirectoryException.Kind.UNUSABLE, replacement));
            return false;
        }
        int newlyDeleted = restorer.takeDeletedCount();
        deletions.add(newlyDeleted);
        // While a job is still deleting, the server can serve from its open files, but could not open them again.
        if (wantsReopening && newlyDeleted == 0) {
            wantsReopening = false;
            LOG.warn("This server is disconnecting its clients and reopening its data, to restore deleted files");
            reopen.run();
        }
        return true;
    }

    /** The server will admit no more writes, so the copies may use its reserve and claims. */
    void releaseReserve() {
        hasStoppedServing = true;
    }

    /** Restores what it can, and returns whether closing the log and the state would restore the rest. */
    synchronized boolean isSafeToClose() {
        return closed || check.run() || restorer.missing().isEmpty();
    }

    /** That file is the operator's, so it is not restored. */
    private void checkMyId() {
        boolean isMissing = myIdFile != null && myIdFile.toFile().length() == 0;
        if (isMissing && !lacksMyId) {
            LOG.error("{} is missing or empty. Write this server's id into it, or the next start fails", myIdFile);
        }
        lacksMyId = isMissing;
    }

    /** Waits for a running check. An interrupt would close the files that it reads. */
    @Override
    public synchronized void close() {
        closed = true;
        check.end();
        LockSupport.unpark(thread);
    }
}
