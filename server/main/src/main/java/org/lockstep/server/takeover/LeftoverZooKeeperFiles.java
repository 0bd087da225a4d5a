package org.lockstep.server.takeover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.ZooKeeperFilesRecord;
import org.lockstep.zkfiles.ZooKeeperFilesRecord.Change;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in {@code version-2}, beside Lockstep's data. The server does not start from them, so ZooKeeper's way to
 * restore a snapshot would silently do nothing.
 */
@NullMarked
public final class LeftoverZooKeeperFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LeftoverZooKeeperFiles.class);

    private final Path dataDir;
    private final Path note;
    private final ZooKeeperFilesRecord record;

    public LeftoverZooKeeperFiles(ServerConfig config) {
        dataDir = config.dataDir();
        note = dataDir.resolve(TakeoverNote.FILE);
        record = new ZooKeeperFilesRecord(dataDir, config.dataLogDir());
    }

    /** Nothing to warn of: the server keeps the files current. */
    public Optional<String> warning() {
        return Optional.empty();
    }

    /** Why a server must not start: the files are not those that it has seen before. */
    public Optional<String> refusal() throws IOException {
        Change change = DataDirectory.exists(dataDir) ? change() : Change.NONE;
        if (change == Change.NONE) {
            return Optional.empty();
        }
        String cause = change == Change.NEWER && Files.exists(note)
                ? "ZooKeeper has run in " + dataDir + " since its data was taken over, or a snapshot was copied there"
                : "the files in version-2 of " + dataDir + " have changed, but this server has its own data in "
                        + DirectoryFormat.NAME + " and would ignore them";
        return Optional.of(
                cause + ": to restore a snapshot, run lockstep restore SNAPSHOT NEW_DATADIR; to take over the"
                        + " current version-2, move " + DirectoryFormat.NAME + " and " + TakeoverNote.FILE
                        + " away on all servers; to continue without it, move " + directories() + " away");
    }

    private Change change() throws IOException {
        if (record.directoriesInUse().isEmpty()) {
            return Change.NONE;
        }
        Optional<Change> recorded = record.change();
        if (recorded.isPresent()) {
            return recorded.get();
        }
        TakeoverNote takeover = TakeoverNote.read(dataDir);
        return takeover == null ? Change.NONE : record.changeSince(takeover.newestFile(), note);
    }

    private String directories() {
        return record.directoriesInUse().stream().map(Path::toString).collect(Collectors.joining(" and "));
    }

    /**
     * Call this once the start has succeeded, because a refused data directory must stay untouched. A failure is no
     * reason to stay down, least of all on a full disk.
     */
    public void remember() {
        try {
            record.update();
        } catch (IOException | ZooKeeperDataException e) {
            LOG.warn("Cannot record the content of version-2 in {}: {}", dataDir, e.toString());
        }
    }
}
