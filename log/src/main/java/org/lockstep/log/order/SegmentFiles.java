package org.lockstep.log.order;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.files.HeldFiles;
import org.lockstep.files.LmdbEnv;

/**
 * Tracks which files of segments the log refers to, and which are free. Free files are kept for a while,
 * because overwriting a file is much faster than growing one. Callers hold the monitor of the {@link DiskLog}, unless a
 * method says otherwise.
 */
@NullMarked
final class SegmentFiles {
    static final int MAX_FREE_FILES = 16;

    /** A free file is deleted if it is not reused within this many checkpoints, including skipped ones. */
    static final int MAX_IDLE_CHECKPOINTS = 30;

    private static final String PREFIX = "tail.segment.";

    private final Path directory;
    private final ReuseRule rule;
    private final BitSet existing = new BitSet();
    /** The last slot that may refer to each file. */
    private final Map<Integer, Position> referenced = new TreeMap<>();
    /** The most recently freed file comes first. */
    private final ArrayDeque<Free> free = new ArrayDeque<>();

    private final AtomicLong checkpoints = new AtomicLong();
    private volatile boolean hasIdleFiles;
    private volatile HeldFiles heldFiles = HeldFiles.none();

    private record Free(int number, long sinceCheckpoint) {}

    SegmentFiles(Path logDirectory, ReuseRule rule) {
        this.rule = rule;
        this.directory = logDirectory;
    }

    static Path path(Path logDirectory, int number) {
        return logDirectory.resolve(PREFIX + number);
    }

    Path path(int number) {
        return path(directory, number);
    }

    /** Any thread; see {@link SlotReference#resolve}. */
    Slot resolve(Slot slot) {
        return SlotReference.resolve(directory, slot, heldFiles);
    }

    /** Keeps the files readable and restorable from now on, even if another program deletes them. */
    void holdIn(HeldFiles files) throws IOException {
        heldFiles = files;
        for (int number : existing.stream().toArray()) {
            files.hold(path(number));
        }
    }

    /** Verifies a slot that opening the log has found, and keeps its file. */
    void found(Slot slot) {
        SlotReference reference = SlotReference.of(slot);
        if (reference != null) {
            resolve(slot);
            keep(reference.segment(), slot.position());
        }
    }

    /** Follows the last call of {@link #found}: all other files are free. */
    void findFree() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path file : files) {
                String suffix = file.getFileName().toString().substring(PREFIX.length());
                if (suffix.matches("0|[1-9][0-9]{0,6}")) {
                    existing.set(Integer.parseInt(suffix));
                }
            }
        }
        existing.stream()
                .filter(number -> !referenced.containsKey(number))
                .forEach(number -> free.add(new Free(number, 0)));
        changed();
    }

    /** Returns the number of a file that may be overwritten. It may not exist yet. */
    int takeFree() {
        int number = free.isEmpty() ? existing.nextClearBit(0) : free.remove().number;
        existing.set(number);
        changed();
        return number;
    }

    /** Stops tracking a file that is still open, and returns the last slot that refers to it. */
    Position take(int number) {
        free.removeIf(file -> file.number == number);
        Position last = referenced.remove(number);
        changed();
        return last == null ? Position.START : last;
    }

    /** Keeps the file until the log has no slot up to {@code last} any more. */
    void keep(int number, Position last) {
        referenced.put(number, last);
        changed();
    }

    /** The last slot that may refer to any file. */
    Position lastReferenced() {
        return referenced.values().stream().max(Position::compareTo).orElse(Position.START);
    }

    boolean hasFileEndingBy(Position end) {
        return referenced.values().stream().anyMatch(last -> last.compareTo(end) <= 0);
    }

    /** The log has no slot up to {@code end} any more, and nobody is reading one. */
    void freeUpTo(Position end) {
        rule.requireUnreferenced(end);
        referenced.forEach((number, last) -> {
            if (last.compareTo(end) <= 0) {
                free.addFirst(new Free(number, checkpoints.get()));
            }
        });
        referenced.values().removeIf(last -> last.compareTo(end) <= 0);
    }

    /** Deletes one free file that is not worth keeping, and returns false if there is none. */
    boolean deleteSurplus(boolean diskHasRoom) {
        Free oldest = free.peekLast();
        if (oldest == null
                || (diskHasRoom
                        && free.size() <= MAX_FREE_FILES
                        && checkpoints.get() - oldest.sinceCheckpoint < MAX_IDLE_CHECKPOINTS)) {
            return false;
        }
        try {
            heldFiles.delete(path(oldest.number));
        } catch (IOException e) {
            throw LmdbEnv.failed(path(oldest.number), "delete", e);
        }
        existing.clear(free.removeLast().number);
        changed();
        return true;
    }

    /** Counts a checkpoint, and returns whether there is a file that it may free or make surplus. Any thread. */
    boolean checkpointed() {
        checkpoints.incrementAndGet();
        return hasIdleFiles;
    }

    /** How many checkpoints were counted. Any thread. */
    long checkpoints() {
        return checkpoints.get();
    }

    long sizeBytes() {
        return existing.stream()
                .mapToLong(number -> path(number).toFile().length())
                .sum();
    }

    private void changed() {
        hasIdleFiles = !referenced.isEmpty() || !free.isEmpty();
    }
}
