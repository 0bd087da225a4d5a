package org.lockstep.log.order;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.files.Damage;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.files.OwnerOnly;
import org.lockstep.files.StorageOptions;

/**
 * Slots that are secured and not in the main log yet, in two files that are written in turn ({@link TailFile}): one goes on
 * while what is in the other is folded into the main log. All slots come here, into the page cache at first. Under
 * {@code durable} they are records of whole pages, which {@link #sync} puts on the medium: one write in one place, where a commit of
 * the main log writes at least three.
 *
 * <p>What a lazy policy has written is believed only while the machine has not rebooted: {@code tail.boot} holds the kernel's
 * boot id and is fsynced before the first such record. An equal boot id does not prove that the records are complete, because a
 * volume can lose its unsynced pages while the kernel runs on. Without that file what is whole counts, and each record tells how
 * far the medium was when it was written: so a place that was never flushed is told from one that was damaged.
 *
 * <p>Under {@code durable}, large slots go to {@link Segments} instead. The {@link ReuseRule} says when any of these files may be reused.
 *
 * <p>One thread calls everything but {@link #sync}.
 */
public final class Tail implements AutoCloseable {
    /** So that no record shares a page with one that counts already: the medium may tear a page. */
    private static final int FLUSHED_PAD_BYTES = 4096;
    private static final int WRITTEN_PAD_BYTES = 8;
    private static final int FLUSHED_FILE_BYTES = 1 << 20;
    /** Folding begins when one part in so many of a file is full. */
    private static final int PARTS = 4;
    private static final int STEPS = 8;
    /** A file that got longer than so many others, since folding fell behind, is cut when its turn comes. */
    private static final int LONG_FILES = 8;

    private final DataFiles directory;
    private final boolean flushes;
    private final int fileBytes;
    private final Segments segments;
    private final ReuseRule rule;
    private final TailFile[] files;
    private final SlotChain chain = new SlotChain();
    private volatile int current;
    /** Null while all is well. Either thread may be the one that stops the server, so both must report the cause. */
    private volatile Supplier<LogFailedException> failure;

    private Tail(DataFiles directory, boolean flushes, StorageOptions options, TailMedium medium, Segments segments,
            ReuseRule rule) throws IOException {
        this.rule = rule;
        this.directory = directory;
        this.segments = segments;
        this.flushes = flushes;
        this.fileBytes = flushes ? Math.min(FLUSHED_FILE_BYTES, options.tailFileBytes()) : options.tailFileBytes();
        boolean fresh = !Files.exists(directory.tailFile(0)) || !Files.exists(directory.tailFile(1));
        files = new TailFile[] {open(0, medium), open(1, medium)};
        if (fresh) {
            DurableFiles.syncDirectory(directory.logPath());
        }
    }

    private TailFile open(int number, TailMedium medium) throws IOException {
        Path path = directory.tailFile(number);
        TailFile file = new TailFile(path, medium.open(path), directory.shortDiskId(), flushes, segments.open().buffer(), rule);
        directory.heldFiles().hold(path);
        if (flushes) {
            try (Preallocation zeros = new Preallocation(path, fileBytes / STEPS)) {
                zeros.ensure(0);
            }
            file.flush();
        }
        return file;
    }

    /**
     * Opens the tail, making what is missing.
     *
     * @param flushes whether {@link #sync} puts on the medium what is appended
     */
    static Tail open(DataFiles directory, boolean flushes, StorageOptions options, TailMedium medium, Segments segments,
            ReuseRule rule) throws IOException {
        return new Tail(directory, flushes, options, medium, segments, rule);
    }

    /** True when a lazy policy has begun a tail before the machine rebooted: what it held unflushed is lost. */
    static boolean isLost(DataFiles directory) throws IOException {
        return isLazy(directory) && !isOfThisBoot(directory);
    }

    /** True when what a lazy policy has written here can be believed. */
    static boolean isWritten(DataFiles directory) throws IOException {
        return isLazy(directory) && isOfThisBoot(directory);
    }

    /** True when a lazy policy writes here, or did so last. */
    static boolean isLazy(DataFiles directory) {
        return Files.isRegularFile(directory.tailBootFile());
    }

    private static boolean isOfThisBoot(DataFiles directory) throws IOException {
        byte[] bootId = Files.readAllBytes(directory.tailBootFile());
        return directory.bootId().equals(new String(bootId, StandardCharsets.UTF_8).trim());
    }

    /** Makes the files of a new log, empty. */
    public static void format(Path logDirectory) throws IOException {
        OwnerOnly.ensureFile(logDirectory.resolve("tail.0"));
        OwnerOnly.ensureFile(logDirectory.resolve("tail.1"));
        DurableFiles.syncDirectory(logDirectory);
    }

