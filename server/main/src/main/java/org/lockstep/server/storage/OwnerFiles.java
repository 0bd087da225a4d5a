package org.lockstep.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DirectoryOwner;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.node.host.OwnerRecord;

/** The owner record in a data directory's files. */
@NullMarked
public final class OwnerFiles implements OwnerRecord {
    private final Path dataDir;
    private final DirectoryOwner files;

    public OwnerFiles(Path dataDir) {
        this.dataDir = dataDir;
        this.files = new DirectoryOwner(dataDir);
    }

    @Override
    public OptionalInt serverId() {
        try {
            return files.serverId();
        } catch (IOException e) {
            throw DataDirectoryException.unusable(
                    "dataDir", dataDir, "cannot read the server id in " + dataDir.resolve(DirectoryFormat.NAME), e);
        }
    }

    @Override
    public void setServerId(int serverId) throws IOException {
        files.setServerId(serverId);
    }

    @Override
    public void clearServerId() throws IOException {
        files.clearServerId();
    }

    @Override
    public boolean hasJoined() {
        return files.hasJoined();
    }

    @Override
    public void setJoined(boolean joined) {
        try {
            files.setJoined(joined);
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataDir", dataDir, "cannot write to " + dataDir, e);
        }
    }
}
