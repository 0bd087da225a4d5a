package org.lockstep.ensemble.codec;

import java.nio.ByteBuffer;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Messages as they are sent: type (1 byte), fields; a data slot's (or a forward's) payload is the rest. The version is that of
 * the connection. Stateless; any thread.
 *
 * <p>A {@link Message.Transfer} is encoded without its content, which is the driver's and goes as a stream of its own, led by
 * this message; it is decoded with a null content.
 */
public final class MessageCodec {
    /** Message types are below; a transport's own frames are from here on. */
    public static final int TRANSPORT_TYPES = 64;

    private static final int DATA = 1;
    private static final int ROW = 2;
    private static final int RESUME = 3;
    private static final int STATUS = 4;
    private static final int PREPARE = 5;
    private static final int PROMISE = 6;
    private static final int REFUSED = 7;
    private static final int ACCEPT = 8;
    private static final int ACCEPTED = 9;
    private static final int DECIDED = 10;
    private static final int JOIN_REQUEST = 11;
    private static final int TRANSFER_REQUEST = 12;
    private static final int TRANSFER = 13;
    private static final int JOIN_READY = 14;
    private static final int LACKING = 23;
    private static final int LEASE = 24; // those between are in FollowingCodec
    private static final int TIMED_LEASE = 25;
    private static final int SETTINGS = 26;
    private static final int PROMISE_WITH_PROGRESS = 31;
    private static final int JOIN_REQUEST_WITH_POSITION = 32;
    private static final int PROMISE_AFTER_CLEAN_CLOSE = 33;
    private static final int STATUS_WITH_LINEAGE = 48;
    private static final int PROMISE_WITH_EXTENT = 49;
    private static final int OBSTACLE = 50;
    private static final int PROMISE_WITH_SLOTS = 51;
    private static final long LEASE_NANOS_MAX = 3_600_000_000_000L;

    private MessageCodec() {}

    /**
     * Appends {@code message} to {@code out}, but for the {@link #payload} that must follow it.
     *
     * @throws IllegalArgumentException for a view of more than 64 members
     */
    public static void encode(Message message, WireWriter out) {
        switch (message) {
            case Message.Data data -> encode(data, out);
            case Message.RowUpdate update -> Fields.writeRow(begin(out, ROW), update.row());
            case Message.Lease lease -> encode(lease, out);
            case Message.Ping ping -> LagCodec.encode(ping, out);
            case Message.ToFeeder toFeeder -> FollowingCodec.encode(toFeeder, out);
            case Message.ToFollower toFollower -> FollowingCodec.encode(toFollower, out);
            case Message.Clock clock -> ClockCodec.encode(clock, out);
            case Message.Lag lag -> LagCodec.encode(lag, out);
            case Message.CommitLimit limit -> LagCodec.encode(limit, out);
            case Message.Resume resume -> {
                begin(out, RESUME).putUnsigned(resume.viewId());
                out.putIndex(resume.received());
                out.putFlag(resume.ask());
            }
            case Message.Status status -> encode(status, out);
            case Message.Settings sent -> SettingsCodec.write(begin(out, SETTINGS), sent.settings());
            case Message.Decided decided -> Fields.writeView(begin(out, DECIDED), decided.view());
            case Message.Prepare prepare -> Fields.writeViewOrNone(begin(out, PREPARE, prepare.viewId(), prepare.ballot()), prepare.previous());
            case Message.Promise promise -> encode(promise, out);
            case Message.Refused refused -> begin(out, REFUSED, refused.viewId(), refused.promised());
            case Message.Accept accept -> Fields.writeView(begin(out, ACCEPT, accept.viewId(), accept.ballot()), accept.value());
            case Message.Accepted accepted -> begin(out, ACCEPTED, accepted.viewId(), accepted.ballot());
            case Message.Obstacle obstacle -> {
                begin(out, OBSTACLE).putUnsigned(obstacle.viewId());
                out.putText(obstacle.text());
            }
            case Message.JoinRequest request -> encode(request, out);
            case Message.TransferRequest request -> {
                Fields.writeView(begin(out, TRANSFER_REQUEST, request.ballot(), request.attempt()), request.value());
                out.putUnsigned(request.joinerId());
            }
            case Message.Transfer transfer -> Fields.writeView(begin(out, TRANSFER, transfer.ballot(), transfer.attempt()), transfer.value());
            case Message.JoinReady ready -> begin(out, JOIN_READY, ready.ballot(), ready.attempt()).putUnsigned(ready.viewId());
            case Message.Lacking lacking -> {
                begin(out, LACKING).putUnsigned(lacking.viewId());
                Fields.writeTrim(out, lacking.has());
                Fields.writeTrim(out, lacking.end());
            }
        }
    }

