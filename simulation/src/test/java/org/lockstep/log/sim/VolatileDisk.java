package org.lockstep.log.sim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Real files, of which a power loss takes back any part that was not fsynced: sectors, truncations, and the creation,
 * renaming or deletion of a file whose directory was not fsynced.
 */
final class VolatileDisk {
    private static final int PAGE_BYTES = 4096;

    /** What is lost of the changes that were not fsynced. */
    enum Loss {
        RANDOM,
        EVERYTHING,
        /** Only the latest creation, renaming or deletion survives. */
        ALL_BUT_THE_LAST_NAME
    }

    private interface Undo {
        void run() throws IOException;
    }

    /**
     * A file gets a name, loses one, or both.
     *
     * @param from null if the file is created
     * @param to null if it is deleted
     */
    private record DirectoryChange(Path from, Path to, Undo undo) {
        List<Path> names() {
            return Stream.of(from, to).filter(Objects::nonNull).toList();
        }
    }

    private final Random random;
    private final Path deletedFiles;
    private final Map<Path, CachedFile> files = new TreeMap<>();
    private final Map<FileChannel, Path> channels = new IdentityHashMap<>();
    private final List<DirectoryChange> directoryChanges = new ArrayList<>();
    private long freeBytes = Long.MAX_VALUE;
    private boolean ranFull;
    private long creationsUntilFull = Long.MAX_VALUE;
    private long writesUntilFull = Long.MAX_VALUE;
    private String fsyncError = "Input/output error";
    private long fsyncsUntilFailure = Long.MAX_VALUE;
    private int deletions;

    /** @param deletedFiles an empty directory, where deleted files wait for a power loss to bring them back */
    VolatileDisk(Random random, Path deletedFiles) {
        this.random = random;
        this.deletedFiles = deletedFiles;
    }

    /** A disk that only counts its free space, which is much faster. */
    static VolatileDisk withoutPowerLoss(Random random) {
        return new VolatileDisk(random, null);
    }

    /** Limits by how much files may grow from now on. LMDB's own writes are not counted. */
    void setFreeBytes(long bytes) {
        freeBytes = bytes;
        ranFull = false;
    }

    long freeBytes() {
        return freeBytes;
    }

    /** From this new file on, no inode is left. The next one is number 1. */
    void failCreations(long number) {
        creationsUntilFull = number;
        ranFull = false;
    }

    /** From this write on, a quota is exceeded, which the free space does not show. The next one is number 1. */
    void failWrites(long number) {
        writesUntilFull = number;
        ranFull = false;
    }

    /** A file system that allocates late reports a full disk only then. */
    void blameSpaceForFailedFsyncs() {
        fsyncError = "No space left on device";
    }

    /** Whether a write has failed for lack of space. */
    boolean ranFull() {
        return ranFull;
    }

    /** Makes one fsync fail: the next one is number 1. */
    void failFsync(long number) {
        fsyncsUntilFailure = number;
    }

    void countFsync() throws IOException {
        if (--fsyncsUntilFailure == 0) {
            throw new IOException(fsyncError);
        }
    }

    boolean hasFailedFsync() {
        return fsyncsUntilFailure <= 0;
    }

    FileChannel open(Path path, OpenOption... options) throws IOException {
        boolean existed = Files.exists(path);
        if (!existed && --creationsUntilFull <= 0) {
            ranFull = true;
            throw new FileSystemException(path.toString(), null, "No space left on device");
        }
        if (existed && List.of(options).contains(StandardOpenOption.TRUNCATE_EXISTING)) {
            file(path).truncate(0);
        }
        FileChannel channel = FileChannel.open(path, options);
        if (!existed) {
            directoryChanges.add(new DirectoryChange(null, path, () -> {
                Files.deleteIfExists(path); // another program may have deleted it durably
                files.remove(path);
            }));
        }
        if (List.of(options).contains(StandardOpenOption.WRITE) || Files.isDirectory(path)) {
            channels.put(channel, path);
        }
        return channel;
    }

    private CachedFile file(Path path) {
        return files.computeIfAbsent(path, CachedFile::new);
    }

    /** Sometimes writes only the first pages, as a process does that is killed in the middle. */
    int write(FileChannel channel, ByteBuffer source, long offset) throws IOException {
        if (--writesUntilFull <= 0) {
            ranFull = true;
            throw new IOException("Disk quota exceeded");
        }
        int length = source.remaining();
        if (length > PAGE_BYTES && random.nextInt(8) == 0) {
            length = PAGE_BYTES * (1 + random.nextInt(length / PAGE_BYTES));
        }
        long growth = Math.max(0, offset + length - channel.size());
        if (growth > freeBytes) {
            ranFull = true;
            throw new IOException("No space left on device");
        }
        freeBytes -= growth;
        if (deletedFiles == null) {
            int written = channel.write(source.slice(source.position(), length), offset);
            source.position(source.position() + written);
            return written;
        }
        byte[] bytes = new byte[length];
        source.get(bytes);
        Path path = channels.get(channel);
        CachedFile file = file(path);
        file.write(offset, bytes);
        if (path.toString().contains(".mdb")) {
            file.beginFsync().run(); // zeros ahead of use: undoing them would also undo LMDB's later commits
        }
        return length;
    }

