package org.lockstep.server.storage;

import java.io.File;
import java.nio.file.Files;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.LogLink;

/**
 * What lay in the directories of a server when they were counted.
 *
 * @param stateBytes of the files where the state lies
 * @param logBytes of those where the log lies, which may be the same
 * @param setAsideCount folders with damaged files
 */
public record DirectorySizes(long stateBytes, long logBytes, long setAsideCount) {
    /** Waits for the disk: not on the main event loop. */
    static DirectorySizes count(DataDirectory directory) {
        long stateBytes = bytesIn(directory.path().toFile());
        long logBytes = directory.logPath().equals(directory.path()) ? stateBytes : bytesIn(directory.logPath().toFile());
        return new DirectorySizes(stateBytes, logBytes, directory.setAsideCount());
    }

    /** What goes away meanwhile, or may not be read, is not there. */
    private static long bytesIn(File directory) {
        File[] files = directory.listFiles();
        if (files == null) {
            return 0;
        }
        long bytes = 0;
        for (File file : files) {
            if (file.isFile()) {
                bytes += LogLink.is(file.toPath()) ? 0 : file.length();
            } else if (!Files.isSymbolicLink(file.toPath())) {
                bytes += bytesIn(file);
            }
        }
        return bytes;
    }
}
