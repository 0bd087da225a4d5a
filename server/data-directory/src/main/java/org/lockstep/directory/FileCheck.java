package org.lockstep.directory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.FileRestorer;
import org.lockstep.files.HeldFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a running server's files from cleanup jobs. It keeps their times recent, so that jobs which go by age pass
 * them over, and restores those that were deleted all the same. One thread at a time.
 */
@NullMarked
public final class FileCheck {
    private static final Logger LOG = LoggerFactory.getLogger(FileCheck.class);
    private static final long MAX_AGE_MILLIS = Duration.ofMinutes(30).toMillis();
    private static final String ZOOKEEPER_FILES = "ZOOKEEPER-FILES";

    /** This server's files beside {@code lockstep-3}. */
    private static final Pattern IN_ROOT = Pattern.compile("lockstep(\\.lock|\\.reserve|-[1-9][0-9]*)");

    /** Small files that keep their content while the server runs. */
    private static final Pattern UNCHANGING = Pattern.compile("FORMAT|SERVER-ID|JOINS-ENSEMBLE|JOINED-AN-ENSEMBLE|"
            + DirectoryMaker.SEPARATE_LOG_MARK + "|" + ZOOKEEPER_FILES);

    /** A start creates these again. */
    private static final Set<String> DISPOSABLE = Set.of("applying", "log.mdb-lock", "lockstep.reserve");

    private final Path dataDir;
    private final List<Path> directories;
    private final HeldFiles heldFiles;
    private final FileRestorer restorer;
    private final Runnable restoreTables;
    private final Supplier<DiskSpace> budget;
    private final Set<Path> disposableFiles = new HashSet<>();
    private final Set<Path> goneDirectories = new HashSet<>();
    private boolean needsReopening;

    /**
     * @param restoreTables restores the deleted files of the open state
     * @param budget supplies the server's reserve and claims, which the copies leave free
     */
    public FileCheck(DataFiles data, Runnable restoreTables, Supplier<DiskSpace> budget) {
        this.dataDir = data.path().resolveSibling("");
        this.directories = Stream.of(data.path(), data.logPath()).distinct().toList();
        this.heldFiles = data.heldFiles();
        this.restorer = heldFiles.restorer();
        this.restoreTables = restoreTables;
        this.budget = budget;
    }

    /** Takes stock of the files. It precedes the first {@link #run}. */
    public void begin() {
        for (Path directory : directories) {
            try {
                FileRestorer.removeDraft(directory);
                FileRestorer.removeDraft(directory.resolveSibling(""));
            } catch (IOException e) {
                LOG.debug("Cannot delete an unfinished copy in {}", directory, e);
            }
            visit(directory);
        }
        restorer.beginServing(directories, budget);
    }

    /** The server is about to close its files. */
    public void end() {
        heldFiles.ownFiles().check();
        restorer.endServing();
    }

    /**
     * Checks all files once, and returns whether the server should close the log and the state to restore the rest.
     * It must not while any file cannot be restored, because closing would lose that one.
     */
    public boolean run() {
        if (heldFiles.ownFiles().check() != null) {
            return false;
        }
        restorer.recheck(() -> {
            directories.forEach(this::visit);
            for (Path file : disposableFiles.stream().filter(Files::notExists).toList()) {
                disposableFiles.remove(file);
                restorer.noteDeleted(file);
            }
            DirectoryLock.restoreDeleted(dataDir);
            restoreTables.run();
            needsReopening = heldFiles.restoreWhileOpen();
        });
        return needsReopening && !restorer.hasFailures();
    }

    private void visit(Path directory) {
        Path root = directory.resolveSibling("");
        for (File file : list(root)) {
            if (IN_ROOT.matcher(file.getName()).matches()) {
                visit(file);
            }
        }
        if (Files.notExists(directory)) {
            recreateIfStillGone(directory);
            return;
        }
        goneDirectories.remove(directory);
        for (File file : list(directory)) {
            visit(file);
        }
    }

    private static List<File> list(Path directory) {
        File[] files = directory.toFile().listFiles();
        return files == null ? List.of() : List.of(files);
    }

    /** A script that deletes the directory and then restarts the server means to reset it, so this waits one check. */
    private void recreateIfStillGone(Path directory) {
        if (!goneDirectories.add(directory)) {
            restorer.recreateDirectories();
        }
    }

    private void visit(File file) {
        if (UNCHANGING.matcher(file.getName()).matches() || FeatureLevelMark.is(file.toPath())) {
            heldFiles.remember(file.toPath());
        } else if (DISPOSABLE.contains(file.getName())) {
            disposableFiles.add(file.toPath());
        }
        long nowMillis = System.currentTimeMillis();
        if (nowMillis - olderTimeMillis(file) > MAX_AGE_MILLIS && !isTimeSignificant(file)) {
            touch(file, nowMillis);
        }
    }

    /** Some jobs go by the access time, which writes do not change. That of a lock file cannot be set. */
    private static long olderTimeMillis(File file) {
        try {
            BasicFileAttributes times = Files.readAttributes(file.toPath(), BasicFileAttributes.class);
            long modifiedMillis = times.lastModifiedTime().toMillis();
            long accessedMillis = times.lastAccessTime().toMillis();
            return isLock(file) ? modifiedMillis : Math.min(modifiedMillis, accessedMillis);
        } catch (IOException e) {
            return Long.MAX_VALUE; // the server has just deleted it
        }
    }

    private static boolean isLock(File file) {
        return file.getName().endsWith("lock");
    }

    /** The time of that record tells whether a snapshot was put into version-2 later. */
    private boolean isTimeSignificant(File file) {
        return file.getName().equals(ZOOKEEPER_FILES) && Files.exists(dataDir.resolve("version-2"));
    }

    private static void touch(File file, long nowMillis) {
        try {
            if (isLock(file)) {
                // The other way opens the file, and closing it would drop this process's lock on it.
                file.setLastModified(nowMillis);
            } else {
                FileTime now = FileTime.fromMillis(nowMillis);
                Files.getFileAttributeView(file.toPath(), BasicFileAttributeView.class)
                        .setTimes(now, now, null);
            }
        } catch (IOException e) {
            LOG.debug("Cannot set the time of {}", file, e);
        }
    }
}
