package org.lockstep.frontend;

import java.util.LinkedHashMap;
import java.util.Map;
import org.lockstep.state.Turn;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;

/**
 * Lets only a few large writes into the order at a time, enough to keep it busy. The others stand in line here, one of each connection,
 * where small writes pass them: once ordered, everything behind them would wait for all of them.
 */
final class LargeWrites implements Chores.Chore {
    private static final int BYTES_MIN = 16 << 10;
    private static final long WEIGHT_MAX = 2 << 20;
    /** A byte of a multi takes so much longer to apply than one of data. */
    private static final int MULTI_WEIGHT = 4;

    private final Map<DeskConnection, Runnable> line = new LinkedHashMap<>();
    private final Chores chores;
    /** Of those that are under way for open connections. */
    private long weight;

    LargeWrites(Chores chores) {
        this.chores = chores;
    }

    /** What a request counts for; 0 unless it is a large write. */
    static long weightOf(int opcode, int length) {
        if (length < BYTES_MIN || !RequestType.of(opcode).changesNodes()) {
            return 0;
        }
        return opcode == OpCode.MULTI ? (long) MULTI_WEIGHT * length : length;
    }

    boolean isFull() {
        return weight >= WEIGHT_MAX || !line.isEmpty();
    }

    /** {@code write} runs when there is room; what else {@code connection} has sent waits until then. */
    void add(DeskConnection connection, Runnable write) {
        line.put(connection, connection.putOff(write));
    }

    void submitted(DeskConnection connection, long itsWeight) {
        connection.largeWeight += itsWeight;
        weight += itsWeight;
    }

    void ended(DeskConnection connection, long itsWeight) {
        submitted(connection, -Math.min(itsWeight, connection.largeWeight));
        if (!line.isEmpty()) {
            chores.add(this);
        }
    }

    /** Its writes count no more: they may never be heard of again. */
    void gone(DeskConnection connection) {
        line.remove(connection);
        ended(connection, connection.largeWeight);
    }

    @Override
    public boolean goOn(Turn turn) {
        while (weight < WEIGHT_MAX && !line.isEmpty()) {
            line.remove(line.keySet().iterator().next()).run();
            if (turn.isOver(BYTES_MIN / Turn.BYTES_PER_STEP)) {
                return false;
            }
        }
        return true;
    }
}
