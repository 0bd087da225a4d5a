package org.lockstep.store.common;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.JuteWriter;

/**
 * Refers to a znode's data that is stored apart from its record. In the znode's record, it comes before the node: a
 * format byte that no node has, and then the three fields.
 *
 * @param checksum CRC32C of the id and the data
 */
@NullMarked
public record LargeValue(long id, int length, int checksum) {
    public static final byte FORMAT = 2;
    public static final int BYTES = 1 + Long.BYTES + 2 * Integer.BYTES;

    public static LargeValue of(long id, byte[] data) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(id).flip());
        crc.update(data);
        return new LargeValue(id, data.length, (int) crc.getValue());
    }

    /** @param offset where the format byte is */
    public static LargeValue read(ByteBuffer record, int offset) {
        int id = offset + 1;
        return new LargeValue(
                record.getLong(id), record.getInt(id + Long.BYTES), record.getInt(id + Long.BYTES + Integer.BYTES));
    }

    public void writeTo(JuteWriter out) {
        out.writeByte(FORMAT).writeLong(id).writeInt(length).writeInt(checksum);
    }
}
