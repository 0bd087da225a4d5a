package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.OwnerOnly;
import org.lockstep.zkfiles.Pace;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.WatchedInput;

/** One snapshot that is being downloaded from a running server. */
@NullMarked
public final class SnapshotBackup implements AutoCloseable {
    private final InputStream body;
    private final InputStream snapshot;
    private final Progress progress;

    private SnapshotBackup(HttpResponse<InputStream> response, long bytesPerSecond, Progress progress) {
        progress.begin(
                "receiving",
                response.headers().firstValueAsLong("Content-Length").orElse(1));
        this.progress = progress;
        body = response.body();
        snapshot = WatchedInput.counted(WatchedInput.counted(body, progress::add), new Pace(bytesPerSecond)::moved);
    }

    /**
     * Requests a snapshot.
     *
     * @throws IOException if the server cannot be reached or refuses
     */
    public static SnapshotBackup request(SnapshotSource server, long bytesPerSecond, Progress progress)
            throws IOException, InterruptedException {
        return new SnapshotBackup(server.askForSnapshot(), bytesPerSecond, progress);
    }

    /** The file in which {@link #saveIn} stores a snapshot. */
    public static Path fileIn(Path directory, SnapshotCheck contents) {
        return directory.resolve("snapshot." + Long.toHexString(contents.zxid()));
    }

    /** Copies the snapshot to {@code out}, and verifies it on the way. */
    public SnapshotCheck writeTo(OutputStream out) throws IOException {
        return SnapshotCheck.of(WatchedInput.copied(snapshot, out));
    }

    /** Saves the snapshot. The file gets its final name only after it has been read back and verified. */
    public SnapshotCheck saveIn(Path directory) throws IOException {
        OwnerOnly.ensureDirectory(directory);
        try (DraftFile draft = new DraftFile(directory)) {
            snapshot.transferTo(draft);
            draft.sync();
            progress.begin("checking the snapshot", Files.size(draft.path()));
            SnapshotCheck contents = SnapshotCheck.of(draft.path(), progress::add);
            Path file = fileIn(directory, contents);
            if (holdsOtherData(file, contents)) {
                throw new IOException(file + " has other data with the same zxid, from a clone or from before a"
                        + " restore; it was kept. Use a separate directory for each ensemble");
            }
            draft.publish(file);
            return contents;
        }
    }

    private static boolean holdsOtherData(Path file, SnapshotCheck contents) {
        try {
            return SnapshotCheck.of(file, bytes -> {}).digest() != contents.digest();
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        body.close();
    }
}
