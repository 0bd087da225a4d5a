package org.lockstep.replica.space;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.requests.CreateFlags;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.WriteOperation;

/**
 * Adds up the parts of a view's base as they arrive, and estimates the most that its znodes take at any one time.
 *
 * <p>The log has requests, not their results. Where that leaves a doubt, the estimate is the lower one, because a
 * server that refuses a base which fits keeps the ensemble down.
 */
@NullMarked
final class BaseSize {
    private static final int PATHS_MAX = 20_000;
    private static final int DELETES_MAX = 100_000;
    private static final int BUCKETS = 1 << 12;
    /** The base is divided into periods that each write this much. */
    private static final int PERIOD_BYTES = 1 << 20;

    private record Delete(int period, long freedBytes) {}

    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final JuteReader body = new JuteReader();
    private final WriteRecord write = new WriteRecord();
    private final CRC32C crc = new CRC32C();
    /** The largest size that each znode has had so far, by a hash of its path. */
    private final Map<Integer, Integer> sizes = new HashMap<>();
    /** The znodes whose names are unknown or too many, by a hash of their parent. A delete frees an average one. */
    private final long[] unnamedBytes = new long[BUCKETS];

    private final long[] unnamedCounts = new long[BUCKETS];
    /** What each session's ephemerals have added, less what it has deleted, by a hash of the session. */
    private final long[] ephemeralBytes = new long[BUCKETS];
    /** The latest deletes, oldest first, by a hash of their path. */
    private final Map<Integer, Delete> deletes = new LinkedHashMap<>();

    private long[] periodPeakBytes = new long[1];
    private long writtenBytes;
    private long bytes;
    private long liveBytes;
    private long peakBytes;

    void add(LogRange part) {
        bytes += part.slots().isEmpty() ? 0 : part.bytes();
        part.slots().forEach(this::countWrites);
    }

    long bytes() {
        return bytes;
    }

    /** Applying the base may store this much, even if the znodes are deleted again later. */
    long peakBytes() {
        return peakBytes;
    }

    private void countWrites(Slot slot) {
        try {
            batch.wrap(slot.payload(), 0, slot.payload().length);
            while (batch.next(command)) {
                command.body(body);
                if (WriteOperation.of(command.opcode) != null) {
                    write.read(command.opcode, body);
                    countWrite();
                } else if (command.opcode == OpCode.CLOSE_SESSION || command.opcode == OpCode.EXPIRE_SESSION) {
                    free(ephemeralBytes[sessionBucket()]);
                    ephemeralBytes[sessionBucket()] = 0;
                }
                while (command.opcode == OpCode.MULTI && write.readPart(body)) {
                    countWrite();
                }
            }
        } catch (MalformedRecordException e) {
            // Applying the slot reports this.
        }
    }

    private void countWrite() {
        switch (write.operation().effect()) {
            case CREATE -> create();
            case SET_DATA -> store(true);
            case DELETE -> delete();
            case DELETE_SUBTREE -> liveBytes = 0; // it may remove all of them
            default -> {}
        }
    }

    private void create() {
        long bytesBefore = liveBytes;
        store(!CreateFlags.isSequential(write.flags()));
        if (CreateFlags.isEphemeral(write.flags())) {
            ephemeralBytes[sessionBucket()] += liveBytes - bytesBefore;
        }
    }

    private void store(boolean hasName) {
        int size = Math.max(0, write.pathLength()) + Math.max(0, write.dataLength());
        int key = hash(write.pathLength());
        deletes.remove(key);
        if (hasName && (sizes.size() < PATHS_MAX || sizes.containsKey(key))) {
            int earlier = sizes.getOrDefault(key, 0);
            sizes.put(key, Math.max(size, earlier));
            liveBytes += Math.max(0, size - earlier);
        } else {
            int parent = parentBucket();
            unnamedBytes[parent] += size;
            unnamedCounts[parent]++;
            liveBytes += size;
        }
        writtenBytes += size;
        if (period() >= periodPeakBytes.length) {
            periodPeakBytes = Arrays.copyOf(periodPeakBytes, 2 * period());
        }
        raisePeak(period(), liveBytes);
    }

    private int period() {
        return (int) (writtenBytes / PERIOD_BYTES);
    }

    private void raisePeak(int period, long toBytes) {
        periodPeakBytes[period] = Math.max(periodPeakBytes[period], toBytes);
        peakBytes = Math.max(peakBytes, toBytes);
    }

    /** Only the last delete of a path counts, because the earlier ones may have failed. */
    private void delete() {
        int key = hash(write.pathLength());
        Delete earlier = deletes.remove(key);
        long freedBytes = earlier == null ? remove(key) : earlier.freedBytes();
        for (int period = period(); earlier != null && period > earlier.period(); period--) {
            raisePeak(period, periodPeakBytes[period] + freedBytes);
        }
        deletes.put(key, new Delete(period(), freedBytes));
        if (deletes.size() > DELETES_MAX) {
            deletes.remove(deletes.keySet().iterator().next());
        }
    }

    /** Returns the bytes freed. A sequential znode that was set later counts both by its name and by its parent. */
    private long remove(int key) {
        Integer size = sizes.remove(key);
        long freedBytes = size == null ? 0 : size;
        int parent = parentBucket();
        if (unnamedCounts[parent] > 0) {
            long averageBytes = unnamedBytes[parent] / unnamedCounts[parent]--;
            unnamedBytes[parent] -= averageBytes;
            freedBytes += averageBytes;
        }
        free(freedBytes);
        ephemeralBytes[sessionBucket()] = Math.max(0, ephemeralBytes[sessionBucket()] - freedBytes);
        return freedBytes;
    }

    private void free(long freedBytes) {
        liveBytes = Math.max(0, liveBytes - freedBytes);
    }

    private int sessionBucket() {
        return bucket(Long.hashCode(command.sessionId));
    }

    private int parentBucket() {
        int length = write.pathLength() - 1;
        while (length > 0 && write.buffer()[write.pathStart() + length] != '/') {
            length--;
        }
        return bucket(hash(length));
    }

    private static int bucket(int hash) {
        return hash & BUCKETS - 1;
    }

    /** Of the first bytes of the path. */
    private int hash(int length) {
        crc.reset();
        crc.update(write.buffer(), write.pathStart(), Math.max(0, length));
        return (int) crc.getValue();
    }
}
