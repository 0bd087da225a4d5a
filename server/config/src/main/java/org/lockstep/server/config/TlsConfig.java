package org.lockstep.server.config;

import java.util.List;

/**
 * How to speak TLS with whoever connects.
 *
 * @param trustStore null for the certificates that the JDK trusts
 * @param protocols versions, the best first
 * @param ciphers by the JDK's names; empty for those that are held to be safe
 * @param provider the implementation that was asked for
 * @param https whether the port is one for HTTP
 * @param crl whether revoked certificates are looked for in the lists that they name
 * @param ocsp whether their signers are asked about them
 * @param reload whether the files are read again when they change
 * @param supplier a class that has the keys and the trust instead of the two stores, which may be null then; null for none
 */
public record TlsConfig(StoreConfig keyStore, StoreConfig trustStore, ClientAuth clientAuth, List<String> protocols,
        List<String> ciphers, Provider provider, boolean https, boolean crl, boolean ocsp, boolean reload, String supplier) {
    /** {@code sslProvider}, which {@code fips-mode} overrides. */
    public enum Provider {
        AUTO,
        OPENSSL,
        JDK,
        JDK_FOR_FIPS
    }

    /** Whether a client has to show a certificate. */
    public enum ClientAuth {
        NEED,
        WANT,
        NONE
    }
}
