package org.lockstep.server.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.TlsConfig;
import org.lockstep.wire.door.ClientLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys that hold now. New ones are for connections that come later, but open ones must stay trusted. */
public final class ServerTls {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);
    private static final ClientLog CLIENT_LOG = ClientLog.of(ServerTls.class);
    private static final int HELPERS_MAX = 8;

    /** For handshakes that ask other machines about a certificate: the I/O loops have other clients. */
    static final Executor HELPERS = new ThreadPoolExecutor(HELPERS_MAX, HELPERS_MAX, 1, TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(), new DefaultThreadFactory("lockstep-revocation", true));

    static {
        ((ThreadPoolExecutor) HELPERS).allowCoreThreadTimeOut(true);
    }

    private final boolean checksDates;
    private final TlsConnections connections = new TlsConnections();
    private volatile ListenerContexts contexts;
    private volatile List<CertificateExpiry> certificates = List.of();
    private TlsMaterial material;
    private TlsConfig config;
    private FileStamps read;

    /** @throws ConfigException when the files do not give what a server needs */
    public ServerTls(TlsConfig config) throws ConfigException {
        this(config, false);
    }

    /** @param checksDates as for {@link Contexts#ofDialed} */
    ServerTls(TlsConfig config, boolean checksDates) throws ConfigException {
        this.checksDates = checksDates;
        renew(config);
    }

    /** Takes the keys of {@code newConfig} for whoever connects from now on; when they are refused, nothing changes. */
    public synchronized void renew(TlsConfig newConfig) throws ConfigException {
        FileStamps before = FileStamps.of(newConfig);
        TlsMaterial loaded = TlsMaterial.load(newConfig);
        loaded.requireNoWorseThan(material);
        contexts = new ListenerContexts(loaded, checksDates);
        loaded.logIfProviderDiffers(material);
        material = loaded;
        certificates = loaded.certificates();
        loaded.logFindings();
        config = newConfig;
        read = before;
        connections.checkAgainst(loaded);
    }

    /** @throws ConfigException when no handshake can succeed with these keys */
    synchronized void requireUsable() throws ConfigException {
        material.requireUsable();
    }

    /** To be called now and then: takes keys whose files have changed, and checks the open connections. */
    public synchronized void look() {
        connections.checkIfDue();
        FileStamps now = FileStamps.of(config);
        if (!config.reload() || now.equals(read)) {
            return;
        }
        try {
            renew(config);
            LOG.info("TLS: the files of {} have changed; new connections use the new keys", config.keyStore());
        } catch (ConfigException e) {
            read = now; // say it once for each change
            LOG.warn("TLS: reload failed, keeping the previous keys: {}", e.getMessage());
        }
    }

    /** Adds TLS to a new connection, and logs a failed handshake. Plain text, if it is taken, is told by its first bytes. */
    public void addTo(Channel channel, boolean takesPlainText) {
        InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
        if (client == null) {
            channel.close(); // it has gone already
            return;
        }
        channel.pipeline().addLast(!takesPlainText ? newHandler(channel.alloc(), client.getAddress())
                : new OptionalSslHandler(contexts.of(client.getAddress())) {
                    @Override
                    protected SslHandler newSslHandler(ChannelHandlerContext connection, SslContext same) {
                        return newHandler(connection.alloc(), client.getAddress());
                    }
                });
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext connection, Object event) {
                // A probe that only connects and closes is no failure.
                if (event instanceof SslHandshakeCompletionEvent handshake && handshake.cause() instanceof SSLException failure) {
                    CLIENT_LOG.warn("Closing {} on {}: TLS handshake failed: {}", client, channel.localAddress(),
                            onFailure(client.getAddress(), failure));
                }
                connection.fireUserEventTriggered(event);
            }
        });
    }

    /** The certificates that new connections depend on. Does not wait for a reload. */
    public List<CertificateExpiry> certificates() {
        return certificates;
    }

    /** What does the work, for the log. */
    public synchronized String provider() {
        return material.provider().name();
    }

    SslHandler newHandler(ByteBufAllocator buffers, InetAddress client) {
        ListenerContexts now = contexts;
        return connections.watch(
                now.checksRevocation() ? now.of(client).newHandler(buffers, HELPERS) : now.of(client).newHandler(buffers));
    }

    TlsConnections connections() {
        return connections;
    }

    /** Takes note of a failed handshake, and returns its cause for the log. */
    String onFailure(InetAddress client, Throwable failure) {
        contexts.onFailure(client, failure);
        return HandshakeFailures.describe(failure);
    }
}
