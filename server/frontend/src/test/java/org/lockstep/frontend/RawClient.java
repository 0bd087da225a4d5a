package org.lockstep.frontend;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A bare client whose handshake is sent and answered in two steps, so that a test can do something in between. */
final class RawClient implements Closeable {
    static final int TIMEOUT_MILLIS = 1_000;
    static final int EVENT_XID = -1;
    static final int PING_XID = -2;
    private static final int PATIENCE_MILLIS = 120_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private int xid;
    long sessionId;
    byte[] password = new byte[16];
    int requestedTimeoutMillis = TIMEOUT_MILLIS;
    int timeoutMillis;
    boolean readOnly;
    long lastZxid;

    /** A reply. */
    record Frame(int xid, long zxid, int err, JuteReader body) {}

    RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(socket.getOutputStream());
    }

    /** Asks for the session whose id, password and last zxid are set here; a new one while the id is 0. */
    RawClient hello(boolean readOnlyWillDo) throws IOException {
        send(new JuteWriter().writeInt(0).writeLong(lastZxid).writeInt(requestedTimeoutMillis).writeLong(sessionId)
                .writeBuffer(password).writeBoolean(readOnlyWillDo));
        return this;
    }

    /** Takes the session over from {@code other}: id, password, and what it has seen. */
    RawClient as(RawClient other) {
        sessionId = other.sessionId;
        password = other.password;
        lastZxid = other.lastZxid;
        return this;
    }

    /** Waits for the answer to the handshake. */
    RawClient welcomed() throws IOException {
        try {
            JuteReader answer = new JuteReader(frame());
            answer.readInt();
            timeoutMillis = answer.readInt();
            sessionId = answer.readLong();
            password = answer.readBuffer();
            readOnly = answer.readBoolean();
            return this;
        } catch (MalformedRecordException e) {
            throw new IOException(e);
        }
    }

    private void send(JuteWriter frame) throws IOException {
        byte[] bytes = new byte[Integer.BYTES + frame.length()];
        System.arraycopy(new JuteWriter().writeInt(frame.length()).array(), 0, bytes, 0, Integer.BYTES);
        System.arraycopy(frame.array(), 0, bytes, Integer.BYTES, frame.length());
        out.write(bytes);
        out.flush();
    }

    private byte[] frame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    void ask(int opcode, JuteWriter body) throws IOException {
        JuteWriter frame = new JuteWriter().writeInt(++xid).writeInt(opcode);
        frame.writeRaw(body.array(), 0, body.length());
        send(frame);
    }

    Frame answer() throws IOException {
        try {
            JuteReader reader = new JuteReader(frame());
            Frame frame = new Frame(reader.readInt(), reader.readLong(), reader.readInt(), reader);
            lastZxid = Math.max(lastZxid, frame.zxid());
            return frame;
        } catch (MalformedRecordException e) {
            throw new IOException(e);
        }
    }

    /** Something to send. */
    interface Sending {
        void run() throws IOException;
    }

    /** Sends on another thread, which blocks while the server does not read. */
    CompletableFuture<Void> inBackground(Sending sending) {
        return CompletableFuture.runAsync(() -> {
            try {
                sending.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Whether the server has sent something that was not read yet. */
    boolean hasInput() throws IOException {
        return in.available() > 0;
    }

    /** Discards this much input, without regard to frames. */
    void skip(int bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    int call(int opcode, JuteWriter body) throws IOException {
        ask(opcode, body);
        return answer().err();
    }

    int create(String path, int flags) throws IOException {
        return call(OpCode.CREATE, createBody(path, flags));
    }

    int exists(String path) throws IOException {
        return call(OpCode.EXISTS, new JuteWriter().writeString(path).writeBoolean(false));
    }

    int ping() throws IOException {
        return call(OpCode.PING, new JuteWriter());
    }

    static JuteWriter setBody(String path, String data) {
        return new JuteWriter().writeString(path).writeString(data).writeInt(-1);
    }

    /** The body of a setWatches for that many missing znodes. */
    static JuteWriter restoreBody(String prefix, int count) {
        List<String> paths = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        return new JuteWriter().writeLong(0).writeInt(0).writeStrings(paths).writeInt(0);
    }

    static JuteWriter getBody(String path, boolean watch) {
        return new JuteWriter().writeString(path).writeBoolean(watch);
    }

    static JuteWriter createBody(String path, int flags) {
        return new JuteWriter().writeString(path).writeBuffer("d".getBytes(StandardCharsets.UTF_8))
                .writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone").writeInt(flags);
    }

    /** True when the server has closed the connection, or does so within the socket's timeout, and says nothing before that. */
    boolean isClosedWithoutAWord() throws IOException {
        try {
            return in.read() < 0;
        } catch (java.net.SocketException e) {
            return true;
        }
    }

    void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Ends the connection at once, whatever is on its way. */
    void abort() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
