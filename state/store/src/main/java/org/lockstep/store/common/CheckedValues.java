package org.lockstep.store.common;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** Every stored value starts with a CRC32C of its key and of the rest of the value. */
@NullMarked
public final class CheckedValues {
    private CheckedValues() {}

    /** Returns {@code content} after its checksum. */
    public static ByteBuffer wrap(byte[] key, byte[] content) {
        ByteBuffer value = ByteBuffer.allocate(Integer.BYTES + content.length).put(Integer.BYTES, content);
        return seal(ByteBuffer.wrap(key), value);
    }

    /** Sets the checksum of {@code value}. */
    static ByteBuffer seal(ByteBuffer key, ByteBuffer value) {
        return value.putInt(0, checksum(key, value));
    }

    public static boolean isValid(ByteBuffer key, ByteBuffer value) {
        return value.limit() >= Integer.BYTES && value.getInt(0) == checksum(key, value);
    }

    /** A copy of {@code value} without its checksum. */
    public static byte[] contentOf(ByteBuffer value) {
        byte[] content = new byte[value.limit() - Integer.BYTES];
        value.get(Integer.BYTES, content);
        return content;
    }

    private static int checksum(ByteBuffer key, ByteBuffer value) {
        CRC32C crc = new CRC32C();
        crc.update(key.duplicate());
        crc.update(value.duplicate().position(Integer.BYTES));
        return (int) crc.getValue();
    }
}
