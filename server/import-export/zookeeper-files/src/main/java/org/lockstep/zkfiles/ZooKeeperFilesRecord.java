package org.lockstep.zkfiles;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;

/**
 * Remembers the newest of ZooKeeper's files beside a data directory. A server starts from its own data, so it must
 * notice if an operator puts others there and expects it to start from them. Each of its own snapshots renews this.
 *
 * <p>A false alarm keeps a healthy server down. Purging, compressing or copying the files therefore counts as no
 * change, and neither does a record that cannot be understood.
 */
@NullMarked
public final class ZooKeeperFilesRecord {
    public static final String FILE = "ZOOKEEPER-FILES";
    private static final String HEADER = "newest files in version-2, format 1\n";
    /** Earlier releases take it for a part of the name, and then only skip the comparison of the content. */
    private static final String PERIODIC = " periodic";

    private static final Pattern FORMAT = Pattern.compile(HEADER + "snapshot (-1|[0-9a-f]{1,16}) (\\S+) (.+?)("
            + PERIODIC + ")?\nlog (-1|[0-9a-f]{1,16})\nepoch ([0-9]{1,10})\n");
    private static final long NONE = -1;
    private static final String UNKNOWN = "-";
    private static final int HEXADECIMAL = 16;

    /** A snapshot ends with a checksum of all its content. */
    private static final int TAIL_BYTES = 64;

    /** Between the write of a durable file and its rename. */
    private static final Duration FSYNC_TIME = Duration.ofSeconds(5);

    private final Path snapshotDir;
    private final Path logDir;
    private final Path file;
    /** Exists from {@link #beginChange} until {@link #update}. */
    private final Path changing;

    /** How the files differ from those that the server knows. */
    public enum Change {
        NONE,
        /** They reach further: ZooKeeper has run, or a later snapshot was copied there. */
        NEWER,
        /** An earlier snapshot was copied there, or another with the same name. */
        REPLACED
    }

    /**
     * The newest snapshot and log, by the zxids in their names.
     *
     * @param isPeriodic whether a running Lockstep server wrote the snapshot, and so left out sessions and ephemerals
     */
    private record Newest(
            long snapshot, String fingerprint, String snapshotName, boolean isPeriodic, long log, long epoch) {
        String encode() {
            return HEADER + "snapshot " + hex(snapshot) + " " + fingerprint + " " + snapshotName
                    + (isPeriodic ? PERIODIC : "") + "\nlog " + hex(log) + "\nepoch " + epoch + "\n";
        }

        static @Nullable Newest decode(String text) {
            Matcher fields = FORMAT.matcher(text);
            return fields.matches()
                            && (fields.group(1).equals("-1") || fields.group(3).contains(fields.group(1)))
                    ? new Newest(
                            zxid(fields.group(1)),
                            fields.group(2),
                            fields.group(3),
                            fields.group(4) != null,
                            zxid(fields.group(5)),
                            Long.parseLong(fields.group(6)))
                    : null;
        }

        private static String hex(long zxid) {
            return zxid == NONE ? "-1" : Long.toHexString(zxid);
        }

        private static long zxid(String hex) {
            return hex.equals("-1") ? NONE : Long.parseUnsignedLong(hex, HEXADECIMAL);
        }

        boolean hasOtherContentThan(Newest other) {
            return snapshotName.equals(other.snapshotName)
                    && !fingerprint.equals(UNKNOWN)
                    && !other.fingerprint.equals(UNKNOWN)
                    && !fingerprint.equals(other.fingerprint);
        }
    }

    public ZooKeeperFilesRecord(Path dataDir, Path dataLogDir) {
        // Only there does ZooKeeper look. A snapshot directly in dataDir is somebody's backup.
        this.snapshotDir = dataDir.resolve("version-2");
        this.logDir = dataLogDir.resolve("version-2");
        this.file = dataDir.resolve(DirectoryFormat.NAME).resolve(FILE);
        this.changing = file.resolveSibling(FILE + ".changing");
    }

    /** The {@code version-2} directories that have a snapshot or a log. */
    public List<Path> directoriesInUse() {
        return List.of(snapshotDir, logDir).stream()
                .distinct()
                .filter(directory -> !ZooKeeperFiles.in(directory, directory).isEmpty())
                .toList();
    }

    /** Compares the files with those at the last {@link #update}. Empty if this release has recorded none. */
    public Optional<Change> change() throws IOException {
        Newest before = read();
        if (before == null) {
            return Optional.empty();
        }
        Newest now = look();
        if (now.log <= before.log && Files.exists(changing) && isOwn(now)) {
            return Optional.of(Change.NONE);
        }
        if (now.snapshot > before.snapshot || now.log > before.log) {
            boolean reachesFurther = Math.max(now.snapshot, now.log) > Math.max(before.snapshot, before.log);
            return Optional.of(reachesFurther ? Change.NEWER : Change.REPLACED);
        }
        if (now.snapshot == NONE) {
            return Optional.of(Change.NONE);
        }
        boolean isOther =
                now.snapshot != before.snapshot || now.hasOtherContentThan(before) && !isOwn(now) && isWhole(now);
        // The same snapshot without its log or epoch: either a purge has left it, or it was put into an emptied
        // directory.
        boolean isAlone = now.log < before.log || now.epoch < before.epoch;
        return Optional.of(isOther || isAlone && arrivedAfter(now, file) ? Change.REPLACED : Change.NONE);
    }

