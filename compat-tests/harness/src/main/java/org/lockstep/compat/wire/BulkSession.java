package org.lockstep.compat.wire;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A session that sets watches or creates ephemerals in bulk. It pings only on demand, and reads no events. */
@NullMarked
public final class BulkSession implements Closeable {
    /** Give the server this {@code maxSessionTimeout}. */
    public static final int TIMEOUT_MILLIS = 600_000;

    private static final int REPLY_MILLIS = 120_000;
    private static final int MAX_IN_FLIGHT = 200;
    /** ZooKeeper keeps its last 500 transactions on the heap, so large ones would count against it. */
    private static final int CREATES_PER_MULTI = 10;

    private static final int PERSISTENT = 0;
    private static final int EPHEMERAL = 1;
    private static final int RECURSIVE = 1;
    private static final int PING_XID = -2;
    private static final int SET_WATCHES_XID = -8;
    private static final int SESSION_AT = 8;
    private static final int PASSWORD_AT = 20;
    private static final int ZXID_AT = 4;
    private static final int ERROR_AT = 12;
    private static final int FIRST_RESULT_AT = 16;

    private final byte[] password = new byte[16];
    private final int timeoutMillis;
    private final int receiveBufferBytes;
    private long id;
    private FrameSocket socket;

    public BulkSession(InetSocketAddress server) throws IOException {
        this(server, TIMEOUT_MILLIS, 0);
    }

    /** @param receiveBufferBytes 0 for the system's default */
    public BulkSession(InetSocketAddress server, int timeoutMillis, int receiveBufferBytes) throws IOException {
        this.timeoutMillis = timeoutMillis;
        this.receiveBufferBytes = receiveBufferBytes;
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
        Socket plain = new Socket();
        if (receiveBufferBytes > 0) {
            plain.setReceiveBufferSize(receiveBufferBytes);
        }
        FrameSocket opened = new FrameSocket(plain, server, REPLY_MILLIS, REPLY_MILLIS);
        try {
            opened.send(FrameSocket.handshake(0, timeoutMillis, id, password));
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
        socket.send(setWatches(Long.MAX_VALUE, existing, missing));
        ByteBuffer reply = ByteBuffer.wrap(socket.readFrame());
        if (reply.getInt(0) != SET_WATCHES_XID) {
            throw new IOException("a watch has fired");
        }
        return reply.getInt(ERROR_AT) == ErrorCode.OK;
    }

    /** The request that restores the data watches of a client that has seen this zxid. */
    public static JuteWriter setWatches(long zxid, List<String> existing, List<String> missing) {
        JuteWriter frame = request(SET_WATCHES_XID, OpCode.SET_WATCHES).writeLong(zxid);
        return frame.writeStrings(existing).writeStrings(missing).writeInt(0);
    }

    public void watchRecursively(String path) throws IOException {
        socket.send(request(1, OpCode.ADD_WATCH).writeString(path).writeInt(RECURSIVE));
        readSuccess();
    }

    public void ping() throws IOException {
        socket.send(request(PING_XID, OpCode.PING));
        readSuccess();
    }

    /** Creates persistent znodes without data, and returns the last zxid. */
    public long create(List<String> paths) throws IOException {
        return sendAll(paths, path -> writeCreate(request(1, OpCode.CREATE), path, PERSISTENT));
    }

    /** Sets the data of these znodes, which fires their watches. */
    public void change(List<String> paths) throws IOException {
        sendAll(
                paths,
                path -> request(1, OpCode.SET_DATA)
                        .writeString(path)
                        .writeBuffer(new byte[0])
                        .writeInt(-1));
    }

    private long sendAll(List<String> paths, Function<String, JuteWriter> request) throws IOException {
        long zxid = 0;
        int sent = 0;
        for (int answered = 0; answered < paths.size(); answered++) {
            while (sent < Math.min(paths.size(), answered + MAX_IN_FLIGHT)) {
                socket.send(request.apply(paths.get(sent++)));
            }
            zxid = readSuccess();
        }
        return zxid;
    }

    /** Returns the zxid of the next reply. */
    private long readSuccess() throws IOException {
        ByteBuffer reply = ByteBuffer.wrap(socket.readFrame());
        if (reply.getInt(ERROR_AT) != ErrorCode.OK) {
            throw new IOException("a request failed with error " + reply.getInt(ERROR_AT));
        }
        return reply.getLong(ZXID_AT);
    }

    private static JuteWriter writeCreate(JuteWriter frame, String path, int mode) {
        frame.writeString(path).writeBuffer(new byte[0]);
        frame.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        return frame.writeInt(mode);
    }

    /** Creates ephemerals without data. Returns false if the server refuses any. */
    public boolean createEphemerals(List<String> paths) throws IOException {
        int multis = 0;
        for (int from = 0; from < paths.size(); from += CREATES_PER_MULTI) {
            JuteWriter frame = request(++multis, OpCode.MULTI);
            for (String path : paths.subList(from, Math.min(paths.size(), from + CREATES_PER_MULTI))) {
                frame.writeInt(OpCode.CREATE).writeBoolean(false).writeInt(-1);
                writeCreate(frame, path, EPHEMERAL);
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
