package org.lockstep.ensemble.core.steady;

import java.util.Arrays;
import org.lockstep.ensemble.core.Row;

/** This member's copy of the shared state table of one view. Every field only rises; what falls is late and ignored. */
public final class SharedTable {
    private final int ranks;
    private final long[] heartbeats;
    private final long[] claims;
    private final long[] lastDataIndexes;
    private final int flushesNeeded;
    private final long[][] secured;
    private final long[][] flushed;
    private final long[] applied;
    private final long[] flushedMarks;
    private final long[] suspects;
    private final long[] hears;
    private final boolean[] started;

    /** @param flushesNeeded on how many members' media a slot is to be before it is stable */
    SharedTable(int ranks, int flushesNeeded) {
        this.ranks = ranks;
        this.flushesNeeded = flushesNeeded;
        heartbeats = new long[ranks];
        claims = filled();
        lastDataIndexes = filled();
        secured = new long[ranks][];
        flushed = new long[ranks][];
        for (int m = 0; m < ranks; m++) {
            secured[m] = filled();
            flushed[m] = filled();
        }
        applied = filled();
        flushedMarks = filled();
        suspects = new long[ranks];
        hears = filled();
        started = new boolean[ranks];
    }

    private long[] filled() {
        long[] values = new long[ranks];
        Arrays.fill(values, -1);
        return values;
    }

    /** Takes over what is newer in {@code row}. */
    void update(int member, Row row) {
        started[member] = true;
        if (row.heartbeat() >= heartbeats[member]) {
            hears[member] = row.hears();
        }
        heartbeats[member] = Math.max(heartbeats[member], row.heartbeat());
        if (row.claim() >= claims[member] && row.lastDataIndex() >= lastDataIndexes[member]) {
            claims[member] = row.claim();
            lastDataIndexes[member] = row.lastDataIndex();
        }
        for (int k = 0; k < ranks; k++) {
            raiseSecured(member, k, row.secured()[k]);
            raiseFlushed(member, k, row.flushed()[k]);
        }
        applied[member] = Math.max(applied[member], row.applied());
        flushedMarks[member] = Math.max(flushedMarks[member], row.flushedMark());
        suspects[member] |= row.suspects();
    }

    void raiseSecured(int member, int sender, long index) {
        secured[member][sender] = Math.max(secured[member][sender], index);
    }

    /** The slot {@code index} of {@code sender}, and all before it, are on the medium of {@code member}. */
    void raiseFlushed(int member, int sender, long index) {
        flushed[member][sender] = Math.max(flushed[member][sender], index);
    }

    void setOwnClaim(int member, long claim, long lastDataIndex) {
        claims[member] = claim;
        lastDataIndexes[member] = lastDataIndex;
    }

    void setApplied(int member, long order) {
        applied[member] = order;
    }

    void raiseFlushed(int member, long order) {
        flushedMarks[member] = Math.max(flushedMarks[member], order);
    }

    /** Whether every member has secured the slot, and as many as needed have flushed it. */
    boolean isStable(int sender, long index) {
        for (int m = 0; m < ranks; m++) {
            if (secured[m][sender] < index) {
                return false;
            }
        }
        return isFlushedByEnough(sender, index);
    }

    public boolean isFlushedByEnough(int sender, long index) {
        int count = 0;
        for (int m = 0; m < ranks && count < flushesNeeded; m++) {
            count += flushed[m][sender] >= index ? 1 : 0;
        }
        return count == flushesNeeded;
    }

    boolean needsEveryFsync() {
        return flushesNeeded == ranks;
    }

    long appliedByAll() {
        return least(applied);
    }

    /** A barrier is complete only when every member has fsynced it, because any one of them may be the source of a restart. */
    long flushedByAll() {
        return least(flushedMarks);
    }

    private static long least(long[] orders) {
        long least = Long.MAX_VALUE;
        for (long order : orders) {
            least = Math.min(least, order);
        }
        return least;
    }

    public long[] flushedMarks() {
        return flushedMarks;
    }

    public long secured(int member, int sender) {
        return secured[member][sender];
    }

    public long flushed(int member, int sender) {
        return flushed[member][sender];
    }

    long[] securedRow(int member) {
        return secured[member].clone();
    }

    long[] flushedRow(int member) {
        return flushed[member].clone();
    }

    public long heartbeat(int member) {
        return heartbeats[member];
    }

    long claim(int member) {
        return claims[member];
    }

    long lastDataIndex(int member) {
        return lastDataIndexes[member];
    }

    public long applied(int member) {
        return applied[member];
    }

    public long suspects(int member) {
        return suspects[member];
    }

    public boolean hears(int member, int other) {
        return (hears[member] >> other & 1) != 0;
    }

    /** Whether a row of this view has come from the member: it has installed the view. */
    public boolean hasStarted(int member) {
        return started[member];
    }
}
