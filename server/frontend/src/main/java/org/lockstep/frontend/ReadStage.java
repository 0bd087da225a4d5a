package org.lockstep.frontend;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.auth.ProviderAuth;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.LargeReplyQueue;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.frontend.connection.UnreadOutput;
import org.lockstep.frontend.session.ExpiryGuard;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.LargeReplies;
import org.lockstep.state.requests.MultiReadLimitException;
import org.lockstep.state.requests.ReadPlan;
import org.lockstep.state.requests.StreamedReply;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.MemoryShare;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RecordTooLargeException;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.Refusal;

/**
 * Handles the requests that are answered from this server's own state.
 *
 * <p>As a stage, it fixes what a read must wait for: the writes that any server may have acknowledged before the read
 * arrived. The read then waits in its connection's queue, together with any number of others, for {@link #tryAnswer}.
 */
@NullMarked
final class ReadStage implements Stage {
    static final String NO_ROOM_FOR_WATCHES =
            "the memory limit for watches is reached; set fewer watches, or raise the heap or watchBytes";

    /** The xid of the reply to a ping, whatever the request's was. */
    private static final int PING_XID = -2;

    private static final long ZXID_OF_UNKNOWN_OPCODE = -1;
    /** The limit on a reply that is built in one piece. */
    private static final int REPLY_BYTES_MAX =
            (int) Math.min(UnreadOutput.OF_ONE_BYTES_MAX, MemoryShare.CURRENT_REPLY.ofHeap());

    /** Listings and data above this size are streamed. */
    static final int INLINE_BYTES_MAX = Math.min(8 << 20, REPLY_BYTES_MAX / 2);

    private final RequestOrder order;
    private final StateMachine state;
    private final FreshReads fresh;
    private final ExpiryGuard expiryGuard;
    private final Replies replies;
    private final ReplyStreams streams;
    private final LargeReplyQueue largeReplyQueue;
    private final FrontendClock clock;
    private final Executor watchSetting;
    private final JuteReader in = new JuteReader();
    private final JuteWriter out = new JuteWriter().limit(REPLY_BYTES_MAX);
    private final LargeReplies large = new LargeReplies(INLINE_BYTES_MAX, MemoryShare.STREAMED_REPLIES.ofHeap());
    private @Nullable ProviderAuth providers;

    ReadStage(
            RequestOrder order,
            ExpiryGuard expiryGuard,
            Replies replies,
            ReplyStreams streams,
            LargeReplyQueue largeReplyQueue,
            BackgroundTasks tasks,
            FrontendClock clock) {
        this.order = order;
        this.state = order.state();
        this.fresh = order.freshReads();
        this.expiryGuard = expiryGuard;
        this.replies = replies;
        this.streams = streams;
        this.largeReplyQueue = largeReplyQueue;
        this.clock = clock;
        this.watchSetting = new WatchSetting(tasks, order::whenWhole);
    }

    long streamedBytes() {
        return large.heapBytes();
    }

    void enableProviders(ProviderAuth value) {
        providers = value;
    }

    @Override
    public Outcome process(Request read) {
        Connection connection = read.connection;
        read.asynchronous = read.identities.holdsPlugged() || WatchPieces.isNeeded(read.opcode(), read.length());
        // A write that was submitted after the read's bytes arrived is ordered after all that the read must see.
        boolean followsFreshWrite = connection.writeArrival == connection.channel.arrivalCount();
        if (!followsFreshWrite) {
            read.awaited = waitFor(read, connection.lastWait);
            if (read.awaited != null) {
                connection.lastWait = read.awaited;
            }
        }
        return Outcome.DISPATCHED;
    }

    /** Returns null if the read need not wait, and {@code earlier} if that covers it too. */
    private FreshReads.@Nullable Wait waitFor(Request read, FreshReads.@Nullable Wait earlier) {
        Connection connection = read.connection;
        if (!RequestType.of(read.opcode()).readsNodes()) {
            return null; // a ping must not ask for a lease
        }
        long awaited = fresh.awaitedBy(
                read.opcode(), read.buffer(), read.offset(), read.length(), arrivedUnderLease(connection));
        if (awaited == FreshReads.NOTHING || connection.session().isReadOnly()) {
            return null;
        }
        // After half of its session timeout, the client needs the other half to find another server.
        return fresh.await(awaited, earlier, connection, connection.session().timeoutMillis() / 2);
    }

