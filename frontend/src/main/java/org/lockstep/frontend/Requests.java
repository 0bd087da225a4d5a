package org.lockstep.frontend;

import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.lockstep.frontend.ReadOnlySessions.Origin;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.frontend.audit.AuditedRequest;
import org.lockstep.frontend.auth.SaslServers;
import org.lockstep.frontend.config.ClientLimits;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.replica.Pending;
import org.lockstep.replica.RequestOrder;
import org.lockstep.state.Identities;
import org.lockstep.state.Reply;
import org.lockstep.state.RequestLimits;
import org.lockstep.state.StateMachine;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RecordTooLargeException;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;

/**
 * What becomes of a client's requests: ordered ones go to the replica, the rest is answered from the applied state, each in
 * the order in which its connection sent it.
 *
 * <p>A read waits for its own client's earlier writes: with none outstanding it is answered on the spot, otherwise it takes
 * its turn right behind them, so it sees them and nothing that its client sent later. What it waits for of others,
 * {@link HeldReads} knows.
 */
final class Requests {
    private static final ClientLog LOG = ClientLog.of(Requests.class);
    private static final long ZXID_UNKNOWN_OPCODE = -1;
    /** What a ping is answered with, whatever it was sent with. */
    private static final int PING_XID = -2;
    /** Of the heap: for one answer. Above what {@link UnreadOutput} keeps for one client, none would arrive. */
    private static final int ANSWER_HEAP_PARTS = 16;

    private final Frontend desk;
    private final RequestOrder order;
    private final StateMachine state;
    private final Sessions sessions;
    private final Authentication authentication;
    private final WaitingReads waitingReads;
    private final HeldReads heldReads;
    private final LongReads longReads;
    private final LargeWrites largeWrites;
    private final LargeRequests largeRequests;
    private final RequestThrottle throttle;
    private final Executor watchSetting;
    private SaslTalks saslTalks;
    /** Null without providers of a user's own. */
    private ProviderTalks providerTalks;
    private AuditLog audit;
    private final QuotaLog quotaLog = new QuotaLog();
    private final QuotaLine quotaLine;
    /** Null where nothing can be changed. */
    private Reconfigurations reconfigurations;
    private final RequestLimits limits;
    private final JuteReader reader = new JuteReader();
    private final JuteWriter out = new JuteWriter()
            .limit((int) Math.min(UnreadOutput.OF_ONE_BYTES_MAX, Runtime.getRuntime().maxMemory() / ANSWER_HEAP_PARTS));

    Requests(Frontend desk, RequestOrder order, Sessions sessions, WaitingReads waitingReads, Chores chores,
            Supplier<FrontendOptions> options) {
        this.waitingReads = waitingReads;
        this.longReads = new LongReads(chores);
        this.largeWrites = new LargeWrites(chores);
        this.largeRequests = new LargeRequests(options.get().throttles());
        this.throttle = new RequestThrottle(options.get().throttles(), chores, desk.clock());
        this.watchSetting = new WatchSetting(chores, order::whenWhole);
        this.desk = desk;
        this.order = order;
        this.state = order.state();
        this.sessions = sessions;
        this.quotaLine = new QuotaLine(desk);
        this.authentication = new Authentication(options);
        this.heldReads = new HeldReads(order.freshReads(), this::answerInOrder, this::queue);
        ClientLimits atStart = options.get().limits();
        this.limits = state.requestLimits(atStart.maxAclEntries(), atStart.keptPaths());
        state.limitWatches(atStart.watches());
    }

    /** From here on clients may change who belongs to the ensemble. */
    void offerReconfig(ServerLists servers) {
        reconfigurations = new Reconfigurations(desk, order, servers);
    }

    /** A view has begun. */
    void viewBegan() {
        if (reconfigurations != null) {
            reconfigurations.look();
        }
    }

    /** To be called now and then. */
    void look() {
        quotaLine.look();
        viewBegan();
        if (providerTalks != null) {
            providerTalks.look();
        }
    }

