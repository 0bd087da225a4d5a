package org.lockstep.server;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.node.host.Backend;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.OwnerRecord;
import org.lockstep.node.host.PeerNetwork;
import org.lockstep.node.host.Platform;
import org.lockstep.node.host.Storage;
import org.lockstep.rdma.verbs.RdmaDevices;
import org.lockstep.replica.Replica;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.server.admin.BackupSource;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.restart.RestartService;
import org.lockstep.server.storage.DirectoryModes;
import org.lockstep.server.storage.FileWatch;
import org.lockstep.server.storage.LmdbStorage;
import org.lockstep.server.storage.LmdbStoredState;
import org.lockstep.server.storage.OwnerFiles;
import org.lockstep.server.storage.ScrubbedStateFile;
import org.lockstep.server.storage.SnapshotKeeper;
import org.lockstep.server.takeover.LeftoverZooKeeperFiles;
import org.lockstep.server.takeover.ZooKeeperTakeover;
import org.lockstep.state.machine.StateMachine;

/** One opening of a node on real threads, files and sockets. */
@NullMarked
final class ServerPlatform implements Platform {
    private final ServerHost host;
    private final ServerConfig config;
    private final Closer closer;
    private final boolean isFirstOpening;
    private final Credentials credentials;
    private final MainThread main;
    private final SecureRandom random = new SecureRandom();
    private final FileWatch.RecentDeletions deletions;
    private final @Nullable Path myIdFile;
    private final InitializeFile initializeFile;
    private Runnable reopen = () -> {};
    private volatile @Nullable LmdbStorage storage;
    private volatile @Nullable PeerPort peerPort;
    private volatile @Nullable ClientService clients;
    private volatile @Nullable SettingsWatch settings;
    private volatile @Nullable SnapshotKeeper snapshots;
    private Runnable afterStateClosed = () -> {};
    private boolean serving;
    private volatile boolean closing;

    ServerPlatform(ServerHost host, Closer closer, boolean isFirstOpening) throws StartException, ConfigException {
        this.host = host;
        this.config = host.config();
        this.closer = closer;
        this.isFirstOpening = isFirstOpening;
        this.deletions = isFirstOpening ? new FileWatch.RecentDeletions() : host.platform().deletions;
        this.myIdFile = isFirstOpening ? findMyId(config) : host.platform().myIdFile;
        this.initializeFile = new InitializeFile(config.dataDir());
        if (!config.dataDirAutocreate() && !Files.isDirectory(config.dataDir())) {
            throw new StartException(
                    ExitCode.UNABLE_TO_ACCESS_DATADIR,
                    "dataDir " + config.dataDir() + " does not exist and datadir.autocreate=false; create or mount the"
                            + " directory, or remove datadir.autocreate",
                    null);
        }
        credentials = new Credentials(config, host::ask, closer);
        if (isFirstOpening) {
            ZooKeeperTakeover.run(config);
        }
        main = closer.add(new MainThread(config, this::loopFailed));
    }

    MainThread main() {
        return main;
    }

    Credentials credentials() {
        return credentials;
    }

    /** Only after {@link #attach}. */
    ClientService clients() {
        return Objects.requireNonNull(clients);
    }

    private LmdbStorage storage() {
        return Objects.requireNonNull(storage);
    }

    private SnapshotKeeper snapshots() {
        return Objects.requireNonNull(snapshots);
    }

    boolean isDiskLow() {
        return clients != null && storage().state().room().isLow();
    }

    /** Null unless the front end is attached, and this opening is not closing. */
    <T> @Nullable T ask(Function<ServerFacts, T> question) {
        ClientService service = clients;
        return service == null || closing ? null : service.ask(question);
    }

    private void loopFailed(Thread thread, Throwable cause) {
        ClientService service = clients;
        FatalHandler handler = service == null ? host : service.replica()::fail;
        handler.onFatal("the main event loop failed", cause);
    }

    @Override
    public MainLoop loop() {
        return main.forReplica();
    }

    @Override
    public MetricRegistry metrics() {
        return host.metrics();
    }

    @Override
    public long newIncarnation() {
        return random.nextLong();
    }

    @Override
    public EnsembleOptions coreOptions(EnsembleConfig servers) {
        return servers.options(
                        config.fsyncPolicy(),
                        config.maxUnsyncedMillis(),
                        config.juteMaxBufferBytes(),
                        UUID.randomUUID())
                .withLag(config.lag());
    }

    @Override
    public ReplicaOptions replicaOptions(int slotBytesMax) {
        return ConfiguredOptions.replica(config, slotBytesMax);
    }

