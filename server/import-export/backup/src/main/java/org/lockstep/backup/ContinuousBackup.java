package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.backup.SnapshotSource.RefusedException;
import org.lockstep.files.OwnerOnly;
import org.lockstep.wire.IoErrors;

/**
 * Keeps the state of a running ensemble as it is now, and from then on everything that changes it. {@link PastState} makes of both what
 * the state was at any moment since.
 */
public final class ContinuousBackup {
    private static final long PAUSE_MILLIS = 1000;
    private static final int PAUSES_AFTER_STATE = 10;

    private final List<SnapshotSource> servers;
    private final Path directory;
    private final long bytesPerSecond;
    private final Consumer<String> log;
    private final LogSources sources;
    /** What this backup writes what follows to; null before there is a state. */
    private BackupWriter writer;

    /** @param server {@code HOST:PORT} of its admin server */
    public ContinuousBackup(String server, Path directory, long bytesPerSecond) {
        this(List.of(new SnapshotSource(server)), directory, bytesPerSecond, System.err::println);
    }

    /**
     * @param servers of one ensemble, at most {@link KeptOrder#SOURCES_MAX}
     * @param log receives messages for the operator, from several threads
     */
    public ContinuousBackup(List<SnapshotSource> servers, Path directory, long bytesPerSecond, Consumer<String> log) {
        this.servers = List.copyOf(servers);
        this.directory = directory;
        this.bytesPerSecond = bytesPerSecond;
        this.log = log;
        this.sources = new LogSources(this.servers, log);
    }

    /**
     * Goes on until {@code over}, also while the servers are away. When all have forgotten meanwhile what comes next, another state
     * is saved, and kept up to date.
     *
     * @throws IOException when there is nothing to begin with, the servers refuse, or the directory cannot be written
     */
    public void run(BooleanSupplier over) throws IOException, InterruptedException {
        OwnerOnly.ensureDirectory(directory);
        try (sources) {
            saveState();
            follow(over);
            while (!over.getAsBoolean()) {
                if (saveStateAgain(over)) {
                    follow(over);
                }
            }
        } finally {
            if (writer != null) {
                writer.close();
            }
        }
    }

    /** False when no server can send one now. */
    private boolean saveStateAgain(BooleanSupplier over) throws IOException, InterruptedException {
        try {
            saveState();
            return true;
        } catch (FileAlreadyExistsException e) { // restored disks can offer a zxid for the second time
            log.accept("Another backup in " + directory + " starts at the servers' zxid, so the new one starts after the next write");
        } catch (TargetException | FileSystemException e) {
            throw e;
        } catch (IOException e) {
            if (e instanceof RefusedException refused && refused.isDenied()) {
                throw e;
            }
            log.accept("Cannot fetch a new state (" + IoErrors.reason(e) + "); retrying");
        }
        for (int i = 0; i < PAUSES_AFTER_STATE && !over.getAsBoolean(); i++) {
            Thread.sleep(PAUSE_MILLIS); // a state is much to ask for
        }
        return false;
    }

    private void saveState() throws IOException, InterruptedException {
        BackupWriter next = SnapshotSource.fromAny(servers, log,
                server -> BackupWriter.download(server, sources, new Destination(), bytesPerSecond));
        try (BackupWriter before = writer) {
            writer = next;
            if (before != null && !before.state().equals(next.state())) {
                before.continuedBy(next);
            }
        }
        log.accept(next.startMessage());
    }

    /** Saves what follows a state for as long as some server knows. */
    private void follow(BooleanSupplier over) throws IOException, InterruptedException {
        try {
            while (!over.getAsBoolean()) {
                writer.advance(false);
            }
        } catch (RefusedException e) {
            if (!e.isGone()) {
                throw e;
            }
            log.accept(writer.gapMessage());
        }
    }

    private final class Destination implements BackupWriter.Destination {
        @Override
        public Path path() {
            return directory;
        }

        @Override
        public DraftFile newDraft() throws IOException {
            return new DraftFile(directory);
        }

        @Override
        public void claim(Path state, ResumeFile origin) throws IOException {
            boolean replacesOwn = writer != null && writer.state().equals(state) && !writer.extent().hasChanges();
            if (!replacesOwn && Files.exists(BackupFiles.orderOf(state))) {
                throw BackupWriter.nameIsTaken(state);
            }
        }
    }
}
