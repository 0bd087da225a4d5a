package org.lockstep.log.sim;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The changes to one file that are not fsynced. The real file shows what the page cache holds. */
final class CachedFile {
    private static final int SECTOR_BYTES = 512;

    /**
     * @param written null for a truncation at {@code offset}
     * @param replaced what the file held from {@code offset} on, as far as the change reaches
     */
    private record Change(long offset, byte[] written, byte[] replaced, long sizeBefore) {}

    private final List<Change> changes = new ArrayList<>();
    private long fsyncedChanges;
    private Path path;

    CachedFile(Path path) {
        this.path = path;
    }

    void movedTo(Path newPath) {
        path = newPath;
    }

    void write(long offset, byte[] bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            changes.add(new Change(offset, bytes, read(file, offset, bytes.length), file.length()));
            file.seek(offset);
            file.write(bytes);
        }
    }

    void truncate(long size) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            if (size < file.length()) {
                changes.add(new Change(size, null, read(file, size, file.length() - size), file.length()));
                file.setLength(size);
            }
        }
    }

    private static byte[] read(RandomAccessFile file, long offset, long length) throws IOException {
        byte[] bytes = new byte[(int) Math.max(0, Math.min(length, file.length() - offset))];
        file.seek(offset);
        file.readFully(bytes);
        return bytes;
    }

    /** Returns what makes the changes so far durable. */
    Runnable beginFsync() {
        long covered = fsyncedChanges + changes.size();
        return () -> {
            if (covered > fsyncedChanges) {
                changes.subList(0, (int) (covered - fsyncedChanges)).clear();
                fsyncedChanges = covered;
            }
        };
    }

    /** Undoes all changes, then repeats each sector and each truncation that {@code survives}. */
    void losePower(BooleanSupplier survives) throws IOException {
        if (changes.isEmpty()) {
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            for (int i = changes.size() - 1; i >= 0; i--) {
                Change change = changes.get(i);
                file.seek(change.offset);
                file.write(change.replaced);
                file.setLength(change.sizeBefore);
            }
            for (Change change : changes) {
                if (change.written != null) {
                    repeatSectors(file, change, survives);
                } else if (survives.getAsBoolean()) {
                    file.setLength(change.offset);
                }
            }
        }
        beginFsync().run();
    }

    private static void repeatSectors(RandomAccessFile file, Change change, BooleanSupplier survives)
            throws IOException {
        int from = 0;
        while (from < change.written.length) {
            int sectorLeft = SECTOR_BYTES - (int) ((change.offset + from) % SECTOR_BYTES);
            int length = Math.min(sectorLeft, change.written.length - from);
            if (survives.getAsBoolean()) {
                file.seek(change.offset + from);
                file.write(change.written, from, length);
            }
            from += length;
        }
    }
}
