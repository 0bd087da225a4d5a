package org.lockstep.backup;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.OwnerOnly;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.io.ScratchFile;

/** The locked directory of a rotating backup. Only backups with a {@link ResumeFile} are resumed or deleted. */
@NullMarked
final class RotationDirectory implements BackupWriter.Destination, AutoCloseable {
    private static final String DRAFT_PREFIX = "rotation";

    private final Path path;
    private final FileChannel lock;

    /** One backup of the rotation. */
    record Entry(Path state, ResumeFile origin) {
        boolean isComplete() {
            return Files.exists(state) && Files.exists(BackupFiles.orderOf(state));
        }
    }

    RotationDirectory(Path path) throws IOException {
        this.path = path;
        OwnerOnly.ensureDirectory(path);
        lock = FileChannel.open(path.resolve("rotation.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (lock.tryLock() == null) {
                throw new FileSystemException(
                        path.toString(),
                        null,
                        "another rotating backup is using it; stop that one, or use another directory");
            }
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public DraftFile newDraft() throws IOException {
        return new DraftFile(path, DRAFT_PREFIX);
    }

    /** An idle ensemble sends the same state again. That may replace a backup which holds nothing else. */
    @Override
    public void claim(Path state, ResumeFile origin) throws IOException {
        Path order = BackupFiles.orderOf(state);
        if (Files.exists(order)) {
            ResumeFile existing = ResumeFile.read(state);
            if (existing == null || !existing.hasSameView(origin) || hasChanges(state)) {
                throw BackupWriter.nameIsTaken(state);
            }
        }
        try (DraftFile draft = newDraft()) {
            draft.write(origin.encode());
            draft.sync();
            draft.publish(ResumeFile.beside(state));
        }
    }

    private static boolean hasChanges(Path state) {
        try {
            return BackupExtent.read(state).hasChanges();
        } catch (IOException damaged) {
            return false;
        }
    }

    /** Oldest first. Zxids would not give that order after a restore of the servers' disks. */
    List<Entry> list() throws IOException {
        List<Entry> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, ResumeFile.PREFIX + "*")) {
            for (Path file : files) {
                Path state = path.resolve(
                        BackupFiles.STATE + String.valueOf(file.getFileName()).substring(ResumeFile.PREFIX.length()));
                ResumeFile origin = ResumeFile.beside(state).equals(file) ? ResumeFile.read(state) : null;
                if (origin != null) {
                    entries.add(new Entry(state, origin));
                }
            }
        }
        entries.sort(Comparator.comparingLong(entry -> entry.origin().startMillis()));
        return entries;
    }

    /**
     * Keeps {@code keep} backups up to and including {@code verified}, and deletes the older ones. It keeps more if
     * those span less time than regular rotations would, so that a series of gaps cannot wipe out the history.
     * The last backup of another ensemble stays, because servers that have lost their disks come back as an empty one.
     */
    void prune(Entry verified, int keep, Duration period, Consumer<String> log) throws IOException {
        List<Entry> entries = list();
        Duration wanted = period.multipliedBy(keep - 1);
        Duration span = Duration.ZERO;
        int kept = 0;
        Set<String> ensembles = new HashSet<>();
        for (int i = entries.indexOf(verified); i >= 0; i--) {
            Entry entry = entries.get(i);
            boolean isLastOfEnsemble = entry.isComplete()
                    && ensembles.add(String.valueOf(entry.origin().ensembleId()));
            boolean isExpired = kept >= keep && span.compareTo(wanted) >= 0;
            if (isExpired && isLastOfEnsemble) {
                log.accept("Keeping " + entry.state()
                        + ", the last backup of another ensemble; delete it when you no longer need it");
            } else if (isExpired) {
                Files.deleteIfExists(entry.state());
                Files.deleteIfExists(BackupFiles.orderOf(entry.state()));
                Files.deleteIfExists(ResumeFile.beside(entry.state()));
                log.accept("Deleted " + entry.state() + " and its transactions");
            } else if (entry.isComplete()) {
                kept++;
                span = Duration.ofMillis(
                        verified.origin().startMillis() - entry.origin().startMillis());
            }
        }
    }

    BackupReport verify(Path state) throws IOException {
        Path work = Files.createTempDirectory(scratchPrefix());
        try {
            return PastState.verify(state, work, Progress.silent());
        } finally {
            DirectoryReplacement.deleteTree(work);
        }
    }

    /** Deletes the temporary files of a process that was killed, and completes a backup that lacks only a rename. */
    void deleteLeftovers() throws IOException {
        try (DirectoryStream<Path> drafts = Files.newDirectoryStream(path, DRAFT_PREFIX + "*.part")) {
            for (Path draft : drafts) {
                publishIfItsStateExists(draft);
                DirectoryReplacement.deleteTree(draft);
            }
        }
        deleteMatching(ScratchFile.defaultDirectory(), scratchPrefix() + "*");
    }

    /** A new order file gets its name just after its state. Without it, that backup would count as damaged. */
    private void publishIfItsStateExists(Path draft) throws IOException {
        OrderHeader header =
                Files.size(draft) == OrderHeader.BYTES ? OrderHeader.decode(Files.readAllBytes(draft)) : null;
        if (header == null) {
            return;
        }
        for (Entry entry : list()) {
            Path state = entry.state();
            if (state.toFile().length() > Long.BYTES && KeptState.checksumOf(state) == header.stateChecksum()) {
                Files.move(draft, BackupFiles.orderOf(state), StandardCopyOption.ATOMIC_MOVE);
                DurableFiles.syncDirectory(path);
                return;
            }
        }
    }

    private String scratchPrefix() throws IOException {
        return "zkVerify-" + UUID.nameUUIDFromBytes(path.toRealPath().toString().getBytes(StandardCharsets.UTF_8))
                + "-";
    }

    private static void deleteMatching(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            for (Path file : files) {
                DirectoryReplacement.deleteTree(file);
            }
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
