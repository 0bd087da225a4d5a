package org.lockstep.server.storage;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.directory.ServerDirectories;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.server.ExitCode;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.Failures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link ServerDirectories} across a node's reopenings, and waits for other programs that work in them. */
@NullMarked
public final class DataCustody implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataCustody.class);
    private static final long RETRY_MILLIS = 1000;

    /** A copy counts as complete once nothing has changed for this long. */
    private static final long QUIET_MILLIS = 5000;

    private static final long WATCH_MILLIS = 100;

    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile @Nullable ServerDirectories directories;
    private volatile @Nullable FileWatch fileWatch;
    private final AtomicReference<@Nullable BooleanSupplier> copyCheck = new AtomicReference<>();

    /** Locks the directories at the first call. */
    ServerDirectories take(ServerConfig config) {
        ServerDirectories taken = directories;
        if (taken == null) {
            taken = new ServerDirectories(config.dataDir(), config.dataLogDir());
            directories = taken;
        }
        return taken;
    }

    private ServerDirectories taken() {
        return Objects.requireNonNull(directories);
    }

    /** That of the latest opening. */
    public void setFileWatch(FileWatch watch) {
        fileWatch = watch;
    }

    public void beginReopening() {
        taken().beginReopening();
    }

    /** Only after a failed opening. */
    public boolean hasFilesToRestore() {
        return directories != null && taken().lacksFiles() && taken().canBeRestored() && pause(RETRY_MILLIS);
    }

    /** Returns once all deleted files are back. Until then, only this process has their content. */
    public void restoreFiles() {
        if (directories == null) {
            return;
        }
        watchForCopy(); // or a repair would quarantine the copy's files
        taken().restore();
        for (int attempts = 1; taken().lacksFiles(); attempts++) {
            if (attempts == 1) {
                LOG.warn("This server cannot reopen its data until it has restored its deleted files. It retries every"
                        + " second. Do not stop it (docs/tasks/troubleshooting.md#files-were-deleted)");
            }
            if (!pause(RETRY_MILLIS)) {
                throw new DataDirectoryException(
                        Kind.UNUSABLE,
                        "this server was stopped before it had restored its deleted files"
                                + " (docs/tasks/troubleshooting.md#files-were-deleted)");
            }
            taken().restore();
        }
    }

    /** Whether a write has failed while only this process has the content of some files, as on a full disk. */
    public boolean mustOutlive(Throwable failure) {
        return fileWatch != null
                && Failures.exitCodeOf(failure) == ExitCode.STORAGE_FAILED
                && taken().hasDeletedFiles()
                && taken().canBeRestored();
    }

    /**
     * Returns once the deleted files are back, or cannot come back any more.
     *
     * @param closeFiles closes the log and the state, which unmaps the tables
     */
    public void rescueFiles(Throwable failure, Runnable closeFiles) {
        LOG.error(
                "This server has stopped serving after a failed write ({}), and exits once it has restored its deleted"
                        + " files. Stop any cleanup job first, and then free up disk space. Do not stop this server"
                        + " (docs/tasks/troubleshooting.md#files-were-deleted)",
                failure.getMessage());
        FileWatch watch = Objects.requireNonNull(fileWatch);
        watch.releaseReserve();
        while (taken().canBeRestored() && !watch.isSafeToClose()) {
            if (!pause(RETRY_MILLIS)) {
                LOG.error("This server is stopping before it has restored all its deleted files. It loses those that"
                        + " do not fit on the disk now (docs/tasks/troubleshooting.md#files-were-deleted)");
                return;
            }
        }
        beginReopening();
        closeFiles.run();
        restoreFiles();
    }

    /**
     * Whether other data has taken the place of the server's. It reads the directories only if {@code failure} is
     * damage, which such data can cause. After any other failure, the disk may hang.
     */
    public boolean isReplaced(Throwable failure) {
        ServerDirectories taken = directories;
        if (taken == null) {
            return false;
        }
        return (Failures.exitCodeOf(failure) == ExitCode.DATA_DAMAGED ? taken.check() : taken.replacement()) != null;
    }

    /** An open file seems damaged. Call this before the files are closed, and {@link #watchForCopy} afterwards. */
    public void noteDamage() {
        copyCheck.compareAndSet(null, taken().watchForWrites());
    }

    /** Whether this is how a server fails when it reads a file that {@code cp} has just truncated. */
    public static boolean mayComeFromCopy(@Nullable Throwable failure) {
        return failure != null
                && (failure instanceof DataDirectoryException e && e.isDamage()
                        || failure instanceof LogDamagedException
                        || failure instanceof InternalError // a read beyond the end of a mapped file
                        || mayComeFromCopy(failure.getCause()));
    }

    /**
     * Tells damage from a copy that is being written into the server's files: only the copy goes on changing them.
     * {@link #isReplaced} has the result. The log and the state must be closed. It does nothing without {@link
     * #noteDamage}.
     */
    public void watchForCopy() {
        BooleanSupplier isReplaced = copyCheck.getAndSet(null);
        if (isReplaced == null) {
            return;
        }
        LOG.info("Waiting 5 s to see whether another program is overwriting this server's files");
        long leftMillis = QUIET_MILLIS;
        while (!isReplaced.getAsBoolean() && leftMillis > 0) {
            leftMillis = pause(WATCH_MILLIS) ? leftMillis - WATCH_MILLIS : 0;
        }
    }

    /** Only if {@link #isReplaced}. */
    public DataDirectoryException replacement() {
        return new DataDirectoryException(Kind.UNUSABLE, Objects.requireNonNull(taken().replacement()));
    }

    public void markLeftovers() {
        taken().markLeftovers();
    }

    /** An exit would end a copy that runs in the same container, and a restart would find only a part of it. */
    public void awaitEndOfCopy() {
        LOG.info("This server has stopped serving, and exits once its directories have not changed for 5 s");
        List<String> before;
        do {
            before = taken().listing();
        } while (pause(QUIET_MILLIS) && !before.equals(taken().listing()));
    }

    /** Returns false if the server is to stop. */
    private boolean pause(long millis) {
        try {
            return !stopping.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Ends all waits. Any thread. */
    public void stopWaiting() {
        stopping.countDown();
    }

    @Override
    public void close() {
        if (directories != null) {
            taken().close();
        }
    }
}
