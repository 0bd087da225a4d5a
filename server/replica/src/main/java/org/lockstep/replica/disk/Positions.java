package org.lockstep.replica.disk;

import java.nio.ByteBuffer;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Trim;

/**
 * Turns a log position into the mark that a checkpoint carries, and back. From feature level 8 on, the last index of each sender follows,
 * if more than one has a slot. One more byte says that the state {@linkplain AppliedSlots#mayHaveSkipped may have skipped} a slot.
 */
public final class Positions {
    private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    private Positions() {}

    public static byte[] toMark(Position position) {
        return ByteBuffer.allocate(BYTES).putLong(position.viewId()).putLong(position.index()).putInt(position.rank()).array();
    }

    public static byte[] toMark(AppliedSlots slots) {
        int flagBytes = slots.mayHaveSkipped() && !slots.endsView() ? 1 : 0;
        long[] indexes = slots.last().equals(slots.lastSlotOnly().last()) ? new long[0] : slots.last().toArray();
        ByteBuffer out = ByteBuffer.allocate(BYTES + indexes.length * Long.BYTES + flagBytes).put(toMark(slots.position()));
        out.asLongBuffer().put(indexes);
        return out.array();
    }

    /** The position that {@code mark} stands for; {@link Position#START} for null. */
    public static Position ofMark(byte[] mark) {
        if (mark == null) {
            return Position.START;
        }
        if (mark.length < BYTES || (mark.length - BYTES) / Long.BYTES > Roster.VOTERS_MAX || (mark.length - BYTES) % Long.BYTES > 1) {
            throw new IllegalStateException("the state's position record has an invalid length of " + mark.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(mark);
        return new Position(in.getLong(), in.getLong(), in.getInt());
    }

    /** The slots of a state with this mark, which may be null. A mark does not say whether the state has ended its view. */
    public static AppliedSlots slotsOf(byte[] mark) {
        Position position = ofMark(mark);
        long[] indexes = new long[mark == null ? 0 : (mark.length - BYTES) / Long.BYTES];
        if (indexes.length > 0) {
            ByteBuffer.wrap(mark).position(BYTES).asLongBuffer().get(indexes);
        }
        boolean mayHaveSkipped = mark != null && (mark.length - BYTES) % Long.BYTES == 1;
        return AppliedSlots.at(position).union(new AppliedSlots(position.viewId(), Trim.of(indexes), false, mayHaveSkipped));
    }
}