    /** All clients are dropped, and what they had under way is forgotten. */
    void drop() {
        quotaLine.drop();
        if (reconfigurations != null) {
            reconfigurations.drop();
        }
        if (providerTalks != null) {
            providerTalks.drop();
        }
    }

    /** The connection is closed. */
    void gone(DeskConnection connection) {
        longReads.gone(connection);
        largeWrites.gone(connection);
        largeRequests.gone(connection);
        throttle.gone(connection);
    }

    void receive(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length) {
        RequestType type = RequestType.of(opcode);
        if (connection.isPutOff()) {
            byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
            connection.behindPutOff.add(() -> receive(connection, xid, opcode, record, 0, length));
            return;
        }
        if (connection.writes != null && !type.changesNodes()) { // it waits until they are through
            byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
            connection.writes.hold(() -> receive(connection, xid, opcode, record, 0, length));
            return;
        }
        if (connection.behindReconfig != null && opcode != OpCode.PING) {
            byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
            Reconfigurations.hold(connection, opcode, () -> receive(connection, xid, opcode, record, 0, length));
            return;
        }
        long nowNanos = desk.clock().nanos();
        sessions.touch(connection.session, desk.clock().burstMillis());
        if (opcode == OpCode.AUTH || opcode == OpCode.SASL) {
            authenticate(connection, xid, opcode, frame, offset, length);
        } else if (authentication.isStranger(connection)) {
            turnAway(connection, xid);
        } else if (!largeRequests.admit(connection, length)) {
            connection.cutOff(Refusal.LARGE_REQUEST, "its request would take the requests in flight above largeRequestMaxBytes");
        } else if (opcode == OpCode.DELETE_CONTAINER) {
            connection.cutOff(Refusal.MALFORMED, "deleteContainer is not a request for clients; use delete");
        } else if (type.isOrdered() && type.isFromClients()) {
            if (throttle.enter(connection, opcode)) {
                receiveAdmitted(connection, xid, opcode, frame, offset, length, nowNanos);
            } else {
                byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
                throttle.await(connection, nowNanos, () -> receiveAdmitted(connection, xid, opcode, record, 0, length, nowNanos));
            }
        } else if (state.needsPreparation(opcode, connection.identities, frame, offset, length)) {
            byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
            longReads.add(connection, state.prepare(opcode, connection.identities, record),
                    () -> answerLocal(connection, xid, opcode, record, 0, length, nowNanos));
        } else {
            if (WatchPieces.isNeeded(opcode, length)) {
                connection.channel.pauseReading(Pause.WATCHES); // nothing may come behind it before it is answered
            }
            answerLocal(connection, xid, opcode, frame, offset, length, nowNanos);
        }
    }

    private void receiveAdmitted(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length,
            long nowNanos) {
        if (LargeWrites.weightOf(opcode, length) > 0 && largeWrites.isFull() && connection.writes == null) {
            byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
            largeWrites.add(connection, () -> receiveOrdered(connection, xid, opcode, record, 0, length, nowNanos));
        } else {
            receiveOrdered(connection, xid, opcode, frame, offset, length, nowNanos);
        }
    }

    private void receiveOrdered(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length,
            long nowNanos) {
        if (connection.session.isReadOnly()) {
            answerReadOnly(connection, xid, opcode, nowNanos);
            return;
        }
        limits.refuseGrowth(desk.isDiskLow(), desk.clock().nanos());
        boolean tooOld = throttle.isTooOld(nowNanos);
        int err = tooOld ? ErrorCode.THROTTLED_OP
                : limits.check(opcode, connection.session.id, connection.identities, frame, offset, length);
        if (err != ErrorCode.OK) {
            AuditedRequest audited = audited(connection, opcode, frame, offset, length);
            if (audited != null) {
                audited.refused();
            }
            refuse(connection, xid, opcode, err, tooOld ? "it waited longer than throttled_op_wait_time" : limits.reason(), nowNanos);
        } else if (opcode == OpCode.RECONFIG && reconfigurations != null) {
            reconfigure(connection, xid, frame, offset, length, nowNanos);
        } else if (!limits.makesQuota()) {
            submit(connection, xid, opcode, frame, offset, length, nowNanos, () -> {});
        } else if (!quotaLine.submit(connection, frame, offset, length, (record, start, bytes) ->
                submit(connection, xid, opcode, record, start, bytes, nowNanos, quotaLine::ended))) {
            refuse(connection, xid, opcode, ErrorCode.BAD_ARGUMENTS, "too many quotas are being created; try again later",
                    nowNanos);
        }
    }

