package org.lockstep.replica.barriers;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * Counts the writes that have reached this server and that some member has not fsynced yet.
 *
 * <p>A member counts a slot when it arrives. No server can acknowledge a write before every member has appended it, so
 * the count includes the writes that other servers have acknowledged.
 *
 * <p>Slots that arrive within a millisecond share an entry of a fixed ring; so do all later slots when the ring is
 * full. An entry keeps the earliest time and the latest position of its slots, so sharing can only overestimate.
 */
@NullMarked
final class UnsyncedWrites {
    private static final int ENTRIES = 1024;
    private static final long MILLI_NANOS = 1_000_000;

    private final LongSupplier nanoTime;
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final Position[] lastPositions = new Position[ENTRIES];
    private final long[] arrivalNanos = new long[ENTRIES];
    private final long[] counts = new long[ENTRIES];
    private int oldest;
    private int size;
    private long total;
    private long added;

    UnsyncedWrites(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        Arrays.fill(lastPositions, Position.START);
    }

    /** Counts the writes of {@code slot}. Slots of different senders may arrive out of log order. */
    void add(Slot slot) {
        int writes = writesIn(slot.payload());
        if (writes == 0) {
            return;
        }
        long now = nanoTime.getAsLong();
        int newest = (oldest + size + ENTRIES - 1) % ENTRIES;
        if (size == 0 || size < ENTRIES && now - arrivalNanos[newest] >= MILLI_NANOS) {
            newest = (oldest + size++) % ENTRIES;
            lastPositions[newest] = slot.position();
            arrivalNanos[newest] = now;
            counts[newest] = 0;
        } else if (slot.position().compareTo(lastPositions[newest]) > 0) {
            lastPositions[newest] = slot.position();
        }
        counts[newest] += writes;
        total += writes;
        added += writes;
    }

    /** How many writes were ever counted. */
    long added() {
        return added;
    }

    /** Every member has fsynced the log up to {@code position}. */
    void fsynced(Position position) {
        while (size > 0 && lastPositions[oldest].compareTo(position) <= 0) {
            total -= counts[oldest];
            oldest = (oldest + 1) % ENTRIES;
            size--;
        }
    }

    Exposure exposure() {
        if (size == 0) {
            return Exposure.NONE;
        }
        return new Exposure(total, (nanoTime.getAsLong() - arrivalNanos[oldest]) / MILLI_NANOS + 1);
    }

    private int writesIn(byte[] payload) {
        int writes = 0;
        try {
            batch.wrap(payload, 0, payload.length);
            while (batch.next(command)) {
                writes += isWrite(command.opcode) ? 1 : 0;
            }
        } catch (MalformedRecordException e) {
            return writes; // applying the slot reports this
        }
        return writes;
    }

    private static boolean isWrite(int opcode) {
        return switch (opcode) {
            case OpCode.SYNC,
                    OpCode.MARKER,
                    OpCode.ATTACH_SESSION,
                    OpCode.SESSIONS_HEARD,
                    OpCode.SESSIONS_SILENT,
                    OpCode.EVENTS_READ,
                    OpCode.COMPARE_DIGEST,
                    OpCode.DISK_ROOM -> false;
            default -> true;
        };
    }
}
