package org.lockstep.state.journal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Turn;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * Consecutive records that can be decoded without any other chunk: the unit in which the journal is stored and dropped.
 * {@link ChunkWriter} describes the records. Its stored fields never change, so a checkpoint's thread may read them.
 */
@NullMarked
final class Chunk {
    private static final int FORMAT = 1;
    /** Estimates of the heap that the objects take. They decide what is dropped, so they are part of the format. */
    private static final int CHUNK_OVERHEAD_BYTES = 128;

    private static final int ACL_OVERHEAD_BYTES = 24;

    /** The zxid of the record before this chunk, or the one after which the journal began. */
    final long previousZxid;
    /** The zxid of the last record; {@link #previousZxid} if there is none. */
    final long lastZxid;
    /** The time of the first record; 0 if there is none. */
    final long firstTimeMillis;
    /** The encoded ACLs that the records refer to. */
    final List<byte[]> acls;

    final byte[] records;
    private @Nullable PathFilter filter;

    Chunk(long previousZxid, long lastZxid, long firstTimeMillis, List<byte[]> acls, byte[] records) {
        this.previousZxid = previousZxid;
        this.lastZxid = lastZxid;
        this.firstTimeMillis = firstTimeMillis;
        this.acls = acls;
        this.records = records;
    }

    /** What the chunk counts for against the journal's limit. */
    long bytes() {
        long bytes = CHUNK_OVERHEAD_BYTES + records.length;
        for (byte[] acl : acls) {
            bytes += bytesOf(acl);
        }
        return bytes;
    }

    static int bytesOf(byte[] acl) {
        return ACL_OVERHEAD_BYTES + acl.length;
    }

    /**
     * False only if no record is at or below a path with one of these hash codes. The first call builds a filter, so
     * that writes never pay for it, and later readers can skip the chunk.
     */
    boolean mayHaveAny(int[] pathHashes, Turn turn) {
        if (filter == null) {
            filter = new PathFilter(records.length);
            ChunkReader reader = new ChunkReader(this);
            while (reader.next()) {
                reader.addPathTo(filter);
            }
            turn.isOver(reader.takeSteps()); // the caller's next query ends the turn
        }
        for (int hash : pathHashes) {
            if (filter.mayContain(hash)) {
                return true;
            }
        }
        return false;
    }

    byte[] encode() {
        JuteWriter out = new JuteWriter((int) bytes()).writeInt(FORMAT);
        out.writeLong(previousZxid).writeLong(lastZxid).writeLong(firstTimeMillis);
        out.writeInt(acls.size());
        acls.forEach(out::writeBuffer);
        return out.writeBuffer(records).toByteArray();
    }

    static Chunk decode(byte[] value) throws MalformedRecordException {
        JuteReader in = new JuteReader(value);
        int format = in.readInt();
        if (format != FORMAT) {
            throw new MalformedRecordException(
                    "the event journal has format " + format + ", but this server supports format " + FORMAT);
        }
        long previousZxid = in.readLong();
        long lastZxid = in.readLong();
        long firstTimeMillis = in.readLong();
        List<byte[]> acls = new ArrayList<>();
        for (int left = in.readCount(Integer.BYTES); left > 0; left--) {
            acls.add(readBytes(in));
        }
        return new Chunk(previousZxid, lastZxid, firstTimeMillis, List.copyOf(acls), readBytes(in));
    }

    private static byte[] readBytes(JuteReader in) throws MalformedRecordException {
        byte[] bytes = in.readBuffer();
        if (bytes == null) {
            throw new MalformedRecordException("a chunk of the event journal has a null field");
        }
        return bytes;
    }
}