    private void answerLocal(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length,
            long nowNanos) {
        if (!heldReads.hold(connection, xid, opcode, frame, offset, length, nowNanos)) {
            answerInOrder(connection, xid, opcode, frame, offset, length, nowNanos);
        }
    }

    private void answerInOrder(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length,
            long nowNanos) {
        if (connection.waitingCount > 0) {
            queue(connection, xid, opcode, frame, offset, length, nowNanos);
        } else if (state.isInTheWayOf(opcode, frame, offset, length)) {
            byte[] record = Arrays.copyOfRange(frame, offset, offset + length);
            order.whenWhole(connection.putOff(() -> answer(connection, xid, opcode, record, 0, length, nowNanos)));
        } else {
            answer(connection, xid, opcode, frame, offset, length, nowNanos);
        }
    }

    private void queue(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length, long nowNanos) {
        waitingReads.add(connection, Arrays.copyOfRange(frame, offset, offset + length));
        connection.waitingCount++;
        connection.waitingBroadCount += isBroad(opcode) ? 1 : 0;
        if (connection.identities.holdsPlugged()) { // its answer may take a while, and others must not come before it
            connection.channel.pauseReading(Pause.PROVIDER);
            connection.awaitsRead = true;
        }
        order.afterOwnWrites(new QueuedRead(connection, xid, opcode, nowNanos));
    }

    // ---- ordered

    /** From here on {@code log} is told what clients change. */
    void setAudit(AuditLog log) {
        audit = log;
    }

    private AuditedRequest audited(DeskConnection connection, int opcode, byte[] frame, int offset, int length) {
        return audit == null ? null
                : AuditedRequest.of(audit, connection.session.id, connection.identities, opcode, frame, offset, length);
    }

    private void submit(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length, long nowNanos,
            Runnable applied) {
        LocalSession session = connection.session;
        if (opcode == OpCode.CLOSE_SESSION) {
            session.closing = true;
            connection.closesItself = true;
        }
        connection.waitingCount++;
        connection.waitingBytes += length;
        desk.burstWrites();
        Ordered ordered = new Ordered(connection, xid, opcode, length, nowNanos, applied,
                audited(connection, opcode, frame, offset, length));
        if (providerTalks != null && providerTalks.concerns(connection, opcode, frame, offset, length)) {
            providerTalks.submit(connection, new ProviderWrites.Request(ordered, ordered::abandon, opcode, xid,
                    Arrays.copyOfRange(frame, offset, offset + length)));
        } else {
            ordered.weight = LargeWrites.weightOf(opcode, length);
            largeWrites.submitted(connection, ordered.weight);
            order.submit(ordered, opcode, session.id, session.attach, xid, connection.identities.encoded(), frame, offset,
                    length);
        }
    }

    private void reconfigure(DeskConnection connection, int xid, byte[] frame, int offset, int length, long nowNanos) {
        AuditedRequest audited = audited(connection, OpCode.RECONFIG, frame, offset, length);
        reconfigurations.submit(connection, xid, frame, offset, length, (zxid, err, record) -> {
            if (audited != null) {
                audited.answered(err, record);
            }
            connection.channel.reply(xid, zxid, err, record);
            answered(connection, OpCode.RECONFIG, xid, zxid, nowNanos);
        });
    }

