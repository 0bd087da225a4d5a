package org.lockstep.server.config;

/**
 * How clients can prove by SASL who they are; there must be a JAAS file for that.
 *
 * @param section of that file; null for the usual one
 * @param superPassword of the user {@code super} with DIGEST-MD5; null when there is no such user
 * @param removesHost names have no {@code /host}
 * @param removesRealm names have no {@code @REALM}
 * @param rules give names their first part; null for what it is
 * @param required without it no client could do anything
 */
public record SaslConfig(String section, String superPassword, boolean removesHost, boolean removesRealm, KerberosRules rules,
    boolean required) {
    /** Says nothing of the password. */
    @Override
    public String toString() {
        return "SASL by section " + section;
    }
}
