package org.lockstep.replica.digest;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.tables.ContentDigest;
import org.lockstep.wire.Base64Text;

/**
 * What a server tells the others about its state.
 *
 * @param live whether the server is a live member of a view, and therefore has a complete state
 * @param digests recent digests, by {@link DigestSamples.Sample#key}
 */
@NullMarked
record DigestReport(boolean live, FileStatus file, Map<Long, Long> digests) {
    private static final int HEADER_BYTES = 3;
    private static final int SAMPLE_BYTES = 2 * Long.BYTES;

    /** What a server knows about its state file. The order is part of the encoding. */
    enum FileStatus {
        /** Nothing is known to be wrong. */
        PRESUMED_SOUND,
        /** A check that began during the current dispute has found nothing. */
        CHECKED,
        /** The file's znodes do not match its digest. */
        MISMATCH
    }

    String encode() {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + digests.size() * SAMPLE_BYTES);
        out.put((byte) ContentDigest.VERSION).put((byte) (live ? 1 : 0)).put((byte) file.ordinal());
        digests.forEach((key, digest) -> out.putLong(key).putLong(digest));
        return Base64.getEncoder().encodeToString(out.array());
    }

    /** Returns null for a missing or malformed report, and for one with another version of the digest. */
    static @Nullable DigestReport decode(@Nullable String text) {
        byte[] bytes = text == null ? null : Base64Text.decode(text);
        if (bytes == null) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.remaining() % SAMPLE_BYTES != HEADER_BYTES || in.get() != ContentDigest.VERSION) {
            return null;
        }
        boolean live = in.get() != 0;
        int file = Byte.toUnsignedInt(in.get());
        Map<Long, Long> digests = new LinkedHashMap<>();
        while (in.hasRemaining()) {
            digests.put(in.getLong(), in.getLong());
        }
        return file < FileStatus.values().length ? new DigestReport(live, FileStatus.values()[file], digests) : null;
    }
}