    /** For a request that would cost too much: its answer has its place among the answers of its connection. */
    private void refuse(DeskConnection connection, int xid, int opcode, int err, String why, long receivedNanos) {
        if (connection.writes != null) {
            connection.writes.hold(() -> refuse(connection, xid, opcode, err, why, receivedNanos));
            return;
        }
        tellOfLimit(connection, kindOf(err), why);
        connection.waitingCount++;
        order.afterOwnWrites(none -> answerRefused(connection, xid, opcode, err, receivedNanos));
    }

    private static Refusal kindOf(int err) {
        return switch (err) {
            case ErrorCode.SYSTEM_ERROR -> Refusal.DISK_LOW;
            case ErrorCode.THROTTLED_OP -> Refusal.THROTTLED;
            default -> Refusal.REQUEST_LIMIT;
        };
    }

    private void answerRefused(DeskConnection connection, int xid, int opcode, int err, long receivedNanos) {
        connection.waitingCount--;
        connection.channel.reply(xid, state.lastZxid(), err, null);
        desk.wrote(connection);
        answered(connection, opcode, xid, state.lastZxid(), receivedNanos);
    }

    /** What a server that is cut off has to say to a request that must be ordered. It can end the sessions that it made. */
    private void answerReadOnly(DeskConnection connection, int xid, int opcode, long nowNanos) {
        boolean farewell = opcode == OpCode.CLOSE_SESSION && connection.session.readOnlyOrigin == Origin.LOCAL;
        connection.channel.reply(xid, state.lastZxid(), farewell ? ErrorCode.OK : ErrorCode.NOT_READ_ONLY, null);
        answered(connection, opcode, xid, state.lastZxid(), nowNanos);
        if (farewell) {
            connection.closeBehindOutput();
        } else {
            tellOfLimit(connection, Refusal.READ_ONLY, "this server has lost contact with the majority and is read-only");
        }
    }

    /** An ordered request of a client of this server, waiting to be applied. */
    private final class Ordered implements Pending {
        private final DeskConnection connection;
        private final int xid;
        private final int opcode;
        private final int length;
        private final long receivedNanos;
        private final Runnable applied;
        /** Null without an audit log. */
        private final AuditedRequest audited;
        /** With {@link LargeWrites}. */
        private long weight;

        Ordered(DeskConnection connection, int xid, int opcode, int length, long receivedNanos, Runnable applied,
                AuditedRequest audited) {
            this.audited = audited;
            this.applied = applied;
            this.connection = connection;
            this.xid = xid;
            this.opcode = opcode;
            this.length = length;
            this.receivedNanos = receivedNanos;
        }

        /** It will have no turn, and has done nothing; its connection is closed. */
        void abandon() {
            applied.run();
            if (audited != null) {
                audited.refused();
            }
            connection.waitingCount--;
            connection.waitingBytes -= length;
        }

        @Override
        public void onPlace(Reply reply) {
            applied.run();
            if (audited != null) {
                audited.answered(reply.err, reply.body);
            }
            connection.waitingCount--;
            connection.waitingBytes -= length;
            if (weight > 0) {
                largeWrites.ended(connection, weight);
            }
            if (reply.err == ErrorCode.SESSION_MOVED) {
                connection.cutOff(Refusal.SESSION_GONE, "its session has moved to another connection");
                return;
            }
            if (opcode == OpCode.SYNC) {
                holdUntilFlushed(connection);
            } else if (reply.needsBarrier) {
                connection.hold();
                order.awaitBarrier(connection::release);
            }
            if (reply.err == ErrorCode.NOT_READ_ONLY) {
                tellOfLimit(connection, Refusal.READ_ONLY, "this ensemble follows a running ZooKeeper and is read-only until it "
                        + "has taken over (bin/zkMigrate.sh status)");
            }
            if (reply.quotaExcess != null) {
                if (reply.quotaExcess.refused()) {
                    connection.channel.refused(Refusal.QUOTA);
                }
                quotaLog.note(reply.quotaExcess, connection.sessionId(), desk.clock().nowMillis());
            }
            connection.channel.reply(xid, reply.zxid, reply.err, reply.body);
            desk.wrote(connection);
            answered(connection, opcode, xid, reply.zxid, receivedNanos);
            if (!RequestType.of(opcode).isQuick(length) || desk.slow().hasWaited(receivedNanos, desk.clock().nanos())) {
                desk.slow().answered(connection.channel.remoteAddress(), order.appliedRequest(), receivedNanos, desk.clock().nanos());
            }
            if (opcode == OpCode.CLOSE_SESSION) {
                connection.closeBehindOutput();
            }
        }
    }

