package org.lockstep.replica.catchup;

import java.nio.ByteBuffer;
import org.lockstep.ensemble.codec.MalformedMessageException;
import org.lockstep.ensemble.codec.MessageCodec;
import org.lockstep.ensemble.codec.WireReader;
import org.lockstep.ensemble.codec.WireWriter;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;

/**
 * What a bulk stream between two servers is.
 *
 * @param kind what comes
 * @param from the place of the order behind which something is wanted or comes; {@link Position#START} where it says nothing
 * @param about which base, as a {@link Message.Transfer} without content; or which copy of a state, as the {@link Message.Behind}
 *     that made it necessary
 */
public record BulkHead(Kind kind, Position from, Message about) {
    /** The steps in which a joiner gets the base of a view that is to be decided, and a follower a state. */
    public enum Kind {
        /** Source to joiner, without content: this base is to be had here. */
        OFFER,
        /** Joiner to source, without content: send the base from behind {@code from} on. */
        WANTED,
        /** Source to joiner: the base from behind {@code from} on. */
        BASE,
        /** Follower to feeder, without content: send the state of your last checkpoint. */
        STATE_WANTED,
        /** Feeder to follower: a whole state. {@code from} is {@link SupersededState#evidenceOf}. */
        STATE,
        /** Source to joiner, without content: the log does not reach back to where the base is wanted from. */
        STATE_NEEDED,
        /**
         * Without content, as those below: request {@link #stream} of the slot {@code from} has ended this server, which holds
         * it.
         */
        REQUEST_HELD,
        /** The state of this server is behind that request. */
        REQUEST_PASSED,
        /** This server leaves that request out. */
        REQUEST_LEFT_OUT,
        /** As {@link #REQUEST_HELD}, but it may have got past that request before. */
        REQUEST_IN_DOUBT;

        boolean isOfBase() {
            return this == OFFER || this == WANTED || this == BASE || this == STATE_NEEDED;
        }
    }

    /** Which base it is about. */
    Message.Transfer transfer() {
        return (Message.Transfer) about;
    }

    /** Which copy of a state it is about, or which request of a slot, counted from 0. */
    public long stream() {
        return ((Message.Behind) about).stream();
    }

    byte[] encode() {
        WireWriter out = new WireWriter();
        out.putByte(kind.ordinal());
        out.putLong(from.viewId());
        out.putLong(from.index());
        out.putInt(from.rank());
        MessageCodec.encode(about, out);
        return out.toByteArray();
    }

    static BulkHead decode(byte[] head) throws MalformedMessageException {
        ByteBuffer bytes = ByteBuffer.wrap(head);
        WireReader in = new WireReader(bytes);
        int number = in.readByte("stream kind");
        if (number >= Kind.values().length) {
            throw new MalformedMessageException("unknown stream kind " + number);
        }
        Kind kind = Kind.values()[number];
        Position from = new Position(in.readLong("position's view"), in.readLong("position's index"),
                in.readInt("position's rank"));
        Message about = MessageCodec.decode(bytes);
        if (kind.isOfBase() ? !(about instanceof Message.Transfer) : !(about instanceof Message.Behind)) {
            throw new MalformedMessageException("a stream of kind " + kind + " carries the wrong message type");
        }
        return new BulkHead(kind, from, about);
    }
}
