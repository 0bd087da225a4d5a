package org.lockstep.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.lockstep.files.DataDirectoryException.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps dataDir and dataLogDir for one process, and for one user within it. Released by {@link #close}, or when the process ends. */
public final class DirectoryLock implements AutoCloseable {
    public static final String FILE_NAME = "lockstep.lock";

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryLock.class);
    /** Held by this process: opening the lock file again and closing it would drop the process's lock. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();
    /** By dataDir. */
    private static final Map<Path, DirectoryLock> LOCKS = new ConcurrentHashMap<>();

    private final Map<Path, FileChannel> channels = new HashMap<>();
    private final Path dataDir;
    private final Path dataLogDir;
    private final HeldFiles heldFiles;

    /**
     * Makes the directories that are missing, and locks them. They may be the same one, also under two names. A log that
     * was deleted while nobody had the lock gets its name back ({@link LogLink}).
     */
    public DirectoryLock(Path dataDir, Path dataLogDir) {
        try {
            this.dataDir = take("dataDir", dataDir);
            this.dataLogDir = take("dataLogDir", dataLogDir);
            heldFiles = new HeldFiles(List.of(this.dataDir, this.dataLogDir));
            restoreLog();
            LOCKS.put(this.dataDir, this);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Gives a deleted log its name back, if it still has its second one. The log must be closed. */
    public void restoreLog() {
        restoreLog("dataDir", dataDir, heldFiles);
        restoreLog("dataLogDir", dataLogDir, heldFiles);
    }

    /** Throws if dataDir or dataLogDir is gone, or is another directory than the one that was locked. */
    public void requireSameDirectories() {
        for (Path directory : List.of(dataDir, dataLogDir)) {
            try {
                heldFiles.ownFiles().requireOwnRoot(directory);
            } catch (IOException e) {
                throw LmdbEnv.failed(directory, "reopen", e);
            }
        }
    }

    public HeldFiles heldFiles() {
        return heldFiles;
    }

    private static void restoreLog(String key, Path directory, HeldFiles files) {
        Path data = directory.resolve(DirectoryFormat.NAME);
        Path log = data.resolve(DataFiles.LOG_FILE);
        try {
            LogLink.replaceIfEmpty(log);
            if (LogLink.restoreAtStart(log)) {
                files.restorer().noteDeleted(log);
                files.restorer().noteRestored(log);
                files.restorer().log();
            }
        } catch (IOException e) {
            throw DataDirectoryException.unusable(key, directory, "cannot restore the deleted " + log, e);
        }
    }

    /** The files that this process holds in {@code dataDir} and its dataLogDir; none unless it has locked them. */
    public static HeldFiles heldFilesIn(Path dataDir) {
        DirectoryLock lock = find(dataDir);
        return lock == null ? HeldFiles.none() : lock.heldFiles;
    }

    private static DirectoryLock find(Path dataDir) {
        try {
            return dataDir == null ? null : LOCKS.get(LOCKS.containsKey(dataDir) ? dataDir : dataDir.toRealPath());
        } catch (IOException e) {
            return null;
        }
    }

    /** Takes this process's locks on {@code dataDir} and its dataLogDir again, if their files were deleted. */
    public static void restoreDeleted(Path dataDir) {
        DirectoryLock lock = find(dataDir);
        if (lock != null) {
            lock.restoreDeleted();
        }
    }

    private synchronized void restoreDeleted() {
        for (Path directory : List.copyOf(channels.keySet())) {
            Path file = directory.resolve(FILE_NAME);
            if (Files.notExists(file)) {
                heldFiles.restorer().restore(file, () -> relock(directory));
            }
        }
    }

    private void relock(Path directory) throws IOException {
        try {
            release(channels.put(directory, lock(directory.equals(dataDir) ? "dataDir" : "dataLogDir", directory)), directory);
        } catch (DataDirectoryException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** @param key the configuration key that names the directory, for messages */
    private Path take(String key, Path directory) {
        Path real;
        try {
            if (!Files.isDirectory(directory)) { // older JDKs refuse a symbolic link to one
                OwnerOnly.ensureDirectory(directory);
            }
            real = directory.toRealPath();
            if (dataDir != null && Files.isSameFile(dataDir, real)) {
                return dataDir;
            }
        } catch (IOException e) {
            throw DataDirectoryException.unusable(key, directory, "cannot create " + key + " " + directory, e);
        }
        if (!HELD.add(real)) {
            throw inUse(key, real, "this process (pid " + ProcessHandle.current().pid() + ")");
        }
        try {
            channels.put(real, lock(key, real));
            return real;
        } catch (RuntimeException e) {
            HELD.remove(real);
            throw e;
        }
    }

    /** The directory, free of symbolic links. */
    public Path dataDir() {
        return dataDir;
    }

    /** Equal to {@link #dataDir} unless the log has a directory of its own. */
    public Path dataLogDir() {
        return dataLogDir;
    }

    private static FileChannel lock(String key, Path directory) {
        Path file = directory.resolve(FILE_NAME);
        FileChannel channel = null;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            if (channel.tryLock() == null) {
                String holder = Files.readString(file).trim();
                throw inUse(key, directory, holder.isEmpty() ? "another process" : "the process with pid " + holder);
            }
            channel.truncate(0);
            String pid = ProcessHandle.current().pid() + "\n";
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.UTF_8)), 0);
            return channel;
        } catch (IOException e) {
            release(channel, file);
            throw DataDirectoryException.unusable(key, directory, "cannot lock " + file, e);
        } catch (RuntimeException e) {
            release(channel, file);
            throw e;
        }
    }

    private static DataDirectoryException inUse(String key, Path directory, String holder) {
        return new DataDirectoryException(Kind.IN_USE, key + " " + directory + " is in use by " + holder
                + ": stop that server first, or set " + key + " to another directory");
    }

    private static void release(FileChannel channel, Path what) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot release the lock on {}: {}", what, e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (LOCKS.values().remove(this)) {
                heldFiles.restoreAndRelease(file -> true);
            }
        } finally {
            if (heldFiles != null) {
                heldFiles.ownFiles().close();
            }
            channels.forEach((directory, channel) -> release(channel, directory));
            HELD.removeAll(channels.keySet());
            channels.clear();
        }
    }
}
