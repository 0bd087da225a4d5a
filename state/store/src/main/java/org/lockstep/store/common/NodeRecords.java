package org.lockstep.store.common;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.MetaPages;
import org.lockstep.state.Node;
import org.lockstep.state.NodeCodec;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The values of znodes: CRC32C over key and rest (4); under a hashed key the length of the full name (4) and the name; then the
 * node as {@link NodeCodec} writes it, or a {@link LargeValue} and the node without its data. Not thread-safe; the buffers are reused.
 */
public final class NodeRecords {
    private static final int CRC_BYTES = 4;
    private static final byte[] NO_DATA = {};
    private static final int KEPT_BYTES_MAX = 1 << 20;
    /** Far above the largest request; a longer value is a damaged length, and reading it could leave the file. */
    public static final int VALUE_BYTES_MAX = 256 << 20;

    private final Path file;
    private final NodeCodec codec = new NodeCodec();
    private final CRC32C crc = new CRC32C();
    private final JuteWriter out = new JuteWriter(4096);
    private byte[] scratch = new byte[4096];

    public NodeRecords(Path file) {
        this.file = file;
    }

    /** Writes everything before the node's data into {@link #out}, and returns the data. */
    private byte[] encodeHead(NodeKeys keys, Node node, LargeValue apart) {
        out.reset();
        out.writeInt(0);
        if (keys.longName() != null) {
            out.writeBuffer(keys.longName());
        }
        if (apart != null) {
            apart.writeTo(out);
        }
        codec.encodeHead(node, out);
        byte[] data = apart != null ? NO_DATA : Objects.requireNonNullElse(node.readData(), NO_DATA);
        out.setInt(0, checksum(keys, out.array(), out.length(), data));
        return data;
    }

    /**
     * The value of {@code node} under {@code keys}' current key; valid until the next call.
     *
     * @param apart where the data is stored instead; null to store it here
     */
    public ByteBuffer encode(NodeKeys keys, Node node, LargeValue apart) {
        byte[] data = encodeHead(keys, node, apart);
        out.writeRaw(data, 0, data.length);
        return ByteBuffer.wrap(out.array(), 0, out.length());
    }

    /**
     * The node in {@code value}, found under {@code keys}' current key. Its data is copied once.
     *
     * @param large reads data that is stored apart
     */
    public Node decode(NodeKeys keys, ByteBuffer value, Function<LargeValue, byte[]> large) {
        int length = value.remaining();
        if (length < CRC_BYTES || length > VALUE_BYTES_MAX) {
            throw damaged("a node has an invalid length of " + length + " bytes");
        }
        // Checksum the copies: if a damaged length reaches beyond the file, copying throws, but a checksum would crash the JVM.
        long start = nodeOffset(keys.longName() != null, value);
        boolean isApart = hasLargeValueAt(value, start);
        int headLength = NodeCodec.dataOffset(value, isApart ? start + LargeValue.BYTES : start);
        byte[] bytes = headLength <= scratch.length ? scratch : grow(headLength);
        byte[] data = new byte[length - headLength];
        value.get(0, bytes, 0, headLength).get(headLength, data);
        if (checksum(keys, bytes, headLength, data) != value.getInt(0)) {
            throw damaged("the checksum of a node is wrong");
        }
        int offset = CRC_BYTES;
        if (keys.longName() != null) {
            int nameEnd = offset + Integer.BYTES + value.getInt(offset);
            if (!Arrays.equals(bytes, offset + Integer.BYTES, nameEnd, keys.longName(), 0, keys.longName().length)) {
                throw damaged("two long names have the same hash");
            }
            offset = nameEnd;
        }
        if (isApart) {
            data = large.apply(LargeValue.read(value, offset));
            offset += LargeValue.BYTES;
        }
        try {
            return codec.decode(bytes, offset, headLength - offset, data);
        } catch (MalformedRecordException e) {
            throw DirectoryFormat.otherVersion(file, e.getMessage());
        }
    }

    /** Where the checksum and the long name end. */
    private static long nodeOffset(boolean hasLongName, ByteBuffer value) {
        return hasLongName ? NodeCodec.skipBuffer(value, CRC_BYTES) : CRC_BYTES;
    }

    private static boolean hasLargeValueAt(ByteBuffer value, long offset) {
        return offset + LargeValue.BYTES < value.limit() && value.get((int) offset) == LargeValue.FORMAT;
    }

    /** Where the node's data is stored; null if it is in the record. The buffers as for {@link #verify}. */
    public LargeValue largeValueOf(ByteBuffer key, ByteBuffer value) {
        long offset = nodeOffset(NodeKeys.isHashed(key), value);
        if (!hasLargeValueAt(value, offset)) {
            return null;
        }
        verify(key, value);
        return LargeValue.read(value, (int) offset);
    }

