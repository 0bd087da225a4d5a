package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** Knows what clients were told, and what the servers may do for it. */
final class Checker {
    /** A server may take so long to notice that it is out of the view, and serve clients meanwhile. */
    private static final long NOTICE_NANOS = World.SECOND;

    private final Simulation simulation;
    private final Map<Place, Long> digests = new HashMap<>();
    private final Map<String, Register> registers = new TreeMap<>();
    /** Nodes that their clients have made and not deleted: session and zxid. */
    private final Map<String, Kept> nodes = new TreeMap<>();
    private final Map<Long, Long> answeredAt = new HashMap<>();
    private final Set<Long> expired = new HashSet<>();
    private final Set<Long> silent = new HashSet<>();
    /** When each successful write was acknowledged, by zxid. */
    private final TreeMap<Long, Long> writes = new TreeMap<>();
    private long syncedZxid;
    private final Map<Long, ViewRecord> views = new HashMap<>();
    private long acknowledged;
    private long barriers;
    private long expiries;

    private record Kept(long sessionId, long zxid) {}

    /** What is known of one node that everybody writes. */
    private static final class Register {
        /** Writes that somebody knows of. */
        final TreeSet<Long> known = new TreeSet<>();
        final Map<Long, Long> dataAt = new HashMap<>();
        final Map<Integer, Long> versions = new HashMap<>();
        int version = -1;
    }

    /** After a restore, an overlooked server can stand at the same position of another history. */
    private record Place(String history, Position position) {}

    Checker(Simulation simulation) {
        this.simulation = simulation;
    }

    long acknowledged() {
        return acknowledged;
    }

    long barriers() {
        return barriers;
    }

    long expiries() {
        return expiries;
    }

    // ---- servers

    /** A server has applied everything up to {@code at}: all others that come there have the same state. */
    void applied(Machine machine, Position at, StateMachine state) {
        ViewRecord decided = machine.replica().status().decided();
        String history = simulation.hasRestoredDisks() && decided != null ? decided.historyName(at.viewId()) : null;
        Long other = digests.putIfAbsent(new Place(history, at), state.digest());
        require(other == null || other == state.digest(), "server %d has another state at %s than others had",
                machine.serverId(), at);
        if (simulation.world().oneIn(50)) {
            int[] sum = new int[1];
            state.forEachSession(id -> sum[0] += state.ephemeralsOf(id).size());
            require(sum[0] == state.ephemeralCount(), "of %d ephemerals %d have a session", state.ephemeralCount(), sum[0]);
        }
    }

    /** Two different views with one id would mean that the ensemble has split. */
    void installed(ViewRecord view) {
        ViewRecord other = views.putIfAbsent(view.viewId(), view);
        require(other == null || other.equals(view) || simulation.hasRestoredDisks(), "two views have the same id: %s and %s", other, view);
    }

    /** A voter says what it has promised or accepted: its disk knows that already. */
    void said(Machine machine, Message message) {
        if (message instanceof Message.Promise promise && !mayForget(machine, promise)) {
            AcceptorRecord stored = storedFor(machine, promise.viewId());
            require(stored == null || stored.promised().compareTo(promise.ballot()) >= 0,
                    "server %d promises %s, and has not stored it", machine.serverId(), promise.ballot());
        } else if (message instanceof Message.Accepted accepted) {
            AcceptorRecord stored = storedFor(machine, accepted.viewId());
            require(stored == null || stored.acceptedBallot().compareTo(accepted.ballot()) >= 0,
                    "server %d accepts %s, and has not stored it", machine.serverId(), accepted.ballot());
        }
    }

    /** A member's promise in the first round need not be stored, because its next process refuses that round. */
    private static boolean mayForget(Machine machine, Message.Promise promise) {
        ViewRecord view = machine.disk().installed;
        return promise.ballot().round() == Ballot.FIRST_ROUND && view != null
                && view.viewId() == promise.viewId() - 1;
    }

    /** Null when the view is installed, which ends its election. */
    private static AcceptorRecord storedFor(Machine machine, long viewId) {
        LogDisk disk = machine.disk();
        if (disk.installed != null && disk.installed.viewId() >= viewId) {
            return null;
        }
        require(disk.acceptor != null && disk.acceptor.viewId() >= viewId, "server %d votes on view %d, and has stored nothing",
                machine.serverId(), viewId);
        return disk.acceptor.viewId() > viewId ? null : disk.acceptor;
    }