    /** One look at the clock does for all the requests that had arrived before it. */
    private boolean arrivedUnderLease(Connection connection) {
        long arrival = connection.channel.arrivalCount();
        if (connection.leasedArrival != arrival && fresh.isLeased()) {
            connection.leasedArrival = arrival;
        }
        return connection.leasedArrival == arrival;
    }

    /**
     * Answers a request whose turn has come. If it returns false, the connection will be resumed when it is worth
     * retrying.
     */
    boolean tryAnswer(Request read) {
        if (read.isSuspended() || read.awaited != null && !read.awaited.isOver()) {
            return false;
        }
        if (read.refusal() != ErrorCode.OK) {
            replies.refused(read);
        } else if (KeeperClients.hasOutdatedFlags(read.connection, state.keeperExtensions())) {
            read.logClose(Refusal.MALFORMED, "it relies on keeperExtensions, which is now off");
            read.connection.closeAfterOutput();
            read.suspend();
            return false;
        } else if (mustWaitForWrite(read)) {
            read.suspend();
            order.whenWhole(read::resume);
            return false;
        } else if (read.opcode() == OpCode.PING) {
            if (expiryGuard.closeIfInDoubt(read.connection)) {
                return false;
            }
            read.connection.channel.reply(PING_XID, state.lastZxid(), ErrorCode.OK, null);
            replies.readAnswered(read, state.lastZxid());
        } else if (!read.type().isFromClients()) {
            rejectUnknown(read);
        } else if (WatchPieces.isNeeded(read.opcode(), read.length())) {
            return setWatchesInPieces(read);
        } else if (ReplayStage.isSetWatches(read)) {
            long refusedWatches = state.refusedWatchCount();
            int error = readState(read, read.buffer(), read.offset(), read.length());
            replyToSetWatches(read, error, state.refusedWatchCount() != refusedWatches);
        } else {
            return readAndReply(read);
        }
        return true;
    }

    /** A planned read has too many paths to check each against a half-applied write. */
    private boolean mustWaitForWrite(Request read) {
        return read.plan != null
                ? state.isHalfApplied()
                : state.isInTheWayOf(read.opcode(), read.buffer(), read.offset(), read.length());
    }

    private boolean readAndReply(Request read) {
        if (read.plan != null) {
            return readInSlices(read, read.plan);
        }
        long zxid = state.lastZxid();
        long refusedWatches = state.refusedWatchCount();
        int error = readState(read, read.buffer(), read.offset(), read.length());
        if (read.plan != null) { // it has turned out too large for one step
            return readInSlices(read, read.plan);
        }
        if (error == StateMachine.UNDECIDED) {
            askProviders(read);
            return false;
        }
        if (error != ErrorCode.OK && state.refusedWatchCount() != refusedWatches) {
            closeForRefusedWatch(read);
            return false;
        }
        StreamedReply streamed = large.take(out);
        LargeReplies.Splice splice = large.takeSplice();
        int replyBytes = out.length() + (splice == null ? 0 : splice.data().length);
        if (streamed == null && error == ErrorCode.OK && !largeReplyQueue.tryPass(read, replyBytes)) {
            return false;
        }
        if (splice != null && largeReplyQueue.mayKeepData()) {
            read.connection.channel.replySpliced(read.xid(), zxid, out, splice.offset(), splice.data());
        } else if (splice != null) {
            read.connection.channel.replyCopied(read.xid(), zxid, out, splice.offset(), splice.data());
        } else if (streamed == null) {
            read.connection.channel.reply(read.xid(), zxid, error, out);
        } else if (!streams.send(read, zxid, streamed)) {
            return false;
        }
        if (error == ErrorCode.OK) {
            KeeperClients.recognize(read, state.keeperExtensions());
        }
        finish(read, zxid, state.refusedWatchCount() != refusedWatches);
        return true;
    }

    /**
     * Curator's caches ignore an error reply, and stay incomplete. They do report a lost connection, and read
     * everything again on the next one, which may go to a server with more free memory.
     */
    private static void closeForRefusedWatch(Request read) {
        read.logRefusal(Refusal.WATCHES, NO_ROOM_FOR_WATCHES);
        read.connection.closeAfterOutput();
        read.suspend(); // until the connection is closed, which held output may delay
    }

    /** Whether the read can be answered in time slices. Those cannot wait for an authentication provider. */
    static boolean canSlice(Request read) {
        return (read.type() == RequestType.FILTERED_LIST || read.type() == RequestType.MULTI_READ)
                && !read.identities.holdsPlugged();
    }

