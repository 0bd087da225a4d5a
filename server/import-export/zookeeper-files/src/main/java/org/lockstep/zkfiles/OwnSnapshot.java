package org.lockstep.zkfiles;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that a Lockstep server has written to its {@code version-2}. The header's database id says so. ZooKeeper
 * always writes -1 there, and never reads it.
 *
 * @param isOfStop whether an orderly stop wrote it. Only then has it sessions and ephemerals
 */
@NullMarked
public record OwnSnapshot(Path file, long zxid, boolean isOfStop, Instant written) {
    /** "LSbk" and "LSst", in the high half of the id. The low half is the time in seconds. */
    private static final int BACKUP = 0x4c53626b;

    private static final int STOP = 0x4c537374;

    static long databaseId(boolean isOfStop, Instant written) {
        return (long) (isOfStop ? STOP : BACKUP) << Integer.SIZE
                | Integer.toUnsignedLong((int) written.getEpochSecond());
    }

    /** Reads only the header. Null if another program has written the file, or it cannot be read. */
    public static @Nullable OwnSnapshot of(Path file, long zxid) {
        try (DataInputStream in = new DataInputStream(SnapshotFile.open(file, _ -> {}))) {
            int kind = in.readInt() == SnapshotFile.MAGIC && in.readInt() == SnapshotFile.VERSION ? in.readInt() : 0;
            return kind == BACKUP || kind == STOP
                    ? new OwnSnapshot(
                            file, zxid, kind == STOP, Instant.ofEpochSecond(Integer.toUnsignedLong(in.readInt())))
                    : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** The snapshot with the highest zxid in {@code version-2}. Null if there is none, or it is not Lockstep's. */
    public static @Nullable OwnSnapshot newestIn(Path dataDir) {
        Path directory = dataDir.resolve("version-2");
        List<ZooKeeperFiles.Named> all = ZooKeeperFiles.in(directory, directory).snapshots();
        return all.isEmpty() ? null : of(all.getFirst().file(), all.getFirst().zxid());
    }
}
