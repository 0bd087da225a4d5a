package org.lockstep.frontend.session;

/**
 * Draws session ids in ZooKeeper's form: the server's number in the high byte, five bytes of a millisecond clock, then a counter.
 *
 * <p>The clock is the wall clock at start-up, where ZooKeeper takes the JVM's monotonic one: that restarts with the machine, and
 * could hand out an id that a session still alive in the log has.
 *
 * <p>Servers with ids above 254 can share their high byte with another server. Each of them shifts the clock by its own amount, so
 * that they draw from different ranges: those of servers 1 and 257 are 8 years apart.
 */
public final class SessionIds {
    private static final int ID_SHIFT = 56;
    private static final int CLOCK_BITS = 40;
    /** This high byte marks a TTL in a node's owner field. */
    private static final int RESERVED_BYTE = 0xff;
    private long next;

    public SessionIds(int serverId, long nowMillis) {
        int lowByte = serverId & 0xff;
        // Tells apart the servers that get the same high byte. Reversing its bits spreads neighbours as far as possible.
        long group = (long) (serverId >>> Byte.SIZE) << 1 | (lowByte == RESERVED_BYTE ? 1 : 0);
        long clock = nowMillis + (Long.reverse(group) >>> Long.SIZE - CLOCK_BITS);
        next = ((clock << 24) >>> 8) | ((long) Math.min(lowByte, RESERVED_BYTE - 1) << ID_SHIFT);
        if (next == Long.MIN_VALUE || next == 0) {
            next++; // these stand for "container" and "persistent" in a node's owner field
        }
    }

    long draw() {
        return next++;
    }
}
