package org.lockstep.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the content of a data directory's files within reach, in case another program deletes them. Thread-safe.
 *
 * <p>A small file that never changes is <i>remembered</i>, and can be restored at any time. A file that is written in
 * place is <i>held</i> open, and can be restored only once its writer has closed it: an earlier copy would be stale.
 */
@NullMarked
public final class HeldFiles {
    private static final Logger LOG = LoggerFactory.getLogger(HeldFiles.class);

    private final OwnFiles ownFiles;
    private final FileRestorer restorer;
    private final boolean isOwned;
    private final Map<Path, FileChannel> held = new TreeMap<>();
    private final Map<Path, byte[]> remembered = new HashMap<>();
    private @Nullable Path logFile;
    private @Nullable Path logLink;
    private boolean warnedOfLink;

    /** @param roots dataDir and dataLogDir; none for files that no server owns, of which nothing is kept */
    HeldFiles(List<Path> roots) {
        ownFiles = new OwnFiles(roots);
        restorer = new FileRestorer(ownFiles);
        isOwned = !roots.isEmpty();
    }

    /** For files that this process only reads. */
    public static HeldFiles none() {
        return new HeldFiles(List.of());
    }

    public OwnFiles ownFiles() {
        return ownFiles;
    }

    public FileRestorer restorer() {
        return restorer;
    }

    /**
     * Holds a file that has just been opened for writing, in place of any earlier one with its name.
     *
     * @throws NoSuchFileException if it is gone already. The caller must not use it, because nothing would restore it
     */
    public synchronized void hold(Path file) throws NoSuchFileException {
        if (isOwned) {
            try {
                close(held.put(file, FileChannel.open(file)));
            } catch (IOException e) {
                release(file);
                if (e instanceof NoSuchFileException) {
                    String reason = file.getFileName() + " was deleted just as this server opened it";
                    throw new NoSuchFileException(file.toString(), null, reason);
                }
                LOG.warn("Cannot open {}, so it cannot be restored if it is deleted: {}", file, e.toString());
            }
        }
    }

    /** Holds {@code log.mdb}, and gives it a {@link LogLink}. */
    public synchronized void holdLog(Path file) throws NoSuchFileException {
        if (isOwned) {
            hold(file);
            logFile = file;
            link(file);
        }
    }

    private void link(Path file) {
        try {
            logLink = LogLink.create(file);
        } catch (IOException | UnsupportedOperationException e) {
            logLink = null;
            if (!warnedOfLink) {
                warnedOfLink = true;
                LOG.warn(
                        "Cannot create a second hard link to {} ({}). Make sure that no cleanup job deletes log.* there"
                                + " while this server is stopped",
                        file,
                        e.toString());
            }
        }
    }

    /** Remembers {@code file}, if it exists. It must not change until it is released. */
    public synchronized void remember(Path file) {
        if (isOwned && !remembered.containsKey(file) && Files.isRegularFile(file)) {
            try {
                remembered.put(file, Files.readAllBytes(file));
            } catch (IOException e) {
                LOG.debug("Cannot read {}", file, e);
            }
        }
    }

    /** The open file, which the caller may read at explicit positions. Null unless it is held. */
    public synchronized @Nullable FileChannel channelOf(Path file) {
        return held.get(file);
    }

    /** Deletes a file that the server no longer needs. */
    public synchronized void delete(Path file) throws IOException {
        release(file);
        GuardedFiles.deleteIfExists(file);
    }

    /** The server no longer needs {@code file}. Returns whether it was remembered. */
    public synchronized boolean release(Path file) {
        boolean wasRemembered = remembered.remove(file) != null;
        close(held.remove(file));
        if (file.equals(logFile)) {
            logFile = null;
            logLink = null;
        }
        return wasRemembered;
    }

    /**
     * Restores the deleted files that can be restored while they are in use.
     *
     * @return whether there are others, which closing the log and the state would restore
     */
    public synchronized boolean restoreWhileOpen() {
        restoreUnchanging(file -> true);
        List<Path> deleted = held.keySet().stream().filter(Files::notExists).toList();
        try {
            return !deleted.isEmpty() && restorer.hasRoomFor(deleted, bytesOf(deleted));
        } catch (IOException e) {
            deleted.forEach(file -> restorer.noteFailure(file, e));
            return false;
        }
    }

    private long bytesOf(List<Path> files) throws IOException {
        long bytes = 0;
        for (Path file : files) {
            bytes += Objects.requireNonNull(held.get(file)).size();
        }
        return bytes;
    }

    private void restoreUnchanging(Predicate<Path> which) {
        Path log = logFile;
        Path link = logLink;
        if (log != null && link != null && which.test(log)) {
            if (Files.notExists(log) && LogLink.isIntact(link)) {
                restorer.restore(log, () -> LogLink.restore(log, link));
            } else if (Files.notExists(link) && Files.exists(log)) {
                restorer.restore(link, () -> logLink = LogLink.create(log));
            }
        }
        remembered.forEach((file, content) -> {
            if (which.test(file) && Files.notExists(file)) {
                restorer.restore(file, content);
            }
        });
    }

    /** Restores those of these files that were deleted, and releases them all. Nobody may write to them any more. */
    public synchronized void restoreAndRelease(Predicate<Path> which) {
        try {
            restoreUnchanging(which);
            held.forEach((file, channel) -> {
                // Beside a copy of the log, its link would be stale.
                boolean isLinked = file.equals(logFile) && LogLink.isIntact(logLink);
                if (which.test(file) && !isLinked && Files.notExists(file)) {
                    restorer.restore(file, channel);
                    if (file.equals(logFile) && Files.exists(file)) {
                        link(file);
                    }
                }
            });
            restorer.log();
        } finally {
            remembered.keySet().removeIf(which);
            held.keySet().stream().filter(which).toList().forEach(this::release);
        }
    }

    private static void close(@Nullable FileChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close a held file", e);
        }
    }
}
