package org.lockstep.directory;

import java.nio.file.Path;
import org.lockstep.log.Fixtures;

final class Directories {
    private Directories() {}

    /** A new directory gets a {@code state.mdb}. */
    static DataDirectory openDirectory(Path dataDir) {
        DataDirectory directory = DataDirectory.open(dataDir, Fixtures.SMALL);
        directory.markFeatureLevel(1);
        return directory;
    }
}
