package org.lockstep.server.warmup;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Sessions on {@link ScratchServers}. They all send the same requests, and discard the replies. */
@NullMarked
final class ScratchClients implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int EVENT_XID = -1;
    private static final int ANY_VERSION = -1;
    private static final byte[] DATA = new byte[100];
    private static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, new Id("world", "anyone")));

    private final List<Socket> sockets = new ArrayList<>();

    /** Opens that many more sessions. */
    void connect(ScratchServer server, int count) throws IOException {
        JuteWriter handshake = new JuteWriter().writeInt(0).writeInt(0).writeLong(0);
        handshake.writeInt(TIMEOUT_MILLIS).writeLong(0).writeBuffer(new byte[16]);
        int before = sockets.size();
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort());
            sockets.add(socket);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            write(socket, handshake);
        }
        for (Socket socket : sockets.subList(before, sockets.size())) {
            awaitReply(socket);
        }
    }

    int size() {
        return sockets.size();
    }

    /** Sends a request from one session only, and waits for the reply. */
    void callFrom(int index, JuteWriter request) throws IOException {
        write(sockets.get(index), request);
        awaitReply(sockets.get(index));
    }

    void call(JuteWriter request) throws IOException {
        send(request);
        awaitReplies();
    }

    void send(JuteWriter request) throws IOException {
        for (Socket socket : sockets) {
            write(socket, request);
        }
    }

    /** Waits for one reply on each session. */
    void awaitReplies() throws IOException {
        for (Socket socket : sockets) {
            awaitReply(socket);
        }
    }

    static JuteWriter create(String path, boolean ephemeral) {
        return request(OpCode.CREATE, path).writeBuffer(DATA).writeAcls(OPEN).writeInt(ephemeral ? 1 : 0);
    }

    static JuteWriter read(int opcode, String path, boolean watch) {
        return request(opcode, path).writeBoolean(watch);
    }

    static JuteWriter setData(String path) {
        return request(OpCode.SET_DATA, path).writeBuffer(DATA).writeInt(ANY_VERSION);
    }

    static JuteWriter delete(String path) {
        return request(OpCode.DELETE, path).writeInt(ANY_VERSION);
    }

    private static JuteWriter request(int opcode, String path) {
        return new JuteWriter().writeInt(0).writeInt(1).writeInt(opcode).writeString(path);
    }

    /** @param frame begins with space for its length */
    private static void write(Socket socket, JuteWriter frame) throws IOException {
        frame.setInt(0, frame.length() - Integer.BYTES);
        socket.getOutputStream().write(frame.array(), 0, frame.length());
    }

    private static void awaitReply(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int xid;
        do {
            int length = in.readInt();
            xid = in.readInt();
            in.skipNBytes(length - Integer.BYTES);
        } while (xid == EVENT_XID);
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
