package org.lockstep.state.collections;

import org.jspecify.annotations.NullMarked;

/** The sizes of objects on this JVM's heap. Compact object headers make them slightly smaller. */
@NullMarked
public final class HeapSizes {
    /** HotSpot sets this property if it compresses references, which it cannot do with ZGC or from 32 GB on. */
    public static final int REFERENCE = System.getProperty("java.vm.compressedOopsMode") == null ? 8 : 4;

    private static final int OBJECT_HEADER = 12;
    private static final int ARRAY_HEADER = 16;
    private static final int ALIGNMENT = 8;

    /** An entry of a {@code HashMap}, with its part of a table that is half full. */
    public static final long MAP_ENTRY = object(3, Integer.BYTES) + 2L * REFERENCE;

    private HeapSizes() {}

    public static long object(int references, int otherFieldBytes) {
        return align(OBJECT_HEADER + (long) references * REFERENCE + otherFieldBytes);
    }

    public static long array(long contentBytes) {
        return align(ARRAY_HEADER + contentBytes);
    }

    /** A string with its array. */
    public static long string(long contentBytes) {
        return object(1, Integer.BYTES + 2) + array(contentBytes);
    }

    public static long string(String text) {
        return string(isLatin1(text) ? text.length() : 2L * text.length());
    }

    /** Whether one byte for each character is enough. */
    public static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    private static long align(long bytes) {
        return (bytes + ALIGNMENT - 1) & -ALIGNMENT;
    }
}
