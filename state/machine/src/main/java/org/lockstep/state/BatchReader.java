package org.lockstep.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;

/** Walks the commands of a batch written by {@link BatchWriter}. Reusable; not thread-safe. */
public final class BatchReader {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final JuteReader in = new JuteReader();
    private Object batch;
    private long timeMillis;
    private int count;
    private int read;
    private int idsOffset;
    private int idsLength;

    /** Opens a batch; the array is read in place. */
    public BatchReader wrap(byte[] batch, int offset, int length) throws MalformedRecordException {
        in.wrap(batch, offset, length);
        timeMillis = in.readLong();
        count = in.readCount(BatchWriter.COMMAND_BYTES);
        read = 0;
        this.batch = new Object();
        idsOffset = offset;
        idsLength = 0;
        return this;
    }

    /** The sender's wall clock when it closed the batch, in milliseconds since the epoch. */
    public long timeMillis() {
        return timeMillis;
    }

    public int count() {
        return count;
    }

    /** How many commands a whole batch holds, without reading it otherwise. */
    public static int countOf(byte[] batch) {
        return (int) INT.get(batch, BatchWriter.COUNT_AT);
    }

    /** The {@link #timeMillis} of a whole batch, without reading it otherwise. */
    public static long timeMillisOf(byte[] batch) {
        return (long) LONG.get(batch, 0);
    }

    public boolean hasNext() {
        return read < count;
    }

    /** Fills {@code command} with the next one; false at the end. */
    public boolean next(Command command) throws MalformedRecordException {
        if (read >= count) {
            return false;
        }
        command.batch = batch;
        read++;
        command.buffer = in.buffer();
        int code = in.readInt();
        command.leftOut = BatchWriter.isLeftOut(code);
        command.opcode = command.leftOut ? code ^ BatchWriter.LEFT_OUT : code;
        command.sessionId = in.readLong();
        command.attach = in.readInt();
        command.cxid = in.readInt();
        int idsAt = in.position() + Integer.BYTES;
        int length = in.skipBuffer();
        if (length >= 0) {
            idsOffset = idsAt;
            idsLength = length;
        }
        command.idsOffset = idsOffset;
        command.idsLength = idsLength;
        command.bodyOffset = in.position() + Integer.BYTES;
        command.bodyLength = in.skipBuffer();
        if (command.bodyLength < 0) {
            throw new MalformedRecordException("command without a body");
        }
        return true;
    }
}
