package org.lockstep.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.HeldFiles;
import org.lockstep.files.LogLink;
import org.lockstep.files.SetAside;
import org.lockstep.store.StateFiles;
import org.lockstep.store.lsm.TableFiles;

/**
 * Locks the directories of a stopped server for an offline tool. Unlike {@link DataDirectory}, it accepts missing
 * files, and repairs nothing except the name of a deleted log ({@link LogLink}).
 */
@NullMarked
public final class StoppedDirectory implements AutoCloseable {
    private final DirectoryLock lock;
    private final Path statePath;
    /** Where the log is if it is not beside the state. */
    private final Path separateLogPath;

    /** A log and a state in any two places. */
    private record Located(String diskId, String bootId, Path path, Path logPath, Path manifestFile)
            implements DataFiles {
        @Override
        public HeldFiles heldFiles() {
            return HeldFiles.none();
        }
    }

    StoppedDirectory(DirectoryLock lock, Path statePath, Path separateLogPath) {
        this.lock = lock;
        this.statePath = statePath;
        this.separateLogPath = separateLogPath;
    }

    /**
     * Takes the locks that a running server holds.
     *
     * @throws DataDirectoryException if a server is running there
     */
    public static StoppedDirectory lock(Path dataDir, Path dataLogDir) throws IOException {
        try {
            DirectoryLock lock = new DirectoryLock(dataDir, dataLogDir);
            return new StoppedDirectory(
                    lock,
                    lock.dataDir().resolve(DirectoryFormat.NAME),
                    lock.dataLogDir().resolve(DirectoryFormat.NAME));
        } catch (DataDirectoryException e) {
            if (e.kind() != Kind.IN_USE) {
                throw e;
            }
            String message = String.valueOf(e.getMessage());
            throw new DataDirectoryException(
                    Kind.IN_USE, message.replaceFirst(", or set \\w+ to another directory$", ""), e);
        }
    }

    /** The whole directories that the server has quarantined as damaged, newest first. They share this one's lock. */
    public List<StoppedDirectory> quarantined() throws IOException {
        List<StoppedDirectory> found = new ArrayList<>();
        for (Path state : quarantinedIn(dataDir())) {
            Path log = dataLogDir().equals(dataDir()) ? state : logOf(state);
            LogLink.restoreAtStart(log.resolve(DataFiles.LOG_FILE)); // an older release knows nothing of the link
            found.add(new StoppedDirectory(lock, state, log));
        }
        return found;
    }

    private static List<Path> quarantinedIn(Path root) throws IOException {
        try (Stream<Path> folders = Files.list(root)) {
            return folders.filter(folder -> folder.getFileName().toString().startsWith(SetAside.DAMAGED))
                    .sorted(Comparator.reverseOrder())
                    .map(folder -> folder.resolve(DirectoryFormat.NAME))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    /** The two halves are quarantined one after the other, so the times in their names may differ. */
    private Path logOf(Path quarantinedState) throws IOException {
        String diskId = readableDiskId(quarantinedState);
        for (Path log : quarantinedIn(dataLogDir())) {
            if (diskId != null && diskId.equals(readableDiskId(log))) {
                return log;
            }
        }
        return dataLogDir().resolve(dataDir().relativize(quarantinedState));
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
        return statePath;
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
        return separateLogPath;
    }

    /**
     * The disk id.
     *
     * @throws DataDirectoryException if this release cannot read the directory, or dataLogDir is another server's
     */
    public String diskId() throws IOException {
        DirectoryReplacement.refuseUnfinished(dataDir());
        DirectoryFormat.refuseOthers(dataDir());
        FormatRepair.run(statePath(), separateLogPath);
        requireOwnLog();
        Path manifest = statePath().resolve(DataFiles.MANIFEST_FILE);
        boolean hasLostFormat = Files.notExists(statePath().resolve("FORMAT")) && Files.exists(manifest);
        return hasLostFormat ? TableFiles.diskIdIn(manifest) : DirectoryFormat.read(statePath());
    }

    /** Refuses a dataLogDir that belongs to another data directory. */
    public void requireOwnLog() throws IOException {
        Path log = separateLogPath;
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

    /** Describes the state of this directory whose manifest has this name. Scratch files go to {@code scratch}. */
    public DataFiles state(String fileName, Path scratch, String bootId) throws IOException {
        return new Located(diskId(), bootId, scratch, scratch, statePath().resolve(fileName));
    }

    /** Copies the log and the write-ahead files to {@code scratch}, because opening them changes them. */
    public DataFiles copyLog(Path scratch, String bootId) throws IOException {
        Files.createDirectories(scratch);
        for (Path file : logFiles()) {
            Files.copy(file, scratch.resolve(file.getFileName()));
        }
        return state(DataFiles.MANIFEST_FILE, scratch, bootId);
    }

    /** The size of the state and the log together. */
    public long sizeBytes() throws IOException {
        long bytes = 0;
        for (Path file : StateFiles.list(state(DataFiles.MANIFEST_FILE, statePath(), ""))) {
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
                    .filter(file -> !LogLink.is(file))
                    .toList();
        }
    }

    @Override
    public void close() {
        lock.close();
    }
}
