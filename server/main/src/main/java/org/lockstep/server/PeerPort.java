package org.lockstep.server;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ForeignServer;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.ensemble.tcp.TcpOptions;
import org.lockstep.node.host.PeerNetwork;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.process.PeerPortError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port on which this server talks to the others. It stays open across incarnations, and moves on a reconfig. */
@NullMarked
final class PeerPort implements PeerNetwork, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPort.class);
    /** What a frame holds besides its largest slot: fields, and the smaller slots that a follower is sent with it. */
    private static final int FRAME_MARGIN_BYTES = 3 << 20;

    private static final int BIND_PAUSE_MILLIS = 1000;
    private static final Pattern WILDCARD = Pattern.compile("[0.:]+");

    private final Transports transports;
    private final @Nullable PeerSecurity security;
    private final EnsembleConfig configured;
    private final int bindAttempts;
    private final SecureRandom random = new SecureRandom();
    private volatile @Nullable EnsembleServer movesTo;
    private volatile @Nullable Transport transport;

    /**
     * @param security null for plain connections
     * @param configured the ensemble as zoo.cfg lists it
     * @param bindAttempts how often to try to listen; 0 is no limit
     */
    PeerPort(Transports transports, @Nullable PeerSecurity security, EnsembleConfig configured, int bindAttempts) {
        this.transports = transports;
        this.security = security;
        this.configured = configured;
        this.bindAttempts = bindAttempts;
    }

    @Override
    public @Nullable Transport connect(Use use, MemberId self, @Nullable UUID ensembleId, TransportListener listener) {
        Transport before = transport;
        if (before != null) {
            transport = Transports.reincarnate(before, self, ensembleId, listener);
        } else if (use.optional()) {
            transport = openIfPossible(use, self, listener);
        } else {
            transport = open(use, self, ensembleId, listener);
        }
        return transport;
    }

    /**
     * A standalone server does not need its port. If it cannot listen there, no ensemble can be using that address for
     * it.
     */
    private @Nullable Transport openIfPossible(Use use, MemberId self, TransportListener listener) {
        try {
            return transports.open(self, null, tcpOptions(configured.self(), use), random, listener);
        } catch (IOException | StartException e) {
            LOG.info("This standalone server starts without checking for an existing ensemble: {}", e.getMessage());
            return null;
        }
    }

    /**
     * A reconfig may have given this server an address that it does not have. The others still accept its connections.
     */
    private Transport open(Use use, MemberId self, @Nullable UUID ensembleId, TransportListener listener) {
        EnsembleServer own = use.servers().self();
        EnsembleServer fallback = configured.self();
        try {
            return openAt(own, use, self, ensembleId, listener);
        } catch (StartException e) {
            if (fallback.addresses().isEmpty() || fallback.addresses().equals(own.addresses())) {
                throw e;
            }
            LOG.warn(
                    "{}. Listening at {} instead, the address in this server's configuration file",
                    e.getMessage(),
                    fallback.address());
            return openAt(fallback, use, self, ensembleId, listener);
        }
    }

    /** Retries, because in a container the server's own name may resolve only a while after the start. */
    private Transport openAt(
            EnsembleServer own, Use use, MemberId self, @Nullable UUID ensembleId, TransportListener listener) {
        for (int attempt = 1; ; attempt++) {
            try {
                return transports.open(self, ensembleId, tcpOptions(own, use), random, listener);
            } catch (IOException e) {
                StartException why =
                        PeerPortError.of(use.servers(), e.getCause() instanceof IOException cause ? cause : e);
                if (attempt == bindAttempts) {
                    throw why;
                }
                LOG.warn(
                        "{}; retrying in {} ms (electionPortBindRetry={})",
                        why.getMessage(),
                        BIND_PAUSE_MILLIS,
                        bindAttempts);
                pause(why);
            }
        }
    }

    private static void pause(StartException why) {
        try {
            Thread.sleep(BIND_PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw why;
        }
    }

    private TcpOptions tcpOptions(EnsembleServer own, Use use) {
        int frameBytes = use.slotBytesMax() + FRAME_MARGIN_BYTES;
        return TcpOptions.of(listenAddress(own), use.servers().peers())
                .withListenOnAllIps(configured.listenOnAllIps())
                .withBounds(frameBytes, 2L * frameBytes)
                .withSecurity(security)
                .withElsewhere(configured.peers())
                .withFilter(use.filter());
    }

    /**
     * A server that listens on all addresses keeps its configured host. It announces that, which shows if it has moved.
     */
    private PeerAddress listenAddress(EnsembleServer own) {
        EnsembleServer line = configured.self();
        boolean wildcard = !line.addresses().isEmpty()
                && (configured.listenOnAllIps()
                        || WILDCARD.matcher(line.address().host()).matches());
        return wildcard && line.address().quorumPort() == own.address().quorumPort()
                ? line.peerAddress()
                : own.peerAddress();
    }

    /** Uses a thread of its own, because the name may have to be resolved. */
    @Override
    public void move(EnsembleServer self) {
        Transport opened = transport;
        if (opened != null) {
            movesTo = self;
            new Thread(() -> moveToNewest(opened), "lockstep-move").start();
        }
    }

    private synchronized void moveToNewest(Transport opened) {
        EnsembleServer self = Objects.requireNonNull(movesTo);
        try {
            Transports.tcpOf(opened).moveTo(listenAddress(self));
            LOG.info("Now listening for the other servers at {}", self.address());
        } catch (IOException e) {
            LOG.warn(
                    "A reconfig moved this server to {}, but it {}. It still listens at its old address: correct the server list,"
                            + " or restart this server once it can listen at the new one",
                    self.address(),
                    e.getMessage());
        }
    }

    @Override
    public List<ForeignServer> foreignServers() {
        Transport opened = transport;
        return opened == null ? List.of() : Transports.tcpOf(opened).foreignServers();
    }

    @Override
    public void setOrigin(String origin) {
        Transport opened = transport;
        if (opened != null) {
            Transports.tcpOf(opened).setOrigin(origin);
        }
    }

    /** Extends the report of a server that is not ready, if peers cannot reach this port. On the main event loop. */
    RoleReport explain(RoleReport report) {
        Transport opened = transport;
        if (opened == null || report.ready()) {
            return report;
        }
        return Transports.tcpOf(opened)
                .loopbackListener()
                .map(own -> new RoleReport(
                        report.role(),
                        own.cause() + (report.cause().isEmpty() ? "" : "; " + report.cause()),
                        (own.remedy() + " " + report.nextStep()).strip(),
                        false))
                .orElse(report);
    }

    @Override
    public void close() {
        Transport opened = transport;
        transport = null;
        if (opened != null) {
            opened.close();
        }
    }
}