    /** A state is written that stands at {@code at}. In a view the log has flushed all of that: else a power loss parts the two. */
    void checkpointed(Machine machine, Position at) {
        LogDisk disk = machine.disk();
        boolean isMember = machine.replica().status().view() != null && at.viewId() == disk.installed.viewId();
        require(!isMember || disk.tail.isEmpty() || disk.tail.firstKey().compareTo(at) > 0,
                "server %d writes its state as of %s, and has not flushed its log", machine.serverId(), at);
        ViewRecord stored = disk.recovered().decided();
        require(!ViewRecord.hasHistories(stored) || stored.viewId() >= at.viewId(),
                "server %d writes its state as of %s, and has not stored that view", machine.serverId(), at);
    }

    /** A barrier at that place is over: everything before it is on the medium of all members. */
    void barrier(Position at) {
        barriers++;
        ViewRecord newest = null;
        for (int id = 1; id <= simulation.servers(); id++) {
            ViewRecord view = simulation.machine(id).disk().installed;
            newest = newest == null || view != null && view.viewId() > newest.viewId() ? view : newest;
        }
        for (MemberId member : newest.members()) {
            LogDisk disk = simulation.machine(member.serverId()).disk();
            require(disk.tail.isEmpty() || disk.tail.firstKey().compareTo(at) > 0,
                    "a barrier at %s is over, and server %d has not flushed %s", at, member.serverId(),
                    disk.tail.isEmpty() ? at : disk.tail.firstKey());
        }
    }

    // ---- sessions

    void answered(long sessionId) {
        acknowledged++;
        pinged(sessionId);
    }

    void pinged(long sessionId) {
        answeredAt.put(sessionId, simulation.world().now());
        simulation.lifetimes().served(sessionId);
    }

    void silent(long sessionId) {
        simulation.lifetimes().served(sessionId); // its last handshake or request may still renew it
        silent.add(sessionId);
    }

    boolean isOver(long sessionId) {
        return expired.contains(sessionId);
    }

    void expired(long sessionId, int timeoutMillis) {
        expiries++;
        expired.add(sessionId);
        long since = simulation.world().now() - answeredAt.getOrDefault(sessionId, 0L);
        // What an observer says for its clients goes through a feeder, which it may have to look for first.
        long noticeNanos = simulation.config().observers() > 0 ? 2 * NOTICE_NANOS : NOTICE_NANOS;
        if (simulation.config().seed() >= Timeouts.FIRST_DRAWN_SEED) {
            noticeNanos = 2 * timeoutMillis * World.MILLI / 3; // what holds with any timeouts and any disks
        }
        require(since >= timeoutMillis * World.MILLI - noticeNanos,
                "session 0x%x expires %d ms after an answer, its timeout is %d ms", sessionId,
                since / World.MILLI, timeoutMillis);
        nodes.values().removeIf(node -> node.sessionId() == sessionId);
    }

    void toldOfExpiry(long sessionId) {
        nodes.values().removeIf(node -> node.sessionId() == sessionId);
    }

    /** Silent clients whose sessions have not ended; none may be left in the end. */
    long immortals(StateMachine state) {
        return silent.stream().filter(state::hasSession).count();
    }

    // ---- nodes that everybody writes

    private Register of(String path) {
        return registers.computeIfAbsent(path, key -> new Register());
    }

    boolean isLost(long zxid) {
        for (int id = 1; id <= simulation.servers(); id++) {
            LostWrites lost = simulation.machine(id).lostWrites();
            if (lost != null && lost.includes(zxid)) {
                require(simulation.settings().policyOf(zxid).isLazy(), "under durable the write 0x%x is forgotten", zxid);
                return true;
            }
        }
        return false;
    }

    /** The acknowledged writes that the servers report as lost: when each was acknowledged, by zxid. */
    TreeMap<Long, Long> lostWrites() {
        TreeMap<Long, Long> lost = new TreeMap<>(writes);
        lost.keySet().removeIf(zxid -> !isLost(zxid));
        return lost;
    }

    /** A sync was answered with this zxid. */
    void synced(long zxid) {
        syncedZxid = Math.max(syncedZxid, zxid);
    }

    long syncedZxid() {
        return syncedZxid;
    }

