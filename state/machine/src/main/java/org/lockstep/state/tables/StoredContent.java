package org.lockstep.state.tables;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The znodes' part of the {@link ContentDigest}, as a checkpoint stores it.
 *
 * <p>Older releases keep the entry but do not update it. It therefore repeats the checkpoint's rolling digest, which
 * changes with every write, and counts only while the two agree.
 */
@NullMarked
public record StoredContent(long nodeSum, boolean known) {
    private static final StoredContent UNKNOWN = new StoredContent(0, false);

    /** Decodes the entry of a checkpoint. A missing or outdated one gives an unknown sum. */
    public static StoredContent read(byte @Nullable [] value, Meta counters) throws MalformedRecordException {
        if (value == null) {
            return UNKNOWN;
        }
        JuteReader in = new JuteReader(value);
        boolean current = in.readInt() == ContentDigest.VERSION && in.readLong() == counters.digest();
        return current ? new StoredContent(in.readLong(), in.readBoolean()) : UNKNOWN;
    }

    public byte[] encode(Meta counters) {
        JuteWriter out = new JuteWriter().writeInt(ContentDigest.VERSION).writeLong(counters.digest());
        return out.writeLong(nodeSum).writeBoolean(known).toByteArray();
    }
}