    /** Under write-barrier the answer to a sync, and all that follows it, leaves when everything before it is on the medium. */
    private void holdUntilFlushed(DeskConnection connection) {
        if (order.awaitFlush(connection::release)) {
            connection.hold();
        }
    }

    // ---- local

    /** Whether a short request of this kind may ask for a great deal. */
    private static boolean isBroad(int opcode) {
        return switch (opcode) {
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2, OpCode.GET_ALL_CHILDREN_NUMBER, OpCode.GET_EPHEMERALS,
                    OpCode.MULTI_READ, OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> true;
            default -> false;
        };
    }

    /** A read behind its client's own writes. */
    private final class QueuedRead implements Pending {
        private final DeskConnection connection;
        private final int xid;
        private final int opcode;
        private final long receivedNanos;

        QueuedRead(DeskConnection connection, int xid, int opcode, long receivedNanos) {
            this.connection = connection;
            this.xid = xid;
            this.opcode = opcode;
            this.receivedNanos = receivedNanos;
        }

        @Override
        public void onPlace(Reply none) {
            connection.waitingCount--;
            connection.waitingBroadCount -= isBroad(opcode) ? 1 : 0;
            byte[] record = waitingReads.take(connection);
            if (record != null && connection.channel.isOpen()) {
                answer(connection, xid, opcode, record, 0, record.length, receivedNanos);
                desk.wrote(connection);
                desk.lookAtOutput(connection); // many such reads have their turn in one delivery
            }
        }
    }

    private void answer(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length, long receivedNanos) {
        if (!RequestType.of(opcode).isFromClients()) {
            connection.tellOfEnd(Refusal.MALFORMED, "unknown request type " + opcode);
            connection.channel.reply(xid, ZXID_UNKNOWN_OPCODE, ErrorCode.UNIMPLEMENTED, null);
            connection.countSent();
            connection.closeBehindOutput();
            return;
        }
        if (WatchPieces.isNeeded(opcode, length)) {
            setInPieces(connection, xid, opcode, Arrays.copyOfRange(frame, offset, offset + length), receivedNanos);
            return;
        }
        long zxid = state.lastZxid();
        if (opcode == OpCode.PING) {
            connection.channel.reply(PING_XID, zxid, ErrorCode.OK, null);
        } else {
            long refusedWatches = state.refusedWatchCount();
            int err = read(connection, opcode, frame, offset, length);
            if (err == StateMachine.UNDECIDED) {
                answerDecided(connection, xid, opcode, Arrays.copyOfRange(frame, offset, offset + length), receivedNanos);
                return;
            }
            connection.channel.reply(xid, zxid, err, out);
            if (state.refusedWatchCount() != refusedWatches) {
                watchRefused(connection, opcode);
            }
        }
        isAnswered(connection, xid, opcode, frame, offset, length, receivedNanos, zxid);
    }

    private void isAnswered(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length,
            long receivedNanos, long zxid) {
        if (connection.awaitsRead) {
            connection.awaitsRead = false;
            connection.decisions = null;
            providerTalks.readOn(connection);
        }
        answered(connection, opcode, xid, zxid, receivedNanos);
        if (receivedNanos != desk.clock().nanos()) {
            desk.slow().begins(opcode, frame, offset, length);
            desk.slow().answered(connection.channel.remoteAddress(), connection.sessionId(), receivedNanos, desk.clock().nanos());
        }
    }

