package org.lockstep.state.tables;

import java.util.List;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * How far this ensemble has come in taking over a running ZooKeeper. Part of the replicated state, and what each
 * {@code MigrationRequest} is answered with.
 *
 * @param phase what is going on
 * @param source the addresses of the old servers, as the operator gave them
 * @param copyId drawn by who copies; what another one sends is refused. 0: there never was a migration
 * @param batches how many batches of the copy are here
 * @param zxid the old ensemble's last transaction that is in the tree
 * @param epoch the highest epoch of the old ensemble that was heard of
 * @param timeMillis when that transaction was made, by the old leader's wall clock
 * @param digest of the tree, computed here as ZooKeeper 3.6 and later do
 * @param comparedZxid the last transaction whose digest was found equal to the old leader's; 0 for none
 * @param differsZxid the first transaction behind which the two differed, or one that did not fit the tree; 0 for none
 * @param viewOffset what is added to the number of a view to get the high half of its zxids: clients have seen those of ZooKeeper
 * @param foreignSchemes schemes that some ACL names and this program does not know: nobody can prove to be who they mean
 * @param nodeCount nodes in the tree
 * @param sessionCount sessions, those of this ensemble's own clients included
 * @param currentMillis everything was here that the old leader had committed at this time, by the clocks of this ensemble; 0: never
 */
public record MigrationStatus(Phase phase, String source, long copyId, int batches, long zxid, long epoch, long timeMillis,
        long digest, long comparedZxid, long differsZxid, long viewOffset, List<String> foreignSchemes, long nodeCount,
        long sessionCount, long currentMillis) {
    private static final int FORMAT = 1;
    public static final MigrationStatus NONE = new MigrationStatus(Phase.NONE, "", 0, 0, 0, 0, 0, 0, 0, 0, 0, List.of(), 0, 0, 0);

    /** Where the migration stands. New ones go to the end: their order is on the disk. */
    public enum Phase {
        /** There is none. */
        NONE,
        /** The tree comes, in batches. */
        COPYING,
        /** The tree is whole and follows the old ensemble's. */
        FOLLOWING,
        /** It was called off, and what was copied is being deleted. */
        CANCELLING,
        /** This ensemble has taken over. */
        TAKEN_OVER;

        /** Whether another ensemble has the say: clients may only read here, and nobody's session expires. */
        public boolean isFollower() {
            return this == COPYING || this == FOLLOWING || this == CANCELLING;
        }
    }

    public JuteWriter writeTo(JuteWriter out) {
        return out.writeInt(FORMAT).writeInt(phase.ordinal()).writeString(source).writeLong(copyId).writeInt(batches)
                .writeLong(zxid).writeLong(epoch).writeLong(timeMillis).writeLong(digest).writeLong(comparedZxid)
                .writeLong(differsZxid).writeLong(viewOffset).writeStrings(foreignSchemes).writeLong(nodeCount)
                .writeLong(sessionCount).writeLong(currentMillis);
    }

    /**
     * Reads what a server has answered.
     *
     * @throws MalformedRecordException when it cannot be read, or is of another version
     */
    public static MigrationStatus read(JuteReader in) throws MalformedRecordException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new MalformedRecordException("the migration status has format " + format + ", but this program supports format "
                    + FORMAT);
        }
        int phase = in.readInt();
        if (phase < 0 || phase >= Phase.values().length) {
            throw new MalformedRecordException("unknown migration phase " + phase);
        }
        return new MigrationStatus(Phase.values()[phase], in.readString(), in.readLong(), in.readInt(), in.readLong(),
                in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readStrings(),
                in.readLong(), in.readLong(), in.remaining() < Long.BYTES ? 0 : in.readLong()); // the last one is not in older records
    }
}
