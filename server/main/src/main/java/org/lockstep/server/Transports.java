package org.lockstep.server;

import com.codahale.metrics.MetricRegistry;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.tcp.TcpOptions;
import org.lockstep.ensemble.tcp.TcpTransport;
import org.lockstep.rdma.transport.LaneCounts;
import org.lockstep.rdma.transport.PollingSelect;
import org.lockstep.rdma.transport.RdmaOptions;
import org.lockstep.rdma.transport.RdmaTransport;
import org.lockstep.rdma.verbs.RdmaDevices;
import org.lockstep.rdma.verbs.RdmaUnavailableException;
import org.lockstep.server.config.TransportConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the transport that the configuration asks for, and says which one that is. */
final class Transports {
    private static final Logger LOG = LoggerFactory.getLogger(Transports.class);

    private final TransportConfig config;
    private final RdmaDevices devices;
    private final int failureTimeoutMillis;
    private final EventLoop loop;
    private final PollingSelect select;
    private final MetricRegistry metrics;

    /** @param select what {@code loop} was made with */
    Transports(TransportConfig config, RdmaDevices devices, int failureTimeoutMillis, EventLoop loop, PollingSelect select,
            MetricRegistry metrics) {
        this.config = config;
        this.devices = devices;
        this.failureTimeoutMillis = failureTimeoutMillis;
        this.loop = loop;
        this.select = select;
        this.metrics = metrics;
    }

    /**
     * As {@link TcpTransport#open}, whatever carries it.
     *
     * @throws StartException when RDMA is demanded and cannot be had
     * @throws IOException when the port for the other servers cannot be opened
     */
    Transport open(MemberId self, UUID ensembleId, TcpOptions tcp, RandomGenerator random, TransportListener listener)
            throws IOException, StartException {
        if (config.kind() == TransportConfig.Kind.TCP) {
            if (!tcp.peers().isEmpty()) {
                config.explainUnused(devices, List.of()).forEach(config.kindIsSet() ? LOG::info : LOG::warn);
            }
        } else {
            try {
                RdmaOptions options = rdmaOptions(tcp);
                RdmaTransport transport = RdmaTransport.open(loop, select, self, ensembleId, tcp, options, random, listener);
                config.gidIndexNote().ifPresent(LOG::info);
                config.explainUnused(devices, options.addresses()).forEach(LOG::info);
                show(transport.counts());
                return transport;
            } catch (RdmaUnavailableException e) {
                if (config.kind() == TransportConfig.Kind.RDMA) {
                    throw new StartException(ExitCode.INVALID_INVOCATION, "transport=rdma is not available: " + e.getMessage()
                            + "; or choose transport=auto or tcp", e);
                }
                String message = "transport=auto: this server uses TCP because {}";
                if (devices.hasActivePort()) {
                    LOG.warn(message, e.getMessage());
                } else {
                    LOG.info(message, e.getMessage());
                }
            }
        }
        metrics.gauge("lockstep.transport", () -> () -> 0);
        return TcpTransport.open(loop, self, ensembleId, tcp, random, listener);
    }

    /** The process goes on as another incarnation: see {@link TcpTransport#reincarnate}. */
    static Transport reincarnate(Transport before, MemberId self, UUID ensembleId, TransportListener listener) {
        return before instanceof RdmaTransport rdma ? rdma.reincarnate(self, ensembleId, listener)
                : ((TcpTransport) before).reincarnate(self, ensembleId, listener);
    }

    /** The TCP side of either transport, which listens for the other servers. Moving it does not move RDMA lanes. */
    static TcpTransport tcpOf(Transport transport) {
        return transport instanceof RdmaTransport rdma ? rdma.tcp() : (TcpTransport) transport;
    }

    private RdmaOptions rdmaOptions(TcpOptions tcp) throws RdmaUnavailableException {
        if (!Epoll.isAvailable()) {
            throw new RdmaUnavailableException("Netty's epoll cannot be loaded (" + Epoll.unavailabilityCause()
                    + "): mount " + System.getProperty("java.io.tmpdir") + " without noexec", Epoll.unavailabilityCause());
        }
        return RdmaOptions.of(config.addresses(devices), config.port())
                .withRequired(config.kind() == TransportConfig.Kind.RDMA)
                .withPolling(config.polling(), TimeUnit.MICROSECONDS.toNanos(config.spinMicros()))
                .withBounds(config.ringBytes(), tcp.queueBytesMax())
                .withTrafficClass(config.trafficClass())
                .withFailureTimeout(failureTimeoutMillis);
    }

    private void show(LaneCounts counts) {
        metrics.gauge("lockstep.transport", () -> () -> 1);
        metrics.gauge("lockstep.rdma.lanes", () -> counts::lanes);
        metrics.gauge("lockstep.rdma.bytes_sent", () -> counts::bytesSent);
        metrics.gauge("lockstep.rdma.slots_sent", () -> counts::slotsSent);
        metrics.gauge("lockstep.rdma.slots_received", () -> counts::slotsReceived);
    }
}
