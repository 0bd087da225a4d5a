package org.lockstep.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.store.StateFiles;

/**
 * Locks the directories of a stopped server for an offline tool. Unlike {@link DataDirectory}, it neither creates nor
 * repairs anything, and accepts missing files.
 */
@NullMarked
public final class StoppedDirectory implements AutoCloseable {
    private final DirectoryLock lock;

    /** A log and a state in any two places. */
    private record Located(String diskId, String bootId, Path path, Path logPath, Path stateFile, int featureLevel)
            implements DataFiles {}

    private StoppedDirectory(DirectoryLock lock) {
        this.lock = lock;
    }

    /**
     * Takes the locks that a running server holds.
     *
     * @throws DataDirectoryException if a server is running there
     */
    public static StoppedDirectory lock(Path dataDir, Path dataLogDir) throws IOException {
        try {
            return new StoppedDirectory(new DirectoryLock(dataDir, dataLogDir));
        } catch (DataDirectoryException e) {
            if (e.kind() != Kind.IN_USE) {
                throw e;
            }
            String message = String.valueOf(e.getMessage());
            throw new DataDirectoryException(
                    Kind.IN_USE, message.replaceFirst(", or set \\w+ to another directory$", ""), e);
        }
    }

    public Path dataDir() {
        return lock.dataDir();
    }

    /** Equal to {@link #dataDir} unless the log has a directory of its own. */
    public Path dataLogDir() {
        return lock.dataLogDir();
    }

    /** The directory that holds the state. */
    public Path statePath() {
        return dataDir().resolve(DirectoryFormat.NAME);
    }

    /**
     * The directory that holds the log, unless the log is lost.
     *
     * @throws DataDirectoryException if the log is in a dataLogDir that was not named
     */
    public Path logPath() {
        if (Files.exists(statePath().resolve(DataFiles.LOG_FILE))) {
            return statePath();
        }
        if (dataLogDir().equals(dataDir()) && Files.exists(statePath().resolve(DirectoryMaker.SEPARATE_LOG_MARK))) {
            throw new DataDirectoryException(
                    Kind.UNUSABLE,
                    "the log is not in " + statePath() + ", because it was created with dataLogDir: name that"
                            + " directory, or an empty one if the log is lost");
        }
        return dataLogDir().resolve(DirectoryFormat.NAME);
    }

    /**
     * The disk id.
     *
     * @throws DataDirectoryException if this release cannot read the directory, or dataLogDir is another server's
     */
    public String diskId() throws IOException {
        DirectoryReplacement.refuseUnfinished(dataDir());
        DirectoryFormat.refuseOthers(dataDir());
        requireOwnLog();
        return DirectoryFormat.read(statePath());
    }

    /** Refuses a dataLogDir that belongs to another data directory. */
    public void requireOwnLog() throws IOException {
        Path log = dataLogDir().resolve(DirectoryFormat.NAME);
        String logDisk = readableDiskId(log);
        String stateDisk = readableDiskId(statePath());
        if (logDisk != null && stateDisk != null && !logDisk.equals(stateDisk)) {
            throw new DataDirectoryException(
                    Kind.FOREIGN_FORMAT,
                    log + " holds the log of another data directory than " + statePath() + ": correct dataLogDir");
        }
    }

    private static @Nullable String readableDiskId(Path directory) throws IOException {
        try {
            return DirectoryFormat.read(directory);
        } catch (DataDirectoryException e) {
            return null;
        }
    }

    /** Whether the server found its state damaged, or different from its peers', before it stopped. */
    public boolean isStateCondemned() {
        return Files.exists(statePath().resolve("STATE-IS-DAMAGED"));
    }

    /** Whether the server's last policy left the write-ahead files unsynced. */
    public boolean wasNonDurable() {
        return Files.exists(logPath().resolve("tail.boot"));
    }

    /** Describes a state file of this directory. Scratch files go to {@code scratch}. */
    public DataFiles state(String fileName, Path scratch, String bootId) throws IOException {
        return new Located(
                diskId(), bootId, scratch, scratch, statePath().resolve(fileName), FeatureLevelMark.read(dataDir()));
    }

    /** Copies the log and the write-ahead files to {@code scratch}, because opening them changes them. */
    public DataFiles copyLog(Path scratch, String bootId) throws IOException {
        Files.createDirectories(scratch);
        for (Path file : logFiles()) {
            Files.copy(file, scratch.resolve(file.getFileName()));
        }
        return state(DataFiles.STATE_FILE, scratch, bootId);
    }

    /** The size of the state and the log together. */
    public long sizeBytes() throws IOException {
        long bytes = 0;
        for (Path file : StateFiles.list(state(DataFiles.STATE_FILE, statePath(), ""))) {
            bytes += Files.size(file);
        }
        for (Path file : logFiles()) {
            bytes += Files.size(file);
        }
        return bytes;
    }

    private List<Path> logFiles() throws IOException {
        if (!Files.isDirectory(logPath())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(logPath())) {
            return files.filter(file -> file.getFileName().toString().matches("log\\.mdb|tail\\..*"))
                    .toList();
        }
    }

    @Override
    public void close() {
        lock.close();
    }
}