    private static void encode(Message.Data data, WireWriter out) {
        Position position = data.slot().position();
        out.putByte(DATA);
        out.putUnsigned(position.viewId());
        out.putUnsigned(position.index());
        out.putByte(position.rank());
        out.putUnsigned(position.index() - data.previousIndex());
    }

    private static void encode(Message.Status status, WireWriter out) {
        boolean hasLineage = !status.lineage().histories().isEmpty();
        out.putByte(hasLineage ? STATUS_WITH_LINEAGE : STATUS);
        out.putUnsigned(status.liveViewId());
        out.putUnsigned(status.decidedViewId());
        out.putFlag(status.blank());
        out.putFlag(status.cutOff());
        out.putFlag(status.answers());
        if (hasLineage) {
            LineageCodec.write(out, status.lineage());
        }
    }

    private static void encode(Message.Lease lease, WireWriter out) {
        out.putByte(lease.nanos() == 0 ? LEASE : TIMED_LEASE);
        out.putUnsigned(lease.asked());
        out.putUnsigned(lease.granted());
        out.putLong(lease.grantedTo());
        if (lease.nanos() != 0) {
            out.putUnsigned(lease.nanos() - 1);
        }
    }

    private static void encode(Message.Promise promise, WireWriter out) {
        boolean hasProgress = !promise.progress().equals(Progress.NONE);
        int type = promise.progress().closedCleanly() ? PROMISE_AFTER_CLEAN_CLOSE : hasProgress ? PROMISE_WITH_PROGRESS : PROMISE;
        int extentType = ProgressCodec.hasSlots(promise.progress()) ? PROMISE_WITH_SLOTS : PROMISE_WITH_EXTENT;
        begin(out, promise.progress().extent() == null ? type : extentType, promise.viewId(), promise.ballot());
        Fields.writeReport(out, promise.report());
        Fields.writeBallot(out, promise.acceptedBallot());
        Fields.writeViewOrNone(out, promise.accepted());
        if (hasProgress) {
            ProgressCodec.write(out, promise.progress());
        }
    }

    private static void encode(Message.JoinRequest request, WireWriter out) {
        out.putByte(request.applied() == null ? JOIN_REQUEST : JOIN_REQUEST_WITH_POSITION);
        out.putUnsigned(request.decidedViewId());
        out.putFlag(request.ifNeeded());
        if (request.applied() != null) {
            FollowingCodec.writePosition(out, request.applied());
        }
    }

    private static WireWriter begin(WireWriter out, int type) {
        out.putByte(type);
        return out;
    }

    private static WireWriter begin(WireWriter out, int type, long viewId, Ballot ballot) {
        begin(out, type).putUnsigned(viewId);
        Fields.writeBallot(out, ballot);
        return out;
    }

    private static WireWriter begin(WireWriter out, int type, Ballot ballot, int attempt) {
        Fields.writeBallot(begin(out, type), ballot);
        out.putUnsigned(attempt);
        return out;
    }

    /** What follows the encoded message, or null; the slot's own array, not a copy. */
    public static byte[] payload(Message message) {
        if (message instanceof Message.Data data) {
            return data.slot().payload();
        }
        return message instanceof Message.Forward forward ? forward.payload() : null;
    }

