package org.lockstep.store.legacy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.MetaPages;
import org.lockstep.files.TreeCheck;
import org.lockstep.state.Digest;
import org.lockstep.state.StateBase.Table;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.wire.MalformedRecordException;

/** Checks every page of a state file and recomputes its content digest, in one pass and without LMDB. */
@NullMarked
final class ContentScan implements TreeCheck.EntryVisitor {
    private static final String META = LmdbState.tableName(Table.META);

    private final Path file;
    private final ContentCheck content = new ContentCheck();
    private final NodeRecords records;
    /** By epoch, oldest first. The scan goes by table name, so it meets these before the main table. */
    private final SortedMap<Integer, DeltaHashes> deltas = new TreeMap<>();

    /** The hashes of the large values, which the scan also meets before the main table. */
    private final Map<LargeValue, Long> dataHashes = new HashMap<>();

    private final byte[] nodeKey = new byte[NodeKeys.KEY_BYTES_MAX];

    private ContentScan(Path file) {
        this.file = file;
        this.records = new NodeRecords(file);
    }

    /** The arguments and exceptions are those of {@link TreeCheck#checkWithValues}. */
    static ContentCheck.Result run(Path file, MetaPages meta, BooleanSupplier isWanted) {
        ContentScan scan = new ContentScan(file);
        TreeCheck.checkWithValues(file, meta, isWanted, scan);
        try {
            return scan.content.result();
        } catch (MalformedRecordException e) {
            throw DirectoryFormat.otherVersion(file, "its content digest cannot be decoded: " + e.getMessage());
        }
    }

    @Override
    public void entry(String table, ByteBuffer key, byte[] value, int length) {
        try {
            if (table.equals(LmdbState.NODES)) {
                addNode(key, value, length);
            } else if (Deltas.TABLE_NAMES.contains(table)) {
                addDelta(DeltaRecords.epochOf(key), ByteBuffer.wrap(value, 0, length));
            } else if (table.equals(LargeValues.TABLE_NAME)) {
                byte[] data = withoutChecksum(value, length);
                dataHashes.put(LargeValue.of(key.getLong(0), data), Digest.hash(data));
            } else if (table.equals(META)) {
                content.addMetaEntry(KnownGaps.Gap.copyOf(key), withoutChecksum(value, length));
            } else if (table.equals(LmdbState.SYSTEM) && key.equals(ByteBuffer.wrap(LmdbState.CONTENT_DIGEST))) {
                content.setStoredDigest(withoutChecksum(value, length));
            }
        } catch (MalformedRecordException e) {
            throw DirectoryFormat.otherVersion(
                    file, "an entry of its table " + table + " cannot be decoded: " + e.getMessage());
        }
    }

    private static byte[] withoutChecksum(byte[] value, int length) {
        return Arrays.copyOfRange(value, Integer.BYTES, length);
    }

    private void addDelta(int epoch, ByteBuffer entry) throws MalformedRecordException {
        int keyLength = DeltaRecords.copyNodeKey(entry, nodeKey);
        ByteBuffer node = DeltaRecords.nodeOf(entry);
        long hash = node == null ? DeltaHashes.MARKER : contentHash(ByteBuffer.wrap(nodeKey, 0, keyLength), node);
        deltas.computeIfAbsent(epoch, absent -> new DeltaHashes()).put(DeltaIndex.hash(nodeKey, keyLength), hash);
    }

    private void addNode(ByteBuffer key, byte[] value, int length) throws MalformedRecordException {
        long hash = DeltaHashes.MARKER;
        if (!deltas.isEmpty()) {
            key.get(0, nodeKey, 0, key.remaining());
            long keyHash = DeltaIndex.hash(nodeKey, key.remaining());
            for (DeltaHashes table : deltas.values()) {
                hash = table.get(keyHash, hash);
            }
        }
        content.addNode(hash != DeltaHashes.MARKER ? hash : contentHash(key, ByteBuffer.wrap(value, 0, length)));
    }

    private long contentHash(ByteBuffer key, ByteBuffer record) throws MalformedRecordException {
        return records.contentHash(key, record, apart -> {
            Long dataHash = dataHashes.get(apart);
            if (dataHash == null) {
                throw LargeValueReader.damaged(file, apart);
            }
            return dataHash;
        });
    }
}
