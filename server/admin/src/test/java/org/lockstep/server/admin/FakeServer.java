package org.lockstep.server.admin;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import org.lockstep.ensemble.core.Role;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.frontend.stats.SessionDetails;
import org.lockstep.frontend.stats.TrafficCounts;
import org.lockstep.replica.barriers.Exposure;
import org.lockstep.replica.stats.ReplicaStats;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.AclList;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.journal.Journal;
import org.lockstep.state.tree.TtlCounts;
import org.lockstep.state.watches.WatchCursor;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.TlsHandshakeCounts;
import org.lockstep.wire.door.WordAnswer;

/** A server that only exists as the numbers a test gives it. */
public final class FakeServer implements ServerFacts {
    public final Properties settings = new Properties();
    final ServerStats stats = new ServerStats();
    final List<ConnectionFacts> connections = new ArrayList<>();
    final Map<Long, Long> sessions = new LinkedHashMap<>();
    final Map<Long, List<String>> ephemerals = new LinkedHashMap<>();
    final List<Map.Entry<String, Long>> watches = new ArrayList<>();
    final MetricRegistry metrics = new MetricRegistry();
    public boolean mayAdminister;
    public String pendingList = "";
    boolean serving = true;
    /** Why no write can commit although the server keeps its clients; empty if writes can. */
    String stall = "";
    EnsembleStatus ensemble;
    Following following;
    Path directory = Path.of("/nowhere");

    public FakeServer() {
        settings.setProperty("dataDir", "/nowhere");
        settings.setProperty("clientPort", "2181");
        settings.setProperty("4lw.commands.whitelist", "*");
    }

    public void becomeReadOnly() {
        ensemble = new EnsembleStatus(2, Role.CUT_OFF, 0, List.of(), List.of(), List.of(), List.of(), -1);
    }

    /** The whole answer to a four-letter word; null for an unknown one. */
    String ask(String word) {
        WordAnswer answer = FourLetterWords.answer(this, word);
        if (answer instanceof WordAnswer.Listing listing) {
            StringBuilder text = new StringBuilder();
            listing.lines().get().forEachRemaining(text::append);
            return text.toString();
        }
        return answer instanceof WordAnswer.Text whole ? whole.text() : null;
    }

    @Override
    public ServerConfig config() {
        try {
            return ServerConfig.of(settings);
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public RoleReport role() {
        if (!serving || mode().equals("read-only")) {
            return new RoleReport("waiting", "it is alone", "Start another.", false);
        }
        return new RoleReport(ensemble == null ? "member" : ensemble.role().label(), stall, "", stall.isEmpty());
    }

    @Override
    public boolean isServing() {
        return serving;
    }

    @Override
    public int clientPort() {
        return 2189;
    }

    @Override
    public int adminPort() {
        return config().admin().port();
    }

    @Override
    public EnsembleStatus ensemble() {
        return ensemble;
    }

    @Override
    public SettingsStatus settings() {
        return new SettingsStatus(config().sharedSettings(), List.of(), List.of(), config().maxUnsyncedMillis(), false);
    }

    @Override
    public String pendingList() {
        return pendingList;
    }

    @Override
    public Following following() {
        return following;
    }

    @Override
    public long lastZxid() {
        return 0x1f;
    }

    @Override
    public long clockSkewMillis() {
        return 0;
    }

    @Override
    public long uptimeMillis() {
        return 4711;
    }

    @Override
    public long nodeCount() {
        return 5;
    }

    @Override
    public TtlCounts ttlCounts() {
        return new TtlCounts();
    }

    @Override
    public long ephemeralCount() {
        return 2;
    }

    @Override
    public long approximateDataBytes() {
        return 44;
    }

    @Override
    public long sessionCount() {
        return sessions.size();
    }

    @Override
    public List<SessionFacts> sessions() {
        return sessions.entrySet().stream()
            .map(session -> new SessionFacts(session.getKey(), 30_000, session.getValue(), ephemerals.containsKey(session.getKey()))).toList();
    }

    @Override
    public long[] sessionIds() {
        throw new UnsupportedOperationException();
    }

    @Override
    public SessionDetails sessionDetails(long sessionId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<SessionDetails> endedSessions() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<String> ephemeralsOf(long sessionId, int limit) {
        return ephemerals.getOrDefault(sessionId, List.of());
    }

    @Override
    public WatchCursor dataWatchesByPath() {
        return cursor(watches.iterator());
    }

    @Override
    public WatchCursor dataWatchesBySession() {
        return cursor(watches.stream().sorted(Map.Entry.comparingByValue()).iterator());
    }

    private static WatchCursor cursor(Iterator<Map.Entry<String, Long>> remaining) {
        return visitor -> {
            boolean any = remaining.hasNext();
            remaining.forEachRemaining(watch -> visitor.accept(watch.getKey(), watch.getValue()));
            return any;
        };
    }

    @Override
    public long watchCount() {
        return watches.size();
    }

    @Override
    public WatchCounts dataWatchCounts() {
        return new WatchCounts((int) watches.stream().map(Map.Entry::getValue).distinct().count(),
            (int) watches.stream().map(Map.Entry::getKey).distinct().count(), watches.size());
    }

    @Override
    public boolean rootAllows(int permission, Identities identities) {
        return mayAdminister;
    }

    @Override
    public int read(int opcode, Identities identities, byte[] body, JuteWriter out) {
        return ErrorCode.UNIMPLEMENTED;
    }

    @Override
    public ConnectionFacts connectionOf(long sessionId) {
        return null;
    }

    @Override
    public Void endConnection(long sessionId) {
        return null;
    }

    @Override
    public Void endSession(long sessionId) {
        return null;
    }

    @Override
    public int shedConnections(int percentage) {
        return 0;
    }

    @Override
    public double connectionDropProbability() {
        return 0;
    }

    @Override
    public TlsHandshakeCounts tlsHandshakes() {
        return new TlsHandshakeCounts();
    }

    @Override
    public long expiredSessionCount() {
        return 0;
    }

    @Override
    public ReplicaStats replicaStats() {
        return new ReplicaStats();
    }

    @Override
    public long refusedCount(Refusal kind) {
        return 3;
    }

    @Override
    public int connectionCount() {
        return connections.size();
    }

    @Override
    public void forEachConnection(Consumer<ConnectionFacts> consumer) {
        connections.forEach(consumer);
    }

    @Override
    public long outstandingRequests() {
        return 3;
    }

    @Override
    public ServerStats stats() {
        return stats;
    }

    @Override
    public TrafficCounts traffic() {
        return new TrafficCounts(1, 0, List.of(), List.of(), List.of(), List.of());
    }

    @Override
    public Void tell(int serverId, byte[] note) {
        return null;
    }

    @Override
    public boolean hears(int serverId) {
        return false;
    }

    @Override
    public void resetConnectionStats() {
        connections.forEach(connection -> connection.stats().reset());
    }

    @Override
    public Journal journal() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean mayRead(AclList acl, String path, Identities identities) {
        throw new UnsupportedOperationException();
    }

    @Override
    public BackupSource backupSource() {
        return null;
    }

    @Override
    public Path stateDirectory() {
        return directory;
    }

    @Override
    public long stateDirectoryBytes() {
        return 478;
    }

    @Override
    public long logDirectoryBytes() {
        return 512;
    }

    @Override
    public Path logDirectory() {
        return directory;
    }

    @Override
    public boolean isDiskLow() {
        return false;
    }

    @Override
    public Exposure exposure() {
        return Exposure.NONE;
    }

    @Override
    public MetricRegistry metrics() {
        return metrics;
    }
}
