package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

/** What a server's bad link does to its TCP connections. A delay also holds up what follows on that connection. */
interface LinkFault {
    int PACKET_BYTES = 1400;
    long RETRANSMISSION_NANOS = 200 * MILLI;

    long delayNanos(int bytes, boolean isOutgoing);

    /** Later packets reveal most losses quickly. The others, and a lost retransmission, take a doubling timeout. */
    static LinkFault losingOneIn(int packets, World world) {
        return (bytes, isOutgoing) -> {
            long nanos = 0;
            for (int sent = 0; sent <= bytes; sent += PACKET_BYTES) {
                for (int losses = 0; world.oneIn(packets); losses++) {
                    nanos += losses > 0 || world.oneIn(4) ? RETRANSMISSION_NANOS << losses : 10 * MILLI;
                }
            }
            return nanos;
        };
    }

    static LinkFault droppingLargePackets() {
        return (bytes, isOutgoing) -> bytes > PACKET_BYTES ? 3600 * SECOND : 0;
    }

    /** All connections share the bandwidth of each direction. */
    static LinkFault limitedTo(long bytesPerSecond, World world) {
        long[] busyUntil = new long[2];
        return (bytes, isOutgoing) -> {
            int direction = isOutgoing ? 1 : 0;
            busyUntil[direction] = Math.max(busyUntil[direction], world.now()) + bytes * SECOND / bytesPerSecond;
            return busyUntil[direction] - world.now();
        };
    }
}
