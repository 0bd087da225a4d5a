package org.lockstep.log.znodes;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.log.files.DirectoryFormat;
import org.lockstep.log.files.MetaPages;
import org.lockstep.log.files.TreeCheck;
import org.lockstep.state.ContentCheck;
import org.lockstep.state.NodeCodec;
import org.lockstep.state.StateBase.Table;
import org.lockstep.wire.MalformedRecordException;

/** Checks every page of a state file and recomputes its content digest, in one pass and without LMDB. */
@NullMarked
final class ContentScan implements TreeCheck.EntryVisitor {
    private static final String META = LmdbState.tableName(Table.META);

    private final Path file;
    private final ContentCheck content = new ContentCheck();
    private final NodeCodec codec = new NodeCodec();
    private final NodeRecords records;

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

    /** See {@link NodeRecords} for the layout of the value. */
    private void addNode(ByteBuffer key, byte[] value, int length) throws MalformedRecordException {
        int offset = Integer.BYTES;
        String name;
        if (NodeKeys.isHashed(key)) {
            ByteBuffer record = ByteBuffer.wrap(value, 0, length);
            name = records.longName(record);
            offset += Integer.BYTES + record.getInt(offset);
        } else {
            boolean isRoot = key.remaining() <= NodeKeys.HASH_BYTES;
            name = isRoot ? "" : NodeKeys.wholeName(key);
        }
        content.addNode(name, codec.decode(value, offset, length - offset));
    }
}
