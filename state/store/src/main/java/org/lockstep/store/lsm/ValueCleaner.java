package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.MetaPages;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.Lookup;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.ValueFile;

/**
 * Moves the values that are still in use out of value files that waste space, or are small and numerous. A step empties
 * whole files, so it never leaves less free space than it found. On the writing thread, unless a method says otherwise.
 */
@NullMarked
final class ValueCleaner {
    private static final int MAX_SMALL_FILES = 16;

    private final Versions versions;
    private final Lookup lookup;
    private final NodeRecords records;
    private final Pacing pacing;
    private volatile long writtenBytes;

    private record Move(byte[] key, LargeValue value) {}

    ValueCleaner(Versions versions, Lookup lookup, NodeRecords records, Pacing pacing) {
        this.versions = versions;
        this.lookup = lookup;
        this.records = records;
        this.pacing = pacing;
    }

    /** What the step in progress has written. Any thread. */
    long writtenBytes() {
        return writtenBytes;
    }

    /**
     * Does one step, and returns whether it has moved anything.
     *
     * @param toleratedBytes how much obsolete data the disk has space for
     * @param maxBytes how much the step may write
     */
    boolean step(long toleratedBytes, long maxBytes) throws IOException {
        List<Move> moves = movesOutOfWastefulFile(toleratedBytes, maxBytes);
        if (moves.isEmpty()) {
            moves = movesOutOfSmallFiles(maxBytes);
        }
        try {
            if (!moves.isEmpty()) {
                write(moves);
            }
            return !moves.isEmpty();
        } finally {
            writtenBytes = 0;
        }
    }

    private List<Move> movesOutOfWastefulFile(long toleratedBytes, long maxBytes) {
        while (isCleaningDue(toleratedBytes)) {
            Optional<Version.Values> source = versions.current().values().values().stream()
                    .filter(each -> each.obsoleteBytes() > 0 && each.liveBytes() <= maxBytes)
                    .min(Comparator.comparingDouble(ValueCleaner::liveShare));
            if (source.isEmpty()) {
                break;
            }
            List<Move> moves = liveValuesOf(source.get().file());
            if (source.get().obsoleteBytes() > 0) { // reading the file may show that it only has long keys
                return moves;
            }
        }
        return List.of();
    }

    /** Values that are often overwritten free their files by themselves, so waste is tolerated while there is space. */
    private boolean isCleaningDue(long toleratedBytes) {
        Version version = versions.current();
        long inSparseFiles = version.sumOfValues(each -> liveShare(each) <= 0.5 ? each.obsoleteBytes() : 0);
        return inSparseFiles > versions.limits().runBytes()
                || version.sumOfValues(Version.Values::obsoleteBytes) > toleratedBytes;
    }

    private static double liveShare(Version.Values values) {
        return (double) values.liveBytes() / values.file().bytes();
    }

    private List<Move> movesOutOfSmallFiles(long maxBytes) {
        long smallBytes = versions.limits().valueFileBytes();
        List<Version.Values> small = versions.current().values().values().stream()
                .filter(each -> each.file().bytes() < smallBytes)
                .sorted(Comparator.comparingLong(Version.Values::liveBytes))
                .toList();
        List<Move> moves = new ArrayList<>();
        // Any two must fit, or a step would combine nothing.
        if (small.size() > MAX_SMALL_FILES && maxBytes >= 2 * smallBytes) {
            long bytes = 0;
            for (Version.Values source : small.subList(0, MAX_SMALL_FILES / 2)) {
                bytes += source.liveBytes();
                if (bytes <= 2 * smallBytes) {
                    moves.addAll(liveValuesOf(source.file()));
                }
            }
        }
        return moves;
    }

    private List<Move> liveValuesOf(ValueFile file) {
        List<Move> live = new ArrayList<>();
        for (ValueFile.Entry entry : file.entries()) {
            Block stored = versions.current().find(lookup, entry.key(), entry.key().length);
            boolean isZnode = stored != null && entry.key()[0] == EntrySink.ZNODES;
            LargeValue value =
                    stored != null && isZnode ? records.largeValueOf(Keys.inner(stored), stored.value()) : null;
            if (value != null && value.id() == entry.id()) {
                live.add(new Move(entry.key(), value));
            }
        }
        if (live.isEmpty()) {
            throw MetaPages.damaged(file.path(), "it lacks values that znodes refer to");
        }
        return live;
    }

    private void write(List<Move> moves) throws IOException {
        Version version = versions.current();
        moves.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
        try (RunWriter run = new RunWriter(versions, lookup, records, moves.size(), pacing)) {
            for (Move move : moves) {
                LargeValue moved = run.values().add(move.key(), version.read(move.value(), pacing));
                ByteBuffer old = run.find(move.key());
                run.change(move.key(), old, records.withLargeValue(Keys.inner(move.key()), old, moved));
                writtenBytes = run.values().addedBytes();
            }
            run.commit(version.mark(), version.contentDigest());
        }
    }
}
