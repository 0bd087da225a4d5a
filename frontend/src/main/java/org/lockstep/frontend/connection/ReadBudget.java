package org.lockstep.frontend.connection;

import org.jspecify.annotations.NullMarked;

/** Counts the memory that the waiting reads of all connections take. */
@NullMarked
public final class ReadBudget {
    private static final int HEAP_PARTS = 16;

    private final long bytesMax;
    private long bytes;

    public ReadBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The limit that suits this JVM's heap. */
    public static long bytesMaxOfThisJvm() {
        return Runtime.getRuntime().maxMemory() / HEAP_PARTS;
    }

    void add(int change) {
        bytes += change;
    }

    /** While this holds, no connection that has a request waiting is read. */
    public boolean isUsedUp() {
        return bytes >= bytesMax;
    }
}
