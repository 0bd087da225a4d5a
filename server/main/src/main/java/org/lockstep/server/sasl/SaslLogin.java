package org.lockstep.server.sasl;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.lockstep.frontend.auth.SaslServers;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.SaslConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this server proves itself with, and checks clients by: users and their passwords, or a principal of Kerberos. Protocol and
 * server names are those that ZooKeeper's clients use.
 */
public final class SaslLogin implements SaslServers, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SaslLogin.class);
    private static final String SECTION_DEFAULT = "Server";
    /** Those of ZooKeeper's clients. */
    private static final SaslAcceptor.DigestNames DIGEST_NAMES = new SaslAcceptor.DigestNames("zookeeper", "zk-sasl-md5");

    private final SaslAcceptor acceptor;
    private final ExecutorService helpers = Executors.newSingleThreadExecutor(new DefaultThreadFactory("lockstep-sasl", true));

    private SaslLogin(SaslAcceptor acceptor) {
        this.acceptor = acceptor;
    }

    /** Null when nothing is configured for it. */
    public static SaslLogin open(SaslConfig config) throws ConfigException {
        String name = Optional.ofNullable(config.section()).orElse(SECTION_DEFAULT);
        if (!config.required() && config.section() != null && System.getProperty(JaasSection.FILE_PROPERTY) == null) {
            LOG.warn("sasl.serverconfig={} is ignored because no JAAS file is set (-D{}=FILE), so clients cannot authenticate"
                    + " with SASL", name, JaasSection.FILE_PROPERTY);
            return null;
        }
        JaasSection section = config.required() || config.section() != null
                ? JaasSection.require(name, "clients must authenticate with SASL") : JaasSection.find(name);
        if (section == null) {
            return null;
        }
        Map<String, String> passwords = section.passwords();
        if (!passwords.isEmpty()) {
            if (config.superPassword() != null) {
                passwords.put("super", config.superPassword());
            }
            LOG.info("SASL authentication of clients enabled: {} users with a password (DIGEST-MD5)", passwords.size());
            return new SaslLogin(SaslAcceptor.ofPasswords(passwords, DIGEST_NAMES));
        }
        SaslAcceptor acceptor = SaslAcceptor.ofKerberos(section,
                new ClientNames(null, null, config.removesHost(), config.removesRealm(), config.rules()));
        LOG.info("SASL authentication of clients enabled: Kerberos, with service principal {}", acceptor.principal());
        return new SaslLogin(acceptor);
    }

    public boolean usesPasswords() {
        return acceptor.principal() == null;
    }

    /** A thread that may wait. */
    public Executor helpers() {
        return helpers;
    }

    @Override
    public SaslServer begin() throws SaslException {
        return acceptor.begin();
    }

    @Override
    public void close() {
        helpers.shutdownNow();
    }
}