    /** Nothing more is read from this connection until all its watches are set. */
    private void setInPieces(DeskConnection connection, int xid, int opcode, byte[] record, long receivedNanos) {
        try {
            setNext(connection, xid, opcode, record, receivedNanos, new WatchPieces(opcode, record));
        } catch (MalformedRecordException e) {
            desk.afterOthers(() -> watchesSet(connection, xid, opcode, record, receivedNanos, ErrorCode.MARSHALLING_ERROR, false));
        }
    }

    private void setNext(DeskConnection connection, int xid, int opcode, byte[] record, long receivedNanos, WatchPieces pieces) {
        watchSetting.execute(() -> setSome(connection, xid, opcode, record, receivedNanos, pieces));
    }

    private void setSome(DeskConnection connection, int xid, int opcode, byte[] record, long receivedNanos, WatchPieces pieces) {
        if (!connection.channel.isOpen()) {
            return; // its watches are gone, and must not come back
        }
        desk.clock().refresh();
        byte[] piece = pieces.next();
        long refusedWatches = state.refusedWatchCount();
        int err = read(connection, opcode, piece, 0, piece.length);
        if (err == ErrorCode.OK && pieces.hasNext()) {
            connection.channel.flush();
            setNext(connection, xid, opcode, record, receivedNanos, pieces);
            return;
        }
        watchesSet(connection, xid, opcode, record, receivedNanos, err, state.refusedWatchCount() != refusedWatches);
    }

    private void watchesSet(DeskConnection connection, int xid, int opcode, byte[] record, long receivedNanos, int err,
            boolean refused) {
        long zxid = state.lastZxid();
        connection.channel.reply(xid, zxid, err, null);
        if (refused) {
            watchRefused(connection, opcode);
        }
        isAnswered(connection, xid, opcode, record, 0, record.length, receivedNanos, zxid);
        connection.channel.resumeReading(Pause.WATCHES);
        desk.onReadComplete(connection.channel);
    }

    /**
     * A read of a node whose ACL only a plugged-in provider can look into. That may take so long that it has to be seen anew
     * what the clients of other servers were told.
     */
    private void answerDecided(DeskConnection connection, int xid, int opcode, byte[] record, long receivedNanos) {
        connection.awaitsRead = true;
        providerTalks.decideRead(connection, () -> answerLocal(connection, xid, opcode, record, 0, record.length, receivedNanos));
    }

    /** Counts each; logs once for each connection and kind. */
    private static void tellOfLimit(DeskConnection connection, Refusal kind, String why) {
        connection.channel.refused(kind);
        long bit = 1L << kind.ordinal();
        if ((connection.toldRefusals & bit) == 0) {
            connection.toldRefusals |= bit;
            LOG.warn(kind, "Refusing a request from {}, session 0x{}: {}", connection.channel.remoteAddress(),
                    Long.toHexString(connection.sessionId()), why);
        }
    }

    private void watchRefused(DeskConnection connection, int opcode) {
        tellOfLimit(connection, Refusal.WATCHES, "the memory limit for watches is reached; set fewer watches, or raise watchBytes");
        if (opcode == OpCode.SET_WATCHES || opcode == OpCode.SET_WATCHES2) {
            connection.closeBehindOutput(); // clients take these for set, whatever the answer is
        }
    }

    private int read(DeskConnection connection, int opcode, byte[] frame, int offset, int length) {
        out.reset();
        Identities identities = connection.decisions == null ? connection.identities
                : connection.identities.with(connection.decisions);
        try {
            return state.read(opcode, connection.session.id, identities, reader.wrap(frame, offset, length), connection,
                    out);
        } catch (MalformedRecordException e) {
            return ErrorCode.MARSHALLING_ERROR;
        } catch (RecordTooLargeException e) {
            tellOfLimit(connection, Refusal.ANSWER_SIZE, "the response is too large for this server: " + e.getMessage());
            return ErrorCode.MARSHALLING_ERROR;
        }
    }