    /** The record with {@code data} in place of its {@link LargeValue}. The buffers as for {@link #verify}. */
    public ByteBuffer inline(ByteBuffer key, ByteBuffer value, byte[] data) {
        int offset = (int) nodeOffset(NodeKeys.isHashed(key), value);
        int node = offset + LargeValue.BYTES;
        ByteBuffer whole = ByteBuffer.allocate(value.limit() - LargeValue.BYTES + data.length);
        whole.put(value.slice(0, offset)).put(value.slice(node, value.limit() - node)).put(data).flip();
        return CheckedValues.seal(key, whole);
    }

    /** Where the data begins in a record that has it in place; the end of one that does not. */
    public static int dataOffset(ByteBuffer key, ByteBuffer value) {
        long start = nodeOffset(NodeKeys.isHashed(key), value);
        return NodeCodec.dataOffset(value, hasLargeValueAt(value, start) ? start + LargeValue.BYTES : start);
    }

    /** The record with {@code apart} in place of its data, or of its earlier {@link LargeValue}. */
    public ByteBuffer withLargeValue(ByteBuffer key, ByteBuffer value, LargeValue apart) {
        int offset = (int) nodeOffset(NodeKeys.isHashed(key), value);
        int node = hasLargeValueAt(value, offset) ? offset + LargeValue.BYTES : offset;
        int nodeBytes = dataOffset(key, value) - node;
        apart.writeTo(out.reset());
        ByteBuffer next = ByteBuffer.allocate(offset + LargeValue.BYTES + nodeBytes);
        next.put(value.slice(0, offset)).put(out.array(), 0, out.length()).put(value.slice(node, nodeBytes));
        return CheckedValues.seal(key, next.flip());
    }

    /** The name of the znode with this key and record; empty for the root. */
    public String nameOf(ByteBuffer key, ByteBuffer value) {
        if (NodeKeys.isHashed(key)) {
            return longName(value);
        }
        return key.remaining() <= NodeKeys.HASH_BYTES ? "" : NodeKeys.wholeName(key);
    }

    /**
     * What the znode in {@code value}, which is on the heap, adds to the content digest.
     *
     * @param dataHash gives the hash of data that is stored apart
     */
    public long contentHash(ByteBuffer key, ByteBuffer value, ToLongFunction<LargeValue> dataHash) throws MalformedRecordException {
        LargeValue apart = largeValueOf(key, value);
        int offset = (int) nodeOffset(NodeKeys.isHashed(key), value) + (apart == null ? 0 : LargeValue.BYTES);
        Node node = codec.decode(value.array(), value.arrayOffset() + offset, value.remaining() - offset);
        String name = nameOf(key, value);
        return apart == null ? ContentCheck.hashOf(name, node) : ContentCheck.hashOf(name, node, dataHash.applyAsLong(apart));
    }

    /** Checks the checksum of a value under the key it was found with. Both buffers stand at 0, before and after. */
    public void verify(ByteBuffer key, ByteBuffer value) {
        if (value.remaining() < CRC_BYTES || value.remaining() > VALUE_BYTES_MAX) {
            throw damaged("a node has an invalid length of " + value.remaining() + " bytes");
        }
        int expected = value.getInt();
        crc.reset();
        crc.update(key);
        crc.update(value);
        key.rewind();
        value.rewind();
        if ((int) crc.getValue() != expected) {
            throw damaged("the checksum of a node is wrong");
        }
    }

    /** The full name in the value under a hashed key. */
    private String longName(ByteBuffer value) {
        int length = value.remaining() < CRC_BYTES + Integer.BYTES ? -1 : value.getInt(CRC_BYTES);
        if (length < 0 || length > value.remaining() - CRC_BYTES - Integer.BYTES) {
            throw damaged("a long name is truncated");
        }
        byte[] name = new byte[length];
        value.get(CRC_BYTES + Integer.BYTES, name);
        return new String(name, StandardCharsets.UTF_8);
    }

    private byte[] grow(int length) {
        byte[] bytes = new byte[length];
        if (length <= KEPT_BYTES_MAX) {
            scratch = bytes;
        }
        return bytes;
    }

    private int checksum(NodeKeys keys, byte[] head, int headLength, byte[] data) {
        crc.reset();
        crc.update(keys.bytes(), 0, keys.length());
        crc.update(head, CRC_BYTES, headLength - CRC_BYTES);
        crc.update(data);
        return (int) crc.getValue();
    }

    private DataDirectoryException damaged(String what) {
        return MetaPages.damaged(file, what);
    }
}
