package org.lockstep.state;

import org.lockstep.state.collections.HeapSizes;

/**
 * How much heap may go to something that clients make and that must stay in memory: watches, or the paths of ephemerals. The two
 * kinds also have a limit in common. Each server has its own heap and so its own limits: they are no part of the replicated state.
 *
 * <p>The last sixteenth of the room is for those who have little: who took the rest has to do without more, not who comes last. As
 * there can be any number of clients, a little is the less, the less is left.
 *
 * @param ofOneBytesMax for one client
 * @param ofAllBytesMax for all together
 * @param sharedBytesMax for both kinds together
 * @param guaranteedBytes what this kind may take whatever the other one does
 */
public record HeapShare(long ofOneBytesMax, long ofAllBytesMax, long sharedBytesMax, long guaranteedBytes) {
    public static final HeapShare UNLIMITED = new HeapShare(Long.MAX_VALUE, Long.MAX_VALUE);

    private static final int RESERVE_PARTS = 16;
    /** Nobody gets a larger part of what is left in the reserve. */
    private static final int LITTLE_PARTS = 64;
    private static final long LINKED_ENTRY_BYTES = HeapSizes.MAP_ENTRY + 2L * HeapSizes.REFERENCE;

    /** A share that does not depend on the other kind. */
    public HeapShare(long ofOneBytesMax, long ofAllBytesMax) {
        this(ofOneBytesMax, ofAllBytesMax, ofAllBytesMax, ofAllBytesMax);
    }

    /** What {@code path} takes in a {@code LinkedHashSet}. */
    public static long costBytes(String path) {
        return LINKED_ENTRY_BYTES + HeapSizes.string(path);
    }

    /** The same for a path of which only its size is known. */
    public static long costBytes(int pathBytes) {
        return LINKED_ENTRY_BYTES + HeapSizes.string(pathBytes);
    }

    /** The limit for all clients, with the reserve, while the other kind takes {@code otherBytes}. */
    public long hardLimit(long otherBytes) {
        return Math.min(ofAllBytesMax, Math.max(guaranteedBytes, sharedBytesMax - otherBytes));
    }

    /** As {@link #hardLimit}, without the reserve. Refusals begin here. */
    public long softLimit(long otherBytes) {
        long sharedBytes = withoutReserve(sharedBytesMax) - otherBytes;
        return Math.min(withoutReserve(ofAllBytesMax), Math.max(withoutReserve(guaranteedBytes), sharedBytes));
    }

    private static long withoutReserve(long limit) {
        return limit - limit / RESERVE_PARTS;
    }

    /** Whether {@code cost} more fits for a client that has {@code ofOne}, when all together have {@code ofAll}. */
    public boolean haveRoom(long cost, long ofOne, long ofAll, long otherBytes) {
        return ofOne + cost <= ofOneBytesMax && haveRoomInAll(cost, ofOne, ofAll, otherBytes);
    }

    /** Whether a client may restore what it had on an earlier connection. That may use half of the reserve. */
    public boolean haveRoomToRestore(long cost, long ofOne, long ofAll, long otherBytes) {
        return fitsReserve(cost, ofOne, ofAll, otherBytes, 2);
    }

    /** Whether a client may take again what it has had on this connection. That may use three quarters of the reserve. */
    public boolean haveRoomToRenew(long cost, long ofOne, long ofAll, long otherBytes) {
        return fitsReserve(cost, ofOne, ofAll, otherBytes, 3);
    }

    private boolean fitsReserve(long cost, long ofOne, long ofAll, long otherBytes, int quarters) {
        long softBytes = softLimit(otherBytes);
        return ofOne + cost <= ofOneBytesMax && ofAll + cost <= softBytes + (hardLimit(otherBytes) - softBytes) / 4 * quarters;
    }

    /** As {@link #haveRoom}, without the limit for one client. */
    public boolean haveRoomInAll(long cost, long ofOne, long ofAll, long otherBytes) {
        return ofAll + cost <= softLimit(otherBytes)
                || ofOne + cost <= (hardLimit(otherBytes) - ofAll) / LITTLE_PARTS;
    }
}
