package org.lockstep.state.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.wire.Perms;

/**
 * Encodes the records of the open chunk. A record holds only what differs from the one before it:
 *
 * <pre>
 * flags (1 byte)     the event type (bits 0 and 1), the cause (2 and 3), and which of the next three lines follow
 * zxid, time         the differences, the second one zigzag-encoded
 * session id         8 bytes
 * ACL, parent's ACL  each 0 if everybody may read, or else its position in the chunk's list, from 1
 * path               how many characters it shares with the last path, how many follow, and those
 * </pre>
 *
 * Everything but the flags and the session id is a varint.
 */
@NullMarked
final class ChunkWriter {
    static final int TYPE_MASK = 3;
    static final int CAUSE_SHIFT = 2;
    static final int CAUSE_MASK = 3;
    static final int HAS_ZXID = 1 << 4;
    static final int HAS_SESSION = 1 << 5;
    static final int HAS_ACLS = 1 << 6;

    private static final int FIXED_BYTES_MAX = 64;
    private static final int CHAR_BYTES_MAX = 3;
    /** Bounds the time and heap that reading a chunk takes, however well its paths compress. */
    private static final int PATH_CHARS_MAX = 1 << 20;

    private static final int KEPT_BUFFER_BYTES_MAX = 64 << 10;

    private final List<byte[]> acls = new ArrayList<>();
    private final AclLookup nodeAcls = new AclLookup();
    private final AclLookup parentAcls = new AclLookup();
    private byte[] buffer = new byte[0];
    private int length;
    private int flagsAt;
    private long aclBytes;
    private long pathChars;
    private long previousZxid;
    private long firstTimeMillis;
    private @Nullable Chunk snapshot;

    // The last record.
    private long zxid;
    private long timeMillis;
    private long sessionId;
    private int aclNumber;
    private int parentAclNumber;
    private String path = "";

    /** Finds an ACL's number. It remembers the last ACL, because encoding one may mean reading it from disk. */
    private final class AclLookup {
        private @Nullable AclList last;
        private int lastNumber;

        int numberOf(AclList acl) {
            if ((acl.worldPerms() & Perms.READ) != 0) {
                return 0;
            }
            if (acl != last) {
                last = acl;
                lastNumber = findOrAdd(acl.encoded());
            }
            return lastNumber;
        }
    }

    /** Starts an empty chunk for the records after {@code afterZxid}. */
    void begin(long afterZxid) {
        if (buffer.length > KEPT_BUFFER_BYTES_MAX) {
            buffer = new byte[0];
        }
        acls.clear();
        nodeAcls.last = null;
        parentAcls.last = null;
        length = 0;
        aclBytes = 0;
        pathChars = 0;
        previousZxid = afterZxid;
        firstTimeMillis = 0;
        snapshot = null;
        zxid = afterZxid;
        timeMillis = 0;
        sessionId = 0;
        aclNumber = 0;
        parentAclNumber = 0;
        path = "";
    }

    /** Continues a stored chunk, exactly as the process that wrote it would have. */
    void resume(Chunk chunk) {
        begin(chunk.previousZxid);
        for (ChunkReader reader = new ChunkReader(chunk); reader.next(); ) {
            JournalRecord record = reader.record();
            appendHead(record.type(), record.cause(), record.zxid(), record.timeMillis(), record.sessionId());
            appendNode(record.path(), record.acl(), record.parentAcl());
        }
    }

    /** Begins a record, which {@link #appendNode} must complete. */
    void appendHead(int type, Cause cause, long newZxid, long newTimeMillis, long newSessionId) {
        reserve(FIXED_BYTES_MAX);
        snapshot = null;
        if (length == 0) {
            firstTimeMillis = newTimeMillis;
            timeMillis = newTimeMillis;
        }
        flagsAt = length++;
        buffer[flagsAt] = (byte) (type | cause.ordinal() << CAUSE_SHIFT);
        if (newZxid != zxid || newTimeMillis != timeMillis) {
            buffer[flagsAt] |= HAS_ZXID;
            long elapsed = newTimeMillis - timeMillis;
            writeVarint(newZxid - zxid);
            writeVarint(elapsed << 1 ^ elapsed >> Long.SIZE - 1);
            zxid = newZxid;
            timeMillis = newTimeMillis;
        }
        if (newSessionId != sessionId) {
            buffer[flagsAt] |= HAS_SESSION;
            for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
                buffer[length++] = (byte) (newSessionId >>> shift);
            }
            sessionId = newSessionId;
        }
    }

    void appendNode(String newPath, AclList acl, AclList parentAcl) {
        int number = nodeAcls.numberOf(acl);
        int parentNumber = parentAcls.numberOf(parentAcl);
        if (number != aclNumber || parentNumber != parentAclNumber) {
            buffer[flagsAt] |= HAS_ACLS;
            writeVarint(number);
            writeVarint(parentNumber);
            aclNumber = number;
            parentAclNumber = parentNumber;
        }
        int shared = 0;
        int limit = Math.min(path.length(), newPath.length());
        while (shared < limit && path.charAt(shared) == newPath.charAt(shared)) {
            shared++;
        }
        writeVarint(shared);
        writeVarint(newPath.length() - shared);
        reserve(CHAR_BYTES_MAX * (newPath.length() - shared));
        writeChars(newPath, shared);
        path = newPath;
        pathChars += newPath.length();
    }

    /** Nearly all paths are ASCII, which the first loop copies without touching a field. */
    private void writeChars(String text, int from) {
        byte[] out = buffer;
        int offset = length - from;
        int i = from;
        for (; i < text.length() && text.charAt(i) < 0x80; i++) {
            out[offset + i] = (byte) text.charAt(i);
        }
        length = offset + i;
        for (; i < text.length(); i++) {
            writeVarint(text.charAt(i));
        }
    }

    private int findOrAdd(byte[] acl) {
        for (int i = acls.size() - 1; i >= 0; i--) {
            if (Arrays.equals(acls.get(i), acl)) {
                return i + 1;
            }
        }
        acls.add(acl);
        aclBytes += Chunk.bytesOf(acl);
        return acls.size();
    }

    private void reserve(int bytes) {
        if (length + bytes > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, length + bytes));
        }
    }

    private void writeVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            buffer[length++] = (byte) (rest | 0x80);
        }
        buffer[length++] = (byte) rest;
    }

    /** The ACLs of a single znode never fill a chunk, or each change of that znode would store them again. */
    boolean isFull(int chunkBytes) {
        return length >= chunkBytes || pathChars >= PATH_CHARS_MAX || acls.size() > 2 && aclBytes >= chunkBytes;
    }

    long bytes() {
        return length + aclBytes;
    }

    long firstTimeMillis() {
        return firstTimeMillis;
    }

    long lastZxid() {
        return zxid;
    }

    /** A copy of the chunk as it is now. */
    Chunk snapshot() {
        if (snapshot == null) {
            snapshot = new Chunk(previousZxid, zxid, firstTimeMillis, List.copyOf(acls), Arrays.copyOf(buffer, length));
        }
        return snapshot;
    }
}