    /**
     * Decodes the one message that the buffer holds, from its position to its limit. What it returns shares nothing with the
     * buffer.
     */
    public static Message decode(ByteBuffer bytes) throws MalformedMessageException {
        WireReader in = new WireReader(bytes);
        int type = in.readByte("message type");
        Message message = switch (type) {
            case DATA -> decodeData(in);
            case ROW -> new Message.RowUpdate(Fields.readRow(in));
            case RESUME -> new Message.Resume(Fields.readViewId(in), in.readIndex(Fields.INDEX_MAX, "received"),
                    in.readFlag("requests a resume in return"));
            case STATUS, STATUS_WITH_LINEAGE -> new Message.Status(Fields.readViewId(in), Fields.readViewId(in), in.readFlag("is blank"),
                    in.readFlag("has lost the majority"), in.readFlag("answers"), type == STATUS ? Lineage.NONE : LineageCodec.readNonEmpty(in));
            case LEASE, TIMED_LEASE -> new Message.Lease(in.readUnsigned(Long.MAX_VALUE, "lease request time"),
                    in.readUnsigned(Long.MAX_VALUE, "lease grant time"), in.readLong("lease requester"),
                type == LEASE ? 0 : in.readUnsigned(LEASE_NANOS_MAX, "lease duration") + 1);
            case SETTINGS -> new Message.Settings(SettingsCodec.readOfServer(in));
            case PREPARE -> new Message.Prepare(Fields.readViewId(in), Fields.readBallot(in),
                    Fields.readViewOrNone(in, "prepare carries the previous view"));
            case PROMISE, PROMISE_WITH_PROGRESS, PROMISE_AFTER_CLEAN_CLOSE, PROMISE_WITH_EXTENT, PROMISE_WITH_SLOTS -> decodePromise(in, type);
            case OBSTACLE -> new Message.Obstacle(Fields.readViewId(in), SettingsCodec.readText(in, "reason"));
            case REFUSED -> new Message.Refused(Fields.readViewId(in), Fields.readBallot(in));
            case ACCEPT -> new Message.Accept(Fields.readViewId(in), Fields.readBallot(in), Fields.readView(in));
            case ACCEPTED -> new Message.Accepted(Fields.readViewId(in), Fields.readBallot(in));
            case DECIDED -> new Message.Decided(Fields.readView(in));
            case JOIN_REQUEST, JOIN_REQUEST_WITH_POSITION -> new Message.JoinRequest(Fields.readViewId(in),
                    in.readFlag("joins if needed"), type == JOIN_REQUEST ? null : FollowingCodec.readPosition(in));
            case TRANSFER_REQUEST -> new Message.TransferRequest(Fields.readBallot(in), readAttempt(in), Fields.readView(in),
                    Fields.readServerId(in, "joiner"));
            case TRANSFER -> new Message.Transfer(Fields.readBallot(in), readAttempt(in), Fields.readView(in), null);
            case JOIN_READY -> new Message.JoinReady(Fields.readBallot(in), readAttempt(in), Fields.readViewId(in));
            case LACKING -> new Message.Lacking(Fields.readViewId(in), Fields.readTrim(in), Fields.readTrim(in));
            case LagCodec.PING -> LagCodec.readPing(in);
            case LagCodec.LAG -> LagCodec.readLag(in);
            case LagCodec.COMMIT_LIMIT -> LagCodec.readCommitLimit(in);
            case ClockCodec.QUERY -> ClockCodec.readQuery(in);
            case ClockCodec.READING -> ClockCodec.readReading(in);
            default -> FollowingCodec.decode(type, in);
        };
        if (message == null) {
            throw new MalformedMessageException("unknown message type " + type);
        }
        if (in.remaining() > 0) { // the text is built only for an error
            in.end("a message of type " + type);
        }
        return message;
    }

    private static int readAttempt(WireReader in) throws MalformedMessageException {
        return (int) in.readUnsigned(Integer.MAX_VALUE, "attempt");
    }

    private static Message decodeData(WireReader in) throws MalformedMessageException {
        long viewId = Fields.readViewId(in);
        long index = in.readUnsigned(Fields.INDEX_MAX, "slot's index");
        int rank = Fields.readRank(in);
        long previous = index - in.readUnsigned(index + 1, "distance from the previous slot");
        if (previous == index) {
            throw new MalformedMessageException("slot " + index + " names itself as its predecessor");
        }
        byte[] payload = in.readBytes(in.remaining(), "payload");
        return new Message.Data(new Slot(new Position(viewId, index, rank), payload), previous);
    }

    private static Message decodePromise(WireReader in, int type) throws MalformedMessageException {
        long viewId = Fields.readViewId(in);
        Ballot ballot = Fields.readBallot(in);
        Report report = Fields.readReport(in);
        Ballot acceptedBallot = Fields.readBallot(in);
        ViewRecord accepted = Fields.readViewOrNone(in, "promise carries a value");
        Progress progress = type == PROMISE ? Progress.NONE
                : ProgressCodec.read(in, type == PROMISE_AFTER_CLEAN_CLOSE, type == PROMISE_WITH_EXTENT, type == PROMISE_WITH_SLOTS);
        return new Message.Promise(viewId, ballot, report, acceptedBallot, accepted, progress);
    }
}
