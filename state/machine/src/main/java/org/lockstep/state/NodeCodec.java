package org.lockstep.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.lockstep.state.collections.BytesCache;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * Turns a {@link Node} into the bytes the state environment keeps, and back. One format byte leads, so that an older server
 * refuses what it does not know. Equal ACLs mostly decode to one shared {@link AclList}. Not thread-safe.
 */
public final class NodeCodec {
    private static final byte FORMAT = 1;
    private static final int FLAG_OPEN_ACL = 1;
    private static final int FLAG_NULL_DATA = 2;
    private static final int FIXED_BYTES = 2 + 6 * Long.BYTES + 4 * Integer.BYTES;

    private final BytesCache<AclList> shared = new BytesCache<>(512, 1024);
    private final JuteReader in = new JuteReader();

    /** Appends the encoding of {@code node} to {@code out}. */
    public void encode(Node node, JuteWriter out) {
        encodeHead(node, out);
        byte[] data = node.readData();
        if (data != null) {
            out.writeRaw(data, 0, data.length);
        }
    }

    /** Appends all of the encoding but the node's data, which comes last. */
    public void encodeHead(Node node, JuteWriter out) {
        boolean hasData = node.data != null || node.isDataUnloaded();
        int flags = (node.acl == AclList.OPEN ? FLAG_OPEN_ACL : 0) | (hasData ? 0 : FLAG_NULL_DATA);
        out.writeByte(FORMAT).writeByte(flags);
        out.writeLong(node.czxid).writeLong(node.mzxid).writeLong(node.pzxid);
        out.writeLong(node.ctimeMillis).writeLong(node.mtimeMillis);
        out.writeInt(node.version).writeInt(node.cversion).writeInt(node.aversion).writeInt(node.childCount);
        out.writeLong(node.owner);
        if (node.acl != AclList.OPEN) {
            byte[] acl = node.acl.encoded();
            out.writeRaw(acl, 0, acl.length);
        }
    }

    /**
     * Where the data begins of the node at {@code offset} of {@code record}. The record need not have been verified: if it is
     * malformed, the result is still within it.
     */
    public static int dataOffset(ByteBuffer record, long offset) {
        int end = record.limit();
        long at = offset + FIXED_BYTES;
        if (at + Integer.BYTES <= end && (record.get((int) offset + 1) & FLAG_OPEN_ACL) == 0) {
            int count = record.getInt((int) at);
            at += Integer.BYTES;
            for (int i = 0; i < count && at < end; i++) {
                at = skipBuffer(record, skipBuffer(record, at + Integer.BYTES)); // permissions, scheme, id
            }
        }
        return (int) Math.min(at, end);
    }

    /** The position after the length-prefixed field at {@code at}; beyond the limit if the field does not fit. */
    public static long skipBuffer(ByteBuffer record, long at) {
        long start = at + Integer.BYTES;
        return start > record.limit() ? start : start + Math.max(0, record.getInt((int) at));
    }

    /** Decodes a node from exactly {@code length} bytes. */
    public Node decode(byte[] bytes, int offset, int length) throws MalformedRecordException {
        return decode(bytes, offset, length, null);
    }

    /** @param separateData the node's data, which it keeps, if {@code bytes} end before that; else null */
    public Node decode(byte[] bytes, int offset, int length, byte[] separateData) throws MalformedRecordException {
        in.wrap(bytes, offset, length);
        byte format = in.readByte();
        if (format != FORMAT) {
            throw new MalformedRecordException("a node record has format " + format + ", but this server supports format "
                    + FORMAT);
        }
        int flags = in.readByte();
        long czxid = in.readLong();
        long mzxid = in.readLong();
        long pzxid = in.readLong();
        long ctimeMillis = in.readLong();
        long mtimeMillis = in.readLong();
        int version = in.readInt();
        int cversion = in.readInt();
        int aversion = in.readInt();
        int childCount = in.readInt();
        long owner = in.readLong();
        AclList acl = (flags & FLAG_OPEN_ACL) != 0 ? AclList.OPEN : readAcl();
        byte[] data = null;
        if ((flags & FLAG_NULL_DATA) == 0) {
            data = separateData != null ? separateData : Arrays.copyOfRange(bytes, in.position(), offset + length);
        }
        return new Node(czxid, mzxid, pzxid, ctimeMillis, mtimeMillis, version, cversion, aversion, childCount, owner, acl, data);
    }

    private AclList readAcl() throws MalformedRecordException {
        int start = in.position();
        if (AclList.skip(in) < 0) {
            throw new MalformedRecordException("node record without its ACL");
        }
        int length = in.position() - start;
        int hash = BytesCache.hash(in.buffer(), start, length);
        AclList acl = shared.get(hash, in.buffer(), start, length);
        if (acl == null) {
            acl = AclList.of(new JuteReader().wrap(in.buffer(), start, length).readAcls());
            shared.put(hash, in.buffer(), start, length, acl);
        }
        return acl;
    }
}
