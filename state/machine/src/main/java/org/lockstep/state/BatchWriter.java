package org.lockstep.state;

import java.nio.ByteBuffer;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * Builds the payload of one slot: a header with the sender's time, then commands back to back.
 *
 * <pre>
 * long timeMillis; int count;
 * per command: int opcode; long sessionId; int attach; int cxid;
 *     int idsLength (-1: as the command before); ids; int bodyLength; body
 * </pre>
 *
 * Reusable after {@link #begin}; not thread-safe.
 */
public final class BatchWriter {
    static final int COUNT_AT = Long.BYTES;
    static final int HEADER_BYTES = COUNT_AT + Integer.BYTES;
    /** Bytes a command takes beside its identities and its body. */
    public static final int COMMAND_BYTES = Integer.BYTES * 5 + Long.BYTES;

    /** This bit of an opcode, small numbers above and below 0, is another than its sign only where the command is left out. */
    static final int LEFT_OUT = 1 << 30;

    /** A body of this size fills a batch, so no command is expected after it. */
    static final int LARGE_BODY_BYTES = 256 * 1024;

    private final JuteWriter out = new JuteWriter(64 * 1024);
    private int count;
    private byte[] lastIds;
    /** The whole batch if its last body is large, and otherwise null. {@link #out} then lacks that body. */
    private byte[] finished;

    /** Starts an empty batch. {@code timeMillis} is the ensemble's time at the sender: the ctime and mtime of all that the batch does. */
    public void begin(long timeMillis) {
        out.reset();
        out.writeLong(timeMillis);
        out.writeInt(0);
        count = 0;
        lastIds = null;
        finished = null;
    }

    /** Replaces the time that {@link #begin} was given. To be called before {@link #toByteArray}. */
    public void setTime(long timeMillis) {
        ByteBuffer.wrap(finished == null ? out.array() : finished).putLong(0, timeMillis);
    }

    /**
     * Adds a command. {@code ids} is a jute vector of identities, compared by reference with the command before, so a
     * connection's unchanged array costs nothing when repeated.
     */
    public void add(int opcode, long sessionId, int attach, int cxid, byte[] ids, byte[] body, int bodyOffset, int bodyLength) {
        if (finished != null) {
            out.writeRaw(finished, out.length(), finished.length - out.length());
            finished = null;
        }
        out.writeInt(opcode);
        out.writeLong(sessionId);
        out.writeInt(attach);
        out.writeInt(cxid);
        if (ids == lastIds) {
            out.writeInt(-1);
        } else {
            out.writeBuffer(ids);
            lastIds = ids;
        }
        out.writeInt(bodyLength);
        out.setInt(COUNT_AT, ++count);
        if (bodyLength < LARGE_BODY_BYTES) {
            out.writeRaw(body, bodyOffset, bodyLength);
        } else {
            finishWith(body, bodyOffset, bodyLength);
        }
    }

    /** Builds the batch at its exact size, so that the large body is copied only once. */
    private void finishWith(byte[] body, int bodyOffset, int bodyLength) {
        int bodyAt = out.length();
        byte[] batch = new byte[bodyAt + bodyLength];
        System.arraycopy(body, bodyOffset, batch, bodyAt, bodyLength); // first, so that the JIT compiler skips zeroing this part
        System.arraycopy(out.array(), 0, batch, 0, bodyAt);
        finished = batch;
    }

    /** Bytes that {@link #add} would write for a command with {@code ids} and a body of {@code bodyLength}. */
    public long bytesOf(byte[] ids, int bodyLength) {
        return COMMAND_BYTES + (long) bodyLength + (ids == lastIds ? 0 : ids.length);
    }

    static boolean isLeftOut(int code) {
        return (code ^ code << 1) < 0;
    }

    /**
     * The same batch with its command {@code number}, counted from 0, marked as left out, for every server that reads it from here
     * on.
     *
     * @throws MalformedRecordException when this is no batch, or has fewer commands
     */
    public static byte[] leaveOut(byte[] batch, int number) throws MalformedRecordException {
        BatchReader reader = new BatchReader().wrap(batch, 0, batch.length);
        Command command = new Command();
        int at = HEADER_BYTES;
        for (int i = 0; i <= number; i++) {
            at = i == 0 ? at : command.bodyOffset + command.bodyLength;
            if (!reader.next(command)) {
                throw new MalformedRecordException("a batch of " + reader.count() + " commands has no command number " + number);
            }
        }
        byte[] marked = batch.clone();
        if (!command.leftOut) {
            ByteBuffer.wrap(marked).putInt(at, command.opcode ^ LEFT_OUT);
        }
        return marked;
    }

    public int count() {
        return count;
    }

    public int length() {
        return finished != null ? finished.length : out.length();
    }

    /** The batch as it stands, in an array that this writer will not change. */
    public byte[] toByteArray() {
        return finished != null ? finished : out.toByteArray();
    }
}