    /** Refuses a log whose tail is missing, unless that may be the work of {@link #discard}. */
    public static void requirePresent(DataFiles directory) throws IOException {
        if (!isLost(directory)) {
            MetaPages.requirePresent(directory.tailFile(0));
            MetaPages.requirePresent(directory.tailFile(1));
        }
    }

    /** Deletes what the files hold, unseen. */
    static void discard(DataFiles directory) throws IOException {
        GuardedFiles.deleteIfExists(directory.tailFile(0));
        GuardedFiles.deleteIfExists(directory.tailFile(1));
    }

    /**
     * Reads what continues the main log's chains and hands it to {@code visitor}, in order, checked; what the main log has
     * already is passed over, and so is what was left of views before the installed one.
     *
     * @param viewId the installed view; 0 for a log without
     * @param written whether what a lazy policy has written is believed
     * @param oneSender whether the view has one member: only then are the slots before a hole a prefix of the log
     * @throws LogDamagedException when a record or a slot is missing that was on the medium before others that are there
     */
    Beginning begin(SlotChain main, long viewId, boolean written, boolean oneSender, Consumer<Slot> visitor) throws IOException {
        List<TailFile> all = Stream.concat(Stream.of(files), segments.open().recover().stream()).toList();
        NavigableMap<Position, TailFile.Entry> found = new TreeMap<>();
        boolean[] passedOver = {false};
        boolean torn = false;
        boolean broken = false;
        boolean[] newer = {false};
        for (TailFile file : all) {
            TailFile.Wholeness wholeness = file.read((entry, flushed) -> {
                Position position = entry.position;
                boolean wanted = rule.isPending(position);
                newer[0] |= viewId != 0 && position.viewId() > viewId;
                passedOver[0] |= wanted && !flushed && !written;
                if (wanted && (flushed || written)) {
                    found.put(position, entry);
                    return true;
                }
                return false;
            });
            if (wholeness == TailFile.Wholeness.DAMAGED && !newer[0]) {
                throw Damage.ofLog(file.file(), "a record other than the last one is corrupt");
            }
            broken |= wholeness == TailFile.Wholeness.BROKEN;
            torn |= wholeness != TailFile.Wholeness.WHOLE;
        }
        if (newer[0]) {
            // Nothing is written here before its view is in the main log.
            throw MetaPages.damaged(directory.logFile(), "it has no view after " + viewId + ", but " + files[0].file() + " or "
                    + files[1].file().getFileName() + " holds slots of a later view: it is an older copy");
        }
        chain.continueFrom(main);
        if (written && !oneSender && (broken || !continues(main, found))) {
            return new Beginning(false, true, true);
        }
        for (TailFile.Entry each : found.values()) {
            if (each.prevIndex != chain.last(each.position.viewId(), each.position.rank())) {
                if (!each.certain) {
                    broken = true; // what was before it never got to the medium: this sender's slots end there
                    continue;
                }
                throw Damage.ofLog(files[current].file(), "before slot " + each.position
                        + " the slot of the same sender at index " + each.prevIndex + " is missing");
            }
            chain.extend(each.position);
            visitor.accept(each.recover());
        }
        current = files[1].highest().compareTo(files[0].highest()) > 0 ? 1 : 0;
        return new Beginning(!passedOver[0], torn || broken, broken);
    }

    /** Whether each sender's slots continue its chain in the main log, with none missing. */
    private static boolean continues(SlotChain main, NavigableMap<Position, TailFile.Entry> found) {
        SlotChain trial = new SlotChain();
        trial.continueFrom(main);
        for (TailFile.Entry each : found.values()) {
            if (each.prevIndex != trial.extend(each.position)) {
                return false;
            }
        }
        return true;
    }

    /**
     * What was found.
     *
     * @param believed false when there was something of use that a lazy policy had written and that is not believed
     * @param torn whether the end may lack something: records that were never flushed, or a last one that is not whole
     * @param broken whether there are records behind what counts
     */
    record Beginning(boolean believed, boolean torn, boolean broken) {}

    /**
     * Everything here that is of use is in the main log: both files begin again. Before the first append.
     *
     * @param erases whether there may be more, which is never to be believed
     */
    void empty(boolean erases) throws IOException {
        for (TailFile file : files) {
            if (erases) {
                file.erase();
            } else {
                file.rewind(Long.MAX_VALUE);
            }
        }
        segments.retireAll();
        segments.open().sync();
        segments.open().seal();
    }

