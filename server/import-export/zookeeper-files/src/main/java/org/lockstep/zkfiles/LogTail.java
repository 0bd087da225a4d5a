package org.lockstep.zkfiles;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.state.migration.Transactions;

/**
 * What the log of a stopped server has behind a place.
 *
 * @param lastZxid its last transaction
 * @param epoch the highest epoch that the server has heard of
 * @param currentEpoch of the last leader that it has followed
 */
public record LogTail(List<byte[]> transactions, long lastZxid, long epoch, long currentEpoch) {
    private static final int BATCH_BYTES = 128 << 10;

    /**
     * Whether this server would win an election against the other: then it has everything that was ever acknowledged. What a dead
     * leader had written down last may never have been, however far its log goes.
     */
    public boolean winsAgainst(LogTail other) {
        return currentEpoch != other.currentEpoch ? currentEpoch > other.currentEpoch : lastZxid > other.lastZxid;
    }

    /** The transactions in parts that fit into a request. */
    public List<List<byte[]>> batches() {
        List<List<byte[]>> batches = new ArrayList<>();
        int bytes = BATCH_BYTES;
        for (byte[] transaction : transactions) {
            if (bytes >= BATCH_BYTES) {
                batches.add(new ArrayList<>());
                bytes = 0;
            }
            batches.get(batches.size() - 1).add(transaction);
            bytes += transaction.length;
        }
        return batches;
    }

    /**
     * A place in a log, from which on the rest is short.
     *
     * @param file null: none is known
     * @param lastZxid the last transaction that was read to find it; 0 if none was
     */
    public record FilePlace(Path file, long offset, long lastZxid) {
        public static final FilePlace NONE = new FilePlace(null, 0, 0);
    }

    /** What is in a directory in which a server of ZooKeeper has its log; fails where there is none. */
    public static ZooKeeperFiles filesIn(Path dataLogDir) {
        ZooKeeperFiles files = ZooKeeperFiles.in(dataLogDir, dataLogDir);
        if (files.logs().isEmpty()) {
            throw new ZooKeeperDataException(dataLogDir + " contains no ZooKeeper transaction log; use the dataLogDir from its"
                    + " zoo.cfg, or the dataDir if it has none");
        }
        return files;
    }

    /**
     * Reads the log of a server that runs, up to what is behind {@code zxid}, so that there is little left to read once it has
     * ended.
     */
    public static FilePlace placeBehind(Path dataLogDir, long zxid) {
        Path file = null;
        long offset = 0;
        long last = 0;
        try {
            for (ZooKeeperFiles.Named each : ZooKeeperFiles.in(dataLogDir, dataLogDir).logsBehind(zxid)) {
                try (LogFile log = new LogFile(each.file(), read -> { })) {
                    file = each.file();
                    offset = log.offset();
                    long start = offset;
                    for (byte[] next = log.next(); next != null; next = log.next()) {
                        last = Transactions.zxidOf(next);
                        if (last > zxid) {
                            break;
                        }
                        offset = start; // the last one is read again, so that a tail knows how far its log goes
                        start = log.offset();
                    }
                }
            }
        } catch (IOException | ZooKeeperDataException e) {
            return new FilePlace(file, offset, last); // its last record is being written
        }
        return new FilePlace(file, offset, last);
    }

    /**
     * What stands behind {@code zxid}.
     *
     * @param place of the same directory, with a lower zxid
     * @throws ZooKeeperDataException when it cannot be read, or the server still runs
     */
    public static LogTail behind(Path dataLogDir, long zxid, FilePlace place) {
        ZooKeeperData.requireStopped(dataLogDir, dataLogDir);
        ZooKeeperFiles files = filesIn(dataLogDir);
        List<byte[]> tail = new ArrayList<>();
        long last = 0;
        for (ZooKeeperFiles.Named each : files.logsBehind(zxid)) {
            try (LogFile log = each.file().equals(place.file()) && place.offset() > 0 ? new LogFile(each.file(), place.offset())
                    : new LogFile(each.file(), read -> { })) {
                for (byte[] next = log.next(); next != null; next = log.next()) {
                    last = Transactions.zxidOf(next);
                    if (last > zxid) {
                        tail.add(next);
                    }
                }
            } catch (IOException e) {
                throw new ZooKeeperDataException("cannot read " + each.file() + ": " + e, e);
            }
        }
        long currentEpoch = Math.max(files.currentEpoch(), last >>> Integer.SIZE); // a separate dataLogDir has no epoch files
        return new LogTail(tail, last, files.epoch(), currentEpoch);
    }
}
