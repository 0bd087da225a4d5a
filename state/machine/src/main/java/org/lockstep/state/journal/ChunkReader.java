package org.lockstep.state.journal;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.state.Turn;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;

/** Decodes what a {@link ChunkWriter} wrote. Stepping over a record allocates nothing. */
@NullMarked
final class ChunkReader {
    /** How many bytes of paths and ACLs are decoded in one step of a {@link Turn}. */
    private static final int BYTES_PER_STEP = 128;

    private static final Cause[] CAUSES = Cause.values();

    private final Chunk chunk;
    private final byte[] bytes;
    private final @Nullable AclList[] decodedAcls;
    private int position;
    /** The work that {@link #takeSteps} has yet to report, in bytes. */
    private long workBytes;

    private int flags;
    private long zxid;
    private long timeMillis;
    private long sessionId;
    private int aclNumber;
    private int parentAclNumber;
    private char[] path = new char[64];
    private int pathLength;

    ChunkReader(Chunk chunk) {
        this.chunk = chunk;
        this.bytes = chunk.records;
        this.decodedAcls = new AclList[chunk.acls.size()];
        this.zxid = chunk.previousZxid;
        this.timeMillis = chunk.firstTimeMillis;
    }

    /** Moves to the next record; false if there is none. */
    boolean next() {
        if (position == bytes.length) {
            return false;
        }
        flags = bytes[position++];
        if ((flags & ChunkWriter.HAS_ZXID) != 0) {
            zxid += readVarint();
            long zigzag = readVarint();
            timeMillis += zigzag >>> 1 ^ -(zigzag & 1);
        }
        if ((flags & ChunkWriter.HAS_SESSION) != 0) {
            for (int i = 0; i < Long.BYTES; i++) {
                sessionId = sessionId << Byte.SIZE | bytes[position++] & 0xff;
            }
        }
        if ((flags & ChunkWriter.HAS_ACLS) != 0) {
            aclNumber = (int) readVarint();
            parentAclNumber = (int) readVarint();
        }
        int shared = (int) readVarint();
        pathLength = shared + (int) readVarint();
        if (pathLength > path.length) {
            path = Arrays.copyOf(path, Math.max(2 * path.length, pathLength));
        }
        for (int i = shared; i < pathLength; i++) {
            path[i] = (char) readVarint();
        }
        return true;
    }

    private long readVarint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[position++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** The offset behind the current record. */
    int position() {
        return position;
    }

    long zxid() {
        return zxid;
    }

    /** Adds the record's path and all paths above it. */
    void addPathTo(PathFilter filter) {
        workBytes += pathLength;
        filter.addWithAncestors(path, pathLength);
    }

    /** False only if the record is neither at nor below any path in the filter. */
    boolean mayBeWithin(PathFilter filter) {
        workBytes += pathLength;
        return filter.mayContainOrAncestor(path, pathLength);
    }

    JournalRecord record() {
        workBytes += BYTES_PER_STEP;
        return new JournalRecord(
                zxid,
                timeMillis,
                sessionId,
                CAUSES[flags >> ChunkWriter.CAUSE_SHIFT & ChunkWriter.CAUSE_MASK],
                flags & ChunkWriter.TYPE_MASK,
                new String(path, 0, pathLength),
                acl(aclNumber),
                acl(parentAclNumber));
    }

    private AclList acl(int number) {
        if (number == 0) {
            return AclList.OPEN;
        }
        AclList acl = decodedAcls[number - 1];
        if (acl == null) {
            byte[] encoded = chunk.acls.get(number - 1);
            try {
                acl = AclList.of(new JuteReader(encoded).readAcls());
            } catch (MalformedRecordException e) {
                throw new IllegalStateException("damaged state: an ACL in the event journal cannot be read", e);
            }
            decodedAcls[number - 1] = acl;
            workBytes += encoded.length;
        }
        return acl;
    }

    /** The steps of a {@link Turn} that reading has taken since the last call. */
    int takeSteps() {
        int steps = (int) (workBytes / BYTES_PER_STEP);
        workBytes %= BYTES_PER_STEP;
        return steps;
    }
}
