package org.lockstep.zkfiles.io;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Consumer;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** A session with one server, of either program, as any client has it; its end ends the session. One thread. */
public final class ClientLink implements Closeable {
    public static final String CONFIG_PATH = "/zookeeper/config";
    private static final int CONNECT_MILLIS = 2_000;
    private static final int HANDSHAKE_MILLIS = 5_000;
    private static final int SILENCE_MILLIS = 30_000;
    private static final int SESSION_MILLIS = 30_000;
    private static final int PASSWORD_BYTES = 16;
    private static final int XID_AUTH = -4;

    private final Socket socket;
    private final JuteInput in;
    private final JuteWriter out = new JuteWriter();
    private int xid;

    /**
     * What a server has answered.
     *
     * @param error 0, or one of {@link org.lockstep.wire.ErrorCode}
     * @param body the record
     */
    public record Answer(int error, JuteReader body) {
        /** The data at the start of the body; empty for none. */
        public String text() throws MalformedRecordException {
            return Objects.requireNonNullElse(body.readString(), "");
        }
    }

    /**
     * Connects.
     *
     * @param readOnly whether a server will do that takes no writes
     * @throws IOException when nobody serves there, or not in time
     */
    public ClientLink(Dialer dialer, InetSocketAddress server, boolean readOnly) throws IOException {
        this(dialer.connect(server, CONNECT_MILLIS), readOnly);
    }

    /** Opens the session on a connected socket, which may use TLS, and takes ownership of it. */
    public ClientLink(Socket socket, boolean readOnly) throws IOException {
        this.socket = socket;
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            in = new JuteInput(socket.getInputStream());
            out.reset().writeInt(0).writeInt(0).writeLong(0).writeInt(SESSION_MILLIS).writeLong(0)
                    .writeBuffer(new byte[PASSWORD_BYTES]).writeBoolean(readOnly);
            flush();
            in.readBytes(in.readInt());
            socket.setSoTimeout(SILENCE_MILLIS);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private void flush() throws IOException {
        out.setInt(0, out.length() - Integer.BYTES);
        socket.getOutputStream().write(out.array(), 0, out.length());
    }

    /** Proves to be {@code userAndPassword}; returns the error code. */
    public int authenticate(String userAndPassword) throws IOException {
        out.reset().writeInt(0).writeInt(XID_AUTH).writeInt(OpCode.AUTH).writeInt(0).writeString("digest")
                .writeBuffer(userAndPassword.getBytes(StandardCharsets.UTF_8));
        flush();
        return receive().error();
    }

    /** Sends a request; its answer comes in turn. */
    public void send(int opcode, byte[] body) throws IOException {
        out.reset().writeInt(0).writeInt(++xid).writeInt(opcode).writeRaw(body, 0, body.length);
        flush();
    }

    /** Reads the membership. */
    public Answer getConfig() throws IOException {
        send(OpCode.GET_DATA, new JuteWriter().writeString(CONFIG_PATH).writeBoolean(false).toByteArray());
        return receive();
    }

    /** The next answer. */
    public Answer receive() throws IOException {
        JuteReader reader = new JuteReader(in.readBytes(in.readInt()));
        try {
            reader.readInt();
            reader.readLong();
            return new Answer(reader.readInt(), reader);
        } catch (MalformedRecordException e) {
            throw new IOException("malformed response: " + e.getMessage(), e);
        }
    }

    /** Takes the answer to a listing one name at a time, because it may not fit in the heap. Returns its error code. */
    public int receiveNames(Consumer<String> names) throws IOException {
        in.readInt(); // length
        in.readInt(); // xid
        in.readLong(); // zxid
        int error = in.readInt();
        for (int left = error == 0 ? in.readInt() : 0; left > 0; left--) {
            names.accept(in.readString());
        }
        return error;
    }

    @Override
    public void close() {
        try {
            send(OpCode.CLOSE_SESSION, new byte[0]);
            receive();
        } catch (IOException e) {
            // the session runs out by itself
        }
        abort();
    }

    /** Drops the connection; nobody waits for the server. */
    public void abort() {
        try {
            socket.close();
        } catch (IOException e) {
            // it is of no use any more, either way
        }
    }
}
