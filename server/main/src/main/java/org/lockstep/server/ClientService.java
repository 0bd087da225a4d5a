package org.lockstep.server;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.Frontend;
import org.lockstep.frontend.Reaper;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.KeptSession;
import org.lockstep.node.host.Backend;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.LowDiskWiring;
import org.lockstep.replica.Replica;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.FourLetterWords;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.server.storage.DiskRoom;
import org.lockstep.server.storage.LmdbStorage;
import org.lockstep.server.storage.SnapshotKeeper;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.wire.door.ClientConnection;
import org.lockstep.wire.door.DetachedListener;
import org.lockstep.wire.door.InheritedListeners;
import org.lockstep.wire.door.Reception;

/** Wires the front end, the client ports and the admin interfaces to the replica of one opening. */
@NullMarked
final class ClientService {
    private static final int ANSWER_SECONDS_MAX = 5;

    private final ServerHost host;
    private final MainThread main;
    private final Replica replica;
    private final Frontend frontend;
    private final ServerFacts facts;
    private final ViewMetrics viewMetrics;
    private final Future<?> reaping;
    /** Two during a live migration. */
    private final List<ClientPorts> ports = new CopyOnWriteArrayList<>();

    /** On the main event loop, before the replica starts. */
    ClientService(
            ServerHost host,
            MainThread main,
            Backend backend,
            LmdbStorage storage,
            SnapshotKeeper snapshots,
            Credentials credentials,
            PeerPort peers) {
        this.host = host;
        this.main = main;
        replica = backend.replica();
        ServerConfig config = host.config();
        DiskRoom room = storage.state().room();
        frontend = new Frontend(
                main.loop(), replica.requests(), ConfiguredOptions.desk(config), backend.lostWrites(), host.metrics());
        frontend.setOutages(replica.status().outages());
        credentials.offerTo(frontend, main.loop());
        if (backend.reconfig() != null) {
            frontend.offerReconfig(backend.reconfig());
        }
        facts = new LiveServerFacts(
                () -> published(host.config(), backend),
                storage.directory(),
                room,
                storage.state().store(),
                backend,
                frontend,
                peers,
                host.metrics(),
                host::ports,
                host::adminPort,
                snapshots);
        viewMetrics = new ViewMetrics(
                host.metrics(), config.ensemble().standalone(), System::nanoTime, replica.status()::role);
        main.spinWhile(() -> frontend.hasSoleClient() || replica.status().hasLoneRequests());
        frontend.setSendQueue(SendQueue::bytes);
        LowDiskWiring.connect(room, replica, frontend, main.loop());
        frontend.setDeliveryListener(room::noteWrite);
        frontend.setAdminWords(word -> FourLetterWords.answer(facts, word));
        if (!backend.observer()) {
            replica.setJoinRehearsal(host.joinRehearsal());
        }
        replica.notes().setListener(host::onNote);
        reaping = new Reaper(
                        main.loop(),
                        replica.requests(),
                        frontend::isInCharge,
                        config.containerCheckIntervalMillis(),
                        config.containerMaxPerMinute(),
                        config.containerMaxNeverUsedIntervalMillis())
                .start();
    }

    private static ServerConfig published(ServerConfig config, Backend backend) {
        EnsembleConfig shown = backend.published().apply(config.ensemble());
        return shown.standalone() ? config : config.with(shown);
    }

    Replica replica() {
        return replica;
    }

    ViewListener viewListener() {
        return new ViewListener() {
            @Override
            public void viewBegan(EnsembleView view) {
                frontend.viewBegan(view);
                viewMetrics.viewBegan(view);
            }

            @Override
            public void cutOff(boolean value) {
                viewMetrics.cutOff(value);
                frontend.cutOff(value);
            }

            @Override
            public void refusing(@Nullable String cause) {
                frontend.refusing(cause);
            }

            @Override
            public void excluded() {
                viewMetrics.excluded();
                frontend.excluded();
            }
        };
    }

