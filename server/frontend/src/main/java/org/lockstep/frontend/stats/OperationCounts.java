package org.lockstep.frontend.stats;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.OpCode;

/** How many requests of each kind this server has answered, grouped as in ZooKeeper 3.10. On the main event loop. */
@NullMarked
public final class OperationCounts {
    /** Each is named as its metric. */
    public enum Operation {
        ADD_WATCH,
        CHECK,
        CHECK_WATCHES,
        CLOSE_SESSION,
        CREATE,
        CREATE_SESSION,
        DELETE,
        EXISTS,
        GET_ACL,
        GET_ALL_CHILDREN_NUMBER,
        GET_CHILDREN,
        GET_DATA,
        GET_EPHEMERALS,
        MULTI,
        MULTI_READ,
        PING,
        RECONFIG,
        REMOVE_WATCHES,
        SET_ACL,
        SET_DATA,
        SET_WATCHES,
        SYNC,
        WHO_AM_I
    }

    private final long[] counts = new long[Operation.values().length];

    /** Authentication and unknown opcodes do not count. */
    public void add(int opcode) {
        Operation operation = operationOf(opcode);
        if (operation != null) {
            counts[operation.ordinal()]++;
        }
    }

    public void addSession() {
        counts[Operation.CREATE_SESSION.ordinal()]++;
    }

    public long of(Operation operation) {
        return counts[operation.ordinal()];
    }

    public long total() {
        return Arrays.stream(counts).sum();
    }

    private static @Nullable Operation operationOf(int opcode) {
        return switch (opcode) {
            case OpCode.ADD_WATCH -> Operation.ADD_WATCH;
            case OpCode.CHECK, OpCode.CHECK_NOT_EXISTS -> Operation.CHECK;
            case OpCode.CHECK_WATCHES -> Operation.CHECK_WATCHES;
            case OpCode.CLOSE_SESSION -> Operation.CLOSE_SESSION;
            case OpCode.CREATE,
                    OpCode.CREATE2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.CREATE_IF_NOT_EXISTS -> Operation.CREATE;
            case OpCode.DELETE, OpCode.DELETE_CONTAINER, OpCode.REMOVE_RECURSIVE -> Operation.DELETE;
            case OpCode.EXISTS -> Operation.EXISTS;
            case OpCode.GET_ACL -> Operation.GET_ACL;
            case OpCode.GET_ALL_CHILDREN_NUMBER -> Operation.GET_ALL_CHILDREN_NUMBER;
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2, OpCode.FILTERED_LIST -> Operation.GET_CHILDREN;
            case OpCode.GET_DATA -> Operation.GET_DATA;
            case OpCode.GET_EPHEMERALS -> Operation.GET_EPHEMERALS;
            case OpCode.MULTI -> Operation.MULTI;
            case OpCode.MULTI_READ, OpCode.KEEPER_MULTI_READ -> Operation.MULTI_READ;
            case OpCode.PING -> Operation.PING;
            case OpCode.RECONFIG -> Operation.RECONFIG;
            case OpCode.REMOVE_WATCHES -> Operation.REMOVE_WATCHES;
            case OpCode.SET_ACL -> Operation.SET_ACL;
            case OpCode.SET_DATA -> Operation.SET_DATA;
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> Operation.SET_WATCHES;
            case OpCode.SYNC -> Operation.SYNC;
            case OpCode.WHO_AM_I -> Operation.WHO_AM_I;
            default -> null;
        };
    }
}