    private void answered(DeskConnection connection, int opcode, int xid, long zxid, long receivedNanos) {
        throttle.answered(connection, opcode);
        largeRequests.answered(connection);
        long latencyMillis = (desk.clock().nanos() - receivedNanos) / 1_000_000;
        desk.stats().sent();
        desk.stats().replied(connection.channel.stats().lastReplyBytes);
        desk.stats().answered(latencyMillis, RequestType.of(opcode).isOrdered() && opcode != OpCode.SYNC);
        connection.channel.stats().answered(opcode, xid, zxid, desk.clock().wallMillis(), latencyMillis);
    }

    // ---- authentication, at receipt, beside the order

    /** From here on clients may prove by SASL who they are; their tokens are looked at by {@code helpers}. */
    void offerSasl(SaslServers servers, Executor helpers, Executor loop) {
        saslTalks = new SaslTalks(desk, authentication, servers, helpers, loop);
    }

    /** From here on {@code talks} ask a user's providers who clients are and whom ACLs mean. */
    void offerProviders(ProviderTalks talks) {
        providerTalks = talks;
    }

    ProviderTalks providerTalks() {
        return providerTalks;
    }

    private void turnAway(DeskConnection connection, int xid) {
        tellOfLimit(connection, Refusal.UNAUTHENTICATED, "it has not authenticated, which this server requires");
        connection.channel.reply(xid, 0, ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH, null);
        connection.countSent();
        connection.closeBehindOutput();
    }

    private void authenticate(DeskConnection connection, int xid, int opcode, byte[] frame, int offset, int length) {
        out.reset();
        reader.wrap(frame, offset, length);
        if (opcode == OpCode.SASL && saslTalks != null) {
            talk(connection, xid);
            return;
        }
        if (opcode == OpCode.AUTH && providerTalks != null && asksProvider(connection, xid)) {
            return;
        }
        reader.wrap(frame, offset, length);
        answerProof(connection, xid,
                opcode == OpCode.SASL ? authentication.saslNotOffered(reader, out) : authentication.auth(connection, reader));
    }

    /** Whether the proof in {@code reader} is for a plugged-in provider, which is asked then. */
    private boolean asksProvider(DeskConnection connection, int xid) {
        try {
            reader.readInt();
            String scheme = reader.readString();
            if (scheme == null || !providerTalks.offers(scheme)) {
                return false;
            }
            providerTalks.authenticate(connection, scheme, reader.readBuffer(), proof -> {
                out.reset();
                answerProof(connection, xid, authentication.providerSays(connection, scheme, proof));
            });
            return true;
        } catch (MalformedRecordException e) {
            return false; // the others say so
        }
    }

    /** Runs {@code next} once the provider of {@code ssl.authProvider} has believed the certificate, if there are both. */
    void afterCertificate(DeskConnection connection, Runnable next) {
        String scheme = authentication.certificateScheme();
        if (scheme == null || connection.channel.certificates() == null) {
            next.run();
            return;
        }
        providerTalks.showCertificate(connection, scheme, proof -> {
            if (authentication.providerSays(connection, scheme, proof) == ErrorCode.OK) {
                next.run();
            } else {
                desk.stats().authFailed();
                connection.channel.close();
            }
        });
    }

    private void answerProof(DeskConnection connection, int xid, int err) {
        connection.channel.reply(xid, 0, err, out);
        connection.countSent();
        if (err != ErrorCode.OK) {
            desk.stats().authFailed();
            connection.closeBehindOutput();
        }
    }

    private void talk(DeskConnection connection, int xid) {
        try {
            saslTalks.receive(connection, xid, reader.readBuffer());
        } catch (MalformedRecordException e) {
            connection.tellOfEnd(Refusal.MALFORMED, "its SASL request has no token");
            connection.channel.reply(xid, 0, ErrorCode.AUTH_FAILED, null);
            connection.countSent();
            connection.closeBehindOutput();
        }
    }
}
