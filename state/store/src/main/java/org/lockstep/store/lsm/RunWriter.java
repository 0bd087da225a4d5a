package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.Lookup;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.Table;
import org.lockstep.store.table.TableWriter;

/**
 * Writes changes, in key order, as a new run, and commits it. It looks up what each change replaces, which keeps the
 * counts of entries and of live values exact, and drops deletions of keys that were never stored.
 */
@NullMarked
final class RunWriter implements AutoCloseable {
    private final Versions versions;
    private final Version before;
    private final Lookup lookup;
    private final NodeRecords records;
    private final TableWriter table;
    private final ValueChanges values;
    private long entries;
    private long addedBytes;
    private long deletedBytes;

    /** @param maxChanges sizes the run's filter */
    RunWriter(Versions versions, Lookup lookup, NodeRecords records, int maxChanges, Pacing pacing) {
        this.versions = versions;
        this.before = versions.current();
        this.lookup = lookup;
        this.records = records;
        this.table = versions.newTable(2L * maxChanges, pacing); // each key may be a group of its own
        this.values = new ValueChanges(versions, records, pacing);
        this.entries = before.entries();
    }

    /** The stored value of {@code key}, valid until the next call. */
    @Nullable
    ByteBuffer find(byte[] key) {
        Block entry = before.find(lookup, key, key.length);
        return entry == null ? null : entry.value();
    }

    @Nullable
    LargeValue largeValueOf(byte[] key, @Nullable ByteBuffer value) {
        boolean possible =
                value != null && key[0] == EntrySink.ZNODES && !before.values().isEmpty();
        return possible ? records.largeValueOf(Keys.inner(key), value) : null;
    }

    ValueChanges values() {
        return values;
    }

    /**
     * Stores a change.
     *
     * @param old what {@link #find} returned for this key
     * @param value null to delete the key
     */
    void change(byte[] key, @Nullable ByteBuffer old, @Nullable ByteBuffer value) throws IOException {
        LargeValue oldData = largeValueOf(key, old);
        if (oldData != null && !oldData.equals(largeValueOf(key, value))) {
            values.release(oldData);
        }
        if (value != null) {
            table.add(key, value);
            entries += old == null ? 1 : 0;
            int growth = old == null ? key.length + value.limit() : value.limit() - old.limit();
            addedBytes += Math.max(0, growth);
            deletedBytes += Math.max(0, -growth);
        } else if (old != null) {
            table.addDeletion(key);
            entries--;
            deletedBytes += key.length + old.limit();
        }
    }

    /** Stores a new value for a key that has one, and no large data in it. This saves the look-up. */
    void update(byte[] key, ByteBuffer value) throws IOException {
        table.add(key, value);
    }

    /** Returns the size of the new run and its large values. */
    long commit(byte @Nullable [] mark, byte @Nullable [] contentDigest) throws IOException {
        Map<Long, Version.Values> nextValues = values.finish();
        Table written = table.finish();
        List<Version.Run> runs = new ArrayList<>(before.runs());
        if (written != null) {
            runs.add(0, new Version.Run(written, written.id().number(), addedBytes, deletedBytes));
        }
        versions.commit(new Version(mark, contentDigest, entries, before.ranges(), List.copyOf(runs), nextValues));
        return (written == null ? 0 : written.bytes()) + values.addedBytes();
    }

    @Override
    public void close() throws IOException {
        try (values) {
            table.close();
        }
    }
}
