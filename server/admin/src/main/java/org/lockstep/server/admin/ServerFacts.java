package org.lockstep.server.admin;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.frontend.stats.SessionDetails;
import org.lockstep.frontend.stats.TrafficCounts;
import org.lockstep.replica.barriers.Exposure;
import org.lockstep.replica.stats.ReplicaStats;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.AclList;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.journal.Journal;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.tree.TtlCounts;
import org.lockstep.state.watches.WatchCursor;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.TlsHandshakeCounts;

/**
 * What the four-letter words need to know of a server. The words are answered on whatever thread asks; the implementation sees to
 * it that a call may be made there, or that it is made elsewhere. Nothing is kept after a call.
 */
public interface ServerFacts {
    ServerConfig config();

    /**
     * False until the server has recovered and is in a view (or follows one, or is read-only), and again when it is not any more.
     * Nothing below is asked for while it is false.
     */
    boolean isServing();

    /** This server's role, and whether its clients can write. It can always be asked for. */
    RoleReport role();

    /**
     * Whether requests are answered, if only in read-only mode. Unlike {@link #isServing}, this is false while
     * clients stay connected but no write can commit.
     */
    default boolean isAvailable() {
        return role().ready() || isServing() && mode().equals("read-only");
    }

    /** The {@link #mode} of an available server, or {@code not serving}. */
    default String shownMode() {
        return isAvailable() ? mode() : "not serving";
    }

    /** The port that clients connect to: the bound one, also when the configuration leaves the choice to the system. */
    int clientPort();

    /** The port that the admin server has bound, or 0 if it could not. Until it has tried, this is the configured port. */
    int adminPort();

    /** Where this server stands among the others; null for one that runs standalone. */
    EnsembleStatus ensemble();

    /** {@code standalone}, or as {@link EnsembleStatus#mode()}. */
    default String mode() {
        EnsembleStatus status = ensemble();
        return status == null ? "standalone" : status.mode();
    }

    /** The replicated settings in force, which may differ from {@link #config}. */
    SettingsStatus settings();

    /** Sentences on a voter's server list that is not in force, and what it needs; empty if there is none. */
    String pendingList();

    /** The running ZooKeeper that this ensemble copies; null when it has the say itself. */
    Following following();

    /** The last zxid applied. */
    long lastZxid();

    /** Milliseconds since the server began to serve. */
    long uptimeMillis();

    /** How far this server's wall clock is ahead of the ensemble's time; negative if it is behind. */
    long clockSkewMillis();

    /** Znodes, counted as ZooKeeper does: the root twice. */
    long nodeCount();

    long ephemeralCount();

    TtlCounts ttlCounts();

    /** Bytes of paths and data of all znodes. */
    long approximateDataBytes();

    long sessionCount();

    /** Every session of the ensemble, in the order of their ids. */
    List<SessionFacts> sessions();

    /** The ids of the live sessions, in any order. */
    long[] sessionIds();

    /** Null unless the session lives. */
    SessionDetails sessionDetails(long sessionId);

    /** The sessions that have ended recently, in any order. */
    List<SessionDetails> endedSessions();

    /** Paths of the ephemerals of a session, in any order; empty when it has none. */
    default List<String> ephemeralsOf(long sessionId) {
        return ephemeralsOf(sessionId, Integer.MAX_VALUE);
    }

    /** At most {@code limit} of them. */
    List<String> ephemeralsOf(long sessionId, int limit);

    /** Every watch of the data table, grouped by path: ZooKeeper's {@code wch*} words show no others. */
    WatchCursor dataWatchesByPath();

    /** The same watches, grouped by session. */
    WatchCursor dataWatchesBySession();

    /** How many connections have a watch of the data table, on how many paths, and how many watches there are. */
    WatchCounts dataWatchCounts();

    /** Registered watches of both tables. */
    long watchCount();

    int connectionCount();

    /** The connection that a session has at this server; null for none. */
    ConnectionFacts connectionOf(long sessionId);

    /** Closes that connection, if there is one; its client may come back. Returns null, as commands do that have no answer. */
    Void endConnection(long sessionId);

    /** Closes each connection with this probability, and returns how many that are. Their sessions stay. */
    int shedConnections(int percentage);

    /** Has a session expire now, whatever its client says; likewise. */
    Void endSession(long sessionId);

    /** How often clients were refused or cut off in this way since the start. */
    long refusedCount(Refusal kind);

    /** The probability that the connection throttle refuses a handshake at random. */
    double connectionDropProbability();

    TlsHandshakeCounts tlsHandshakes();

    long expiredSessionCount();

    ReplicaStats replicaStats();

    void forEachConnection(Consumer<ConnectionFacts> consumer);

    /** Requests taken in and not yet answered. */
    long outstandingRequests();

    /** Latency of answered requests and numbers of packets, since the start or the last {@code srst}. */
    ServerStats stats();

    /** Who has asked for what of late. */
    TrafficCounts traffic();

    /** Tells another server something, which its {@link Facts#onNote} hears; it may be lost. Returns null. */
    Void tell(int serverId, byte[] note);

    /** Whether that server has recently sent this one anything. */
    boolean hears(int serverId);

    /** Zeroes the counters of every connection. */
    void resetConnectionStats();

    /** Whether a client with these identities has one of the {@link org.lockstep.wire.Perms} on the root znode. */
    boolean rootAllows(int permission, Identities identities);

    /**
     * Answers a read as for a client, with no watch set; see {@link org.lockstep.state.machine.StateMachine#read}.
     *
     * @param body the request record
     * @param out where the reply record goes
     * @return the error code of the reply
     */
    int read(int opcode, Identities identities, byte[] body, JuteWriter out);

    /** The error code of an {@code exists}, which needs the same permission as {@code getChildren}. */
    default int exists(String path, Identities identities) {
        return read(OpCode.EXISTS, identities, new JuteWriter().writeString(path).writeBoolean(false).toByteArray(), new JuteWriter());
    }

    /** The recent changes of znodes. It is another object after the server has reopened its state. */
    Journal journal();

    /** Whether a client with these identities may read a znode with this ACL. */
    boolean mayRead(AclList acl, String path, Identities identities);

    BackupSource backupSource();

    /** Directory that holds the state, and the one that holds the log; may be the same. */
    Path stateDirectory();

    Path logDirectory();

    /** Bytes of the files in each of them, as they were counted last: the disk is not asked. */
    long stateDirectoryBytes();

    long logDirectoryBytes();

    /** Whether what adds to the data is refused, as the disk of this server or of another is nearly full. */
    boolean isDiskLow();

    /** The acknowledged writes that a power loss of all servers could lose now. */
    Exposure exposure();

    /** The metrics that {@code mntr} shows besides. */
    MetricRegistry metrics();

    /** Numbers of connections, paths and watches. */
    record WatchCounts(int connections, int paths, long watches) {}
}
