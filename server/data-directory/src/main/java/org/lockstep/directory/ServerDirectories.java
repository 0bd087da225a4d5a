package org.lockstep.directory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DirectoryLock;
import org.lockstep.files.FileRestorer;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.OwnFiles;
import org.lockstep.files.StorageOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's hold on dataDir and dataLogDir, from its start to its end. It outlives each {@link DataDirectory}, so a
 * reopening neither loses a deleted file nor takes other data for the server's own.
 */
@NullMarked
public final class ServerDirectories implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerDirectories.class);

    private final DirectoryLock lock;
    private final OwnFiles ownFiles;
    private final FileRestorer restorer;
    private final List<Path> directories;
    private final RunMark runMark;
    /** Those that were there at the start. */
    private final Set<File> innerCopies = new HashSet<>();

    private boolean closed;

    /** Locks the directories, and creates those that are missing. */
    public ServerDirectories(Path dataDir, Path dataLogDir) {
        lock = DataDirectory.lock(dataDir, dataLogDir);
        ownFiles = lock.heldFiles().ownFiles();
        restorer = lock.heldFiles().restorer();
        directories = Stream.of(lock.dataDir(), lock.dataLogDir())
                .distinct()
                .map(root -> root.resolve(DirectoryFormat.NAME))
                .toList();
        runMark = new RunMark(directories);
        directories.forEach(directory -> innerCopies.addAll(MixedData.copiesIn(directory)));
        ownFiles.beginGuarding();
    }

    /**
     * Opens the data. {@link #opened} must follow once the log and the state are open too.
     *
     * @param isMember whether damaged files may be quarantined
     */
    public DataDirectory open(StorageOptions options, boolean isMember) {
        return open(options, isMember, DataDirectory.systemBootId());
    }

    /** The same with a given boot id. */
    public DataDirectory open(StorageOptions options, boolean isMember, String bootId) {
        if (ownFiles.isReopening()) {
            ownFiles.beginOpening();
            MissingVolume.refuse(lock.dataDir(), lock.dataLogDir());
        }
        FormatRepair.run(directories.getFirst(), directories.getLast());
        try {
            runMark.check();
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataDir", lock.dataDir(), "cannot use dataDir " + lock.dataDir(), e);
        }
        return DataDirectory.open(
                lock, options, bootId, isMember, () -> lock.heldFiles().restoreAndRelease(file -> true));
    }

    /** @throws DataDirectoryException if a file was deleted during a reopening, which must then be repeated */
    public void opened() {
        try {
            ownFiles.endReopening();
        } catch (IOException e) {
            throw new DataDirectoryException(Kind.UNUSABLE, String.valueOf(e.getMessage()), e);
        }
        runMark.begin();
    }

    /** Call this before the log and the state are closed in order to be opened again. */
    public void beginReopening() {
        ownFiles.beginReopening();
        restorer.recreateDirectories();
    }

    /** Whether a reopening lacks a file that {@link #restore} can bring back. */
    public boolean lacksFiles() {
        return ownFiles.isReopening() && !ownFiles.missing().isEmpty();
    }

    /** Whether a file has been deleted, at any time. */
    public boolean hasDeletedFiles() {
        return ownFiles.lacksAny();
    }

    /** Whether {@link #restore} would try. */
    public boolean canBeRestored() {
        return ownFiles.check() == null && directories.stream().allMatch(ownFiles::isInOwnRoot);
    }

    /**
     * Puts back the deleted files between two openings.
     *
     * @throws DataDirectoryException if the directories are no longer the server's
     */
    public void restore() {
        String replacement = ownFiles.check();
        if (replacement != null) {
            throw new DataDirectoryException(Kind.UNUSABLE, replacement);
        }
        lock.requireSameDirectories();
        restorer.recreateDirectories();
        lock.restoreLog();
        ownFiles.missing().forEach(restorer::restore);
        restorer.log();
    }

    /** Checks all files, and returns {@link #replacement}. */
    public @Nullable String check() {
        return ownFiles.check();
    }

    /** What the operator must be told; null unless other data has been found. Never blocks. */
    public @Nullable String replacement() {
        return ownFiles.replacement();
    }

    /** If other data has been found, makes the next start refuse each directory that is still partly the server's. */
    public synchronized void markLeftovers() {
        if (!closed && ownFiles.check() != null) {
            directories.stream()
                    .filter(Files::isDirectory)
                    .forEach(directory -> MixedData.mark(directory, ownFiles.isLeftOver(directory)));
        }
    }

    /** Differs between two calls if another program has written to the directories meanwhile. */
    public List<String> listing() {
        return directories.stream()
                .map(directory -> directory.toFile().listFiles())
                .flatMap(files -> files == null ? Stream.<File>empty() : Stream.of(files))
                .map(file -> file + " " + file.length() + " " + file.lastModified())
                .sorted()
                .toList();
    }

    /**
     * Returns a {@link #check} that also notices writes into the server's own files. Use it only once the log and the
     * state are closed. It covers the manifest from now on, because the server never writes into that file, and the
     * other files from its first use.
     */
    public BooleanSupplier watchForWrites() {
        Map<Inode, String> seen = stamps(file -> file.endsWith(DataFiles.MANIFEST_FILE));
        return () -> {
            stamps(file -> true).forEach((inode, stamp) -> {
                if (!stamp.equals(seen.computeIfAbsent(inode, absent -> stamp))) {
                    GuardedFiles.reportOverwritten(inode.file());
                }
            });
            return check() != null;
        };
    }

    private record Inode(Path file, @Nullable Object key) {}

    /** The size and the modification time of these files. */
    private Map<Inode, String> stamps(Predicate<Path> which) {
        Map<Inode, String> stamps = new HashMap<>();
        for (Path file : ownFiles.files().stream().filter(which).toList()) {
            try {
                BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
                stamps.put(new Inode(file, found.fileKey()), found.size() + " " + found.lastModifiedTime());
            } catch (IOException e) {
                LOG.debug("Cannot read the attributes of {}", file, e);
            }
        }
        return stamps;
    }

    /** The log and the state must be closed. */
    @Override
    public synchronized void close() {
        try (lock) {
            if (!closed) {
                markLeftovers();
                if (ownFiles.check() == null) { // else the mark may be the copy's
                    runMark.end();
                }
                directories.stream()
                        .filter(directory -> !innerCopies.containsAll(MixedData.copiesIn(directory)))
                        .forEach(directory -> MixedData.mark(directory, true));
                if (ownFiles.isReopening()) {
                    ownFiles.beginReopening(); // an unfinished opening would not allow the copies
                }
                ownFiles.missing().forEach(restorer::restore);
                restorer.log();
            }
        } finally {
            closed = true;
        }
    }
}
