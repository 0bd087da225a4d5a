package org.lockstep.backup;

import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The persistent znodes of a subtree that one session deleted in one go, or that vanished in a gap between backups.
 *
 * @param number counts the deletions in the order in which they began. Unlike a zxid, it is unique across histories
 * @param zxid of its first delete
 * @param description who deleted what
 * @param removedTop whether the top of the subtree is among its znodes
 */
@NullMarked
record Deletion(
        long number,
        long zxid,
        long session,
        String description,
        long startMillis,
        long endMillis,
        long znodes,
        Shape shape,
        boolean removedTop) {

    /** What its znodes have in common. */
    enum Shape {
        /** Each has a sequential name and was deleted by a request of its own, as the consumer of a queue does it. */
        QUEUE_ITEMS,
        /** They vanished in a gap, so their last values are unknown. */
        GAP,
        /** Nothing, or the session went on to a delete that failed. An interrupted recursive delete looks like this. */
        OTHER
    }

    byte[] encode() {
        JuteWriter out = new JuteWriter().writeLong(number).writeLong(zxid).writeLong(session);
        out.writeString(description).writeLong(startMillis).writeLong(endMillis).writeLong(znodes);
        return out.writeInt(shape.ordinal()).writeBoolean(removedTop).toByteArray();
    }

    static Deletion decode(byte[] bytes) {
        JuteReader in = new JuteReader(bytes);
        try {
            return new Deletion(
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    String.valueOf(in.readString()),
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    Shape.values()[in.readInt()],
                    in.readBoolean());
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("a temporary file is damaged", e);
        }
    }
}
