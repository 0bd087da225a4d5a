package org.lockstep.zkfiles;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DurableFiles;

/**
 * Remembers which of ZooKeeper's files lay beside a data directory. A server reads them only once, so it must notice if
 * an operator puts others there and expects it to start from them.
 */
@NullMarked
public final class ZooKeeperFilesRecord {
    private static final String FILE = "ZOOKEEPER-FILES";

    /** A snapshot ends with a checksum of all its content. */
    private static final int TAIL_BYTES = 64;

    private final Path dataDir;
    private final Path dataLogDir;
    private final Path file;

    public ZooKeeperFilesRecord(Path dataDir, Path dataLogDir) {
        this.dataDir = dataDir;
        this.dataLogDir = dataLogDir;
        this.file = dataDir.resolve(DirectoryFormat.NAME).resolve(FILE);
    }

    /** False for a data directory that this release has not opened yet. */
    public boolean exists() {
        return Files.exists(file);
    }

    /** Whether ZooKeeper would start from the same files as at the last {@link #update}. */
    public boolean matches() throws IOException {
        return exists() && Files.readString(file).equals(describe());
    }

    /** The data directory must exist. */
    public void update() throws IOException {
        if (!matches()) {
            DurableFiles.write(file, describe());
        }
    }

    /** Leaves out older snapshots and logs, which a cleanup job may delete, and file times, which a copy changes. */
    private String describe() throws IOException {
        ZooKeeperFiles files = ZooKeeperFiles.in(dataDir, dataLogDir);
        StringBuilder text = new StringBuilder("epoch " + files.epoch() + "\n");
        List<ZooKeeperFiles.Named> logs = files.logs();
        if (!files.snapshots().isEmpty()) {
            ZooKeeperFiles.Named newest = files.snapshots().get(0);
            text.append(describe(newest.file()));
            logs = files.logsBehind(newest.zxid());
        }
        for (ZooKeeperFiles.Named log : logs) {
            text.append(describe(log.file()));
        }
        return text.toString();
    }

    private static String describe(Path path) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(path.toFile(), "r")) {
            byte[] tail = new byte[(int) Math.min(TAIL_BYTES, in.length())];
            in.seek(in.length() - tail.length);
            in.readFully(tail);
            CRC32C crc = new CRC32C();
            crc.update(tail);
            return path.getFileName() + " " + in.length() + " " + Long.toHexString(crc.getValue()) + "\n";
        }
    }
}
