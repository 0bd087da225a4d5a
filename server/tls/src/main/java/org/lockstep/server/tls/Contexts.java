package org.lockstep.server.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.internal.tcnative.SSL;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.TlsConfig;

/** Makes of a configuration what connections are made with. */
final class Contexts {
    /** The JDK looks at it whenever it makes a context. */
    private static final String TICKETS_PROPERTY = "jdk.tls.server.enableSessionTicketExtension";

    static {
        Base64Intrinsic.disable();
    }

    private Contexts() {}

    /**
     * For those who connect to this server.
     *
     * @param checksDates the caller finds out whether a certificate has run out; else nobody resumes who may have shown one
     * @param anyUsage as for {@link CertificateChecker}
     */
    static SslContext ofDialed(TlsMaterial material, ProviderChoice provider, boolean checksDates, boolean anyUsage)
            throws ConfigException {
        TlsConfig config = material.config();
        ClientAuth clientAuth = switch (config.clientAuth()) {
            case NEED -> ClientAuth.REQUIRE;
            case WANT -> ClientAuth.OPTIONAL;
            case NONE -> ClientAuth.NONE;
        };
        boolean resumes = !Revocation.isInForce(config) && (checksDates || clientAuth == ClientAuth.NONE);
        return config.supplier() != null ? supplied(config, false, clientAuth)
                : build(material, provider, false, resumes, keys -> SslContextBuilder.forServer(keys).clientAuth(clientAuth)
                        .trustManager(material.trustManager(anyUsage, resumes)));
    }

    /**
     * For those to whom this server connects.
     *
     * @param checksHosts their certificates must name the host that was dialed
     */
    static SslContext ofDialing(TlsMaterial material, boolean checksHosts) throws ConfigException {
        TlsConfig config = material.config();
        String check = checksHosts ? "HTTPS" : null;
        if (config.supplier() == null) {
            return build(material, material.provider(), true, false, keys -> SslContextBuilder.forClient().keyManager(keys)
                    .trustManager(material.trustManager(false, false)).endpointIdentificationAlgorithm(check));
        }
        return withEachEngine(supplied(config, true, ClientAuth.NONE), engine -> {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(check);
            engine.setSSLParameters(parameters);
        });
    }

    private static SslContext build(TlsMaterial material, ProviderChoice provider, boolean dials, boolean resumes,
            Function<KeyManagerFactory, SslContextBuilder> withKeys) throws ConfigException {
        TlsConfig config = material.config();
        try {
            SslContextBuilder builder = withKeys.apply(material.keyManagers(provider.isBoringSsl()))
                    .sslProvider(provider.isBoringSsl() ? SslProvider.OPENSSL : SslProvider.JDK)
                    .protocols(provider.protocols(dials))
                    .ciphers(provider.suites(dials));
            return tried(resumes ? builder.build() : withoutResumption(buildWithoutTickets(builder)));
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new ConfigException("cannot set up TLS with " + config.keyStore() + " and the related settings: "
                    + HandshakeFailures.rootMessage(e) + "; correct the file or setting named", e);
        }
    }

    /** The JDK finds fault with a cipher only when it is to make a connection. */
    private static SslContext tried(SslContext context) {
        ReferenceCountUtil.release(context.newEngine(ByteBufAllocator.DEFAULT));
        return context;
    }

    /** The JDK takes a ticket long after the session's timeout; that holds only for the sessions which it keeps itself. */
    private static synchronized SslContext buildWithoutTickets(SslContextBuilder builder) throws SSLException {
        String before = System.setProperty(TICKETS_PROPERTY, "false");
        try {
            return builder.build();
        } finally {
            System.getProperties().compute(TICKETS_PROPERTY, (name, now) -> before);
        }
    }

    /** Who resumes shows no certificate, so nobody would find out that it was revoked since, or has run out. */
    private static SslContext withoutResumption(SslContext context) {
        if (!(context.sessionContext() instanceof OpenSslSessionContext sessions)) {
            context.sessionContext().setSessionTimeout(1); // seconds, and 0 is for ever; CertificateChecker does the rest
            return context;
        }
        sessions.setSessionCacheEnabled(false);
        return withEachEngine(context,
                engine -> SSL.setOptions(((ReferenceCountedOpenSslEngine) engine).sslPointer(), SSL.SSL_OP_NO_TICKET));
    }

    private static SslContext withEachEngine(SslContext context, Consumer<SSLEngine> setUp) {
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                setUp.accept(engine);
            }
        };
    }

    private static SslContext supplied(TlsConfig config, boolean dials, ClientAuth clientAuth) throws ConfigException {
        try {
            Supplier<?> supplier = (Supplier<?>) Class.forName(config.supplier()).getConstructor().newInstance();
            return tried(new JdkSslContext((SSLContext) supplier.get(), dials,
                    config.ciphers().isEmpty() ? null : config.ciphers(), IdentityCipherSuiteFilter.INSTANCE, null, clientAuth,
                    config.protocols().toArray(String[]::new), false));
        } catch (ReflectiveOperationException | LinkageError | RuntimeException e) {
            throw new ConfigException("context.supplier.class=" + config.supplier() + " did not return an SSLContext ("
                    + (e.getCause() == null ? e : e.getCause()) + "); name a public Supplier<SSLContext>, and "
                    + "put its jar on CLASSPATH", e);
        }
    }
}
