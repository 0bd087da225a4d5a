package org.lockstep.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.store.lsm.TableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites a damaged {@code FORMAT} with the disk id from the manifest. That file has no checksum, but one from another
 * directory or version is well-formed, and differs in more than one bit.
 */
@NullMarked
final class FormatRepair {
    private static final Logger LOG = LoggerFactory.getLogger(FormatRepair.class);

    private FormatRepair() {}

    /** Both directories must be locked. What it cannot repair is left to the checks of an opening. */
    static void run(Path stateDirectory, Path logDirectory) {
        Path manifest = stateDirectory.resolve(DataFiles.MANIFEST_FILE);
        if (Files.notExists(manifest)) {
            return; // a new directory, or one of an old format
        }
        try {
            String diskId = TableFiles.diskIdIn(manifest);
            repair(stateDirectory, diskId);
            repair(logDirectory, diskId);
        } catch (IOException | DataDirectoryException e) {
            LOG.debug("Cannot check FORMAT against the manifest in {}: {}", stateDirectory, e.toString());
        }
    }

    private static void repair(Path directory, String diskId) throws IOException {
        Path file = directory.resolve("FORMAT");
        String sound = DirectoryFormat.text(diskId);
        String found = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (differInOneBit(found, sound) || found.length() == sound.length() && !found.startsWith("lockstep")) {
            DirectoryFormat.write(directory, diskId);
            LOG.warn("Repaired {}. Nothing was lost; check the disk", file);
        }
    }

    static boolean differInOneBit(String one, String other) {
        return one.length() == other.length()
                && IntStream.range(0, one.length())
                                .map(i -> Integer.bitCount(one.charAt(i) ^ other.charAt(i)))
                                .sum()
                        == 1;
    }
}
