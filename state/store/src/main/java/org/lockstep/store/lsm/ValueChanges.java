package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Node;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.ValueFile;
import org.lockstep.store.table.ValueWriter;

/** Writes the large values of one commit, and counts which older ones it makes obsolete. */
@NullMarked
final class ValueChanges implements AutoCloseable {
    /** A file frees nothing until all of its values have moved, which must fit on a low disk. */
    private static final long MAX_FILE_BYTES = 16 << 20;

    private final Versions versions;
    private final Pacing pacing;
    private final NodeRecords records;
    private final Map<Long, Version.Values> values;
    private final List<ValueFile> finished = new ArrayList<>();
    private @Nullable ValueWriter writer;
    private long addedBytes;

    ValueChanges(Versions versions, NodeRecords records, Pacing pacing) {
        this.versions = versions;
        this.records = records;
        this.pacing = pacing;
        this.values = new TreeMap<>(versions.current().values());
    }

    LargeValue add(byte[] key, byte[] data) throws IOException {
        ValueWriter file = writer != null ? writer : versions.newValueFile(pacing);
        writer = file;
        LargeValue value = file.add(key, data);
        addedBytes += data.length;
        if (file.bytes() >= MAX_FILE_BYTES) {
            finishFile();
        }
        return value;
    }

    long addedBytes() {
        return addedBytes;
    }

    /** Returns a value of a state copy as tables store it: large data of a znode goes to a value file. */
    ByteBuffer setApart(byte[] key, ByteBuffer value) throws IOException {
        boolean mayBeLarge = key[0] == EntrySink.ZNODES && value.limit() > Node.LARGE_DATA_BYTES;
        int dataOffset = mayBeLarge ? NodeRecords.dataOffset(Keys.inner(key), value) : value.limit();
        if (value.limit() - dataOffset < Node.LARGE_DATA_BYTES) {
            return value;
        }
        byte[] data = new byte[value.limit() - dataOffset];
        value.get(dataOffset, data);
        return records.withLargeValue(Keys.inner(key), value, add(key, data));
    }

    /** No znode refers to {@code value} any more. A file without any value in use is dropped. */
    void release(LargeValue value) {
        values.computeIfPresent(ValueFile.numberOf(value), (number, old) -> {
            long liveBytes = old.liveBytes() - value.length();
            return liveBytes == 0 ? null : new Version.Values(old.file(), liveBytes);
        });
    }

    private void finishFile() throws IOException {
        if (writer != null) {
            ValueFile file = writer.finish();
            finished.add(file);
            values.put(file.number(), new Version.Values(file, writer.dataBytes()));
            writer = null;
        }
    }

    /** Fsyncs the new files, and returns the value files of the next version. */
    Map<Long, Version.Values> finish() throws IOException {
        finishFile();
        return values;
    }

    @Override
    public void close() throws IOException {
        for (ValueFile file : finished) {
            if (!versions.mayList(file)) {
                file.close(); // it was not committed, and its memory map would keep its disk space
            }
        }
        if (writer != null) {
            writer.close();
        }
    }
}
