package org.lockstep.server.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.NullMarked;

/** The JDK's trust manager, with errors that name the rejected certificate and the trust store. */
@NullMarked
final class CertificateChecker extends X509ExtendedTrustManager {
    /** The key exchange of TLS 1.3, which asks of a certificate only that it may sign. */
    private static final String SIGNING = "UNKNOWN";

    private final X509ExtendedTrustManager delegate;
    private final String store;
    private final boolean anyUsage;
    private final boolean resumes;
    private final boolean trustsNobody;

    /**
     * Wraps {@code delegate}, which was loaded from {@code store}.
     *
     * @param anyUsage a client may also present a certificate that is valid only for servers
     * @param resumes a client may resume its session, and then presents no certificate
     */
    CertificateChecker(X509ExtendedTrustManager delegate, String store, boolean anyUsage, boolean resumes) {
        this.delegate = delegate;
        this.store = store;
        this.anyUsage = anyUsage;
        this.resumes = resumes;
        this.trustsNobody = delegate.getAcceptedIssuers().length == 0;
    }

    private interface Check {
        void run() throws CertificateException;
    }

    private void check(X509Certificate[] chain, Check check) throws CertificateException {
        try {
            if (trustsNobody) {
                throw new CertificateException("the store contains no trusted certificate");
            }
            check.run();
        } catch (CertificateException e) {
            throw new CertificateException(
                    "the certificate " + chain[0].getSubjectX500Principal().getName() + ", issued by "
                            + chain[0].getIssuerX500Principal().getName() + ", was rejected ("
                            + HandshakeFailures.rootMessage(e) + "; checked against " + store + ")",
                    e);
        }
    }

    /** Both checks need the connection, or they would skip {@code jdk.tls.disabledAlgorithms}. */
    private void checkClient(X509Certificate[] chain, Check asClient, Check asServer) throws CertificateException {
        check(chain, () -> {
            try {
                asClient.run();
            } catch (CertificateException e) {
                if (!anyUsage) {
                    throw e;
                }
                asServer.run();
            }
        });
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkClient(
                chain,
                () -> delegate.checkClientTrusted(chain, authType),
                () -> delegate.checkServerTrusted(chain, SIGNING));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClient(
                chain,
                () -> delegate.checkClientTrusted(chain, authType, socket),
                () -> delegate.checkServerTrusted(chain, SIGNING, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClient(
                chain,
                () -> delegate.checkClientTrusted(chain, authType, engine),
                () -> delegate.checkServerTrusted(chain, SIGNING, engine));
        SSLSession session = engine.getHandshakeSession();
        if (!resumes && session != null) {
            session.invalidate(); // the JDK has no switch for resumption, but issues no ticket for an invalid session
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, () -> delegate.checkServerTrusted(chain, authType));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, () -> delegate.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, () -> delegate.checkServerTrusted(chain, authType, engine));
    }

    /** A client withholds a certificate whose issuer is not listed here, even one that is trusted by itself. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return anyUsage ? new X509Certificate[0] : delegate.getAcceptedIssuers();
    }
}
