package org.lockstep.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * A plain blocking client with one session: lays out what a run needs and looks at what it left. Not thread-safe, and only
 * {@link #putAll} is fast: it pipelines.
 */
public final class BenchClient implements Closeable {
    private static final int READ_TIMEOUT_MILLIS = 30_000;
    private static final int WINDOW = 256;
    private static final int HEADER_BYTES = 16;
    private static final int SESSION_AT = 8;
    private static final int PASSWORD_AT = 20;
    private static final int PING_XID = -2;

    private final FrameSocket socket;
    private final JuteWriter writer = new JuteWriter();
    private final Session session;
    private int lastXid;

    /** What a client needs to resume its session on a new connection. */
    static final class Session {
        private final int timeoutMillis;
        private final int readTimeoutMillis;
        private final byte[] password = new byte[Handshake.PASSWORD_BYTES];
        private long id;
        private long lastZxid;

        Session(int timeoutMillis, int readTimeoutMillis) {
            this.timeoutMillis = timeoutMillis;
            this.readTimeoutMillis = readTimeoutMillis;
        }
    }

    /** Opens a session, or fails within {@code timeoutMillis} for the connection and as much for the answer. */
    public BenchClient(InetSocketAddress server, int timeoutMillis) throws IOException {
        this(server, false, timeoutMillis);
    }

    /** As the other, over TLS if {@code tls}. */
    public BenchClient(InetSocketAddress server, boolean tls, int timeoutMillis) throws IOException {
        this(server, tls, timeoutMillis, new Session(Handshake.TIMEOUT_MILLIS, READ_TIMEOUT_MILLIS));
    }

    /** Opens or resumes the session. If it has expired, this attempt fails and the next opens a new one. */
    BenchClient(InetSocketAddress server, boolean tls, int timeoutMillis, Session session) throws IOException {
        this.session = session;
        FrameSocket opened = null;
        try {
            opened = new FrameSocket(tls ? TlsChannel.blockingSocket() : new Socket(), server, timeoutMillis, timeoutMillis);
            opened.send(FrameSocket.handshake(session.lastZxid, session.timeoutMillis, session.id, session.password));
            ByteBuffer reply = ByteBuffer.wrap(opened.readFrame());
            if (!Handshake.granted(reply, 0)) {
                session.id = 0;
                throw new IOException("refused by the server");
            }
            session.id = reply.getLong(SESSION_AT);
            reply.get(PASSWORD_AT, session.password);
            opened.socket().setSoTimeout(session.readTimeoutMillis);
        } catch (IOException e) {
            if (opened != null) {
                opened.close();
            }
            throw new IOException(Handshake.noSession(server, e), e);
        }
        socket = opened;
    }

    /** Creates {@code path} and its missing ancestors, without data. */
    public void createPath(String path) throws IOException {
        for (int slash = path.indexOf('/', 1); ; slash = path.indexOf('/', slash + 1)) {
            String ancestor = slash < 0 ? path : path.substring(0, slash);
            ByteBuffer reply = call(OpCode.CREATE, ancestor, new byte[0]);
            if (error(reply) != ErrorCode.NODE_EXISTS) {
                body(reply, "create", ancestor);
            }
            if (slash < 0) {
                return;
            }
        }
    }

    /** Makes the nodes {@code stem + 0 .. stem + (count - 1)} exist and hold {@code data}. */
    public void putAll(String stem, int count, byte[] data) throws IOException {
        if (pipeline(OpCode.CREATE, stem, count, data) > 0) {
            setAll(stem, count, data);
        }
    }

    /** Overwrites the nodes that {@link #putAll} has created. */
    public void setAll(String stem, int count, byte[] data) throws IOException {
        pipeline(OpCode.SET_DATA, stem, count, data);
    }

    /** Reads a node's data; null when there is no such node. */
    public byte[] getData(String path) throws IOException {
        ByteBuffer reply = call(OpCode.GET_DATA, path, null);
        return error(reply) == ErrorCode.NO_NODE ? null : readBuffer(body(reply, "getData", path));
    }

    void create(String path) throws IOException {
        body(call(OpCode.CREATE, path, new byte[0]), "create", path);
    }

    public void setData(String path, byte[] data) throws IOException {
        body(call(OpCode.SET_DATA, path, data), "setData", path);
    }

    public void sync() throws IOException {
        body(call(OpCode.SYNC, "/", null), "sync", "/");
    }

    public void ping() throws IOException {
        socket.send(FrameSocket.newFrame().writeInt(PING_XID).writeInt(OpCode.PING));
        readReply();
    }

    /** Drops the connection, from any thread; the session lives on. */
    public void drop() throws IOException {
        socket.close();
    }

    /** The number of children of {@code path}; -1 when there is no such node. */
    public int countChildren(String path) throws IOException {
        ByteBuffer reply = call(OpCode.GET_CHILDREN, path, null);
        return error(reply) == ErrorCode.OK ? reply.getInt(HEADER_BYTES) : -1;
    }

    public List<String> children(String path) throws IOException {
        ByteBuffer reply = body(call(OpCode.GET_CHILDREN, path, null), "getChildren", path);
        List<String> names = new ArrayList<>();
        for (int left = reply.getInt(); left > 0; left--) {
            names.add(new String(readBuffer(reply), StandardCharsets.UTF_8));
        }
        return names;
    }

    public void delete(String path) throws IOException {
        body(call(OpCode.DELETE, path, null), "delete", path);
    }

    /** Needs a server with {@code keeperExtensions}. */
    public void removeRecursive(String path) throws IOException {
        body(call(OpCode.REMOVE_RECURSIVE, path, null), "removeRecursive", path);
    }

    /** For many creates or deletes. Close the result before the next call to this client. */
    public BulkWriter bulk() {
        return new BulkWriter(socket);
    }

    /** Closes the session, then the connection. */
    @Override
    public void close() throws IOException {
        try (socket) {
            call(OpCode.CLOSE_SESSION, null, null);
        }
    }

    /** Sends {@code count} requests, a window at a time; returns how many found their node in existence. */
    private int pipeline(int opcode, String stem, int count, byte[] data) throws IOException {
        int sent = 0;
        int existing = 0;
        JuteWriter burst = new JuteWriter(1 << 16);
        for (int got = 0; got < count; got++) {
            if (sent == got) {
                burst.reset();
                for (; sent < Math.min(count, got + WINDOW); sent++) {
                    encode(opcode, Template.path(stem, sent), data);
                    burst.writeRaw(writer.array(), 0, writer.length());
                }
                socket.write(burst.array(), 0, burst.length());
            }
            int error = error(readReply());
            if (error == ErrorCode.NODE_EXISTS) {
                existing++;
            } else if (error != ErrorCode.OK) {
                throw new IOException("preparing " + Template.path(stem, got) + " failed with error " + error);
            }
        }
        return existing;
    }

    private ByteBuffer call(int opcode, String path, byte[] data) throws IOException {
        encode(opcode, path, data);
        socket.write(writer.array(), 0, writer.length());
        ByteBuffer reply = readReply();
        if (reply.getInt(0) != lastXid) {
            throw new IOException("received a reply to a different request than xid " + lastXid);
        }
        return reply;
    }

    private void encode(int opcode, String path, byte[] data) {
        writer.reset().writeInt(0).writeInt(++lastXid).writeInt(opcode);
        switch (opcode) {
            case OpCode.CREATE -> writer.writeString(path).writeBuffer(data)
                    .writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone").writeInt(0);
            case OpCode.SET_DATA -> writer.writeString(path).writeBuffer(data).writeInt(-1);
            case OpCode.GET_DATA, OpCode.GET_CHILDREN -> writer.writeString(path).writeBoolean(false);
            case OpCode.DELETE -> writer.writeString(path).writeInt(-1);
            case OpCode.REMOVE_RECURSIVE -> writer.writeString(path).writeInt(Integer.MAX_VALUE);
            case OpCode.SYNC -> writer.writeString(path);
            case OpCode.CLOSE_SESSION -> { }
            default -> throw new IllegalArgumentException("opcode " + opcode);
        }
        writer.setInt(0, writer.length() - Integer.BYTES);
    }

    private ByteBuffer readReply() throws IOException {
        ByteBuffer reply = ByteBuffer.wrap(socket.readFrame());
        if (reply.limit() < HEADER_BYTES) {
            throw new IOException("reply of " + reply.limit() + " bytes is too short");
        }
        session.lastZxid = Math.max(session.lastZxid, reply.getLong(Integer.BYTES));
        return reply;
    }

    private static int error(ByteBuffer reply) {
        return reply.getInt(HEADER_BYTES - Integer.BYTES);
    }

    /** Skips the reply's header, or fails if it reports an error. */
    private static ByteBuffer body(ByteBuffer reply, String request, String path) throws IOException {
        if (error(reply) != ErrorCode.OK) {
            throw new IOException(request + " " + path + " failed with error " + error(reply));
        }
        return reply.position(HEADER_BYTES);
    }

    private static byte[] readBuffer(ByteBuffer reply) {
        byte[] bytes = new byte[Math.max(0, reply.getInt())];
        reply.get(bytes);
        return bytes;
    }
}
