package org.lockstep.files;

import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** The CRC32C of byte arrays, as the files store it. */
@NullMarked
public final class Checksums {
    private Checksums() {}

    public static int of(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    /** The checksum of these parts, one after the other. */
    public static int of(byte[]... parts) {
        CRC32C crc = new CRC32C();
        for (byte[] part : parts) {
            crc.update(part);
        }
        return (int) crc.getValue();
    }
}
