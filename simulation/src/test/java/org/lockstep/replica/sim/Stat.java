package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;

/** What a client is told of a node beside its data, as far as it matters here. */
record Stat(long mzxid, int version) {
    static long mtimeOf(byte[] stat) {
        SimulationFailure.require(stat.length >= 4 * Long.BYTES, "a reply cannot be read: it has no mtime");
        return ByteBuffer.wrap(stat).getLong(3 * Long.BYTES);
    }

    static Stat read(JuteReader in) {
        try {
            in.readLong();
            long mzxid = in.readLong();
            in.readLong();
            in.readLong();
            return new Stat(mzxid, in.readInt());
        } catch (MalformedRecordException e) {
            throw new SimulationFailure("a reply cannot be read: " + e.getMessage());
        }
    }
}
