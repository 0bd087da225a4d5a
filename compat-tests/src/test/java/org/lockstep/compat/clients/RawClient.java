package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * A client of bare frames: it pipelines, sees every zxid, sends no pings, and does what no well-behaved library does. Requests
 * are ZooKeeper's records or Lockstep's {@link JuteWriter}s. Not thread-safe.
 */
public final class RawClient implements AutoCloseable {
    private static final int READ_TIMEOUT_MILLIS = 30_000;
    private static final int EVENT_XID = -1;

    private final FrameSocket socket;
    private final JuteWriter gathered = new JuteWriter();
    private ConnectResponse session;
    private int lastXid;

    /**
     * A reply's header and where its body starts.
     *
     * @param receivedNanos System.nanoTime() as soon as the reply had come
     */
    public record Reply(int xid, long zxid, int error, JuteReader body, long receivedNanos) {}

    /** The server refused to resume the session. */
    public static final class SessionExpiredException extends IOException {
        private static final long serialVersionUID = 1L;

        SessionExpiredException(long sessionId) {
            super("session 0x" + Long.toHexString(sessionId) + " is unknown to the server");
        }
    }

    /** Takes over a connection, and sends nothing. */
    public RawClient(FrameSocket socket) {
        this.socket = socket;
    }

    /** Connects and sends nothing. */
    public RawClient(String host, int port) throws IOException {
        this(new FrameSocket(new InetSocketAddress(host, port), READ_TIMEOUT_MILLIS, READ_TIMEOUT_MILLIS));
    }

    /** Connects and sends nothing. */
    public RawClient(ServerProcess server) throws IOException {
        this(server.host(), server.port());
    }

    /** Opens a session on loopback. The client waits for replies as long as a server may take to start. */
    public static RawClient withSession(int port, int timeoutMillis) throws IOException {
        return withSession(port, timeoutMillis, 0, new byte[16]);
    }

    /** The same, but resumes the session unless {@code sessionId} is 0. */
    public static RawClient withSession(int port, int timeoutMillis, long sessionId, byte[] password) throws IOException {
        int patienceMillis = (int) ServerProcess.PATIENCE.toMillis();
        InetSocketAddress address = new InetSocketAddress(ServerProcess.HOST, port);
        RawClient client = new RawClient(new FrameSocket(address, patienceMillis, patienceMillis));
        try {
            ConnectResponse response = client.handshake(0, timeoutMillis, sessionId, password);
            if (response.getTimeOut() <= 0 || response.getProtocolVersion() != 0) {
                throw new SessionExpiredException(sessionId);
            }
            return client;
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** A connection with a new session, or a resumed one. */
    public ConnectResponse handshake(long lastZxidSeen, int timeoutMillis, long sessionId, byte[] password) throws IOException {
        write(frame(new ConnectRequest(0, lastZxidSeen, timeoutMillis, sessionId, password, false)));
        session = new ConnectResponse();
        session.deserialize(readFrame(), "connect");
        return session;
    }

    /** A connection with a new session. */
    public ConnectResponse handshake(int timeoutMillis) throws IOException {
        return handshake(0, timeoutMillis, 0, new byte[16]);
    }

    public long sessionId() {
        return session.getSessionId();
    }

    public byte[] password() {
        return session.getPasswd();
    }

    /** Sends bytes as they are. */
    void write(byte[] bytes) throws IOException {
        socket.write(bytes, 0, bytes.length);
    }

    /** Sends a request; {@code body} may be null for those without one. */
    void send(int xid, int opCode, Record body) throws IOException {
        write(request(xid, opCode, body));
    }

    /** Queues a request with the next xid; {@link #flush} sends it. */
    public void gather(int opCode, JuteWriter body) {
        gathered.writeInt(2 * Integer.BYTES + body.length()).writeInt(++lastXid).writeInt(opCode);
        gathered.writeRaw(body.array(), 0, body.length());
    }

    public void flush() throws IOException {
        socket.write(gathered.array(), 0, gathered.length());
        gathered.truncate(0);
    }

    /** Waits for the next reply or watch event. */
    public Reply receive() throws IOException {
        JuteReader frame = new JuteReader(socket.readFrame());
        long receivedNanos = System.nanoTime();
        try {
            return new Reply(frame.readInt(), frame.readLong(), frame.readInt(), frame, receivedNanos);
        } catch (MalformedRecordException e) {
            throw new IOException(e);
        }
    }

    /** Sends a request and waits for its reply. Skips watch events. */
    public Reply call(int opCode, JuteWriter body) throws IOException {
        gather(opCode, body);
        flush();
        Reply reply = receive();
        while (reply.xid() == EVENT_XID) {
            reply = receive();
        }
        return reply;
    }

    /** The same for a request that must end with {@code expectedError}. Returns the zxid of the reply. */
    public long call(int opCode, Record request, int expectedError) throws IOException {
        byte[] bytes = serialize(request);
        Reply reply = call(opCode, new JuteWriter().writeRaw(bytes, 0, bytes.length));
        assertEquals(expectedError, reply.error(), request::toString);
        return reply.zxid();
    }

    /** The same for a request that must succeed. */
    public long call(int opCode, Record request) throws IOException {
        return call(opCode, request, 0);
    }

    /** Reads the header of the next reply; its body is left unread. */
    ReplyHeader readReply() throws IOException {
        ReplyHeader header = new ReplyHeader();
        header.deserialize(readFrame(), "reply");
        return header;
    }

    /** Reads the next reply, which must have such a body. */
    <T extends Record> T readReply(T body) throws IOException {
        BinaryInputArchive frame = readFrame();
        new ReplyHeader().deserialize(frame, "reply");
        body.deserialize(frame, "body");
        return body;
    }

    /** True when the server closes the connection, whatever it sends before. */
    boolean isClosedByServer() throws IOException {
        byte[] sink = new byte[8192];
        try {
            int read = socket.input().read(sink);
            while (read >= 0) {
                read = socket.input().read(sink);
            }
            return true;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }

    public Socket socket() {
        return socket.socket();
    }

    /** Drops the connection without closing the session. */
    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** One frame: a length and the record. */
    static byte[] frame(Record record) {
        return framed(serialize(record));
    }

    /** One frame: a length, a request header and the record, if any. */
    static byte[] request(int xid, int opCode, Record body) {
        byte[] header = serialize(new RequestHeader(xid, opCode));
        byte[] rest = body == null ? new byte[0] : serialize(body);
        return framed(ByteBuffer.allocate(header.length + rest.length).put(header).put(rest).array());
    }

    /** A length and these bytes. */
    static byte[] framed(byte[] body) {
        return ByteBuffer.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).array();
    }

    private BinaryInputArchive readFrame() throws IOException {
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(socket.readFrame()));
    }

    private static byte[] serialize(Record record) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            record.serialize(BinaryOutputArchive.getArchive(bytes), "record");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Creates a znode that is open to all, in a session of its own. */
    public static void create(ServerProcess server, String path, byte[] data) throws IOException {
        try (RawClient client = withSession(server.port(), ServerExtension.SESSION_TIMEOUT_MILLIS)) {
            client.call(ZooDefs.OpCode.create, new CreateRequest(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0));
        }
    }
}