    void truncate(FileChannel channel, long size) throws IOException {
        file(channels.get(channel)).truncate(size);
    }

    /** Returns what completes the fsync. */
    Runnable beginFsync(FileChannel channel) {
        Path path = channels.get(channel);
        if (!Files.isDirectory(path)) {
            return file(path).beginFsync();
        }
        List<DirectoryChange> covered = directoryChanges.stream()
                .filter(change -> change.names().get(0).getParent().equals(path))
                .toList();
        return () -> directoryChanges.removeAll(covered);
    }

    void move(Path from, Path to, CopyOption... options) throws IOException {
        Undo restoreTarget = Files.exists(to) ? remove(to) : () -> {};
        Files.move(from, to, options);
        relink(from, to);
        directoryChanges.add(new DirectoryChange(from, to, () -> {
            Files.move(to, from);
            relink(to, from);
            restoreTarget.run();
        }));
    }

    /** Only for LMDB's files, whose content a power loss never changes here. */
    void createLink(Path link, Path existing) throws IOException {
        Files.createLink(link, existing);
        directoryChanges.add(new DirectoryChange(null, link, () -> Files.delete(link)));
    }

    /** Another program deletes a file, and that reaches the disk before anything else does. Writers go on. */
    void deleteDurably(Path path) throws IOException {
        Path hidden = hiddenName(path);
        remove(path);
        channels.replaceAll((channel, name) -> name.equals(path) ? hidden : name);
    }

    void delete(Path path) throws IOException {
        directoryChanges.add(new DirectoryChange(path, null, remove(path)));
    }

    private Undo remove(Path path) throws IOException {
        freeBytes += Math.min(Files.size(path), Long.MAX_VALUE - freeBytes);
        if (deletedFiles == null) {
            Files.delete(path);
            return () -> {};
        }
        Path hidden = hiddenName(path);
        deletions++;
        Files.move(path, hidden);
        relink(path, hidden);
        return () -> {
            Files.move(hidden, path);
            relink(hidden, path);
        };
    }

    private Path hiddenName(Path path) {
        return deletedFiles.resolve(deletions + "-" + path.getFileName());
    }

    private void relink(Path from, Path to) {
        CachedFile file = files.remove(from);
        if (file != null) {
            file.movedTo(to);
            files.put(to, file);
        }
    }

    /** Makes everything durable. */
    void fsyncAll() {
        files.values().forEach(file -> file.beginFsync().run());
        directoryChanges.clear();
    }

    /** Closes the files that a crashed process was writing. */
    void closeFiles() throws IOException {
        for (FileChannel channel : channels.keySet()) {
            channel.close();
        }
        channels.clear();
    }

    /** No file may be open. */
    void loseUnsynced(Loss loss) throws IOException {
        loseDirectoryChanges(loss);
        for (CachedFile file : files.values()) {
            file.losePower(loss == Loss.RANDOM ? survival() : () -> false);
        }
    }

    /** A journal loses the latest changes. Other file systems keep the order only among the changes of one name. */
    private void loseDirectoryChanges(Loss loss) throws IOException {
        boolean inOrder = random.nextInt(3) == 0;
        int journaled = random.nextInt(directoryChanges.size() + 1);
        Set<Path> keptNames = new HashSet<>();
        for (int i = directoryChanges.size() - 1; i >= 0; i--) {
            DirectoryChange change = directoryChanges.get(i);
            boolean reused = change.from != null && Files.exists(change.from); // LMDB creates its files unobserved
            boolean lost = switch (loss) {
                case RANDOM -> inOrder ? i >= journaled : random.nextBoolean();
                case EVERYTHING -> true;
                case ALL_BUT_THE_LAST_NAME -> i < directoryChanges.size() - 1;
            };
            if (lost && !reused && Collections.disjoint(keptNames, change.names())) {
                change.undo.run();
            } else {
                keptNames.addAll(change.names());
            }
        }
        directoryChanges.clear();
    }

    private BooleanSupplier survival() {
        double[] shares = {0, 0, 0.5, 0.9, 0.99, 1};
        double share = shares[random.nextInt(shares.length)];
        return () -> random.nextDouble() < share;
    }
}
