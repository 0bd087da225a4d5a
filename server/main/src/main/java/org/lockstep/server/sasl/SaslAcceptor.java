package org.lockstep.server.sasl;

import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.lockstep.server.config.ConfigException;

/** What others are checked by: users and their passwords, or the key of this server's principal of Kerberos. Any thread that may wait. */
final class SaslAcceptor {
    private final Map<String, String> passwords;
    private final DigestNames digestNames;
    private final Subject subject;
    private final KerberosPrincipal principal;
    private final ClientNames names;

    /** What both ends of DIGEST-MD5 mix into their proofs, so that one that is meant for others is worth nothing here. */
    record DigestNames(String protocol, String server) {}

    private SaslAcceptor(Map<String, String> passwords, DigestNames digestNames, Subject subject, KerberosPrincipal principal,
            ClientNames names) {
        this.passwords = passwords;
        this.digestNames = digestNames;
        this.subject = subject;
        this.principal = principal;
        this.names = names;
    }

    static SaslAcceptor ofPasswords(Map<String, String> passwords, DigestNames digestNames) {
        return new SaslAcceptor(passwords, digestNames, null, null, ClientNames.AS_THEY_ARE);
    }

    /** @param names for which the realm is put in */
    static SaslAcceptor ofKerberos(JaasSection section, ClientNames names) throws ConfigException {
        try {
            Subject subject = section.logIn(false);
            KerberosPrincipal principal = subject.getPrincipals(KerberosPrincipal.class).stream().findFirst()
                    .orElseThrow(() -> new LoginException("it names no Kerberos principal"));
            if (principal.getName().indexOf('/') < 0) {
                throw new LoginException("the principal " + principal + " has no host part; it must have the form zookeeper/host");
            }
            return new SaslAcceptor(Map.of(), null, subject, principal,
                    new ClientNames(defaultRealm(), principal.getRealm(), names.removesHost(), names.removesRealm(), names.rules()));
        } catch (LoginException e) {
            throw new ConfigException("section " + section.name() + " of the JAAS file gives this server neither "
                    + "users nor a principal: " + e.getMessage() + "; check its keyTab and principal", e);
        }
    }

    /** That of krb5.conf; null if it names none. */
    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("anybody").getRealm();
        } catch (IllegalArgumentException noDefaultRealm) {
            return null;
        }
    }

    /** This server's own principal; null with passwords. */
    KerberosPrincipal principal() {
        return principal;
    }

    String mechanism() {
        return principal == null ? "DIGEST-MD5" : "GSSAPI";
    }

    /** This end of one conversation; its authorization id is the name that was proven. */
    SaslServer begin() throws SaslException {
        ClientCheck check = new ClientCheck(passwords, names);
        if (principal == null) {
            return made(Sasl.createSaslServer(mechanism(), digestNames.protocol(), digestNames.server(), null, check));
        }
        String service = principal.getName();
        String host = service.substring(service.indexOf('/') + 1, service.lastIndexOf('@'));
        return as(subject, () -> made(Sasl.createSaslServer(mechanism(), service.substring(0, service.indexOf('/')), host, null, check)));
    }

    private SaslServer made(SaslServer server) throws SaslException {
        if (server == null) {
            throw new SaslException("this JVM does not support " + mechanism());
        }
        return server;
    }

    /** The JDK wants another method from version 18 on, which 17 does not have. */
    @SuppressWarnings({"deprecation", "removal"})
    static <T> T as(Subject subject, PrivilegedExceptionAction<T> action) throws SaslException {
        try {
            // The system's Kerberos library finds its own keys and tickets, but only if there is no subject.
            return Subject.doAs(Boolean.getBoolean("sun.security.jgss.native") ? null : subject, action);
        } catch (PrivilegedActionException e) {
            throw e.getCause() instanceof SaslException known ? known : new SaslException(e.getCause().getMessage(), e.getCause());
        }
    }
}
