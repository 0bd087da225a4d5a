package org.lockstep.server.sasl;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.lockstep.server.config.ConfigException;

/**
 * What this server proves itself to the others with: a user and his password, or a principal of Kerberos, for which the KDC must answer
 * from time to time. Any thread that may wait.
 */
final class SaslProver {
    /** A ticket with less time left is replaced, if the KDC answers. */
    private static final long REMAINING_MILLIS_MIN = TimeUnit.HOURS.toMillis(1);
    private static final String HOST = "_HOST";

    private final JaasSection section;
    private final SaslAcceptor.DigestNames digestNames;
    private final String servicePrincipal;
    private final CanonicalHosts hosts;
    private Subject subject;

    private SaslProver(JaasSection section, SaslAcceptor.DigestNames digestNames, String servicePrincipal, CanonicalHosts hosts) {
        this.section = section;
        this.digestNames = digestNames;
        this.servicePrincipal = servicePrincipal;
        this.hosts = hosts;
    }

    /** @param servicePrincipal {@code name/host} of the others' principal, where {@code _HOST} stands for the host of each */
    static SaslProver of(JaasSection section, SaslAcceptor.DigestNames digestNames, String servicePrincipal, CanonicalHosts hosts)
            throws ConfigException {
        boolean hasPassword = section.option("username") != null && section.option("password") != null;
        if (!hasPassword && section.option("principal") == null) {
            throw new ConfigException("section " + section.name() + " of the JAAS file has no credentials for this server; add "
                    + "username and password, or a Kerberos principal and keyTab");
        }
        return new SaslProver(section, digestNames, servicePrincipal, hosts);
    }

    private boolean hasPassword() {
        return section.option("username") != null;
    }

    String mechanism() {
        return hasPassword() ? "DIGEST-MD5" : "GSSAPI";
    }

    /** One conversation with the server at {@code host}. */
    final class Proof {
        private final Subject as;
        private final SaslClient client;

        private Proof(String host) throws SaslException {
            as = hasPassword() ? new Subject() : loggedIn();
            client = SaslAcceptor.as(as, () -> hasPassword() ? ofPassword() : ofKerberos(hosts.lookUp(host)));
            if (client == null) {
                throw new SaslException("this JVM does not support " + mechanism());
            }
        }

        private SaslClient ofPassword() throws SaslException {
            return Sasl.createSaslClient(new String[] {mechanism()}, null, digestNames.protocol(), digestNames.server(), Map.of(),
                    new OwnName());
        }

        private SaslClient ofKerberos(String host) throws SaslException {
            String[] parts = servicePrincipal.replaceFirst("@.*", "").replace(HOST, host).split("/", 2);
            return Sasl.createSaslClient(new String[] {mechanism()}, null, parts[0], parts.length > 1 ? parts[1] : host,
                    Map.of(Sasl.SERVER_AUTH, "true"), null);
        }

        /** What to say first; may be empty. */
        byte[] begin() throws SaslException {
            return client.hasInitialResponse() ? answer(new byte[0]) : new byte[0];
        }

        byte[] answer(byte[] challenge) throws SaslException {
            byte[] answer = SaslAcceptor.as(as, () -> client.evaluateChallenge(challenge));
            return answer == null ? new byte[0] : answer;
        }

        /** The other end is content, and says this last: throws if that does not prove that it knows the same secret. */
        void end(byte[] last) throws SaslException {
            if (last.length > 0 || !client.isComplete()) {
                answer(last);
            }
            if (!client.isComplete()) {
                throw new SaslException("the other server did not authenticate itself");
            }
        }
    }

    Proof begin(String host) throws SaslException {
        return new Proof(host);
    }

    /** With a ticket that lasts for a while, or the old one as long as that is good and there is no other. */
    private synchronized Subject loggedIn() throws SaslException {
        long leftMillis = subject == null ? 0 : leftMillis(subject);
        if (leftMillis < REMAINING_MILLIS_MIN) {
            try {
                subject = section.logIn(true);
            } catch (LoginException e) {
                if (leftMillis <= 0) {
                    throw new SaslException("cannot get a Kerberos ticket for this server (section " + section.name() + "): "
                            + e.getMessage(), e);
                }
            }
        }
        return subject;
    }

    private static long leftMillis(Subject subject) {
        return subject.getPrivateCredentials(KerberosTicket.class).stream().filter(ticket -> ticket.getEndTime() != null)
                .mapToLong(ticket -> ticket.getEndTime().getTime() - System.currentTimeMillis()).min().orElse(0);
    }

    /** Tells the mechanism who this server is. */
    private final class OwnName implements CallbackHandler {
        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(section.option("username"));
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword(section.option("password").toCharArray());
                } else if (callback instanceof RealmCallback realm) {
                    realm.setText(realm.getDefaultText());
                } else {
                    throw new UnsupportedCallbackException(callback);
                }
            }
        }
    }
}
