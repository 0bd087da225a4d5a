package org.lockstep.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;

/**
 * The start of a file {@code order.ZXID} of version 2: the format name, the three fields, and a CRC32C. Segments
 * ({@link KeptOrder}) follow. Version 1 has only the segments.
 *
 * <p>The header is rewritten after each append has been fsynced. So a file shorter than {@code length} has lost data,
 * whereas bytes beyond {@code length} are from an append that had not finished.
 *
 * @param stateChecksum that of the state file which the segments continue
 * @param length of the file, header included
 * @param nextZxid names the state with which the backup started anew after a gap, or {@link #NONE}
 */
@NullMarked
record OrderHeader(long stateChecksum, long length, long nextZxid) {
    static final String FORMAT_PREFIX = "LKORDER";
    static final String FORMAT = FORMAT_PREFIX + "2";
    static final int BYTES = 4 * Long.BYTES + Integer.BYTES;
    static final long NONE = -1;

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).put(FORMAT.getBytes(StandardCharsets.US_ASCII));
        out.putLong(stateChecksum).putLong(length).putLong(nextZxid);
        return out.putInt(checksum(out.array())).array();
    }

    /** Null if it is incomplete or damaged. */
    static @Nullable OrderHeader decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < BYTES || in.getInt(BYTES - Integer.BYTES) != checksum(bytes)) {
            return null;
        }
        in.position(FORMAT.length());
        return new OrderHeader(in.getLong(), in.getLong(), in.getLong());
    }

    private static int checksum(byte[] header) {
        return Checksums.of(header, 0, BYTES - Integer.BYTES);
    }
}
