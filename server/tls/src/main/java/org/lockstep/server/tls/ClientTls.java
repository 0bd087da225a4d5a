package org.lockstep.server.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.lockstep.server.config.CertificateRules;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.Id;
import org.lockstep.wire.door.TlsTerms;

/** TLS at the ports for clients: the keys, who may come in with a certificate that is trusted, and as whom. Thread-safe. */
public final class ClientTls implements TlsTerms {
    private final ServerTls keys;
    private final int handshakesMax;
    private volatile CertificateRules rules;
    private volatile int arrivalsOfAddressMax;

    /** @throws ConfigException when the files do not give what a server needs */
    public ClientTls(ServerConfig config) throws ConfigException {
        keys = new ServerTls(config.tls(), true);
        if (config.bindAddress() == null) {
            keys.requireUsable(); // there is no plain port to serve from
        }
        handshakesMax = config.tlsHandshakesMax();
        adopt(config);
    }

    /** Goes by {@code config} from now on; when its keys are refused, nothing changes. */
    public void renew(ServerConfig config) throws ConfigException {
        keys.renew(config.tls());
        adopt(config);
    }

    /** The same for all but the keys. */
    public void adopt(ServerConfig config) {
        CertificateRules before = rules;
        CertificateRules after = config.certificateRules();
        rules = after;
        arrivalsOfAddressMax = config.maxClientCnxns();
        keys.connections().closeIf(certificate -> losesRights(certificate, before, after),
                "the new settings no longer grant its certificate the same rights");
    }

    /** A stricter check of hosts is left to the next handshake, because it may need the name server. */
    private static boolean losesRights(X509Certificate certificate, CertificateRules before, CertificateRules after) {
        if (after.checksHost() && (!before.checksHost() || before.asksDns() && !after.asksDns())) {
            return true;
        }
        try {
            return !CertificateIds.of(certificate, after).containsAll(CertificateIds.of(certificate, before));
        } catch (CertificateException unreadable) {
            return true;
        }
    }

    public ServerTls keys() {
        return keys;
    }

    @Override
    public int handshakesMax() {
        return handshakesMax;
    }

    @Override
    public int arrivalsOfAddressMax() {
        return arrivalsOfAddressMax;
    }

    @Override
    public SslHandler newHandler(ByteBufAllocator buffers, InetAddress client) {
        return keys.newHandler(buffers, client);
    }

    @Override
    public String onFailure(InetAddress client, Throwable failure) {
        return keys.onFailure(client, failure);
    }

    @Override
    public CompletionStage<List<Id>> identify(SSLSession session, InetAddress client) {
        try {
            X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
            certificate.checkValidity(); // a ticket may outlive it
            return admit(certificate, client, rules);
        } catch (SSLPeerUnverifiedException none) {
            return CompletableFuture.completedFuture(List.of());
        } catch (CertificateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletionStage<List<Id>> admit(X509Certificate certificate, InetAddress client, CertificateRules rules)
            throws CertificateException {
        List<Id> ids = CertificateIds.of(certificate, rules);
        if (!rules.checksHost() || CertificateHosts.names(certificate, client.getHostAddress())) {
            return CompletableFuture.completedFuture(ids);
        }
        if (!rules.asksDns()) {
            throw ofAnotherHost(client.getHostAddress());
        }
        CompletableFuture<List<Id>> later = new CompletableFuture<>();
        ServerTls.HELPERS.execute(() -> {
            String name = client.getCanonicalHostName(); // the JDK believes only a name that leads back to the address
            if (CertificateHosts.names(certificate, name)) {
                later.complete(ids);
            } else {
                later.completeExceptionally(ofAnotherHost(name));
            }
        });
        return later;
    }

    private static CertificateException ofAnotherHost(String host) {
        return new CertificateException("its certificate does not match " + host + " (ssl.clientHostnameVerification)");
    }
}
