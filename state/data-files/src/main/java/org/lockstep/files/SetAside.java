package org.lockstep.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import org.lockstep.files.DataDirectoryException.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Damaged files that a member of an ensemble can do without, as the others have what was in them: kept in folders of their own
 * beside the data directory, never deleted.
 */
public final class SetAside {
    public static final String DAMAGED = "damaged-";

    /** For sound data of a history that the ensemble has left. */
    public static final String OTHER_HISTORY = "other-history-";

    /** For data that ZooKeeper has continued from. */
    public static final String SUPERSEDED = "before-takeover-";

    private static final Logger LOG = LoggerFactory.getLogger(SetAside.class);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");
    private static final int FOLDERS_MAX = 8;

    private SetAside() {}

    /**
     * Moves {@code files}, as far as they exist, to a new folder in {@code dataDir}, which is returned; on the medium then.
     *
     * @throws DataDirectoryException when that has happened too often: the disk would fill, and is no good
     */
    public static Path move(Path dataDir, String prefix, Path... files) throws IOException {
        if (prefix.equals(DAMAGED) && count(dataDir, DAMAGED, "") >= FOLDERS_MAX) {
            throw new DataDirectoryException(Kind.UNUSABLE, "files in " + dataDir + " have been damaged " + FOLDERS_MAX
                    + " times and are damaged again: check or replace the disk, then remove " + dataDir.resolve(DAMAGED + "*"));
        }
        String name = prefix + LocalDateTime.now().format(TIME);
        Path folder = dataDir.resolve(name);
        for (int i = 2; Files.exists(folder); i++) {
            folder = dataDir.resolve(name + "-" + i);
        }
        Path created = folder;
        GuardedFiles.run(folder, () -> OwnerOnly.createDirectory(created));
        for (Path file : files) {
            if (Files.exists(file)) {
                GuardedFiles.move(file, folder.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFiles.syncDirectory(folder);
        DurableFiles.syncDirectory(dataDir);
        return folder;
    }

    /** Makes a file by which the next start knows what to set aside; false when it cannot. */
    public static boolean condemn(Path mark) {
        try {
            DurableFiles.write(mark, "this server sets it aside when it starts\n");
            return true;
        } catch (IOException e) {
            LOG.warn("Cannot create {}", mark, e);
            return false;
        }
    }

    /** How many such folders are in {@code dataDir}; with {@code containing}, only those that hold a file of that name. */
    public static int count(Path dataDir, String containing) throws IOException {
        return count(dataDir, DAMAGED, containing) + count(dataDir, OTHER_HISTORY, containing);
    }

    /** The same for the folders whose names begin with {@code prefix}. */
    public static int count(Path dataDir, String prefix, String containing) throws IOException {
        int count = 0;
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(dataDir, prefix + "*")) {
            for (Path folder : folders) {
                count += Files.exists(folder.resolve(containing)) ? 1 : 0;
            }
        }
        return count;
    }
}
