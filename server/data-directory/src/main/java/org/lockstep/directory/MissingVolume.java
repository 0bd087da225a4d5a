package org.lockstep.directory;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;

/**
 * Detects that dataDir or dataLogDir is not the volume that it was. That is not damage: the files may be intact
 * elsewhere, so even a member of an ensemble must leave the other half in place. The checks only read.
 */
@NullMarked
public final class MissingVolume {
    private MissingVolume() {}

    /** @throws DataDirectoryException if only one of the two directories has data, or if they are not a pair */
    public static void refuse(Path dataDir, Path dataLogDir) {
        Path state = dataDir.resolve(DirectoryFormat.NAME);
        Path log = dataLogDir.resolve(DirectoryFormat.NAME);
        if (DirectoryReplacement.isUnfinished(dataDir) || Files.exists(state.resolve(DataFiles.LOG_FILE))) {
            return;
        }
        // The log is created first, so a crash can leave it beside the draft of its state.
        if (Files.exists(log)
                && Files.notExists(dataDir.resolve(DirectoryFormat.NAME + ".new"))
                && !DirectoryFormat.isIn(dataDir)) {
            throw ofState(dataDir, dataLogDir);
        }
        String stateDisk = diskIdOf(state);
        if (stateDisk == null) {
            return;
        }
        if (Files.notExists(log)
                && !wasMovedAside(
                        dataLogDir, "{damaged,other-history,server,standalone,before-takeover}-", stateDisk)) {
            throw ofLog(dataDir, dataLogDir);
        }
        String logDisk = diskIdOf(log);
        if (logDisk != null && !logDisk.equals(stateDisk) && !FormatRepair.differInOneBit(logDisk, stateDisk)) {
            throw new DataDirectoryException(
                    Kind.FOREIGN_FORMAT,
                    "dataLogDir " + dataLogDir + " holds the log of another data directory than dataDir " + dataDir
                            + "; nothing was changed. Mount the volumes that belong together, or correct the two"
                            + " settings");
        }
    }

    private static DataDirectoryException ofLog(Path dataDir, Path dataLogDir) {
        return new DataDirectoryException(
                Kind.UNUSABLE,
                "dataLogDir " + dataLogDir + " holds no log, but dataDir " + dataDir + " holds data; nothing was"
                        + " changed. Mount the volume of dataLogDir, or correct that setting. If the log is lost for"
                        + " good and a majority of the ensemble is serving, move "
                        + dataDir.resolve(DirectoryFormat.NAME) + " away, and this server copies their data."
                        + " Otherwise run zkServer.sh recover, which keeps the last checkpoint and loses any later"
                        + " writes (docs/tasks/recovery.md)");
    }

    static DataDirectoryException ofState(Path dataDir, Path dataLogDir) {
        return new DataDirectoryException(
                Kind.FOREIGN_FORMAT,
                "dataDir " + dataDir + " holds no data, but dataLogDir " + dataLogDir + " holds a log; nothing was"
                        + " changed. Mount the volume of dataDir, or correct the two settings. If the data is lost for"
                        + " good, move " + dataLogDir.resolve(DirectoryFormat.NAME) + " away. This server then copies"
                        + " the data of its ensemble. Without one, it starts from its snapshot in version-2, or empty");
    }

    /** A server that replaces its disk moves the log first, and may crash before it moves the state. */
    static boolean wasMovedAside(Path dataLogDir, String prefixGlob, String diskId) {
        if (!Files.isDirectory(dataLogDir)) {
            return false;
        }
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(dataLogDir, prefixGlob + "*")) {
            for (Path folder : folders) {
                if (diskId.equals(diskIdOf(folder)) || diskId.equals(diskIdOf(folder.resolve(DirectoryFormat.NAME)))) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataLogDir", dataLogDir, "cannot read dataLogDir " + dataLogDir, e);
        }
    }

    /** Null if the directory is missing or unreadable, which opening it will report. */
    private static @Nullable String diskIdOf(Path directory) {
        try {
            return DirectoryFormat.read(directory);
        } catch (IOException | DataDirectoryException e) {
            return null;
        }
    }
}
