package org.lockstep.directory;

import java.nio.file.Path;
import org.lockstep.log.Fixtures;

final class Directories {
    private Directories() {}

    static DataDirectory openDirectory(Path dataDir) {
        return DataDirectory.open(dataDir, Fixtures.SMALL);
    }
}