    /**
     * The zxid of the recorded snapshot, if the files look as if ZooKeeper has started from it. A periodic one does not
     * count, because it lacks the locks, and any writes that only the log has.
     */
    public OptionalLong startedFrom() throws IOException {
        Newest before = read();
        Newest now = look();
        if (before == null || before.snapshot == NONE || before.isPeriodic || now.snapshot < before.snapshot) {
            return OptionalLong.empty();
        }
        // Without transactions, an ensemble raises the epoch, and a standalone server writes the same snapshot again.
        long own = isOwn(now) ? now.snapshot : before.snapshot;
        boolean hasRun = now.log > Math.max(before.log, own)
                || own == before.snapshot && bothEpochsExceed(Math.max(before.epoch, own >>> Integer.SIZE))
                || now.snapshot == before.snapshot && !isOwn(now) && change().orElseThrow() != Change.NONE;
        return hasRun ? OptionalLong.of(before.snapshot) : OptionalLong.empty();
    }

    /** The files have no checksum, so one alone may have been raised by damage. */
    private boolean bothEpochsExceed(long epoch) {
        return ZooKeeperFiles.epoch(snapshotDir.resolve("acceptedEpoch")) > epoch
                && ZooKeeperFiles.epoch(snapshotDir.resolve("currentEpoch")) > epoch;
    }

    /** As {@link #change}, for a running server: it replaces a snapshot that was only taken away. */
    boolean hasArrivals() throws IOException {
        Newest before = read();
        Newest now = look();
        return before != null
                && change().orElse(Change.NONE) != Change.NONE
                && (now.snapshot >= before.snapshot || now.log > before.log || arrivedAfter(now, file));
    }

    private boolean isOwn(Newest now) {
        return now.snapshot != NONE && OwnSnapshot.of(snapshotDir.resolve(now.snapshotName), now.snapshot) != null;
    }

    /** Nobody would restore a damaged snapshot, so the disk has changed it. */
    private boolean isWhole(Newest now) {
        try {
            SnapshotFile.read(snapshotDir.resolve(now.snapshotName), SnapshotFile.Sink.NONE, _ -> {});
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Until the next {@link #update}, even after a crash, any snapshot of Lockstep's may be the newest. */
    void beginChange() throws IOException {
        DurableFiles.write(changing, "");
    }

    /**
     * As {@link #change}, for a takeover by an earlier release, or if {@code lockstep-3} has been replaced.
     *
     * @param newestFile the highest zxid in the names of the files at that time
     * @param note a file that was written then
     */
    public Change changeSince(long newestFile, Path note) throws IOException {
        Newest now = look();
        if (isOwn(now)) {
            return now.log > Math.max(newestFile, now.snapshot) ? Change.NEWER : Change.NONE;
        }
        long newest = Math.max(now.snapshot, now.log);
        if (newest > newestFile) {
            return Change.NEWER;
        }
        return newest < newestFile && now.snapshot != NONE && arrivedAfter(now, note) ? Change.REPLACED : Change.NONE;
    }

    /** The data directory must exist. */
    public void update() throws IOException {
        Newest now = look();
        if (now.snapshot != NONE || !now.equals(read())) { // with a snapshot, the time of the record matters too
            DurableFiles.write(file, now.encode());
        }
        if (GuardedFiles.deleteIfExists(changing)) {
            DurableFiles.syncDirectory(file.getParent());
        }
    }

    private @Nullable Newest read() throws IOException {
        try {
            return Newest.decode(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private Newest look() {
        ZooKeeperFiles files = ZooKeeperFiles.in(snapshotDir, logDir);
        long log = files.logs().isEmpty()
                ? NONE
                : files.logs().get(files.logs().size() - 1).zxid();
        return files.snapshots().stream()
                .min(Comparator.comparingLong(ZooKeeperFiles.Named::zxid)
                        .reversed()
                        .thenComparing(ZooKeeperFiles.Named::file))
                .map(snapshot -> new Newest(
                        snapshot.zxid(),
                        fingerprint(snapshot.file()),
                        String.valueOf(snapshot.file().getFileName()),
                        OwnSnapshot.of(snapshot.file(), snapshot.zxid()) instanceof OwnSnapshot own && !own.isOfStop(),
                        log,
                        files.epoch()))
                .orElse(new Newest(NONE, UNKNOWN, UNKNOWN, false, log, files.epoch()));
    }

    private static String fingerprint(Path snapshot) {
        try (RandomAccessFile in = new RandomAccessFile(snapshot.toFile(), "r")) {
            byte[] tail = new byte[(int) Math.min(TAIL_BYTES, in.length())];
            in.seek(in.length() - tail.length);
            in.readFully(tail);
            return in.length() + ":" + Integer.toHexString(Checksums.of(tail));
        } catch (IOException e) {
            return UNKNOWN; // the server does not need to read it
        }
    }

    /**
     * Whether the snapshot was put there after {@code marker} was written. The inode's change time shows that even
     * after {@code cp -p}. It shows nothing if the whole data directory, and so the marker, was copied or given to
     * another owner.
     */
    private boolean arrivedAfter(Newest now, Path marker) throws IOException {
        try {
            Instant markerChanged = changeTime(marker);
            Instant markerWritten = Files.getLastModifiedTime(marker).toInstant();
            return markerChanged.isBefore(markerWritten.plus(FSYNC_TIME))
                    && changeTime(snapshotDir.resolve(now.snapshotName)).isAfter(markerChanged);
        } catch (UnsupportedOperationException | NoSuchFileException e) {
            return false; // Windows, or a purge at this moment
        }
    }

    /** Whether the data directory was put in place after {@code snapshot}. */
    public boolean wasPutBackAfter(Path snapshot) throws IOException {
        return snapshot.getFileSystem().supportedFileAttributeViews().contains("unix")
                && changeTime(requireNonNull(file.getParent())).isAfter(changeTime(snapshot));
    }

    private static Instant changeTime(Path path) throws IOException {
        return ((FileTime) Files.getAttribute(path, "unix:ctime")).toInstant();
    }
}
