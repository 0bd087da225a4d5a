package org.lockstep.server.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A private key and its certificate chain, which starts with the key's own certificate. */
@NullMarked
record KeyEntry(PrivateKey key, List<X509Certificate> chain) {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int DIGITAL_SIGNATURE = 0;

    /** Moves the key's own certificate to the front: files are concatenated in any order. */
    static KeyEntry ofUnordered(PrivateKey key, List<X509Certificate> certificates) {
        List<X509Certificate> chain = new ArrayList<>(certificates);
        chain.stream()
                .filter(each -> isPair(key, each.getPublicKey()))
                .findFirst()
                .ifPresent(own -> {
                    chain.remove(own);
                    chain.add(0, own);
                });
        return new KeyEntry(key, List.copyOf(chain));
    }

    /** Why clients that check certificates would reject this entry, and the remedy. */
    Optional<String> problem() {
        X509Certificate own = chain.get(0);
        String certificate = "the certificate " + own.getSubjectX500Principal().getName();
        if (!isPair()) {
            return Optional.of("the private key does not belong to " + certificate
                    + ", or is on a curve that the JDK lacks; store the key that the certificate was issued for");
        }
        Instant end = own.getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            return Optional.of(certificate + " expired at " + end + "; renew it");
        }
        boolean[] keyUsage = own.getKeyUsage();
        if (keyUsage != null && !keyUsage[DIGITAL_SIGNATURE]) {
            return Optional.of(
                    certificate + " lacks the key usage digitalSignature, which TLS 1.3 and ECDHE need; reissue it");
        }
        return allows(SERVER_AUTH)
                ? Optional.empty()
                : Optional.of(certificate + " lacks the extended key usage serverAuth; reissue it for a server");
    }

    /** Whether the first certificate is the key's own. */
    boolean isPair() {
        return isPair(key, chain.get(0).getPublicKey());
    }

    boolean allowsClientAuth() {
        return allows(CLIENT_AUTH);
    }

    private boolean allows(String usage) {
        try {
            List<String> usages = chain.get(0).getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey other) {
        if (key instanceof RSAKey rsa) {
            return other instanceof RSAKey otherRsa && rsa.getModulus().equals(otherRsa.getModulus());
        }
        try {
            Signature signature = Signature.getInstance(
                    switch (key.getAlgorithm()) {
                        case "EC", "ECDSA" -> "SHA256withECDSA";
                        case "DSA" -> "SHA256withDSA";
                        default -> key.getAlgorithm();
                    });
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(other);
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Shows nothing of the private key. */
    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().getName();
    }
}
