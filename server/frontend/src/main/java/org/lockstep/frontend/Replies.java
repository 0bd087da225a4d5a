package org.lockstep.frontend;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.admission.Admission;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Flushes;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.UnreadOutput;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.frontend.stats.SlowRequests;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.requests.RemovalBudget;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.tree.Quotas;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ConnectionStats;
import org.lockstep.wire.door.Refusal;

/** The last step of every request: sends the replies to writes, takes requests out of their queue, and records them. */
@NullMarked
final class Replies {
    private static final int REPLY_HEADER_BYTES = 16;

    private final RequestOrder order;
    private final Admission admission;
    private final Flushes flushes;
    private final UnreadOutput unreadOutput;
    private final ServerStats stats;
    private final SlowRequests slow;
    private final FrontendClock clock;
    private final QuotaLog quotaLog = new QuotaLog();

    Replies(
            RequestOrder order,
            Admission admission,
            Flushes flushes,
            UnreadOutput unreadOutput,
            ServerStats stats,
            SlowRequests slow,
            FrontendClock clock) {
        this.order = order;
        this.admission = admission;
        this.flushes = flushes;
        this.unreadOutput = unreadOutput;
        this.stats = stats;
        this.slow = slow;
        this.clock = clock;
    }

    /** Answers a write that the replica has just applied. */
    void applied(Request write, Reply reply) {
        Connection connection = write.connection;
        if (reply.err == ErrorCode.SESSION_MOVED) {
            appliedWithoutReply(write, reply);
            connection.close(Refusal.SESSION_GONE, "its session has moved to another connection");
            return;
        }
        holdUntilDurable(write, reply);
        logRefusals(write, reply);
        send(write, reply.zxid, reply.err, reply.body);
        if (!write.type().isQuick(write.length()) || slow.hasWaited(write.receivedNanos(), clock.nanos())) {
            slow.answered(
                    connection.channel.remoteAddress(), order.appliedRequest(), write.receivedNanos(), clock.nanos());
        }
        if (write.opcode() == OpCode.CLOSE_SESSION) {
            connection.closeAfterOutput();
            stats.pipeline().closeSessionMillis.update((clock.nanos() - write.receivedNanos()) / 1_000_000);
        }
    }

    /** The replica has applied a write whose connection is being closed. */
    void appliedWithoutReply(Request write, Reply reply) {
        Audit.answered(write, reply.err, reply.body);
        remove(write);
    }

    /** Under write-barrier, some replies and all that follows them must wait until the log is fsynced. */
    private void holdUntilDurable(Request write, Reply reply) {
        Connection connection = write.connection;
        if (write.opcode() == OpCode.SYNC) {
            if (order.awaitFlush(connection::releaseBarrier)) {
                connection.holdForBarrier();
            }
        } else if (reply.needsBarrier) {
            connection.holdForBarrier();
            order.awaitBarrier(connection::releaseBarrier);
        }
    }

    private void logRefusals(Request write, Reply reply) {
        Connection connection = write.connection;
        if (reply.err == ErrorCode.NOT_READ_ONLY) {
            write.logRefusal(
                    Refusal.READ_ONLY,
                    "this ensemble follows a running ZooKeeper and is read-only until it has taken over (bin/zkMigrate.sh status)");
        }
        if (reply.removalTooLarge) {
            write.logRefusal(Refusal.REQUEST_LIMIT, RemovalBudget.REFUSAL);
        }
        if (reply.quotaTooLarge && write.opcode() == OpCode.MIGRATE) {
            QuotaLog.noteCountedInPart();
        } else if (reply.quotaTooLarge) {
            write.logRefusal(Refusal.REQUEST_LIMIT, Quotas.TOO_LARGE);
        }
        if (reply.quotaExcess != null) {
            if (reply.quotaExcess.refused()) {
                connection.channel.refused(Refusal.QUOTA);
            }
            quotaLog.note(reply.quotaExcess, connection.sessionId(), write.type(), clock.nowMillis());
        }
    }

    /** Writes the reply to an ordered request. */
    void send(Request write, long zxid, int error, @Nullable JuteWriter body) {
        Audit.answered(write, error, body);
        write.connection.channel.reply(write.xid(), zxid, error, body);
        flushes.replied(write.connection);
        if (error == ErrorCode.OK) { // as in ZooKeeper, which counts failed reads but not failed writes
            stats.pipeline().operations.add(write.opcode());
        }
        record(write, zxid);
    }

    /** Answers a write that admission has refused. A read-only server can still close the sessions that it made up. */
    void refused(Request write) {
        Connection connection = write.connection;
        boolean closes =
                write.opcode() == OpCode.CLOSE_SESSION && connection.session().isLocalOnly();
        long zxid = order.state().lastZxid();
        connection.channel.reply(write.xid(), zxid, closes ? ErrorCode.OK : write.refusal(), null);
        record(write, zxid);
        if (closes) {
            connection.closeAfterOutput();
        } else if (connection.session().isReadOnly()) {
            write.logRefusal(Refusal.READ_ONLY, "this server has lost contact with the majority and is read-only");
        }
    }

    /** The reply to a read has been written. */
    void readAnswered(Request read, long zxid) {
        record(read, zxid);
        stats.pipeline().readAnswered();
        stats.pipeline().operations.add(read.opcode());
        int bodyBytes = read.connection.channel.stats().lastReplyBytes - REPLY_HEADER_BYTES;
        if (bodyBytes > 0) { // a failed read has no body, and may name any path
            stats.pipeline().readBytes.add(read.opcode(), read.buffer(), read.offset(), read.length(), bodyBytes);
        }
        if (read.receivedNanos() != clock.nanos()) { // it has waited
            Connection connection = read.connection;
            slow.begins(read.opcode(), read.buffer(), read.offset(), read.length());
            slow.answered(
                    connection.channel.remoteAddress(), connection.sessionId(), read.receivedNanos(), clock.nanos());
        }
        if (read.connection.queue.size() > 0) {
            unreadOutput.check(read.connection); // many reads may be answered before the next flush
        }
    }

    /** Replies were written while the replica is applying a slot. */
    void flushAfterDelivery(Connection connection) {
        flushes.replied(connection);
    }

    /** A write that had left the stages will never be applied. */
    void abandoned(Request write) {
        Audit.abandoned(write);
        remove(write);
    }

    private void record(Request request, long zxid) {
        KeeperClients.answered(request);
        if (request.connection.queue.size() > 0 && !ReplayStage.isSetWatches(request)) { // empty once it has closed
            request.connection.session().answered(clock);
        }
        remove(request);
        ConnectionStats ofConnection = request.connection.channel.stats();
        long latencyMillis = (clock.nanos() - request.receivedNanos()) / 1_000_000;
        stats.sent();
        if (ofConnection.lastReplyBytes > 0) {
            stats.replied(ofConnection.lastReplyBytes);
        }
        stats.answered(latencyMillis, request.isOrdered() && request.opcode() != OpCode.SYNC);
        ofConnection.answered(request.opcode(), request.xid(), zxid, clock.wallMillis(), latencyMillis);
    }

    private void remove(Request request) {
        admission.release(request);
        request.connection.queue.remove(request);
    }
}
