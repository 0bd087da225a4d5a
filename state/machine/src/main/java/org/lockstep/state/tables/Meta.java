package org.lockstep.state.tables;

import java.nio.charset.StandardCharsets;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateBase;
import org.lockstep.state.membership.Membership;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/** The single values of a checkpoint: how far it goes and what it counts. */
public record Meta(long lastZxid, long nodeCount, long dataBytes, long digest, MigrationStatus migration, Membership membership,
        byte[] options) {
    private static final int FORMAT = 1;
    private static final String COUNTERS = "counters";
    private static final String MARK = "mark";
    private static final String MIGRATION = "migration";
    private static final String MEMBERSHIP = "membership";
    private static final String OPTIONS = "options";

    public void writeTo(Checkpoint.Sink sink, byte[] mark) {
        byte[] value = new JuteWriter().writeInt(FORMAT).writeLong(lastZxid).writeLong(nodeCount).writeLong(dataBytes)
                .writeLong(digest).toByteArray();
        sink.entry(StateBase.Table.META, COUNTERS.getBytes(StandardCharsets.US_ASCII), value);
        sink.entry(StateBase.Table.META, MARK.getBytes(StandardCharsets.US_ASCII), mark);
        sink.entry(StateBase.Table.META, MIGRATION.getBytes(StandardCharsets.US_ASCII),
                migration.copyId() == 0 && migration.viewOffset() == 0 ? null : migration.writeTo(new JuteWriter()).toByteArray());
        sink.entry(StateBase.Table.META, MEMBERSHIP.getBytes(StandardCharsets.US_ASCII),
                membership.isEmpty() ? null : membership.encode());
        sink.entry(StateBase.Table.META, OPTIONS.getBytes(StandardCharsets.US_ASCII), options);
    }

    public static boolean isCounters(byte[] key) {
        return COUNTERS.equals(new String(key, StandardCharsets.US_ASCII));
    }

    public static boolean isMark(byte[] key) {
        return MARK.equals(new String(key, StandardCharsets.US_ASCII));
    }

    public static boolean isMigration(byte[] key) {
        return MIGRATION.equals(new String(key, StandardCharsets.US_ASCII));
    }

    public static boolean isMembership(byte[] key) {
        return MEMBERSHIP.equals(new String(key, StandardCharsets.US_ASCII));
    }

    public static boolean isOptions(byte[] key) {
        return OPTIONS.equals(new String(key, StandardCharsets.US_ASCII));
    }

    /** The counters; the rest has entries of its own. */
    public static Meta read(byte[] value) throws MalformedRecordException {
        JuteReader in = new JuteReader(value);
        int format = in.readInt();
        if (format != FORMAT) {
            throw new MalformedRecordException("the counters have format " + format + ", but this server supports format "
                    + FORMAT);
        }
        return new Meta(in.readLong(), in.readLong(), in.readLong(), in.readLong(), MigrationStatus.NONE,
                Membership.CONFIGURED, null);
    }
}