    private boolean readInSlices(Request read, ReadPlan plan) {
        if (streams.waitsForHugeRead(read)) {
            return false;
        }
        long zxid = state.lastZxid();
        try {
            if (!streams.send(read, zxid, state.readInSlices(plan, read.identities, read.connection, large))) {
                return false;
            }
        } catch (MalformedRecordException e) {
            read.connection.channel.reply(read.xid(), zxid, ErrorCode.MARSHALLING_ERROR, null);
        } catch (RecordTooLargeException e) {
            logTooLarge(read, e);
            read.connection.channel.reply(read.xid(), zxid, ErrorCode.MARSHALLING_ERROR, null);
        }
        replies.readAnswered(read, zxid);
        return true;
    }

    private static void logTooLarge(Request read, RecordTooLargeException e) {
        read.logRefusal(Refusal.ANSWER_SIZE, "the response is too large for this server: " + e.getMessage());
    }

    private int readState(Request read, byte[] body, int offset, int length) {
        Connection connection = read.connection;
        Identities identities = read.decisions == null ? read.identities : read.identities.with(read.decisions);
        try {
            return state.read(
                    KeeperClients.opcodeOf(read),
                    connection.sessionId(),
                    identities,
                    in.wrap(body, offset, length),
                    connection,
                    out.reset(),
                    large);
        } catch (MalformedRecordException e) {
            return ErrorCode.MARSHALLING_ERROR;
        } catch (MultiReadLimitException e) {
            read.logRefusal(Refusal.ANSWER_SIZE, requireNonNull(e.getMessage()));
            return ErrorCode.BAD_ARGUMENTS;
        } catch (RecordTooLargeException e) {
            if (canSlice(read)) {
                read.plan = state.plan(KeeperClients.opcodeOf(read), read.body());
            } else {
                logTooLarge(read, e);
            }
            return ErrorCode.MARSHALLING_ERROR;
        }
    }

    private void finish(Request read, long zxid, boolean watchWasRefused) {
        if (watchWasRefused) {
            read.logRefusal(Refusal.WATCHES, NO_ROOM_FOR_WATCHES);
            if (ReplayStage.isSetWatches(read)) {
                read.connection.closeAfterOutput(); // clients assume that these are set, whatever the reply says
            }
        }
        replies.readAnswered(read, zxid);
    }

    private static void rejectUnknown(Request request) {
        Connection connection = request.connection;
        request.logClose(Refusal.MALFORMED, "unknown request type " + request.opcode());
        connection.channel.reply(request.xid(), ZXID_OF_UNKNOWN_OPCODE, ErrorCode.UNIMPLEMENTED, null);
        connection.countSent();
        connection.closeAfterOutput();
        request.suspend(); // until the connection is closed, which held output may delay
    }

    /**
     * The read has met an ACL that only a provider can judge. That may take long, so its freshness is checked again.
     */
    private void askProviders(Request read) {
        read.suspend();
        requireNonNull(providers).decideRead(read, () -> {
            read.awaited = waitFor(read, null);
            read.resume();
        });
    }

    private boolean setWatchesInPieces(Request request) {
        try {
            WatchPieces pieces = new WatchPieces(request.opcode(), request.body());
            request.suspend();
            watchSetting.execute(() -> setNextPiece(request, pieces));
            return false;
        } catch (MalformedRecordException e) {
            replyToSetWatches(request, ErrorCode.MARSHALLING_ERROR, false);
            return true;
        }
    }

    private void setNextPiece(Request request, WatchPieces pieces) {
        if (!request.connection.isOpen()) {
            return; // its watches are gone, and must not come back
        }
        clock.refresh();
        byte[] piece = pieces.next();
        long refusedWatches = state.refusedWatchCount();
        int error = readState(request, piece, 0, piece.length);
        if (error == ErrorCode.OK && pieces.hasNext()) {
            request.connection.channel.flush();
            watchSetting.execute(() -> setNextPiece(request, pieces));
        } else {
            replyToSetWatches(request, error, state.refusedWatchCount() != refusedWatches);
            request.finish();
        }
    }

    private void replyToSetWatches(Request request, int error, boolean watchWasRefused) {
        if (!request.silent) {
            // A client that adopted a newer zxid would miss the changes of the paths that were not reached.
            long zxid = watchWasRefused ? 0 : ReplayStage.replyZxid(request, state);
            request.connection.channel.reply(request.xid(), zxid, error, null);
        }
        finish(request, state.lastZxid(), watchWasRefused);
    }
}
