package org.lockstep.replica.space;

import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.WriteRecord;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.WriteOperation;

/** Adds up the parts of a view's base as they arrive. */
@NullMarked
final class BaseSize {
    private static final int PATHS_MAX = 20_000;

    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final JuteReader body = new JuteReader();
    private final WriteRecord write = new WriteRecord();
    /** The largest request that has set a znode so far, by a hash of its path. */
    private final Map<Integer, Integer> largestSets = new HashMap<>();

    private long bytes;
    private long growthBytes;

    void add(LogRange part) {
        bytes += part.slots().isEmpty() ? 0 : part.bytes();
        part.slots().forEach(this::countGrowth);
    }

    long bytes() {
        return bytes;
    }

    /** All but repeated overwrites. Applying may store this much, even if the znodes are deleted again later. */
    long growthBytes() {
        return growthBytes;
    }

    private void countGrowth(Slot slot) {
        try {
            batch.wrap(slot.payload(), 0, slot.payload().length);
            while (batch.next(command)) {
                growthBytes += command.bodyLength - repeatedBytes();
            }
        } catch (MalformedRecordException e) {
            growthBytes += slot.payload().length; // applying the slot reports this
        }
    }

    private long repeatedBytes() throws MalformedRecordException {
        command.body(body);
        if (command.opcode == OpCode.SET_DATA) {
            write.read(command.opcode, body);
            return replacedBytes();
        }
        long repeated = 0;
        while (command.opcode == OpCode.MULTI && write.readPart(body)) {
            repeated += write.operation() == WriteOperation.SET_DATA ? replacedBytes() : 0;
        }
        return repeated;
    }

    /** How much of this {@code setData} an earlier one has counted. */
    private int replacedBytes() {
        CRC32C path = new CRC32C();
        path.update(write.buffer(), write.pathStart(), Math.max(0, write.pathLength()));
        int key = (int) path.getValue();
        int size = Math.max(0, write.pathLength() + write.dataLength());
        int earlier = largestSets.getOrDefault(key, 0);
        if (size > earlier && (earlier > 0 || largestSets.size() < PATHS_MAX)) {
            largestSets.put(key, size);
        }
        return Math.min(size, earlier);
    }
}
