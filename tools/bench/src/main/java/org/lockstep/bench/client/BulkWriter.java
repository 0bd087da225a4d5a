package org.lockstep.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Creates and deletes znodes as fast as a server can, in pipelined multis. */
@NullMarked
public final class BulkWriter implements Closeable {
    private static final int OPERATIONS_PER_MULTI = 500;
    private static final int MULTIS_IN_FLIGHT = 8;
    private static final int PERSISTENT = 0;
    private static final int PERSISTENT_SEQUENTIAL = 2;
    private static final int ERROR_OFFSET = Integer.BYTES + Long.BYTES;
    /** The type of the entry that ends a multi, and of every result of a multi that failed. */
    private static final int NO_TYPE = -1;

    private final FrameSocket socket;
    private final JuteWriter multi = new JuteWriter();
    private int operations;
    private int sent;
    private int answered;

    BulkWriter(FrameSocket socket) {
        this.socket = socket;
    }

    public void create(String path, byte[] data) throws IOException {
        create(path, data, PERSISTENT);
    }

    public void createSequential(String prefix, byte[] data) throws IOException {
        create(prefix, data, PERSISTENT_SEQUENTIAL);
    }

    public void delete(String path) throws IOException {
        begin(OpCode.DELETE).writeString(path).writeInt(-1);
    }

    /** Sends the rest and waits for all replies. The session stays open. */
    @Override
    public void close() throws IOException {
        if (operations > 0) {
            send();
        }
        awaitReplies(0);
    }

    private void create(String path, byte[] data, int mode) throws IOException {
        begin(OpCode.CREATE).writeString(path).writeBuffer(data);
        multi.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        multi.writeInt(mode);
    }

    private JuteWriter begin(int opcode) throws IOException {
        if (operations == OPERATIONS_PER_MULTI) {
            send();
        }
        if (operations++ == 0) {
            multi.reset().writeInt(0).writeInt(sent + 1).writeInt(OpCode.MULTI);
        }
        return multi.writeInt(opcode).writeBoolean(false).writeInt(-1);
    }

    private void send() throws IOException {
        operations = 0;
        awaitReplies(MULTIS_IN_FLIGHT - 1);
        socket.send(multi.writeInt(NO_TYPE).writeBoolean(true).writeInt(-1));
        sent++;
    }

    private void awaitReplies(int leftInFlight) throws IOException {
        while (sent - answered > leftInFlight) {
            answered++;
            ByteBuffer reply = ByteBuffer.wrap(socket.readFrame()).position(ERROR_OFFSET);
            if (reply.getInt() != ErrorCode.OK || reply.getInt() == NO_TYPE) {
                throw new IOException("the server refused a multi of creates or deletes");
            }
        }
    }
}
