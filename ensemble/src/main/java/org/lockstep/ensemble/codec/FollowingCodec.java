package org.lockstep.ensemble.codec;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;

/** The messages between followers and feeders; {@link MessageCodec} hands them over. */
final class FollowingCodec {
    private static final int FOLLOW = 15;
    private static final int FEED = 16;
    private static final int BEHIND = 17;
    private static final int FEED_ACK = 18;
    private static final int FORWARD = 19;
    private static final int CLOSE_FORWARDS = 20;
    private static final int FORWARDS_CLOSED = 21;
    private static final int FENCED = 22;

    private FollowingCodec() {}

    static void encode(Message.ToFeeder message, WireWriter out) {
        switch (message) {
            case Message.Follow follow -> writePosition(begin(out, FOLLOW, follow.stream()), follow.from());
            case Message.FeedAck ack -> writePosition(begin(out, FEED_ACK, ack.stream()), ack.applied());
            case Message.Forward forward -> begin(out, FORWARD, forward.stream()).putUnsigned(forward.sequence());
            case Message.CloseForwards close -> {
                begin(out, CLOSE_FORWARDS, close.stream()).putUnsigned(close.viewId());
                Fields.writeMember(out, close.observer());
            }
            case Message.ForwardsClosed closed -> {
                begin(out, FORWARDS_CLOSED, closed.stream()).putUnsigned(closed.viewId());
                Fields.writeMember(out, closed.observer());
                out.putIndex(closed.lastIndex());
            }
        }
    }

    static void encode(Message.ToFollower message, WireWriter out) {
        switch (message) {
            case Message.Feed feed -> writeFeed(begin(out, FEED, feed.stream()), feed);
            case Message.Behind behind -> begin(out, BEHIND, behind.stream());
            case Message.Fenced fenced -> begin(out, FENCED, fenced.stream());
        }
    }

    private static WireWriter begin(WireWriter out, int type, long stream) {
        out.putByte(type);
        out.putUnsigned(stream);
        return out;
    }

    private static void writeFeed(WireWriter out, Message.Feed feed) {
        writePosition(out, feed.after());
        out.putFlag(feed.near());
        writePosition(out, feed.flushed());
        out.putUnsigned(feed.views().size());
        feed.views().forEach(view -> Fields.writeView(out, view));
        out.putUnsigned(feed.slots().size());
        for (Slot slot : feed.slots()) {
            writePosition(out, slot.position());
            out.putUnsigned(slot.payload().length);
            out.putBytes(slot.payload());
        }
    }

    static void writePosition(WireWriter out, Position position) {
        out.putUnsigned(position.viewId());
        out.putIndex(position.index());
        out.putByte(position.rank());
    }

    /** Decodes what follows the type; null when that is not one of these. */
    static Message decode(int type, WireReader in) throws MalformedMessageException {
        return switch (type) {
            case FOLLOW -> new Message.Follow(readStream(in), readPosition(in));
            case FEED -> decodeFeed(in);
            case BEHIND -> new Message.Behind(readStream(in));
            case FEED_ACK -> new Message.FeedAck(readStream(in), readPosition(in));
            case FORWARD -> new Message.Forward(readStream(in), in.readUnsigned(Long.MAX_VALUE, "sequence"),
                    in.readBytes(in.remaining(), "payload"));
            case CLOSE_FORWARDS -> decodeClose(in);
            case FORWARDS_CLOSED -> decodeClosed(in);
            case FENCED -> new Message.Fenced(readStream(in));
            default -> null;
        };
    }

    private static long readStream(WireReader in) throws MalformedMessageException {
        return in.readUnsigned(Long.MAX_VALUE, "stream");
    }

    static Position readPosition(WireReader in) throws MalformedMessageException {
        long viewId = Fields.readViewId(in);
        return new Position(viewId, in.readIndex(Fields.INDEX_MAX, "position's index"), Fields.readRank(in));
    }

    private static Message decodeFeed(WireReader in) throws MalformedMessageException {
        long stream = readStream(in);
        Position after = readPosition(in);
        boolean near = in.readFlag("has nearly caught up");
        Position flushed = readPosition(in);
        List<ViewRecord> views = new ArrayList<>();
        for (long left = in.readUnsigned(in.remaining(), "view count"); left > 0; left--) {
            views.add(Fields.readView(in));
        }
        List<Slot> slots = new ArrayList<>();
        for (long left = in.readUnsigned(in.remaining(), "slot count"); left > 0; left--) {
            Position position = readPosition(in);
            int bytes = (int) in.readUnsigned(in.remaining(), "payload's length");
            slots.add(new Slot(position, in.readBytes(bytes, "payload")));
        }
        return new Message.Feed(stream, after, views, slots, near, flushed);
    }

    private static Message decodeClose(WireReader in) throws MalformedMessageException {
        long stream = readStream(in);
        long viewId = Fields.readViewId(in);
        return new Message.CloseForwards(viewId, Fields.readMember(in, "observer"), stream);
    }

    private static Message decodeClosed(WireReader in) throws MalformedMessageException {
        long stream = readStream(in);
        long viewId = Fields.readViewId(in);
        MemberId observer = Fields.readMember(in, "observer");
        return new Message.ForwardsClosed(viewId, observer, stream, in.readIndex(Fields.INDEX_MAX, "last slot"));
    }
}