    /** @param failed receives what the ports' threads throw */
    void openPorts(Closer closer, Thread.UncaughtExceptionHandler failed) throws StartException {
        ServerConfig config = host.config();
        if (config.auditEnabled()) {
            AuditLog audit = closer.add(new AuditLog());
            main.run(() -> frontend.setAudit(audit));
        }
        Reception reception = frontend.reception();
        InheritedListeners inherited = host.inheritedListeners();
        if (config.clientPortUntilTakeover() == 0) {
            addPorts(closer.add(ClientPorts.open(config, main.loop(), reception, failed, inherited)));
        } else {
            addPorts(closer.add(ClientPorts.openUntilTakeover(config, main.loop(), reception, failed, inherited)));
            closer.add(new TakeoverPorts(
                    host::config, main.loop(), reception, failed, inherited, this::isTakenOver, this::addPorts));
        }
    }

    private void addPorts(ClientPorts opened) {
        ports.add(opened);
        host.setPorts(opened);
    }

    private boolean isTakenOver() {
        return main.call(() -> replica.state().migration().phase() == MigrationStatus.Phase.TAKEN_OVER);
    }

    void configChanged() {
        main.run(() -> frontend.setOptions(ConfiguredOptions.desk(host.config())));
    }

    /** As {@link Facts#ask}. */
    <T> @Nullable T ask(Function<ServerFacts, T> question) {
        try {
            FutureTask<T> answer = new FutureTask<>(() -> question.apply(facts));
            main.loop().execute(() -> replica.requests().whenWhole(answer));
            return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException | RejectedExecutionException e) {
            return null;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the server did not answer the query", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /** Leaves the view, and answers the requests in flight. */
    void drain() {
        SendQueue.awaitLoaded(); // listeners' last events count as read only with its answer
        HandoverSink sink = host.handoverSink();
        if (sink == null) {
            PlannedStop.run(main.loop(), replica, frontend);
        } else {
            PlannedStop.handOver(main.loop(), replica, frontend, this::detachListeners, sink);
        }
    }

    private List<DetachedListener> detachListeners() {
        return ports.stream().flatMap(each -> each.detachListeners().stream()).toList();
    }

    int connectionCount() {
        return main.call(frontend::connectionCount);
    }

    Inheritance.Service service() {
        return main.call(() -> {
            if (frontend.isServing()) {
                return Inheritance.Service.FULL;
            }
            return frontend.isReadOnly() ? Inheritance.Service.READ_ONLY : Inheritance.Service.NONE;
        });
    }

    /** As {@link Inheritance.Server#adopt}. */
    List<CompletableFuture<Boolean>> adopt(List<KeptConnection> connections) {
        return main.callAfterSockets(() -> connections.stream().map(this::adopt).toList());
    }

    private CompletableFuture<Boolean> adopt(KeptConnection connection) {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        KeptClient client = connection.client();
        Consumer<ClientConnection> resume = channel -> {
            if (!host.ports()
                    .acceptsPlainTextAt((InetSocketAddress) channel.channel().localAddress())) {
                channel.close();
            } else if (client == null) {
                resumed.complete(false);
            } else {
                frontend.resume(channel, client, () -> resumed.complete(true));
            }
        };
        host.ports().door().adopt(connection.socket(), resume).addListener(closed -> resumed.complete(false));
        return resumed;
    }

    /** As {@link Inheritance.Server#reportSessions}. */
    void reportSessions(List<KeptSession> sessions) {
        EnsembleConfig ensemble = host.config().ensemble();
        main.run(() -> ensemble.voterIds().stream()
                .filter(serverId -> serverId != ensemble.myId())
                .forEach(serverId -> frontend.sessions().handover().reportTo(serverId, sessions)));
    }

    void close() {
        main.run(() -> {
            reaping.cancel(false);
            frontend.close();
        });
    }
}
