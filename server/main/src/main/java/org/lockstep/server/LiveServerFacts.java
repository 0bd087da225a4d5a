package org.lockstep.server;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.Role;
import org.lockstep.frontend.Frontend;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.frontend.stats.SessionDetails;
import org.lockstep.frontend.stats.TrafficCounts;
import org.lockstep.node.host.Backend;
import org.lockstep.replica.Replica;
import org.lockstep.replica.barriers.Exposure;
import org.lockstep.replica.stats.ReplicaStats;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.admin.BackupSource;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.admin.Following;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.SessionFacts;
import org.lockstep.server.admin.SettingsStatus;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.storage.DiskRoom;
import org.lockstep.state.AclList;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.journal.Journal;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.tree.TtlCounts;
import org.lockstep.state.watches.WatchCursor;
import org.lockstep.store.StateStore;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.RecordTooLargeException;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.TlsHandshakeCounts;

/** The running server as the admin surface sees it. Asked on the main event loop, which owns all that it reads. */
final class LiveServerFacts implements ServerFacts {
    private final Supplier<ServerConfig> config;
    private final DataDirectory directory;
    private final DiskRoom room;
    private final StateStore storedState;
    private final Backend backend;
    private final Replica replica;
    private final StateMachine state;
    private final Frontend desk;
    private final PeerPort peers;
    private final MetricRegistry metrics;
    private final Supplier<ClientPorts> ports;
    private final IntSupplier adminPort;
    private final BackupSource.SnapshotFiles snapshots;
    private final boolean replacesQuarantinedDisk;
    private final long startedNanos = System.nanoTime();

    LiveServerFacts(Supplier<ServerConfig> config, DataDirectory directory, DiskRoom room, StateStore storedState,
            Backend backend, Frontend desk, PeerPort peers, MetricRegistry metrics, Supplier<ClientPorts> ports, IntSupplier adminPort,
            BackupSource.SnapshotFiles snapshots) {
        this.snapshots = snapshots;
        this.config = config;
        this.directory = directory;
        this.room = room;
        this.storedState = storedState;
        this.backend = backend;
        this.replica = backend.replica();
        this.state = replica.state();
        this.desk = desk;
        this.peers = peers;
        this.metrics = metrics;
        this.ports = ports;
        this.adminPort = adminPort;
        this.replacesQuarantinedDisk = room.sizes().setAsideCount() > 0 && directory.isReplacement();
    }

    @Override
    public ServerConfig config() {
        return config.get();
    }

    @Override
    public boolean isServing() {
        return desk.isServing() || desk.isReadOnly();
    }

    @Override
    public RoleReport role() {
        RoleReport report = withQuarantineAdvice(peers.explain(backend.role().get()));
        return !report.ready() || desk.isServing() ? report : new RoleReport(Role.STARTING.label(), "it takes no clients yet", "", false);
    }

    /** The core sees only an empty disk, and does not know that the data is still beside it. */
    private RoleReport withQuarantineAdvice(RoleReport report) {
        if (!replacesQuarantinedDisk || !report.role().equals(Role.STARTING.label()) || state.lastZxid() != 0) {
            return report;
        }
        String advice = report.nextStep() + " This server has quarantined its data. If all servers have, stop them and run zkServer.sh "
                + "recover (docs/tasks/recovery.md).";
        return new RoleReport(report.role(), report.cause(), advice.strip(), report.ready(), report.wantsClients());
    }

    @Override
    public int clientPort() {
        return ports.get().plainPort();
    }

    @Override
    public int adminPort() {
        return adminPort.getAsInt();
    }

    @Override
    public EnsembleStatus ensemble() {
        if (config.get().ensemble().standalone()) {
            return null;
        }
        if (desk.isReadOnly()) {
            return new EnsembleStatus(config.get().serverId(), Role.CUT_OFF, 0, List.of(), List.of(), List.of(),
                    List.of(), -1);
        }
        return EnsembleStatus.of(replica.status(), replica.lowDisk()::hasStopped, config.get().ensemble());
    }

    @Override
    public SettingsStatus settings() {
        return SettingsWatch.status(config(), replica);
    }

    @Override
    public String pendingList() {
        return backend.pendingList().get();
    }

    @Override
    public Following following() {
        return state.isFollower() ? Following.of(state.migration(), replica.clock().timeMillis()) : null;
    }

    @Override
    public long clockSkewMillis() {
        return replica.clock().skewMillis();
    }

    @Override
    public long lastZxid() {
        return state.lastZxid();
    }

