package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.wire.SocketSource;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.ZooKeeperTree;
import org.lockstep.zkfiles.io.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the tree of a running ensemble what it is in a snapshot, through its log, so that every server comes to the same and
 * clients go on: as {@code zkRestore.sh --subtree / --delete} does from outside.
 *
 * @param zxid of the last transaction in the snapshot
 * @param summary how much was changed, for a person
 */
public record LiveRestore(long zxid, String summary) {
    private static final Logger LOG = LoggerFactory.getLogger(LiveRestore.class);

    /**
     * Takes the snapshot to the disk, checks it whole, and only then begins.
     *
     * @param auth the super user and its password, with a colon between them
     * @throws IOException when the snapshot is damaged: nothing was changed
     * @throws LiveRestoreSpace.ExceededException instead of filling a disk
     * @throws ZooKeeperDataException when a write failed: the message says of which node, and what was written stays
     */
    public static LiveRestore run(InputStream snapshot, SocketSource server, String auth, LiveRestoreSpace space) throws IOException {
        String[] last = new String[1];
        Progress progress = Progress.lines(line -> LOG.info("Restore: {}", line));
        try (SubtreeRestore restore = new SubtreeRestore(ZooKeeperTree.ROOT, false, true, space, progress, line -> last[0] = line)) {
            SnapshotCheck found = restore.load(snapshot);
            restore.run(() -> new LinkZnodes(server.connect(), auth));
            return new LiveRestore(found.zxid(), last[0]);
        } catch (Znodes.FailedException e) {
            throw new ZooKeeperDataException(e.getMessage() + "; the restore is incomplete; send the same snapshot again to resume", e);
        } catch (DataDirectoryException e) {
            throw new ZooKeeperDataException(e.getMessage(), e);
        }
    }
}
