package org.lockstep.frontend;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.state.requests.KeeperExtensions;
import org.lockstep.state.requests.KeeperNodes;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.OpCode;

/**
 * Tells ClickHouse's connections from the others. Both kinds send the same multiRead, but neither can decode the reply
 * that the other expects. ClickHouse's first request after authentication reads the feature flags.
 */
@NullMarked
final class KeeperClients {
    // Bits of Connection.flags.
    private static final int KEEPER_CLIENT = 1;
    private static final int PAST_FIRST_REQUEST = 1 << 1;

    private KeeperClients() {}

    /** To be called for each successful read, before {@link #answered}. */
    static void recognize(Request read, KeeperExtensions extensions) {
        if ((read.connection.flags & PAST_FIRST_REQUEST) == 0
                && extensions.isActive()
                && KeeperNodes.isFeatureQuery(
                        read.opcode(), new JuteReader().wrap(read.buffer(), read.offset(), read.length()))) {
            read.connection.flags |= KEEPER_CLIENT;
            applyLimits(read.connection);
        }
    }

    /** ClickHouse puts any number of paths into a multiRead. To be called when the connection's flags have been set. */
    static void applyLimits(Connection connection) {
        if (isKeeperClient(connection) && !connection.identities().holdsPlugged()) {
            connection.channel.allowLargeMultiReads();
        }
    }

    static void answered(Request request) {
        int opcode = request.opcode();
        if (opcode != OpCode.AUTH && opcode != OpCode.SASL && opcode != OpCode.PING) {
            request.connection.flags |= PAST_FIRST_REQUEST;
        }
    }

    /** Whether the client relies on extensions that have been turned off. It reads the flags only when it connects. */
    static boolean hasOutdatedFlags(Connection connection, KeeperExtensions extensions) {
        return isKeeperClient(connection) && !extensions.isActive();
    }

    /** The opcode under which the state machine is to answer this read. */
    static int opcodeOf(Request read) {
        boolean keeperForm = read.opcode() == OpCode.MULTI_READ && isKeeperClient(read.connection);
        return keeperForm ? OpCode.KEEPER_MULTI_READ : read.opcode();
    }

    private static boolean isKeeperClient(Connection connection) {
        return (connection.flags & KEEPER_CLIENT) != 0;
    }
}