    @Override
    public void setReopener(Runnable reopener) {
        reopen = reopener;
    }

    @Override
    public boolean mayStartEmpty() {
        return config.dbAutocreate() || initializeFile.exists();
    }

    @Override
    public void viewDecided() {
        initializeFile.delete();
    }

    @Override
    public OwnerRecord owner() {
        return new OwnerFiles(config.dataDir());
    }

    @Override
    public Storage openStorage(boolean hasPeers) {
        LmdbStorage opened = new LmdbStorage(host::config, host.custody(), hasPeers, metrics(), closer);
        storage = opened;
        snapshots = new SnapshotKeeper(config, opened, metrics());
        closer.add(() -> afterStateClosed.run()); // by then the peers have seen this server go
        return opened;
    }

    @Override
    public PeerNetwork openNetwork() {
        EnsembleConfig configured = host.options().configured();
        PeerSecurity security;
        try {
            security = credentials.openPeerSecurity();
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        }
        Transports transports = new Transports(
                configured.transport(),
                RdmaDevices.ofThisMachine(),
                configured.failureTimeoutMillis(),
                main.loop(),
                main.select(),
                metrics());
        PeerPort opened = closer.add(new PeerPort(transports, security, configured, config.peerPortAttempts()));
        peerPort = opened;
        return opened;
    }

    @Override
    public ViewListener attach(Backend backend) {
        Replica replica = backend.replica();
        LmdbStoredState state = storage().state();
        state.room().setFlushWatch(replica.status().flushWatch());
        // In a task of its own, because whoever finds the damage may be in the middle of anything.
        state.store().onDamage(cause -> {
            host.custody().noteDamage();
            main.loop().execute(() -> replica.fail("the state cannot be read", cause));
        });
        PeerPort peers = Objects.requireNonNull(peerPort);
        clients = main.call(() -> new ClientService(host, main, backend, storage(), snapshots(), credentials, peers));
        settings = new SettingsWatch(
                host::config, replica, host.startNanos(), storage().directory()::markFeatureLevel);
        return clients().viewListener();
    }

    @Override
    public void serve() {
        ClientService service = clients();
        closer.add(service::close);
        host.awaitReady();
        service.openPorts(closer, this::loopFailed);
        LmdbStoredState state = storage().state();
        closer.add(new ScrubbedStateFile(
                state.store(),
                service.replica(),
                main.loop(),
                config.scrubIntervalMillis(),
                state::scrubGrowthBytesMax,
                metrics()));
        closer.add(new RestartService(config.dataDir(), service.replica(), this::ask));
        serving = true;
        if (isFirstOpening) {
            DirectoryModes.restrict(config);
            new LeftoverZooKeeperFiles(config).remember();
        }
        Consumer<Throwable> fail =
                cause -> main.loop().execute(() -> service.replica().fail("the data was replaced", cause));
        host.custody()
                .setFileWatch(closer.add(new FileWatch(
                        storage().directory(), state.store(), myIdFile, deletions, reopen, fail, metrics())));
        closer.add(snapshots()).start(this::ask);
    }

    /** Null if the next start does not need the file. The image's entrypoint writes it from ZOO_MY_ID. */
    private static @Nullable Path findMyId(ServerConfig config) {
        Path file = config.dataDir().resolve("myid");
        boolean isNeeded = config.ensemble().servers().size() > 1 && System.getenv("ZOO_MY_ID") == null;
        return isNeeded && Files.exists(file) ? file : null;
    }

    @Override
    public void checkSettings() {
        if (settings != null && !closing) {
            settings.check();
        }
    }

    void configChanged() {
        clients().configChanged();
        main.run(this::checkSettings);
    }

    @Override
    public void beforeClose(boolean planned) {
        closing = true;
        if (planned && serving && host.isStoppingForGood() && config.snapshotIntervalMillis() > 0) {
            drainForSnapshot();
        } else if (planned && serving) {
            clients().drain();
        }
    }

    private void drainForSnapshot() {
        boolean wasCurrent = Boolean.TRUE.equals(clients().ask(BackupSource::isCurrent));
        clients().drain();
        if (wasCurrent && host.config().ensemble().size() > 1) {
            PlannedStop.catchUp(main.loop(), clients().replica());
        }
        StateMachine state = clients().replica().state();
        afterStateClosed = () -> {
            long zxid = main.call(() -> state.isFollower() ? 0 : state.lastZxid());
            if (zxid > 0) {
                snapshots().writeAtStop(zxid, wasCurrent);
            }
        };
    }
}
