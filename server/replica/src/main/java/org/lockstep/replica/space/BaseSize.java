package org.lockstep.replica.space;

import java.util.Arrays;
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
 * <p>The log has requests, not their results, so the estimate can err either way. storage.md lists when it does.
 */
@NullMarked
final class BaseSize {
    private static final int PATHS_MAX = 50_000;
    private static final int DELETES_MAX = 100_000;
    private static final int BUCKETS = 1 << 12;
    /** The base is divided into periods that each write this much. */
    private static final int PERIOD_BYTES = 1 << 20;

    private record Znode(int bytes, int parentBucket) {}

    private record Delete(int period, long freedBytes) {}

    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final JuteReader body = new JuteReader();
    private final WriteRecord write = new WriteRecord();
    private final CRC32C crc = new CRC32C();
    /** The latest znodes with their largest size so far, oldest first, by a hash of their path. */
    private final Map<Integer, Znode> named = new LinkedHashMap<>();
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
                } else if (command.opcode == OpCode.REAP_NODE) {
                    write.read(OpCode.DELETE, body); // both begin with the path
                    delete();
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
            case SET_DATA -> set();
            case DELETE -> delete();
            case DELETE_SUBTREE -> liveBytes = 0; // it may remove all of them
            default -> {}
        }
    }

    private void create() {
        long bytesBefore = liveBytes;
        deletes.remove(hash(write.pathLength()));
        store(!CreateFlags.isSequential(write.flags()));
        if (CreateFlags.isEphemeral(write.flags())) {
            ephemeralBytes[sessionBucket()] += liveBytes - bytesBefore;
        }
    }

    /** After a delete, either this fails or the delete has. The last delete accounts for that znode. */
    private void set() {
        int key = hash(write.pathLength());
        Delete earlier = deletes.get(key);
        if (earlier == null) {
            store(true);
        } else {
            deletes.put(key, new Delete(earlier.period(), Math.max(earlier.freedBytes(), size())));
            written(size());
        }
    }

    private void store(boolean hasName) {
        int size = size();
        int earlierBytes = 0;
        if (hasName) {
            int key = hash(write.pathLength());
            Znode earlier = named.remove(key);
            earlierBytes = earlier == null ? 0 : earlier.bytes();
            named.put(key, new Znode(Math.max(size, earlierBytes), parentBucket()));
        } else {
            addUnnamed(new Znode(size, parentBucket()));
        }
        if (named.size() > PATHS_MAX) {
            var oldest = named.values().iterator();
            addUnnamed(oldest.next());
            oldest.remove();
        }
        liveBytes += Math.max(0, size - earlierBytes);
        written(size);
    }

    private int size() {
        return Math.max(0, write.pathLength()) + Math.max(0, write.dataLength());
    }

    private void written(int size) {
        writtenBytes += size;
        if (period() >= periodPeakBytes.length) {
            periodPeakBytes = Arrays.copyOf(periodPeakBytes, 2 * period());
        }
        raisePeak(period(), liveBytes);
    }

    private void addUnnamed(Znode znode) {
        unnamedBytes[znode.parentBucket()] += znode.bytes();
        unnamedCounts[znode.parentBucket()]++;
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
        Znode znode = named.remove(key);
        long freedBytes = znode == null ? 0 : znode.bytes();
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
