package org.lockstep.state.journal;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.Command;
import org.lockstep.state.SessionEndStep;
import org.lockstep.wire.OpCode;

/** Why a znode changed. The journal stores the ordinal in two bits. */
@NullMarked
public enum Cause {
    /** The session sent a write. */
    REQUEST,
    /** The session was closed, which deleted its ephemeral znodes. */
    SESSION_CLOSED,
    /** The session expired, which deleted its ephemeral znodes. */
    SESSION_EXPIRED,
    /** A server deleted a container or TTL znode, changed the membership, or copied a change from ZooKeeper. */
    SERVER;

    static Cause of(Command command) {
        return switch (command.opcode) {
            case OpCode.CLOSE_SESSION -> SESSION_CLOSED;
            case OpCode.EXPIRE_SESSION -> SESSION_EXPIRED;
            case OpCode.DELETE_EPHEMERALS -> SessionEndStep.isExpiry(command) ? SESSION_EXPIRED : SESSION_CLOSED;
            case OpCode.REAP_NODE, OpCode.MIGRATE -> SERVER;
            default -> command.sessionId == 0 ? SERVER : REQUEST;
        };
    }
}
