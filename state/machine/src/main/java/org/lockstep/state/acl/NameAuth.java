package org.lockstep.state.acl;

import org.lockstep.wire.Id;

/**
 * A scheme whose identities are names that the client's server has found out, and that ACLs have as they are: {@code x509}, the
 * subject of a certificate shown under TLS, and {@code sasl}, a user or Kerberos principal (ZooKeeper's
 * {@code X509AuthenticationProvider} and {@code SASLAuthenticationProvider}). ACLs may have them on every server, whether it can
 * prove such a name or not: all must decide alike while one after the other is told to.
 */
public class NameAuth implements AuthScheme {
    public static final String X509 = "x509";
    public static final String SASL = "sasl";
    /** As in ZooKeeper, every {@code sasl} entry means this one, too; entries of other schemes do not. */
    static final Id ANY_SASL_USER = new Id(SASL, "super");

    private final String name;

    public NameAuth(String name) {
        this.name = name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isValid(String id) {
        return !id.isEmpty();
    }

    @Override
    public boolean matches(String connectionId, String aclId) {
        return connectionId.equals(aclId);
    }

    @Override
    public boolean isExact() {
        return true;
    }

    @Override
    public boolean isAuthenticated() {
        return true;
    }

    @Override
    public String userName(String id) {
        return id;
    }
}
