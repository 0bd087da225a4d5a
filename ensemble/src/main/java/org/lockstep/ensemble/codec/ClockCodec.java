package org.lockstep.ensemble.codec;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Message;

/** Encodes the messages with which servers compare their clocks. */
@NullMarked
final class ClockCodec {
    static final int QUERY = 29;
    static final int READING = 30;

    private ClockCodec() {}

    static void encode(Message.Clock message, WireWriter out) {
        switch (message) {
            case Message.ClockQuery query -> {
                out.putByte(QUERY);
                out.putLong(query.sentAt());
            }
            case Message.ClockReading reading -> {
                out.putByte(READING);
                out.putLong(reading.queriedAt());
                out.putLong(reading.wallMillis());
                out.putLong(reading.agreedMicros());
            }
        }
    }

    static Message readQuery(WireReader in) throws MalformedMessageException {
        return new Message.ClockQuery(in.readLong("time of the query"));
    }

    static Message readReading(WireReader in) throws MalformedMessageException {
        return new Message.ClockReading(
                in.readLong("time of the query"), in.readLong("wall clock"), in.readLong("agreed time"));
    }
}
