package org.lockstep.wire;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decodes Base64 in plain Java. The JDK's decoder must not be used: on processors with AVX-512 VBMI, its machine code
 * can write outside its buffer (CVE-2026-114938).
 */
@NullMarked
public final class Base64Text {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static final int BITS_PER_DIGIT = 6;

    private Base64Text() {}

    /** Takes the basic alphabet of RFC 4648, with complete padding or none. Returns null for any other text. */
    public static byte @Nullable [] decode(String text) {
        int padding = text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0;
        int digits = text.length() - padding;
        if (digits % 4 == 1 || (padding > 0 && text.length() % 4 != 0)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) ((long) digits * BITS_PER_DIGIT / Byte.SIZE));
        int bits = 0;
        int bitCount = 0;
        for (int i = 0; i < digits; i++) {
            int digit = ALPHABET.indexOf(text.charAt(i));
            if (digit < 0) {
                return null;
            }
            bits = bits << BITS_PER_DIGIT | digit;
            bitCount += BITS_PER_DIGIT;
            if (bitCount >= Byte.SIZE) {
                bitCount -= Byte.SIZE;
                bytes.put((byte) (bits >> bitCount));
            }
        }
        return bytes.array();
    }
}
