package org.lockstep.state;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Field;

/**
 * Finds the fields of a {@link WriteOperation}'s record without copying or allocating. A field that the operation lacks
 * has no meaningful value. Reused for each record; not thread-safe.
 */
@NullMarked
public final class WriteRecord {
    private final JuteReader aclReader = new JuteReader();
    private WriteOperation operation = WriteOperation.CHECK;
    private byte[] buffer = {};
    private int pathStart;
    private int pathLength;
    private int dataStart;
    private int dataLength;
    private int aclStart;
    private int aclLength;
    private int aclCount;
    private int flags;
    private long ttlMillis;
    private int version;
    private long limit;

    /** Consumes one record. */
    public void read(int opcode, JuteReader in) throws MalformedRecordException {
        WriteOperation found = WriteOperation.of(opcode);
        if (found == null) {
            throw new MalformedRecordException("request type " + opcode + " is not a write to one path");
        }
        operation = found;
        buffer = in.buffer();
        pathStart = in.position() + Integer.BYTES;
        pathLength = in.skipBuffer();
        if (found.has(Field.DATA)) {
            dataStart = in.position() + Integer.BYTES;
            dataLength = in.skipBuffer();
        }
        if (found.has(Field.ACL)) {
            aclStart = in.position();
            aclCount = AclList.skip(in);
            aclLength = in.position() - aclStart;
        }
        flags = found.has(Field.FLAGS) ? in.readInt() : 0;
        ttlMillis = found.has(Field.TTL) ? in.readLong() : -1;
        version = found.has(Field.VERSION) ? in.readInt() : -1;
        limit = found.has(Field.LIMIT) ? Integer.toUnsignedLong(in.readInt()) : 0;
    }

    /** Consumes the next part of a multi with its header. Returns false at the end of the multi. */
    public boolean readPart(JuteReader in) throws MalformedRecordException {
        int opcode = in.readInt();
        boolean done = in.readBoolean();
        in.readInt();
        if (!done) {
            read(opcode, in);
        }
        return !done;
    }

    public WriteOperation operation() {
        return operation;
    }

    /** The array that holds the record. */
    public byte[] buffer() {
        return buffer;
    }

    public int pathStart() {
        return pathStart;
    }

    /** In bytes; negative for a null path. */
    public int pathLength() {
        return pathLength;
    }

    public @Nullable String decodePath() {
        return pathLength < 0 ? null : new String(buffer, pathStart, pathLength, StandardCharsets.UTF_8);
    }

    /** Negative for null data. */
    public int dataLength() {
        return dataLength;
    }

    public byte @Nullable [] copyData() {
        return dataLength < 0 ? null : Arrays.copyOfRange(buffer, dataStart, dataStart + dataLength);
    }

    /** A reader at the start of the ACL, valid until the next call. */
    public JuteReader acl() {
        return aclReader.wrap(buffer, aclStart, aclLength);
    }

    public boolean hasNullAcl() {
        return aclCount < 0;
    }

    public int flags() {
        return flags;
    }

    /** -1 if the record has no TTL. */
    public long ttlMillis() {
        return ttlMillis;
    }

    public int version() {
        return version;
    }

    /** The most znodes that a recursive removal may remove; 0 for other operations. */
    public long limit() {
        return limit;
    }
}
