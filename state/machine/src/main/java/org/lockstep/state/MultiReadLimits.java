package org.lockstep.state;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys {@code multiRead.maxOps} and {@code multiRead.maxResponseBytes}. A limit below 1 is none.
 *
 * @param maxResponseBytes as in ZooKeeper, it counts only data, and each child's characters and length field
 */
@NullMarked
public record MultiReadLimits(int maxOps, int maxResponseBytes) {
    public static final MultiReadLimits NONE = new MultiReadLimits(0, 0);
    public static final MultiReadLimits DEFAULTS = new MultiReadLimits(0, 64 << 20);

    /** Returns why a multiRead is refused that has come this far, or null if it may go on. */
    public @Nullable String refusal(int ops, long responseBytes) {
        if (maxOps > 0 && ops > maxOps) {
            return "its multiRead has more than " + maxOps + " operations; send fewer, or raise multiRead.maxOps";
        }
        if (maxResponseBytes > 0 && responseBytes > maxResponseBytes) {
            return "its multiRead would return more than " + maxResponseBytes
                    + " bytes; read fewer znodes at once, or raise multiRead.maxResponseBytes";
        }
        return null;
    }

    /** By how much a name in UTF-8 is longer than it counts. A name has no characters outside the basic plane. */
    public static int uncountedBytes(byte[] bytes, int from, int to) {
        int continuations = 0;
        for (int i = from; i < to; i++) {
            continuations += (bytes[i] & 0xc0) == 0x80 ? 1 : 0;
        }
        return continuations;
    }

    /** The default spares a small response with a few listings of any size, because earlier releases answered that. */
    public boolean countsStreamedListings() {
        return maxResponseBytes > 0 && maxResponseBytes != DEFAULTS.maxResponseBytes;
    }
}