    /** Under {@code durable}, before the first append: puts on the medium what was found, be it in the page cache alone. */
    void writeAgain() throws IOException {
        for (TailFile file : files) {
            file.writeAgain();
        }
    }

    /** A lazy policy begins: nothing that was flushed here is needed any more. */
    void beginWritten() throws IOException {
        directory.heldFiles().release(directory.tailBootFile());
        DurableFiles.write(directory.tailBootFile(), directory.bootId() + "\n");
        directory.heldFiles().remember(directory.tailBootFile());
    }

    /** No lazy policy writes here any more, and what one has written is not needed. */
    void endWritten() throws IOException {
        // If it came back, a reboot would discard fsynced writes. Another program may have deleted it, and not durably.
        boolean wasInUse = directory.heldFiles().release(directory.tailBootFile());
        if (GuardedFiles.deleteIfExists(directory.tailBootFile()) || wasInUse) {
            DurableFiles.syncDirectory(directory.logPath());
        }
    }

    /** The places of {@code slots}, which are in order and come next, in their senders' chains. */
    long[] extend(List<Slot> slots) {
        long[] prevIndexes = new long[slots.size()];
        for (int i = 0; i < prevIndexes.length; i++) {
            prevIndexes[i] = chain.extend(slots.get(i).position());
        }
        return prevIndexes;
    }

    /** Turns to the other file when a record has no room in this one and nothing there is needed; else this one gets longer. */
    private void makeRoom(int bytes) {
        if (files[current].endBytes() + bytes > fileBytes && files[current].endBytes() > 0 && isOtherFree()) {
            turnToOther();
        }
    }

    private void turnToOther() {
        current = 1 - current;
        try {
            files[current].rewind(LONG_FILES * (long) fileBytes);
        } catch (IOException e) {
            throw fail(files[current].file(), "shorten", e);
        }
    }

    private boolean isOtherFree() {
        return !rule.hasPendingSlots(files[1 - current]);
    }

    /** Whether it is time to fold, so that the other file is free when this one is full. */
    boolean wantsFold() {
        return files[current].endBytes() > fileBytes / PARTS && !isOtherFree();
    }

    private int padBytes() {
        return flushes ? FLUSHED_PAD_BYTES : WRITTEN_PAD_BYTES;
    }

    /** Whether {@code slot} must have a record to itself, so that it can stay in a segment. */
    boolean isLarge(Slot slot) {
        return flushes && segments.isLarge(slot);
    }

    /**
     * Writes a record of {@code slots} into the page cache.
     *
     * @return the reference to a {@linkplain #isLarge large} slot that went into a segment; else null
     */
    SlotReference append(List<Slot> slots, long[] prevIndexes) {
        requireSound();
        int bytes = TailFile.recordBytes(slots, padBytes());
        boolean large = slots.size() == 1 && isLarge(slots.get(0));
        OpenSegments.Segment segment = segments.choose(bytes, large);
        if (segment == null) {
            makeRoom(bytes);
            appendTo(files[current], slots, prevIndexes);
            return null;
        }
        int offset = (int) segment.file().endBytes();
        int checksum = appendTo(segment.file(), slots, prevIndexes);
        return large ? new SlotReference(segment.number(), offset, slots.get(0).payload().length, checksum) : null;
    }

    private int appendTo(TailFile file, List<Slot> slots, long[] prevIndexes) {
        boolean othersFlushed = (file == files[0] || files[0].isFlushed()) && (file == files[1] || files[1].isFlushed())
                && segments.open().areFlushed(file);
        try {
            return file.append(slots, prevIndexes, padBytes(), othersFlushed);
        } catch (IOException e) {
            throw fail(file.file(), "append to", e);
        }
    }

    /** Puts on the medium all that was appended before this call. One thread at a time; another may append meanwhile. */
    void sync() {
        requireSound();
        int newer = current;
        try {
            segments.open().sync();
            files[1 - newer].flushAppended();
            files[newer].flushAppended();
        } catch (IOException e) {
            throw fail(files[newer].file(), "flush", e);
        } catch (LogFailedException e) {
            failure = () -> new LogFailedException(e.getMessage(), e);
            throw e;
        }
    }

    /** Refuses further calls before it builds the message, which queries the file system. */
    private LogFailedException fail(Path file, String doing, IOException cause) {
        failure = () -> LmdbEnv.failed(file, doing, cause);
        return failure.get();
    }

    private void requireSound() {
        if (failure != null) {
            throw failure.get();
        }
    }

    @Override
    public void close() {
        try {
            for (TailFile file : files) {
                file.close();
            }
        } catch (IOException e) {
            throw LmdbEnv.failed(files[current].file(), "close", e);
        }
    }
}
