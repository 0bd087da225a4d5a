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
 * @param endedWithWrite whether its session went on to write to the subtree, so that it had not merely stalled
 * @param emptiedParent whether its last znode was the only child left
 * @param writesBefore how many requests had written to the subtree when it began
 * @param writesAtEnd the same at its last delete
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
        boolean removedTop,
        boolean endedWithWrite,
        boolean emptiedParent,
        long writesBefore,
        long writesAtEnd) {

    /** What its znodes have in common. */
    enum Shape {
        /** Each has a sequential name and was deleted by a request of its own, as the consumer of a queue does it. */
        QUEUE_ITEMS,
        /** They are one znode and its descendants. */
        SUBTREE,
        /** They vanished in a gap, so their last values are unknown. */
        GAP,
        /** Nothing, or the session went on to a delete that failed. An interrupted recursive delete looks like this. */
        OTHER
    }

    byte[] encode() {
        JuteWriter out = new JuteWriter().writeLong(number).writeLong(zxid).writeLong(session);
        out.writeString(description).writeLong(startMillis).writeLong(endMillis).writeLong(znodes);
        out.writeInt(shape.ordinal()).writeBoolean(removedTop).writeBoolean(endedWithWrite);
        out.writeBoolean(emptiedParent);
        return out.writeLong(writesBefore).writeLong(writesAtEnd).toByteArray();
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
                    in.readBoolean(),
                    in.readBoolean(),
                    in.readBoolean(),
                    in.readLong(),
                    in.readLong());
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("a temporary file is damaged", e);
        }
    }
}
