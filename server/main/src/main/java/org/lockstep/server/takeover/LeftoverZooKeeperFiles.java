package org.lockstep.server.takeover;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.RunMark;
import org.lockstep.directory.StoppedDirectory;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.tables.StateTables;
import org.lockstep.store.StateStore;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.ZooKeeperData;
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
    private final Path dataLogDir;
    private final boolean isAlone;
    private final Path note;
    private final ZooKeeperFilesRecord record;

    public LeftoverZooKeeperFiles(ServerConfig config) {
        dataDir = config.dataDir();
        dataLogDir = config.dataLogDir();
        isAlone = config.ensemble().size() == 1;
        note = dataDir.resolve(TakeoverNote.FILE);
        record = new ZooKeeperFilesRecord(dataDir, dataLogDir);
    }

    /**
     * The zxid of the snapshot from which ZooKeeper has gone on, if that had all of this server's data. The server then
     * loses nothing if it takes over again.
     */
    OptionalLong continuedByZooKeeper() throws IOException {
        OptionalLong from = RunMark.isIn(dataDir) ? OptionalLong.empty() : record.startedFrom();
        if (from.isEmpty()) {
            return from;
        }
        try (StoppedDirectory stopped = StoppedDirectory.lock(dataDir, dataLogDir);
                StateStore state = StateStore.open(
                        stopped.state(DataFiles.MANIFEST_FILE, stopped.statePath(), ""), new MetricRegistry())) {
            return StateTables.lastZxid(state) <= from.getAsLong() ? from : OptionalLong.empty();
        } catch (DataDirectoryException unreadable) {
            return OptionalLong.empty();
        }
    }

    /** Why a server must not start: the files are not those that it has seen before, or are a copy. */
    public Optional<String> refusal() throws IOException {
        if (!DataDirectory.exists(dataDir) || continuedByZooKeeper().isPresent()) {
            return Optional.empty();
        }
        Change change = change();
        OwnSnapshot own = ZooKeeperData.endsWithOwnSnapshot(dataDir, dataLogDir) ? OwnSnapshot.newestIn(dataDir) : null;
        if (own != null && RunMark.isIn(dataDir)) {
            boolean isCopy = RunMark.isCopy(dataDir, dataLogDir);
            if (isCopy && isAlone || change == Change.NEWER || isCopy && change != Change.NONE) {
                return Optional.of(dataDir + " looks like a copy of a server that had not stopped, so it may lack"
                        + " writes; nothing was changed. Run zkServer.sh recover, which keeps at least "
                        + own.file().getFileName() + " of " + own.written() + " (docs/tasks/restore-disks.md)."
                        + (isAlone ? "" : " If the other servers have the data, empty the directories instead"));
            }
            if (isCopy) {
                LOG.warn("{} is a copy of a server that had not stopped, from {} or later", dataDir, own.written());
            }
        } else if (own != null && change == Change.NEWER && record.wasPutBackAfter(own.file())) {
            LOG.warn("{} was put there after {}, so that snapshot is not used", DirectoryFormat.NAME, own.file());
            return Optional.empty();
        }
        return change == Change.NONE ? Optional.empty() : Optional.of(conflict(change));
    }

    String conflict(Change change) {
        String cause = change == Change.NEWER && !ZooKeeperData.endsWithOwnSnapshot(dataDir, dataLogDir)
                ? "ZooKeeper has run in " + dataDir + " since Lockstep did, or a snapshot was copied there, but "
                        + DirectoryFormat.NAME + " may have writes that version-2 lacks"
                : "the files in version-2 of " + dataDir + " have changed, but this server has its own data in "
                        + DirectoryFormat.NAME + " and would ignore them";
        return cause + ": to restore a snapshot, run lockstep restore SNAPSHOT NEW_DATADIR; to take over the"
                + " current version-2, move " + DirectoryFormat.NAME + " and " + TakeoverNote.FILE
                + " away on all servers; to continue without it, move " + directories() + " away";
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
