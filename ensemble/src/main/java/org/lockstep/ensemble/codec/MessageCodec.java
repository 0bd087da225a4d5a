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
     * @throws IllegalArgumentException for a view of more than 64 members, and a kind of message that has no encoding
     */
    public static void encode(Message message, WireWriter out) {
        if (message instanceof Message.Data data) {
            encode(data, out);
        } else if (message instanceof Message.RowUpdate update) {
            out.putByte(ROW);
            Fields.writeRow(out, update.row());
        } else if (message instanceof Message.Resume resume) {
            out.putByte(RESUME);
            out.putUnsigned(resume.viewId());
            out.putIndex(resume.received());
            out.putFlag(resume.ask());
        } else if (message instanceof Message.Status status) {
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
        } else if (message instanceof Message.Lease lease) {
            out.putByte(lease.nanos() == 0 ? LEASE : TIMED_LEASE);
            out.putUnsigned(lease.asked());
            out.putUnsigned(lease.granted());
            out.putLong(lease.grantedTo());
            if (lease.nanos() != 0) {
                out.putUnsigned(lease.nanos() - 1);
            }
        } else if (message instanceof Message.Settings sent) {
            out.putByte(SETTINGS);
            SettingsCodec.write(out, sent.settings());
        } else if (message instanceof Message.Decided decided) {
            out.putByte(DECIDED);
            Fields.writeView(out, decided.view());
        } else if (!encodeElection(message, out) && !encodeJoining(message, out) && !FollowingCodec.encode(message, out)
                && !LagCodec.encode(message, out) && !ClockCodec.encode(message, out)) {
            throw new IllegalArgumentException("no encoding for " + message);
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

    private static boolean encodeElection(Message message, WireWriter out) {
        if (message instanceof Message.Prepare prepare) {
            begin(out, PREPARE, prepare.viewId(), prepare.ballot());
            Fields.writeViewOrNone(out, prepare.previous());
        } else if (message instanceof Message.Promise promise) {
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
        } else if (message instanceof Message.Refused refused) {
            begin(out, REFUSED, refused.viewId(), refused.promised());
        } else if (message instanceof Message.Accept accept) {
            begin(out, ACCEPT, accept.viewId(), accept.ballot());
            Fields.writeView(out, accept.value());
        } else if (message instanceof Message.Accepted accepted) {
            begin(out, ACCEPTED, accepted.viewId(), accepted.ballot());
        } else if (message instanceof Message.Obstacle obstacle) {
            out.putByte(OBSTACLE);
            out.putUnsigned(obstacle.viewId());
            out.putText(obstacle.text());
        } else {
            return false;
        }
        return true;
    }

    private static void begin(WireWriter out, int type, long viewId, Ballot ballot) {
        out.putByte(type);
        out.putUnsigned(viewId);
        Fields.writeBallot(out, ballot);
    }

    private static boolean encodeJoining(Message message, WireWriter out) {
        if (message instanceof Message.JoinRequest request) {
            out.putByte(request.applied() == null ? JOIN_REQUEST : JOIN_REQUEST_WITH_POSITION);
            out.putUnsigned(request.decidedViewId());
            out.putFlag(request.ifNeeded());
            if (request.applied() != null) {
                FollowingCodec.writePosition(out, request.applied());
            }
        } else if (message instanceof Message.TransferRequest request) {
            begin(out, TRANSFER_REQUEST, request.ballot(), request.attempt());
            Fields.writeView(out, request.value());
            out.putUnsigned(request.joinerId());
        } else if (message instanceof Message.Transfer transfer) {
            begin(out, TRANSFER, transfer.ballot(), transfer.attempt());
            Fields.writeView(out, transfer.value());
        } else if (message instanceof Message.JoinReady ready) {
            begin(out, JOIN_READY, ready.ballot(), ready.attempt());
            out.putUnsigned(ready.viewId());
        } else if (message instanceof Message.Lacking lacking) {
            out.putByte(LACKING);
            out.putUnsigned(lacking.viewId());
            Fields.writeTrim(out, lacking.has());
            Fields.writeTrim(out, lacking.end());
        } else {
            return false;
        }
        return true;
    }

    private static void begin(WireWriter out, int type, Ballot ballot, int attempt) {
        out.putByte(type);
        Fields.writeBallot(out, ballot);
        out.putUnsigned(attempt);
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
