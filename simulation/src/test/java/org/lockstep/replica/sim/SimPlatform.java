package org.lockstep.replica.sim;

import com.codahale.metrics.MetricRegistry;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.node.host.Backend;
import org.lockstep.node.host.OwnerRecord;
import org.lockstep.node.host.PeerNetwork;
import org.lockstep.node.host.Platform;
import org.lockstep.node.host.Storage;
import org.lockstep.replica.Replica;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.EnsembleServer;

/** One opening of a node in a simulated process. */
@NullMarked
final class SimPlatform implements Platform, PeerNetwork {
    private final Simulation simulation;
    private final SimConfig config;
    private final Machine machine;
    private final SimProcess process;
    private final MetricRegistry metrics = new MetricRegistry();

    SimPlatform(Simulation simulation, Machine machine, SimProcess process) {
        this.simulation = simulation;
        this.config = simulation.config();
        this.machine = machine;
        this.process = process;
    }

    @Override
    public MainLoop loop() {
        return process;
    }

    @Override
    public MetricRegistry metrics() {
        return metrics;
    }

    @Override
    public long newIncarnation() {
        return machine.newIncarnation();
    }

    @Override
    public EnsembleOptions coreOptions(EnsembleConfig servers) {
        EnsembleOptions drawn = config.options();
        boolean pinned = machine.overrides.pinned || simulation.operator().isPinned(machine.serverId());
        return new EnsembleOptions(
                        servers.voterIds(),
                        drawn.policy(),
                        drawn.heartbeatNanos(),
                        drawn.failureTimeoutNanos(),
                        drawn.slowTimeoutNanos(),
                        machine.restartGraceNanos(),
                        drawn.flushIntervalNanos(),
                        drawn.patienceNanos(),
                        servers.minView(),
                        servers.bootstrapExpect(),
                        drawn.windowSlots(),
                        drawn.windowBytes(),
                        drawn.slotBytesMax(),
                        drawn.ensembleId())
                .withLag(pinned ? new LagOptions(drawn.lag().timeoutNanos(), true) : drawn.lag());
    }

    @Override
    public ReplicaOptions replicaOptions(int slotBytesMax) {
        return machine.overrides.options.apply(config.replicaOptions());
    }

    @Override
    public OwnerRecord owner() {
        return machine.directory();
    }

    @Override
    public Storage openStorage(boolean hasPeers) {
        return machine.directory().open(hasPeers);
    }

    @Override
    public PeerNetwork openNetwork() {
        return this;
    }

    @Override
    public ViewListener attach(Backend backend) {
        Replica replica = backend.replica();
        SimStateFile.start(process, replica, machine.stored());
        SimFrontend frontend = new SimFrontend(simulation, machine, process, backend);
        machine.attached(backend, frontend);
        simulation.settings().configure(machine.serverId(), replica);
        return frontend.viewListener();
    }

    @Override
    public void serve() {
        // There is no port to open: clients connect to the machine's front end.
    }

    @Override
    public void beforeClose(boolean planned) {
        if (planned) {
            machine.frontend().drain(machine.replica());
        }
    }

    @Override
    public Transport connect(Use use, MemberId self, @Nullable UUID ensembleId, TransportListener listener) {
        process.requireAlive();
        return simulation.network().open(self, process, listener);
    }

    @Override
    public void move(EnsembleServer self) {
        throw new SimulationFailure("server " + self.id() + " moves its port, but its address has not changed");
    }

    @Override
    public void close() {
        simulation.network().close(machine.serverId(), true);
    }
}
