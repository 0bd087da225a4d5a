package org.lockstep.frontend.connection;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.audit.AuditedRequest;
import org.lockstep.frontend.connection.Stage.Outcome;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.state.acl.AclDecisions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.ReadPlan;
import org.lockstep.state.requests.Reply;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.Refusal;

/**
 * A client's request, from its arrival to its reply.
 *
 * <p>Its body stays in the listener's buffer while it is first processed, and is copied only if the request has to
 * wait. A request that is answered at once is reused for the connection's next one, so it costs no allocation.
 */
@NullMarked
public final class Request implements Pending {
    private static final byte[] NO_BODY = {};

    public final Connection connection;
    private int xid;
    private int opcode;
    private RequestType type = RequestType.UNKNOWN;
    private byte[] buffer = NO_BODY;
    private int offset;
    private int length;
    private boolean borrowsBuffer;
    private long receivedNanos;
    private int refusal;
    private boolean submitted;
    private boolean suspended;

    // Kept by RequestQueue.
    @Nullable
    Request previous;

    @Nullable
    Request next;

    boolean queued;
    boolean dispatched;
    boolean counted;

    /** The index of the stage that it has reached. */
    public int stage;
    /** Who the client was when it sent the request; set by authentication. */
    public Identities identities = Identities.NONE;
    /** What authentication providers have decided about the ACLs that this read has met. */
    public @Nullable AclDecisions decisions;
    /** Whether other threads are bringing the znodes of this read into memory. */
    public boolean awaitsFetch;
    /** Whether this read was given a plan of fetches when it arrived. It does not change while the read waits. */
    public boolean hasFetchPlan;
    /** Whether this read has queued for the disk since its znodes were looked for. */
    public boolean mayBeEvicted;
    /** What this read waits for so that it sees the writes that other servers have acknowledged. */
    public FreshReads.@Nullable Wait awaited;
    /** Whether this read may need other threads or several time slices. No later write is submitted meanwhile. */
    public boolean asynchronous;
    /** Set for a read that is to be answered in time slices. */
    public @Nullable ReadPlan plan;
    /** Whether the socket is read while this request waits, so that the session of a dead client still expires. */
    public boolean keepsReading;
    /** Whether it gets no reply, because the server itself made it to restore a kept connection's watches. */
    public boolean silent;
    /** Its entry for the audit log, if there is to be one. */
    public @Nullable AuditedRequest audited;

    // What it holds of the shared limits. Admission takes these and gives them back.
    public int largeRequestBytes;
    public long largeWriteWeight;
    public boolean holdsThrottlePermit;
    public int removableZnodes;

    Request(Connection connection) {
        this.connection = connection;
    }

    /** Begins a use of this object. The frame is only valid until the listener's call returns. */
    void init(int newXid, int newOpcode, byte[] frame, int newOffset, int newLength, long nowNanos) {
        xid = newXid;
        opcode = newOpcode;
        type = RequestType.of(newOpcode);
        buffer = frame;
        offset = newOffset;
        length = newLength;
        borrowsBuffer = true;
        receivedNanos = nowNanos;
        silent = connection.restoringWatches;
    }

    /** Prepares a request that was answered on arrival for its next use. */
    void reset() {
        buffer = NO_BODY;
        refusal = ErrorCode.OK;
        suspended = false;
        dispatched = false;
        stage = 0;
        awaited = null;
        awaitsFetch = false;
        hasFetchPlan = false;
        mayBeEvicted = false;
        plan = null;
        asynchronous = false;
        removableZnodes = 0;
    }

    /** Has it rejected like a request that no server knows. Only before it enters the stages. */
    public void markUnknown() {
        type = RequestType.UNKNOWN;
    }

    public int xid() {
        return xid;
    }

    public int opcode() {
        return opcode;
    }

    /** As {@link Connection#logRefusal}. */
    public void logRefusal(Refusal kind, String why) {
        connection.logRefusal(kind, type, why);
    }

    /** Counts and logs that the connection is about to be closed because of this request. */
    public void logClose(Refusal kind, String why) {
        connection.logClose(kind, connection.channel.describe(type.label()), why);
    }

    /** Closes the connection at once because of this request. */
    public void close(Refusal kind, String why) {
        logClose(kind, why);
        connection.channel.close();
    }

    public RequestType type() {
        return type;
    }

    /**
     * Whether it goes through the replicated log. All other requests are answered locally, and are called reads here.
     */
    public boolean isOrdered() {
        return type.isOrdered() && type.isFromClients();
    }

    /** Whether it is a read whose reply may be costly however short the request is. */
    public boolean isCostlyRead() {
        return switch (type) {
            case GET_CHILDREN,
                    GET_CHILDREN2,
                    FILTERED_LIST,
                    GET_ALL_CHILDREN_NUMBER,
                    GET_EPHEMERALS,
                    MULTI_READ,
                    SET_WATCHES,
                    SET_WATCHES2 -> true;
            default -> false;
        };
    }

    /** Holds the body at {@link #offset}. Use {@link #body} for an array that may be kept. */
    public byte[] buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /** The body in an array of its own. */
    public byte[] body() {
        if (borrowsBuffer) {
            buffer = Arrays.copyOfRange(buffer, offset, offset + length);
            offset = 0;
            borrowsBuffer = false;
        }
        return buffer;
    }

    /** Drops the body, which nobody will read again. Its length still counts against the limits. */
    public void discardBody() {
        buffer = NO_BODY;
        borrowsBuffer = false;
    }

    public long receivedNanos() {
        return receivedNanos;
    }

    /** Has the request answered with an error when its turn comes. */
    public Outcome refuse(int error) {
        refusal = error;
        discardBody();
        return Outcome.DISPATCHED;
    }

    /** The error that it was refused with, or {@link ErrorCode#OK}. */
    public int refusal() {
        return refusal;
    }

    /** Records that its reply will come from the replica. */
    public Outcome markSubmitted() {
        submitted = true;
        return Outcome.DISPATCHED;
    }

    public boolean isSubmitted() {
        return submitted;
    }

    /**
     * Keeps the pipeline away from this request while work for it is done elsewhere, until {@link #resume} or {@link
     * #finish}.
     */
    public Outcome suspend() {
        suspended = true;
        return Outcome.NOT_YET;
    }

    public boolean isSuspended() {
        return suspended;
    }

    /** Ends a suspension, and has the same stage asked again. */
    public void resume() {
        suspended = false;
        connection.resume();
    }

    /** Ends a suspension, and sends the request on to the next stage. */
    public void proceed() {
        stage++;
        resume();
    }

    /** As {@link #proceed}, behind the connections that are already due to be resumed. */
    public void proceedLater() {
        stage++;
        suspended = false;
        connection.resumeLater();
    }

    /** Ends a suspension during which the request was answered. */
    public void finish() {
        connection.queue.remove(this);
        connection.resume();
    }

    /** Ends whatever this read waits for, except the requests before it. */
    public void stopWaiting() {
        suspended = false;
        if (awaited != null) {
            awaited.cancel();
        }
    }

    /** The request before this one, if that is still unanswered. */
    public @Nullable Request previous() {
        return previous;
    }

    public @Nullable Request next() {
        return next;
    }

    @Override
    public void onPlace(Reply reply) {
        connection.host.applied(this, reply);
    }
}
