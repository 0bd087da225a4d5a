package org.lockstep.zkfiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.lockstep.state.migration.Transactions;
import org.lockstep.state.migration.TreeDigest;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state in which a server of ZooKeeper has stopped: its newest whole snapshot, and the transactions of its logs behind that. */
public final class ZooKeeperData implements AutoCloseable {
    /**
     * What a restore adds to {@code acceptedEpoch}, which also marks its directory as a backup. The lost ensemble went on after the backup,
     * and new zxids must be above its last. This is more epochs than a server uses in years, and leaves room for 32,000 restores.
     */
    public static final long RESTORE_EPOCHS = 1 << 16;

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperData.class);
    private static final long COUNTER_MASK = 0xffff_ffffL;

    private final ZooKeeperFiles files;
    private final Path scratch;
    private final Progress progress;
    private ZooKeeperTree tree;
    private Path snapshot;
    private OwnSnapshot own;
    private SnapshotCheck.Loading loaded;
    private TreeDigest digest;
    private long lastZxid;
    private long transactionCount;
    private boolean torn;
    private boolean logsReachSnapshot;

    private ZooKeeperData(ZooKeeperFiles files, Path scratch, Progress progress) {
        this.files = files;
        this.scratch = scratch;
        this.progress = progress;
    }

    /** Whether a server of ZooKeeper has left data there. */
    public static boolean isIn(Path dataDir, Path dataLogDir) {
        return !ZooKeeperFiles.in(dataDir, dataLogDir).isEmpty() || !ZooKeeperFiles.in(dataDir, dataDir).isEmpty();
    }

    /**
     * Refuses the data of a server that runs: it goes on writing, and what it acknowledges from now on would be missing.
     *
     * @throws ZooKeeperDataException when a process has its files open
     */
    public static void requireStopped(Path dataDir, Path dataLogDir) {
        for (Path directory : new LinkedHashSet<>(List.of(dataDir, dataLogDir))) {
            try {
                ProcessFiles.ownerOf(ZooKeeperFiles.versionTwo(directory)).ifPresent(process -> {
                    throw new ZooKeeperDataException(process + " has files in " + directory + " open: stop ZooKeeper first");
                });
            } catch (IOException e) {
                LOG.debug("cannot tell whether {} is in use", directory, e);
            }
        }
    }

    /** The highest zxid in the names of the files that a server of ZooKeeper has left; 0 when there are none. */
    public static long newestFile(Path dataDir, Path dataLogDir) {
        ZooKeeperFiles files = ZooKeeperFiles.in(dataDir, dataLogDir);
        return Stream.concat(files.snapshots().stream(), files.logs().stream()).mapToLong(ZooKeeperFiles.Named::zxid).max().orElse(0);
    }

    /** Whether the newest file is a snapshot of Lockstep. ZooKeeper logs whatever it adds to one under a higher zxid. */
    public static boolean endsWithOwnSnapshot(Path dataDir, Path dataLogDir) {
        OwnSnapshot own = OwnSnapshot.newestIn(dataDir);
        return own != null && own.zxid() == newestFile(dataDir, dataLogDir);
    }

    /** Whether the epochs are as {@code lockstep restore} writes them. */
    public static boolean wasRestored(Path dataDir) {
        return wasRestored(ZooKeeperFiles.in(dataDir, dataDir));
    }

    private static boolean wasRestored(ZooKeeperFiles files) {
        return files.epoch() - files.currentEpoch() >= RESTORE_EPOCHS;
    }

    /**
     * Reads everything that is there into temporary files in {@code java.io.tmpdir}, which last until {@link #close}.
     *
     * @param dataLogDir where the logs are; may be {@code dataDir}
     * @throws ZooKeeperDataException when there is nothing, or something is damaged
     */
    public static ZooKeeperData read(Path dataDir, Path dataLogDir, Progress progress) {
        return read(dataDir, dataLogDir, false, ScratchFile.defaultDirectory(), progress);
    }

    /**
     * @param trustEmpty {@code snapshot.trust.empty}: without a snapshot, the epochs before the first log had no transactions
     * @param scratch the directory for the temporary files
     */
    public static ZooKeeperData read(Path dataDir, Path dataLogDir, boolean trustEmpty, Path scratch, Progress progress) {
        ZooKeeperFiles files = ZooKeeperFiles.in(dataDir, dataLogDir);
        if (files.isEmpty()) {
            throw new ZooKeeperDataException(dataDir + " contains no ZooKeeper snapshots or transaction logs in version-2; use"
                    + " the dataDir from ZooKeeper's zoo.cfg");
        }
        files.requireValidEpochs();
        ZooKeeperData data = new ZooKeeperData(files, scratch, progress);
        try {
            data.loadSnapshot(trustEmpty);
            files.requireNoLogsLeftOut(dataLogDir, data.lastZxid);
            data.replay();
            data.tree.finish();
            return data;
        } catch (RuntimeException e) {
            data.close();
            throw e;
        }
    }

    private void startNewTree() {
        close();
        tree = new ZooKeeperTree(scratch, progress);
    }

    @Override
    public void close() {
        if (tree != null) {
            tree.close();
        }
    }

    private void loadSnapshot(boolean trustEmpty) {
        for (ZooKeeperFiles.Named each : files.snapshots()) {
            try {
                progress.begin("reading " + each.file().getFileName(), Files.size(each.file()));
                startNewTree();
                loaded = new SnapshotCheck.Loading(tree, (path, node) -> true);
                digest = SnapshotFile.read(each.file(), loaded, progress::add);
                snapshot = each.file();
                own = OwnSnapshot.of(snapshot, each.zxid());
                lastZxid = each.zxid();
                return;
            } catch (IOException e) {
                LOG.warn("Skipping invalid snapshot {} ({}); using the previous snapshot and the logs after it", each.file(), e.getMessage());
            }
        }
        requireLogsFromTheStart(trustEmpty);
        startNewTree();
        tree.plant();
    }

    /** Version 3.4 writes no snapshot before its logs are long enough for one. */
    private void requireLogsFromTheStart(boolean trustEmpty) {
        if (files.logs().isEmpty() || hasTransactionsBefore(files.logs().get(0).zxid())) {
            throw new ZooKeeperDataException("there is no valid snapshot in " + files.dataDir()
                    + ", and the logs do not go back to the first transaction" + ZooKeeperFiles.REMEDY);
        }
        // The files cannot show whether earlier epochs were idle or their logs are lost.
        ZooKeeperFiles.Named first = files.logs().get(0);
        if (first.zxid() >>> Integer.SIZE > 1) {
            if (!trustEmpty) {
                throw new ZooKeeperDataException("there is no valid snapshot in " + files.dataDir() + ", and " + first.file().getFileName()
                        + " is not from the first epoch; nothing was changed. If no files were deleted, set snapshot.trust.empty=true"
                        + " (for an import: --trust-empty-snapshot). Otherwise use the data of another server, or a backup");
            }
            LOG.warn("There is no snapshot in {}; assuming that the tree was empty before {}", files.dataDir(), first.file().getFileName());
        }
    }

    /** Whether a zxid's counter, or the name of a damaged snapshot, proves that there were earlier transactions. */
    private boolean hasTransactionsBefore(long zxid) {
        return !beginsAnEpoch(zxid) || files.snapshots().stream().anyMatch(each -> each.zxid() < zxid && (each.zxid() & COUNTER_MASK) > 0);
    }

    private static boolean beginsAnEpoch(long zxid) {
        return (zxid & COUNTER_MASK) <= 1;
    }

    private void replay() {
        List<ZooKeeperFiles.Named> logs = files.logsBehind(lastZxid);
        Transactions transactions = new Transactions(tree);
        for (ZooKeeperFiles.Named each : logs) {
            logsReachSnapshot |= each.zxid() >= lastZxid;
            try {
                progress.begin("reading " + each.file().getFileName(), Files.size(each.file()));
                replay(each.file(), transactions);
                progress.end();
            } catch (IOException e) {
                throw new ZooKeeperDataException("cannot read " + each.file() + ": " + e + ZooKeeperFiles.REMEDY, e);
            }
        }
        if (transactions.digest() != null) {
            digest = transactions.digest();
        }
    }

    private void replay(Path file, Transactions transactions) throws IOException {
        try (LogFile log = new LogFile(file, progress::add)) {
            for (byte[] next = log.next(); next != null; next = log.next()) {
                long zxid = Transactions.zxidOf(next);
                logsReachSnapshot |= zxid >= lastZxid;
                if (transactionCount == 0 && zxid <= lastZxid) {
                    continue;
                }
                requireNext(file, zxid);
                try {
                    transactions.apply(next);
                } catch (MalformedRecordException e) {
                    throw new ZooKeeperDataException(file + " is damaged: transaction " + hex(zxid) + " cannot be read ("
                            + e.getMessage() + ")" + ZooKeeperFiles.REMEDY);
                }
                lastZxid = zxid;
                transactionCount++;
            }
            torn = log.isTorn();
        }
    }

    /** Within an epoch no number is left out, and an epoch begins with 1; where a server stands alone it is passed with 0. */
    private void requireNext(Path file, long zxid) {
        boolean sameEpoch = zxid >>> Integer.SIZE == lastZxid >>> Integer.SIZE;
        // An election may have come to nothing but its number, and a failed request may share the number of the one before it.
        boolean follows = sameEpoch ? zxid == lastZxid || zxid == lastZxid + 1
                : zxid > lastZxid && beginsAnEpoch(zxid);
        if (!follows) {
            throw new ZooKeeperDataException("transactions are missing between " + hex(lastZxid) + " and " + hex(zxid) + " in " + file
                    + ", or in a log before it" + ZooKeeperFiles.REMEDY);
        }
    }

    public static String hex(long zxid) {
        return "0x" + Long.toHexString(zxid);
    }

    ZooKeeperTree tree() {
        return tree;
    }

    /** The last transaction's number. */
    public long lastZxid() {
        return lastZxid;
    }

    /** The snapshot, if Lockstep wrote it and ZooKeeper has added nothing; else null. Its server may have gone on after it. */
    public OwnSnapshot ownSnapshot() {
        return transactionCount == 0 ? own : null;
    }

    /** The highest epoch that this server has heard of, or may have reached after its own snapshot. */
    public long epoch() {
        return Math.max(files.epoch(), lastZxid >>> Integer.SIZE) + (ownSnapshot() == null ? 0 : RESTORE_EPOCHS);
    }

    /** The epoch of the last leader that this server has followed; that of its last transaction where no file tells. */
    public long currentEpoch() {
        // In a copy of a running server's directory, the file can belong to a later snapshot.
        return Math.max(ownSnapshot() == null ? files.currentEpoch() : 0, lastZxid >>> Integer.SIZE);
    }

    /**
     * Whether the snapshot was put here, by a restore or by hand, so that its clients may have gone on after it. A server that stopped
     * here has logged its last transaction, or has recorded the epoch in which its leader sent the snapshot. An export records that too.
     */
    public boolean isBackup() {
        boolean hasItsEpoch = files.currentEpoch() > 0 && files.currentEpoch() >= lastZxid >>> Integer.SIZE;
        return ownSnapshot() != null || lastZxid != 0 && !logsReachSnapshot && (wasRestored(files) || !hasItsEpoch);
    }

    public long nodeCount() {
        return tree.nodes.count();
    }

    public int sessionCount() {
        return tree.sessions.size();
    }

    /** Whether ZooKeeper has written down a digest of exactly this tree. */
    public boolean hasDigest() {
        return digest != null && digest.zxid() == lastZxid;
    }

    /** Whether the tree has the digest that ZooKeeper has written down; only to be asked if it {@linkplain #hasDigest has} one. */
    public boolean isDigestEqual() {
        boolean isAsLoaded = transactionCount == 0 && loaded.lostCount() == 0; // saves reading all data again
        return (isAsLoaded ? loaded.digest() : tree.digest()) == digest.value() || tree.digestInAscii() == digest.value();
    }

    /** Throws unless {@link #isDigestEqual}. {@code dataDir} is named in the message. */
    public void requireDigestEqual(Path dataDir) {
        if (!isDigestEqual()) {
            throw new ZooKeeperDataException("digest mismatch: the tree in " + dataDir + " does not match the digest that ZooKeeper recorded"
                    + ZooKeeperFiles.REMEDY);
        }
    }

    /** Where the data comes from, for a person. */
    public String source() {
        return (snapshot == null ? "an empty tree" : snapshot) + " and " + transactionCount + " later transactions, up to zxid " + hex(lastZxid)
                + (ownSnapshot() == null ? "" : "; Lockstep wrote it at " + own.written())
                + (torn ? "; the last log ends with a partial record, which was never acknowledged" : "")
                + (isBackup() ? "; this is a backup, so its sessions and ephemerals are left out" : "");
    }
}
