package org.lockstep.ensemble.codec;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Message;

/** Encodes the messages with which servers compare their clocks. */
@NullMarked
final class ClockCodec {
    static final int QUERY = 29;
    static final int READING = 30;

    private ClockCodec() {}

    /** Returns false for any other kind of message. */
    static boolean encode(Message message, WireWriter out) {
        if (message instanceof Message.ClockQuery query) {
            out.putByte(QUERY);
            out.putLong(query.sentAt());
        } else if (message instanceof Message.ClockReading reading) {
            out.putByte(READING);
            out.putLong(reading.queriedAt());
            out.putLong(reading.wallMillis());
            out.putLong(reading.agreedMicros());
        } else {
            return false;
        }
        return true;
    }

    static Message readQuery(WireReader in) throws MalformedMessageException {
        return new Message.ClockQuery(in.readLong("time of the query"));
    }

    static Message readReading(WireReader in) throws MalformedMessageException {
        return new Message.ClockReading(
                in.readLong("time of the query"), in.readLong("wall clock"), in.readLong("agreed time"));
    }
}
