package org.lockstep.server;

import static org.lockstep.server.ScratchClients.create;
import static org.lockstep.server.ScratchClients.delete;
import static org.lockstep.server.ScratchClients.read;
import static org.lockstep.server.ScratchClients.setData;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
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
        LockstepServer first = servers.start().get(0);
        try (ScratchClients clients = new ScratchClients()) {
            clients.connect(first, CLIENTS);
            exercise(clients, "/first");
            JuteWriter read = read(OpCode.GET_DATA, "/first2", true);
            clients.call(read);
            first.handOver(sinkFor(inheritance));
            clients.send(read);
            LockstepServer second = servers.start(servers.firstConfig(), inheritance.listeners());
            inheritance.passTo(second.heir());
            clients.awaitReplies();
            clients.call(setData("/first2"));
            exercise(clients, "/second");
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
    private static void exercise(ScratchClients clients, String prefix) throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            String path = prefix + round;
            clients.callFrom(0, create(path, round % 2 == 1));
            clients.callFrom(0, read(OpCode.GET_DATA, path, true));
            clients.callFrom(0, setData(path));
            clients.callFrom(0, read(OpCode.EXISTS, path, true));
            clients.callFrom(0, read(OpCode.GET_CHILDREN2, "/", true));
        }
        clients.callFrom(0, delete(prefix + 0));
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