    @Override
    public long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
    }

    @Override
    public long nodeCount() {
        return state.nodeCount();
    }

    @Override
    public TtlCounts ttlCounts() {
        return state.ttlCounts();
    }

    @Override
    public long ephemeralCount() {
        return state.ephemeralCount();
    }

    @Override
    public long approximateDataBytes() {
        return state.approximateDataSize();
    }

    @Override
    public long sessionCount() {
        return state.sessionCount();
    }

    @Override
    public List<SessionFacts> sessions() {
        Map<Long, Long> knownExpiries = new HashMap<>();
        desk.sessions().forEachExpiry(knownExpiries::put);
        long now = System.currentTimeMillis();
        List<SessionFacts> sessions = new ArrayList<>(state.sessionCount());
        state.forEachSession(id -> {
            int timeout = state.sessionTimeoutMillis(id);
            sessions.add(new SessionFacts(id, timeout, knownExpiries.getOrDefault(id, now + timeout), !state.ephemeralsOf(id).isEmpty()));
        });
        return sessions;
    }

    @Override
    public long[] sessionIds() {
        return desk.sessions().directory().ids();
    }

    @Override
    public SessionDetails sessionDetails(long sessionId) {
        return desk.sessions().directory().describe(sessionId);
    }

    @Override
    public List<SessionDetails> endedSessions() {
        return desk.sessions().directory().ended();
    }

    @Override
    public List<String> ephemeralsOf(long sessionId, int limit) {
        return state.ephemeralsOf(sessionId).stream().limit(limit).toList();
    }

    @Override
    public WatchCursor dataWatchesByPath() {
        return state.dataWatchesByPath();
    }

    @Override
    public WatchCursor dataWatchesBySession() {
        return state.dataWatchesBySession();
    }

    @Override
    public WatchCounts dataWatchCounts() {
        return new WatchCounts(state.dataWatcherCount(), state.dataWatchPathCount(), state.dataWatchCount());
    }

    @Override
    public long watchCount() {
        return state.watchCount();
    }

    @Override
    public int connectionCount() {
        return desk.connectionCount();
    }

    @Override
    public ConnectionFacts connectionOf(long sessionId) {
        return desk.connectionOf(sessionId);
    }

    @Override
    public Void endConnection(long sessionId) {
        desk.endConnection(sessionId);
        return null;
    }

    @Override
    public Void endSession(long sessionId) {
        desk.endSession(sessionId);
        return null;
    }

    @Override
    public int shedConnections(int percentage) {
        return desk.shedConnections(() -> ThreadLocalRandom.current().nextInt(100) < percentage);
    }

    @Override
    public double connectionDropProbability() {
        return desk.connectionDropChance();
    }

    @Override
    public TlsHandshakeCounts tlsHandshakes() {
        return desk.refusals().tlsHandshakes();
    }

    @Override
    public long expiredSessionCount() {
        return desk.sessions().expiredCount();
    }

    @Override
    public ReplicaStats replicaStats() {
        return replica.status().stats();
    }

    @Override
    public long refusedCount(Refusal kind) {
        return desk.refusals().count(kind);
    }

    @Override
    public void forEachConnection(Consumer<ConnectionFacts> consumer) {
        desk.forEachConnection(consumer);
    }

    @Override
    public long outstandingRequests() {
        return replica.status().outstandingCount();
    }

    @Override
    public ServerStats stats() {
        return desk.stats();
    }

    @Override
    public TrafficCounts traffic() {
        return desk.traffic();
    }

    @Override
    public Void tell(int serverId, byte[] note) {
        replica.notes().send(serverId, note);
        return null;
    }

    @Override
    public boolean hears(int serverId) {
        return replica.status().outages().hears(serverId);
    }

    @Override
    public void resetConnectionStats() {
        desk.forEachConnection(connection -> connection.stats().reset());
    }

    @Override
    public boolean rootAllows(int permission, Identities identities) {
        return state.allows("/", permission, identities);
    }

    @Override
    public int read(int opcode, Identities identities, byte[] body, JuteWriter out) {
        try {
            return state.read(opcode, 0, identities, new JuteReader().wrap(body, 0, body.length), null, out);
        } catch (MalformedRecordException | RecordTooLargeException e) {
            return ErrorCode.MARSHALLING_ERROR;
        }
    }

    @Override
    public Journal journal() {
        return state.journal();
    }

    @Override
    public boolean mayRead(AclList acl, String path, Identities identities) {
        return state.mayRead(acl, path, identities);
    }

    @Override
    public BackupSource backupSource() {
        return new BackupSource(storedState, replica, () -> ports.get().door().connectLocally(), snapshots);
    }

    @Override
    public Path stateDirectory() {
        return directory.path();
    }

    @Override
    public long stateDirectoryBytes() {
        return room.sizes().stateBytes();
    }

    @Override
    public long logDirectoryBytes() {
        return room.sizes().logBytes();
    }

    @Override
    public Path logDirectory() {
        return directory.logPath();
    }

    @Override
    public boolean isDiskLow() {
        return desk.isDiskLow();
    }

    @Override
    public Exposure exposure() {
        return replica.status().exposure();
    }

    @Override
    public MetricRegistry metrics() {
        return metrics;
    }
}
