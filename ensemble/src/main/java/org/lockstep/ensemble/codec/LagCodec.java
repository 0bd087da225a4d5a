package org.lockstep.ensemble.codec;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.StandbyReason;

/** Encodes the messages about lagging and standby voters. */
@NullMarked
final class LagCodec {
    static final int PING = 27;
    static final int LAG = 28;
    static final int COMMIT_LIMIT = 63;

    /** The index is the reason's number on the wire. */
    private static final List<StandbyReason> REASONS = List.of(
            StandbyReason.STALLED,
            StandbyReason.BUSY,
            StandbyReason.DISTANT,
            StandbyReason.UNREACHABLE,
            StandbyReason.PINNED,
            StandbyReason.STOPPING,
            StandbyReason.SLOW_DISK,
            StandbyReason.LOW_DISK,
            StandbyReason.RELAPSED,
            StandbyReason.RECOVERED);

    private LagCodec() {}

    static void encode(Message.Ping ping, WireWriter out) {
        out.putByte(PING);
        out.putLong(ping.sentAt());
        out.putFlag(ping.isAnswer());
    }

    static void encode(Message.Lag lag, WireWriter out) {
        out.putByte(LAG);
        out.putUnsigned(lag.reasons().size());
        lag.reasons().forEach((serverId, reason) -> {
            out.putUnsigned(serverId);
            out.putUnsigned(REASONS.indexOf(reason));
        });
    }

    static void encode(Message.CommitLimit limit, WireWriter out) {
        out.putByte(COMMIT_LIMIT);
        out.putUnsigned(limit.nanos());
    }

    static Message readPing(WireReader in) throws MalformedMessageException {
        return new Message.Ping(in.readLong("time of the ping"), in.readFlag("answers"));
    }

    static Message readCommitLimit(WireReader in) throws MalformedMessageException {
        return new Message.CommitLimit(in.readUnsigned(Long.MAX_VALUE, "commit limit"));
    }

    static Message readLag(WireReader in) throws MalformedMessageException {
        Map<Integer, StandbyReason> reasons = new TreeMap<>();
        int previous = -1;
        for (long left = in.readUnsigned(in.remaining(), "lagging servers"); left > 0; left--) {
            int serverId = Fields.readServerId(in, "lagging server");
            if (serverId <= previous) {
                throw new MalformedMessageException("the servers of a lag report are out of order");
            }
            reasons.put(serverId, REASONS.get((int) in.readUnsigned(REASONS.size() - 1, "standby reason")));
            previous = serverId;
        }
        return new Message.Lag(reasons);
    }
}
