package org.lockstep.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.wire.door.DetachedListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Rehearses a handover on scratch data, so that clients do not wait for classes and native libraries to load, or for
 * the JIT. One of the {@link ScratchServers} answers some requests, and passes its clients to its successor.
 */
@NullMarked
final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final int ENSEMBLE_SIZE = 3;
    private static final int ROUNDS = 10;
    /** The JVM compiles a method after 200 calls. */
    private static final int CLIENTS = 300;

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int EVENT_XID = -1;
    private static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, new Id("world", "anyone")));

    private WarmUp() {}

    /** A failure only makes the real handover slower. */
    static void run(boolean standalone) {
        try {
            Path directory = Files.createTempDirectory("lockstep-warm-up");
            Runnable unmute = muteLog();
            try (ScratchServers servers = new ScratchServers(directory, standalone ? 1 : ENSEMBLE_SIZE)) {
                rehearse(servers);
            } finally {
                unmute.run();
                DirectoryReplacement.deleteTree(directory);
            }
        } catch (IOException | ConfigException | RuntimeException e) {
            LOG.warn("Cannot warm up in java.io.tmpdir, so clients will wait longer: {}", e.toString());
        }
    }

    private static void rehearse(ScratchServers servers) throws IOException, StartException {
        Inheritance inheritance = new Inheritance(servers.firstConfig());
        LockstepServer first = servers.start();
        List<Socket> clients = new ArrayList<>();
        try {
            while (clients.size() < CLIENTS) {
                Socket client = new Socket(InetAddress.getLoopbackAddress(), first.clientPort());
                clients.add(client);
                client.setSoTimeout(TIMEOUT_MILLIS);
            }
            JuteWriter handshake = new JuteWriter().writeInt(0).writeInt(0).writeLong(0);
            send(clients, handshake.writeInt(TIMEOUT_MILLIS).writeLong(0).writeBuffer(new byte[16]));
            awaitReplies(clients);
            exercise(clients.subList(0, 1), "/first");
            JuteWriter read = request(OpCode.GET_DATA, "/first2").writeBoolean(true);
            call(clients, read);
            first.handOver(sinkFor(inheritance));
            send(clients, read);
            LockstepServer second = servers.start(servers.firstConfig(), inheritance.listeners());
            inheritance.passTo(second.heir());
            awaitReplies(clients);
            call(
                    clients,
                    request(OpCode.SET_DATA, "/first2").writeBuffer(new byte[1]).writeInt(-1));
            exercise(clients.subList(0, 1), "/second");
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static HandoverSink sinkFor(Inheritance inheritance) {
        return new HandoverSink() {
            @Override
            public void listeners(List<DetachedListener> listeners) {
                listeners.forEach(inheritance::add);
            }

            @Override
            public void connection(KeptConnection connection) {
                inheritance.add(connection);
            }

            @Override
            public void finished(int closedSessions) {}
        };
    }

    /** Leaves watches behind. */
    private static void exercise(List<Socket> clients, String prefix) throws IOException {
        byte[] data = new byte[100];
        for (int round = 0; round < ROUNDS; round++) {
            String path = prefix + round;
            int ephemeral = round % 2;
            call(
                    clients,
                    request(OpCode.CREATE, path)
                            .writeBuffer(data)
                            .writeAcls(OPEN)
                            .writeInt(ephemeral));
            call(clients, request(OpCode.GET_DATA, path).writeBoolean(true));
            call(clients, request(OpCode.SET_DATA, path).writeBuffer(data).writeInt(-1));
            call(clients, request(OpCode.EXISTS, path).writeBoolean(true));
            call(clients, request(OpCode.GET_CHILDREN2, "/").writeBoolean(true));
        }
        call(clients, request(OpCode.DELETE, prefix + 0).writeInt(-1));
    }

    private static JuteWriter request(int opcode, String path) {
        return new JuteWriter().writeInt(0).writeInt(1).writeInt(opcode).writeString(path);
    }

    private static void call(List<Socket> clients, JuteWriter frame) throws IOException {
        send(clients, frame);
        awaitReplies(clients);
    }

    /** @param frame begins with room for its length */
    private static void send(List<Socket> clients, JuteWriter frame) throws IOException {
        frame.setInt(0, frame.length() - Integer.BYTES);
        for (Socket client : clients) {
            client.getOutputStream().write(frame.array(), 0, frame.length());
        }
    }

    private static void awaitReplies(List<Socket> clients) throws IOException {
        for (Socket client : clients) {
            DataInputStream in = new DataInputStream(client.getInputStream());
            int xid;
            do {
                int length = in.readInt();
                xid = in.readInt();
                in.skipNBytes(length - Integer.BYTES);
            } while (xid == EVENT_XID);
        }
    }

    /** The scratch server's lines would be taken for those of the real one. Returns what ends the silence. */
    private static Runnable muteLog() {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return () -> {};
        }
        TurboFilter silence = new TurboFilter() {
            @Override
            public FilterReply decide(
                    Marker marker,
                    ch.qos.logback.classic.Logger logger,
                    Level level,
                    String format,
                    Object[] arguments,
                    Throwable cause) {
                return FilterReply.DENY;
            }
        };
        context.addTurboFilter(silence);
        return () -> context.getTurboFilterList().remove(silence);
    }
}
