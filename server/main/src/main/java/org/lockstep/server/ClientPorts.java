package org.lockstep.server;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.tls.CertificateExpiry;
import org.lockstep.server.tls.ClientTls;
import org.lockstep.wire.door.ClientDoor;
import org.lockstep.wire.door.DetachedListener;
import org.lockstep.wire.door.InheritedListeners;
import org.lockstep.wire.door.Reception;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ports that clients come to: one for plain text, one for TLS, or one for both. */
final class ClientPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientPorts.class);

    /** How often to look whether the keys have changed. */
    private static final int LOOK_SECONDS = 5;

    private final ClientDoor door;
    private final EventLoopGroup io;
    private final ClientTls tls;
    private InetSocketAddress plain;
    private InetSocketAddress secure;

    /** What listens. */
    @FunctionalInterface
    private interface Listening {
        void listen(ClientPorts ports) throws IOException;
    }

    /** @param failed hears of whatever the threads for TLS do not survive */
    static ClientPorts open(ServerConfig config, EventLoop loop, Reception desk, Thread.UncaughtExceptionHandler failed,
            InheritedListeners inherited) throws StartException {
        return open(config, loop, desk, failed, inherited, ports -> ports.listen(config));
    }

    /** The port for the time before the takeover of a running ZooKeeper. */
    static ClientPorts openUntilTakeover(ServerConfig config, EventLoop loop, Reception desk, Thread.UncaughtExceptionHandler failed,
            InheritedListeners inherited) throws StartException {
        return open(config, loop, desk, failed, inherited, ports -> ports.plain = ports.door.listen(config.addressUntilTakeover()));
    }

    private static ClientPorts open(ServerConfig config, EventLoop loop, Reception desk, Thread.UncaughtExceptionHandler failed,
            InheritedListeners inherited, Listening listening) throws StartException {
        ClientPorts ports = null;
        try {
            ports = new ClientPorts(config, loop, desk, failed);
            ports.door.inherit(inherited);
            listening.listen(ports);
            return ports;
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        } catch (IOException e) {
            ports.close();
            throw new StartException(ExitCode.UNABLE_TO_BIND_PORT, e.getMessage() + "; stop the process that uses the port, or "
                    + "change clientPort or clientPortAddress", e);
        }
    }

    private ClientPorts(ServerConfig config, EventLoop loop, Reception desk, Thread.UncaughtExceptionHandler failed)
            throws ConfigException {
        tls = config.tls() == null ? null : new ClientTls(config);
        io = tls == null && config.ioThreads() == 1 ? null : ClientDoor.newIoLoops("lockstep-io", config.ioThreads(), failed);
        door = new ClientDoor(loop, ConfiguredOptions.door(config), desk);
    }

    private void listen(ServerConfig config) throws IOException {
        // Scripts and probes take an answer on the plain port to mean that the server is up, so that port opens last.
        if (config.secureBindAddress() != null) {
            secure = door.listen(config.secureBindAddress(), io, tls, config.handshakeTimeoutMillis(), false);
        }
        if (config.portUnification() && config.bindAddress() == null) {
            LOG.warn("client.portUnification has no effect without clientPort: secureClientPort accepts only TLS");
        } else if (config.portUnification()) {
            plain = door.listen(config.bindAddress(), io, tls, config.handshakeTimeoutMillis(), true);
        } else if (config.bindAddress() != null) {
            plain = config.ioThreads() == 1 ? door.listen(config.bindAddress()) : door.listen(config.bindAddress(), io);
        }
        if (tls != null) {
            io.next().scheduleWithFixedDelay(tls.keys()::look, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
            LOG.info("TLS enabled on {}, using {}", secure == null ? plain : secure, tls.keys().provider());
        }
    }

    /** Where plain clients come, or all if they must speak TLS. */
    InetSocketAddress address() {
        return plain == null ? secure : plain;
    }

    /** The port for plain clients; {@link ServerConfig#NO_PORT} without one. */
    int plainPort() {
        return plain == null ? ServerConfig.NO_PORT : plain.getPort();
    }

    /** Whether a client could still reach a plain port at the host of {@code local}. The port's number may have changed. */
    boolean acceptsPlainTextAt(InetSocketAddress local) {
        return plain != null && local != null
                && (plain.getAddress().isAnyLocalAddress() || plain.getAddress().equals(local.getAddress()) || isUnknown(local));
    }

    /** The client has hung up, and only its last requests are left. */
    private static boolean isUnknown(InetSocketAddress local) {
        return local.getPort() == 0;
    }

    ClientDoor door() {
        return door;
    }

    /** Gives up the listeners. The main event loop is told of each socket that they have accepted before any later task. */
    List<DetachedListener> detachListeners() {
        List<DetachedListener> listeners = door.detachListeners();
        if (io != null) {
            io.forEach(thread -> thread.submit(() -> { }).awaitUninterruptibly());
        }
        return listeners;
    }

    List<CertificateExpiry> certificates() {
        return tls == null ? List.of() : tls.keys().certificates();
    }

    /** Reads keys and certificates again; when they are refused, nothing changes. */
    void renew(ServerConfig config) throws ConfigException {
        if (tls != null) {
            tls.renew(config);
        }
    }

    /** Goes by the limits of {@code config}, with the keys that it has. */
    void adopt(ServerConfig config) {
        if (tls != null) {
            tls.adopt(config);
        }
    }

    @Override
    public void close() {
        door.close();
        if (io != null) {
            io.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