    /** Who has seen {@code zxidSeen}, and asks an observer, sees this write or a later one; -1 for none. */
    long floorOf(String path, long zxidSeen) {
        Long known = of(path).known.floor(zxidSeen);
        return known == null ? -1 : known;
    }

    /** Whoever reads from now on sees this write, or a later one; -1 for none. */
    long floorOf(String path) {
        TreeSet<Long> known = of(path).known;
        while (!known.isEmpty() && isLost(known.last())) {
            known.pollLast();
        }
        return known.isEmpty() ? -1 : known.last();
    }

    int versionOf(String path) {
        return Math.max(0, of(path).version);
    }

    void written(String path, long zxid, Stat stat, int expected) {
        require(stat.mzxid() == zxid, "a write to %s is answered with 0x%x, and stands there as 0x%x", path, zxid, stat.mzxid());
        require(expected < 0 || stat.version() == expected + 1, "a write to %s that asks for version %d makes %d", path, expected,
                stat.version());
        writes.put(zxid, simulation.world().now());
        note(path, stat);
    }

    private void note(String path, Stat stat) {
        Register register = of(path);
        register.known.add(stat.mzxid());
        register.version = stat.version();
        Long other = register.versions.put(stat.version(), stat.mzxid());
        require(other == null || other == stat.mzxid() || isLost(other) || isLost(stat.mzxid()),
                "version %d of %s was written twice: 0x%x and 0x%x", stat.version(), path, other, stat.mzxid());
    }

    void made(String path, int err, long zxid) {
        require(err == ErrorCode.OK || err == ErrorCode.NODE_EXISTS, "%s cannot be made: %d", path, err);
        if (err == ErrorCode.OK) {
            of(path).known.add(zxid);
        }
    }

    /** Somebody finds no such node, who began to look when {@code floor} was known. */
    void absent(String path, long floor) {
        require(floor < 0 || isLost(floor), "%s was written with 0x%x, and is not there", path, floor);
    }

    void seen(String path, long floor, Stat stat, byte[] data) {
        require(stat.mzxid() >= floor || isLost(floor), "%s is read as of 0x%x, when 0x%x was known", path, stat.mzxid(), floor);
        long hash = Arrays.hashCode(data);
        Long other = of(path).dataAt.putIfAbsent(stat.mzxid(), hash);
        require(other == null || other == hash, "%s has two contents as of 0x%x", path, stat.mzxid());
        note(path, stat);
    }

    // ---- nodes of one client

    void keeps(String path, long sessionId, long zxid) {
        writes.put(zxid, simulation.world().now());
        if (!expired.contains(sessionId)) {
            nodes.put(path, new Kept(path.startsWith("/e") ? sessionId : 0, zxid));
        }
    }

    void mayBeGone(String path) {
        nodes.remove(path);
    }

    boolean isKept(String path) {
        Kept kept = nodes.get(path);
        return kept != null && !isLost(kept.zxid());
    }

    void deleted(String path, int err, long zxid) {
        require(err == ErrorCode.OK || err == ErrorCode.NO_NODE, "%s cannot be deleted: %d", path, err);
    }

    static boolean exists(StateMachine state, String path) {
        byte[] body = new JuteWriter().writeString(path).writeBoolean(false).toByteArray();
        try {
            return state.read(OpCode.EXISTS, 0, Identities.NONE, new JuteReader(body), null, new JuteWriter()) == ErrorCode.OK;
        } catch (MalformedRecordException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Everything that was acknowledged is in {@code state}. */
    void finalState(int serverId, StateMachine state) {
        for (Map.Entry<String, Kept> entry : nodes.entrySet()) {
            long session = entry.getValue().sessionId();
            boolean mayBeGone = !isKept(entry.getKey()) || session != 0 && !state.hasSession(session);
            require(mayBeGone || exists(state, entry.getKey()),
                    "server %d lacks %s, which was acknowledged with 0x%x", serverId, entry.getKey(), entry.getValue().zxid());
        }
        require(immortals(state) == 0, "%d sessions of clients that are gone do not end", immortals(state));
    }

    /** The znodes whose creation is acknowledged, and that nobody has tried to delete. */
    Set<String> keptPaths() {
        return Set.copyOf(nodes.keySet());
    }

    /** A checker that has forgotten everything but these znodes. */
    Checker keepingOnly(Set<String> paths) {
        Checker next = new Checker(simulation);
        next.nodes.putAll(nodes);
        next.nodes.keySet().retainAll(paths);
        return next;
    }
}
