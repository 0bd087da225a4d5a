package org.lockstep.server.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.PeerTlsConfig;
import org.lockstep.server.config.TlsConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS between servers. Both ends show a certificate that somebody trusted vouches for, and that names the host which the
 * configuration gives for them; nobody's name server is asked.
 *
 * <p>The event loop that keeps the order encrypts what goes to the few other servers, as handing it over to another thread would
 * take longer. Handshakes, which strangers may begin at will, have threads of their own.
 */
public final class PeerTls implements PeerSecurity, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTls.class);
    private static final int LOOK_SECONDS = 5;
    /** Whoever takes no bytes any more is not told that the connection ends. */
    private static final int FAREWELL_MILLIS = 10;
    /** Without the port, no session is kept for resumption, which would skip the check of the peer's certificate. */
    private static final int NO_PORT = -1;

    private final ScheduledThreadPoolExecutor helpers =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("lockstep-peer-tls", true));
    private final TlsConnections incoming = new TlsConnections();
    private final TlsConnections outgoing = new TlsConnections();
    private volatile SslContext dialed;
    private volatile SslContext dialing;
    private volatile List<CertificateExpiry> certificates = List.of();
    private PeerTlsConfig config;
    private TlsMaterial material;
    /** The same object as {@link #material}, unless a separate store is configured. */
    private TlsMaterial dialingMaterial;
    private FileStamps read;

    /** @throws ConfigException when the files do not give what a server needs */
    public PeerTls(PeerTlsConfig config) throws ConfigException {
        renew(config);
        helpers.scheduleWithFixedDelay(this::look, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
        LOG.info("TLS between servers enabled, using {}{}", material.provider().name(), !config.plainToo() ? ""
                : config.dials() ? "; other servers may connect without it (portUnification)"
                : "; this server connects without it (sslQuorum), other servers may connect with or without it");
    }

    /** @throws ConfigException when {@link #renew} would refuse these keys */
    public synchronized void checkRenewal(PeerTlsConfig newConfig) throws ConfigException {
        TlsMaterial loaded = load(newConfig.keys(), material);
        ofDialed(newConfig, loaded);
        Contexts.ofDialing(loadForDialing(newConfig, loaded), newConfig.checksHosts());
    }

    /** @throws ConfigException when this server can never connect with another */
    public synchronized void requireUsable() throws ConfigException {
        if (!config.plainToo()) {
            material.requireUsable();
            dialingMaterial.requireUsable();
        }
    }

    private static TlsMaterial load(TlsConfig keys, TlsMaterial previous) throws ConfigException {
        TlsMaterial loaded = TlsMaterial.load(keys);
        loaded.requireNoWorseThan(previous);
        return loaded;
    }

    private TlsMaterial loadForDialing(PeerTlsConfig newConfig, TlsMaterial accepting) throws ConfigException {
        return newConfig.dialingKeys().equals(newConfig.keys()) ? accepting : load(newConfig.dialingKeys(), dialingMaterial);
    }

    private static SslContext ofDialed(PeerTlsConfig config, TlsMaterial material) throws ConfigException {
        return Contexts.ofDialed(material, material.provider(), false, config.anyUsage());
    }

    /** Why servers with the same settings would reject this one when it connects to them. */
    static Optional<String> usageProblem(PeerTlsConfig config, TlsMaterial material) {
        return config.anyUsage() || material.allowsClientAuth() ? Optional.empty()
                : Optional.of(config.dialingKeys().keyStore() + ": the certificate lacks the extended key usage clientAuth, so other "
                        + "servers reject it; set ssl.quorum.clientAuth=none on all servers, or reissue it");
    }

    /** Takes the keys of {@code newConfig} for connections made from now on; when they are refused, nothing changes. */
    public synchronized void renew(PeerTlsConfig newConfig) throws ConfigException {
        FileStamps before = FileStamps.of(newConfig.keys(), newConfig.dialingKeys());
        TlsMaterial loaded = load(newConfig.keys(), material);
        TlsMaterial forDialing = loadForDialing(newConfig, loaded);
        SslContext newDialed = ofDialed(newConfig, loaded);
        dialing = Contexts.ofDialing(forDialing, newConfig.checksHosts());
        dialed = newDialed;
        loaded.logIfProviderDiffers(material);
        material = loaded;
        dialingMaterial = forDialing;
        List<TlsMaterial> all = Stream.of(loaded, forDialing).distinct().toList();
        certificates = all.stream().flatMap(each -> each.certificates().stream()).distinct().toList();
        all.forEach(TlsMaterial::logFindings);
        usageProblem(newConfig, forDialing).ifPresent(problem -> LOG.error("TLS cannot work: {}", problem));
        config = newConfig;
        read = before;
        incoming.checkAgainst(loaded);
        outgoing.checkAgainst(forDialing);
    }

    /** The certificates that new connections depend on. Does not wait for a reload. */
    public List<CertificateExpiry> certificates() {
        return certificates;
    }

    private synchronized void look() {
        incoming.checkIfDue();
        outgoing.checkIfDue();
        FileStamps now = FileStamps.of(config.keys(), config.dialingKeys());
        if (!config.keys().reload() || now.equals(read)) {
            return;
        }
        try {
            renew(config);
            LOG.info("TLS between servers: the files of {} have changed; new connections use the new keys",
                    config.keys().keyStore());
        } catch (ConfigException e) {
            read = now; // say it once for each change
            LOG.warn("TLS between servers: reload failed, keeping the previous keys: {}", e.getMessage());
        }
    }

    @Override
    public void guardArrival(Channel channel) {
        channel.pipeline().addLast(current().plainToo() ? new EitherWay(dialed) : forArrival(dialed, channel.alloc()),
                new HandshakeFailures.Explainer());
    }

    private synchronized PeerTlsConfig current() {
        return config;
    }

    private SslHandler forArrival(SslContext context, ByteBufAllocator buffers) {
        return incoming.watch(quick(context.newHandler(buffers, helpers)));
    }

    private static SslHandler quick(SslHandler handler) {
        handler.setCloseNotifyFlushTimeoutMillis(FAREWELL_MILLIS);
        return handler;
    }

    /** Finds out by the first bytes whether the other end speaks TLS. */
    private final class EitherWay extends OptionalSslHandler {
        EitherWay(SslContext context) {
            super(context);
        }

        @Override
        protected SslHandler newSslHandler(ChannelHandlerContext ctx, SslContext context) {
            return forArrival(context, ctx.alloc());
        }
    }

    @Override
    public void guardDial(Channel channel, PeerAddress peer) {
        if (current().dials()) {
            channel.pipeline().addLast(outgoing.watch(quick(dialing.newHandler(channel.alloc(), peer.host(), NO_PORT, helpers))),
                    new HandshakeFailures.Explainer());
        }
    }

    @Override
    public String doubt(Channel channel, PeerAddress claimed) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return null; // it was let in without
        }
        try {
            X509Certificate certificate = (X509Certificate) handler.engine().getSession().getPeerCertificates()[0];
            return !current().checksHosts() || CertificateHosts.names(certificate, claimed.host()) ? null
                    : "its certificate (" + certificate.getSubjectX500Principal().getName() + ") does not match " + claimed.host()
                            + ", the configured host of that server";
        } catch (SSLPeerUnverifiedException none) {
            return "it presented no certificate";
        }
    }

    @Override
    public boolean isAsSafeAsDialed(Channel arrival) {
        return !current().dials() || arrival.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public boolean joinsFrames() {
        return true;
    }

    @Override
    public void close() {
        helpers.shutdownNow();
    }
}
