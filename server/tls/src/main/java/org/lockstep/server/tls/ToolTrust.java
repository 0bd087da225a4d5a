package org.lockstep.server.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks a server's certificate and host name for a command. Commands reach the server of their own machine by a
 * loopback address, which certificates rarely name. There, a name from a {@code server.N} line will do, and so will
 * the very certificate that zoo.cfg gives that server.
 */
@NullMarked
final class ToolTrust extends X509ExtendedTrustManager {
    private final List<Store> stores;
    private final List<X509Certificate> ownCertificates;
    private final boolean trustsOwn;
    private final List<String> serverHosts;
    private final boolean checksNames;
    private final List<String> givenHosts;

    /** A trust store, with its name for messages. */
    record Store(String name, X509ExtendedTrustManager manager) {}

    /** The message names the cause and the remedy. */
    static final class RejectedException extends CertificateException {
        RejectedException(String message) {
            super(message);
        }
    }

    /**
     * Checks against any of {@code stores}.
     *
     * @param trustsOwn whether {@code ownCertificates} need no trusted issuer: zoo.cfg may list only the clients' CA
     * @param givenHosts the certificate must name one of these; if empty, the host of the connection
     */
    ToolTrust(
            List<Store> stores,
            List<X509Certificate> ownCertificates,
            boolean trustsOwn,
            List<String> serverHosts,
            boolean checksNames,
            List<String> givenHosts) {
        this.stores = stores;
        this.ownCertificates = ownCertificates;
        this.trustsOwn = trustsOwn;
        this.serverHosts = serverHosts;
        this.checksNames = checksNames;
        this.givenHosts = givenHosts;
    }

    /** Passes the connection on, because a trust manager skips {@code jdk.tls.disabledAlgorithms} without one. */
    private interface ChainCheck {
        void run(X509ExtendedTrustManager manager) throws CertificateException;
    }

    /** The trust manager would also check the host name, by stricter rules than this class. */
    private static SSLParameters withoutNameCheck(SSLParameters parameters) {
        parameters.setEndpointIdentificationAlgorithm("");
        return parameters;
    }

    private void check(X509Certificate[] chain, @Nullable String peerHost, ChainCheck chainCheck)
            throws CertificateException {
        if (peerHost == null) {
            throw new CertificateException("the server's host name is not known");
        }
        String host = peerHost.replaceAll("[\\[\\]]", "");
        X509Certificate certificate = chain[0];
        boolean local = isThisMachine(host);
        boolean own = local && ownCertificates.contains(certificate);
        if (!own || !trustsOwn) {
            checkIssuer(chain, chainCheck);
        }
        List<String> hosts = givenHosts.isEmpty() ? List.of(host) : givenHosts;
        Stream<String> aliases = local ? Stream.concat(Stream.of("localhost"), serverHosts.stream()) : Stream.empty();
        if (checksNames
                && !own
                && Stream.concat(hosts.stream(), aliases)
                        .noneMatch(name -> CertificateHosts.names(certificate, name))) {
            throw new RejectedException("its certificate is for " + namesIn(certificate) + ", not for "
                    + String.join(" or ", hosts) + "; connect by a name in the certificate, or reissue it");
        }
    }

    private void checkIssuer(X509Certificate[] chain, ChainCheck chainCheck) throws RejectedException {
        List<String> failures = new ArrayList<>();
        for (Store store : stores) {
            try {
                if (store.manager().getAcceptedIssuers().length == 0) {
                    throw new CertificateException("it contains no trusted certificate");
                }
                chainCheck.run(store.manager());
                return;
            } catch (CertificateException e) {
                failures.add(store.name() + ": " + HandshakeFailures.rootMessage(e));
            }
        }
        X509Certificate certificate = chain[0];
        String remedy = certificate.getNotAfter().getTime() < System.currentTimeMillis()
                ? "renew it"
                : ToolTls.remedy(ToolStores.TRUST_STORE, "the CA's certificate");
        throw new RejectedException("its certificate, issued by "
                + certificate.getIssuerX500Principal().getName() + ", is not trusted (" + String.join("; ", failures)
                + "); " + remedy);
    }

    private static String namesIn(X509Certificate certificate) throws CertificateException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? certificate.getSubjectX500Principal().getName()
                : String.join(
                        ", ",
                        names.stream()
                                .map(name -> name.get(1))
                                .filter(String.class::isInstance)
                                .map(String.class::cast)
                                .toList());
    }

    private static boolean isThisMachine(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress()
                    || address.isAnyLocalAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        SSLSocket tls = (SSLSocket) socket;
        tls.setSSLParameters(withoutNameCheck(tls.getSSLParameters()));
        check(
                chain,
                tls.getHandshakeSession().getPeerHost(),
                manager -> manager.checkServerTrusted(chain, authType, tls));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        engine.setSSLParameters(withoutNameCheck(engine.getSSLParameters()));
        check(chain, engine.getPeerHost(), manager -> manager.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, null, manager -> manager.checkServerTrusted(chain, authType));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("a command accepts no connections");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
