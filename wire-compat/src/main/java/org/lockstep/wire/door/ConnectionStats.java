package org.lockstep.wire.door;

import org.lockstep.wire.RequestType;

/** What {@code cons} and {@code stat} tell of one connection. Written and read on the connection's event loop. */
public final class ConnectionStats {
    public final long establishedMillis;
    public long receivedCount;
    public long sentCount;
    public int queuedCount;
    /** The length of the latest reply, without the four bytes that tell it; kept by a reset. */
    public int lastReplyBytes;
    public int lastOpcode = Integer.MIN_VALUE;
    public int lastCxid = -1;
    public long lastZxid = -1;
    public long lastResponseMillis;
    public long lastLatencyMillis;
    public long minLatencyMillis = Long.MAX_VALUE;
    public long maxLatencyMillis;
    private long latencySumMillis;
    private long latencyCount;

    public ConnectionStats(long establishedMillis) {
        this.establishedMillis = establishedMillis;
    }

    /** Notes a request answered at {@code nowMillis} (wall clock) after {@code latencyMillis}. */
    public void answered(int opcode, int cxid, long zxid, long nowMillis, long latencyMillis) {
        lastOpcode = opcode;
        if (cxid >= 0) {
            lastCxid = cxid;
        }
        lastZxid = zxid;
        lastResponseMillis = nowMillis;
        lastLatencyMillis = latencyMillis;
        minLatencyMillis = Math.min(minLatencyMillis, latencyMillis);
        maxLatencyMillis = Math.max(maxLatencyMillis, latencyMillis);
        latencySumMillis += latencyMillis;
        latencyCount++;
    }

    public long averageLatencyMillis() {
        return latencyCount == 0 ? 0 : latencySumMillis / latencyCount;
    }

    /** What {@code crst} does. */
    public void reset() {
        receivedCount = 0;
        sentCount = 0;
        lastOpcode = Integer.MIN_VALUE;
        lastCxid = -1;
        lastZxid = -1;
        lastResponseMillis = 0;
        lastLatencyMillis = 0;
        minLatencyMillis = Long.MAX_VALUE;
        maxLatencyMillis = 0;
        latencySumMillis = 0;
        latencyCount = 0;
    }

    /** The four letters by which {@code cons} names the last operation. */
    public String lastOperation() {
        return RequestType.of(lastOpcode).abbreviation();
    }
}
