package org.lockstep.compat.wire;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A session that sets watches or creates ephemerals in bulk. It sends no pings, and expects no events. */
@NullMarked
public final class BulkSession implements Closeable {
    /** Give the server this {@code maxSessionTimeout}. */
    public static final int TIMEOUT_MILLIS = 600_000;

    private static final int REPLY_MILLIS = 120_000;
    /** ZooKeeper keeps its last 500 transactions on the heap, so large ones would count against it. */
    private static final int CREATES_PER_MULTI = 10;

    private static final int EPHEMERAL = 1;
    private static final int SET_WATCHES_XID = -8;
    private static final int SESSION_AT = 8;
    private static final int PASSWORD_AT = 20;
    private static final int ERROR_AT = 12;
    private static final int FIRST_RESULT_AT = 16;

    private final byte[] password = new byte[16];
    private long id;
    private FrameSocket socket;

    public BulkSession(InetSocketAddress server) throws IOException {
        socket = connect(server);
    }

    /** Consecutive paths of 40 characters. They are not top-level, because ZooKeeper keeps metrics for those. */
    public static List<String> paths(long first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(i -> "/zookeeper/a-service-instance-" + (1_000_000_000 + i))
                .toList();
    }

    /** Resumes the session at another server, without its watches. */
    public void moveTo(InetSocketAddress server) throws IOException {
        socket.close();
        socket = connect(server);
    }

    private FrameSocket connect(InetSocketAddress server) throws IOException {
        FrameSocket opened = new FrameSocket(server, REPLY_MILLIS, REPLY_MILLIS);
        try {
            opened.send(FrameSocket.handshake(0, TIMEOUT_MILLIS, id, password));
            ByteBuffer reply = ByteBuffer.wrap(opened.readFrame());
            if (reply.getLong(SESSION_AT) == 0) {
                throw new IOException("the session has expired");
            }
            id = reply.get(PASSWORD_AT, password).getLong(SESSION_AT);
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    /** Sets data watches as a client does after a reconnect. Returns false if the server refuses them. */
    public boolean watch(List<String> existing, List<String> missing) throws IOException {
        JuteWriter frame = request(SET_WATCHES_XID, OpCode.SET_WATCHES).writeLong(Long.MAX_VALUE);
        socket.send(frame.writeStrings(existing).writeStrings(missing).writeInt(0));
        ByteBuffer reply = ByteBuffer.wrap(socket.readFrame());
        if (reply.getInt(0) != SET_WATCHES_XID) {
            throw new IOException("a watch has fired");
        }
        return reply.getInt(ERROR_AT) == ErrorCode.OK;
    }

    /** Creates ephemerals without data. Returns false if the server refuses any. */
    public boolean createEphemerals(List<String> paths) throws IOException {
        int multis = 0;
        for (int from = 0; from < paths.size(); from += CREATES_PER_MULTI) {
            JuteWriter frame = request(++multis, OpCode.MULTI);
            for (String path : paths.subList(from, Math.min(paths.size(), from + CREATES_PER_MULTI))) {
                frame.writeInt(OpCode.CREATE).writeBoolean(false).writeInt(-1);
                frame.writeString(path).writeBuffer(new byte[0]);
                frame.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
                frame.writeInt(EPHEMERAL);
            }
            socket.send(frame.writeInt(-1).writeBoolean(true).writeInt(-1));
        }
        boolean all = true;
        for (int i = 0; i < multis; i++) {
            ByteBuffer reply = ByteBuffer.wrap(socket.readFrame());
            all &= reply.getInt(ERROR_AT) == ErrorCode.OK && reply.getInt(FIRST_RESULT_AT) == OpCode.CREATE;
        }
        return all;
    }

    /** Asks the server to close the session, and does not wait for that. */
    public void end() throws IOException {
        socket.send(request(1, OpCode.CLOSE_SESSION));
    }

    private static JuteWriter request(int xid, int opcode) {
        return FrameSocket.newFrame().writeInt(xid).writeInt(opcode);
    }

    /** Drops the connection. The session lives on. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
