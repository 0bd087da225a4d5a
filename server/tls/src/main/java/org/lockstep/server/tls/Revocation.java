package org.lockstep.server.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Security;
import java.security.cert.CertPathBuilder;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.PKIXRevocationChecker.Option;
import java.security.cert.X509CertSelector;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.TlsConfig;

/** Finds out whether the other end's certificate was revoked; that asks machines elsewhere, and takes its time. */
final class Revocation {
    private static final String ALGORITHM = "PKIX";
    /** The JDK looks at the lists that certificates name only if it is told to. */
    private static final String LISTS_PROPERTY = "com.sun.security.enableCRLDP";

    private Revocation() {}

    static boolean checks(TlsConfig config) {
        return config.crl() || config.ocsp();
    }

    /** Also if the JVM's own trust manager does the checks. */
    static boolean isInForce(TlsConfig config) {
        return checks(config) || Boolean.getBoolean("com.sun.net.ssl.checkRevocation");
    }

    /** Who is trusted, as long as nobody has revoked the certificate; who cannot be looked up is not. */
    static TrustManagerFactory trusted(TlsConfig config) throws ConfigException, GeneralSecurityException, IOException {
        KeyStore authorities = config.trustStore() == null ? ofJdk() : KeyFiles.authorities(config.trustStore());
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(authorities, new X509CertSelector());
        PKIXRevocationChecker checker = (PKIXRevocationChecker) CertPathBuilder.getInstance(ALGORITHM).getRevocationChecker();
        Set<Option> options = new HashSet<>(options(config));
        if (Boolean.parseBoolean(Security.getProperty("com.sun.security.onlyCheckRevocationOfEECert"))) {
            options.add(Option.ONLY_END_ENTITY);
        }
        checker.setOptions(options);
        parameters.addCertPathChecker(checker);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(ALGORITHM);
        trust.init(new CertPathTrustManagerParameters(parameters));
        return trust;
    }

    /** Without any, signers are asked first, and lists looked at when nobody answers. */
    private static Set<Option> options(TlsConfig config) {
        if (config.crl()) {
            System.setProperty(LISTS_PROPERTY, "true");
        }
        if (config.crl() && config.ocsp()) {
            return Set.of();
        }
        return config.crl() ? EnumSet.of(Option.PREFER_CRLS, Option.NO_FALLBACK) : EnumSet.of(Option.NO_FALLBACK);
    }

    private static KeyStore ofJdk() throws GeneralSecurityException, IOException {
        KeyStore loaded = KeyStore.getInstance(KeyStore.getDefaultType());
        try (InputStream in = Files.newInputStream(Path.of(System.getProperty("java.home"), "lib", "security", "cacerts"))) {
            loaded.load(in, null);
        }
        return loaded;
    }
}
