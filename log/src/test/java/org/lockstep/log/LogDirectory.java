package org.lockstep.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.IoBudget;
import org.lockstep.files.StorageOptions;
import org.lockstep.log.order.DiskLog;
import org.lockstep.log.order.Tail;

/** A data directory with a log and no state. */
public record LogDirectory(Path path, String diskId, String bootId, IoBudget ioBudget)
        implements DataFiles, AutoCloseable {
    public static LogDirectory open(Path dataDir, StorageOptions options) {
        return open(dataDir, options, "boot");
    }

    public static LogDirectory open(Path dataDir, StorageOptions options, String bootId) {
        Path path = dataDir.resolve(DirectoryFormat.NAME);
        try {
            if (!Files.exists(path)) {
                UUID diskId = UUID.randomUUID();
                DirectoryFormat.write(Files.createDirectories(path), diskId.toString());
                DiskLog.format(path.resolve(LOG_FILE), diskId, null, bootId, options);
                Tail.format(path);
            }
            return new LogDirectory(path, DirectoryFormat.read(path), bootId, new IoBudget());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Path logPath() {
        return path;
    }

    @Override
    public void close() {}
}
