package org.lockstep.server.sasl;

import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.PeerSaslConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SASL between servers: whoever dials proves that it belongs to the ensemble before it says anything else, and is shown that the other
 * end does. With Kerberos a server proves to be the one of its server line, too. What follows is as it would be without.
 */
public final class PeerSasl implements PeerSecurity, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSasl.class);
    private static final SaslAcceptor.DigestNames DIGEST_NAMES = new SaslAcceptor.DigestNames("lockstep-server", "lockstep-ensemble");
    private static final int IDLE_SECONDS = 60;

    private final PeerSaslConfig config;
    private final SaslAcceptor acceptor;
    private final SaslProver prover;
    private final CanonicalHosts hosts;
    /** A KDC that does not answer holds up only who dials. */
    private final ExecutorService dialing;
    private final ExecutorService checking = Executors.newSingleThreadExecutor(new DefaultThreadFactory("lockstep-peer-check", true));

    /** @throws ConfigException when the JAAS file does not give what a server needs */
    public PeerSasl(PeerSaslConfig config) throws ConfigException {
        this.config = config;
        JaasSection server = JaasSection.require(config.serverSection(), "quorum.auth.enableSasl=true");
        Map<String, String> passwords = server.passwords();
        acceptor = passwords.isEmpty() ? SaslAcceptor.ofKerberos(server, ClientNames.AS_THEY_ARE)
                : SaslAcceptor.ofPasswords(passwords, DIGEST_NAMES);
        ThreadPoolExecutor threads = new ThreadPoolExecutor(config.threads(), config.threads(), IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), new DefaultThreadFactory("lockstep-peer-prove", true));
        threads.allowCoreThreadTimeOut(true);
        dialing = threads;
        hosts = new CanonicalHosts(config.canonicalHosts() && !usesPasswords(), dialing);
        prover = SaslProver.of(JaasSection.require(config.learnerSection(), "quorum.auth.enableSasl=true"), DIGEST_NAMES,
                config.servicePrincipal(), hosts);
        LOG.info("SASL between servers enabled, using {}{}", acceptor.mechanism(), config.required() ? ""
                : config.dials() ? "; other servers may connect without it (quorum.auth.serverRequireSasl)"
                : "; this server connects without it (quorum.auth.learnerRequireSasl), other servers may connect "
                        + "with or without it");
    }

    public boolean usesPasswords() {
        return acceptor.principal() == null;
    }

    @Override
    public void guardArrival(Channel channel) {
        channel.pipeline().addLast(new ArrivalProof(acceptor, checking));
    }

    @Override
    public void guardDial(Channel channel, PeerAddress peer) {
        hosts.refresh(peer.host()); // for when that server connects to this one
        if (config.dials()) {
            channel.pipeline().addLast(new DialerProof(prover, peer.host(), dialing));
        }
    }

    @Override
    public String doubt(Channel channel, PeerAddress claimed) {
        String name = channel.attr(ArrivalProof.NAME).get();
        if (name == null) {
            return config.required() ? "it has not authenticated with SASL, which quorum.auth.serverRequireSasl=true requires" : null;
        }
        return usesPasswords() || hosts.matches(hostOf(name), claimed.host()) ? null
                : "its Kerberos principal " + name + " does not match " + claimed.host() + ", the configured host of that server";
    }

    /** Empty for a principal without a host. */
    private static String hostOf(String principal) {
        int slash = principal.indexOf('/');
        return slash < 0 ? "" : principal.substring(slash + 1, principal.lastIndexOf('@'));
    }

    @Override
    public boolean isAsSafeAsDialed(Channel arrival) {
        return !config.dials() || arrival.attr(ArrivalProof.NAME).get() != null;
    }

    @Override
    public boolean joinsFrames() {
        return false;
    }

    @Override
    public void close() {
        dialing.shutdownNow();
        checking.shutdownNow();
    }
}
