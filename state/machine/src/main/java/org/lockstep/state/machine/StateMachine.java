package org.lockstep.state.machine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.lockstep.state.AclList;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Command;
import org.lockstep.state.HeapShare;
import org.lockstep.state.MultiReadLimits;
import org.lockstep.state.StateBase;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.acl.AuthScheme;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.acl.IpAuthScheme;
import org.lockstep.state.acl.NameAuth;
import org.lockstep.state.acl.PluggedSchemes;
import org.lockstep.state.cache.Overlay;
import org.lockstep.state.cache.OverlayCheckpoint;
import org.lockstep.state.journal.Journal;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.migration.Migration;
import org.lockstep.state.requests.FetchPlan;
import org.lockstep.state.requests.KeeperExtensions;
import org.lockstep.state.requests.LargeReplies;
import org.lockstep.state.requests.LocalRequests;
import org.lockstep.state.requests.MembershipWrites;
import org.lockstep.state.requests.OrderedRequests;
import org.lockstep.state.requests.PathDecoder;
import org.lockstep.state.requests.Preparation;
import org.lockstep.state.requests.ReadPlan;
import org.lockstep.state.requests.Reads;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.requests.RequestLimits;
import org.lockstep.state.requests.StreamedReply;
import org.lockstep.state.requests.WriteQuestions;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionListener;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.state.tables.Meta;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.OptionsInForce;
import org.lockstep.state.tables.TableChanges;
import org.lockstep.state.tree.BarrierPaths;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Opening;
import org.lockstep.state.tree.Quotas;
import org.lockstep.state.tree.Tree;
import org.lockstep.state.tree.TtlCounts;
import org.lockstep.state.watches.EventReplay;
import org.lockstep.state.watches.Events;
import org.lockstep.state.watches.WatchCursor;
import org.lockstep.state.watches.WatchRecord;
import org.lockstep.state.watches.Watcher;
import org.lockstep.state.watches.Watches;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;
import org.lockstep.wire.RequestType;

/**
 * The replicated state machine. One thread calls it; only a {@link Checkpoint} it made may be written on another.
 */
public final class StateMachine {
    /** The least that a changed znode adds to {@link #changedBytes}. */
    public static final int MIN_CHANGE_BYTES = Overlay.NODE_COST_BYTES;

    /**
     * In place of an error code, and never for a client: the request has done nothing, as it hangs on what a plugged-in provider
     * was not asked. See {@link PluggedSchemes}.
     */
    public static final int UNDECIDED = PluggedSchemes.UNDECIDED;

    private static final int TRIM_STEPS_PER_FREEZE = 16_384;

    private final OptionsInForce options;
    private final AccessControl access = new AccessControl();
    private final Overlay overlay;
    private final NodeStore store;
    private final Watches watches;
    private final Journal journal = new Journal();
    private final BarrierPaths barrierPaths;
    private final JuteReader peeked = new JuteReader();
    private final PluggedSchemes plugged;
    private final WriteQuestions writeQuestions;
    private final OrderedRequests ordered;
    private final Reads reads;
    private final LocalRequests local;
    private final LargeReplies neverStreamed = LargeReplies.never();
    private final ReapCandidates reapCandidates;
    private final PathDecoder paths = new PathDecoder();
    private final Migration migration;
    private final MembershipWrites membership;

    private long lendsCacheAboveBytes = Long.MAX_VALUE;
    private long frozenZxid;
    private byte[] mark;
    private Checkpoint outstanding;
    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    private int prefetchSink;

    private static List<AuthScheme> schemes(boolean withDigest) {
        List<AuthScheme> schemes = new ArrayList<>(List.of(new IpAuthScheme(), new NameAuth(NameAuth.X509), new NameAuth(NameAuth.SASL)));
        if (withDigest) {
            schemes.add(new DigestAuth());
        }
        return schemes;
    }

    /** Opens the state that {@code base} holds; an empty base becomes a fresh tree with ZooKeeper's system nodes. */
    public StateMachine(StateBase base, StateOptions configured) {
        options = new OptionsInForce(configured);
        overlay = new Overlay(base, configured.cacheBytesMax());
        store = new NodeStore(overlay);
        watches = new Watches(access);
        Tree tree = new Tree(store, new Quotas(store, options), new Events(watches, journal));
        barrierPaths = tree.barrierPaths;
        ordered = new OrderedRequests(tree, access, paths, options);
        plugged = access.plugged();
        writeQuestions = new WriteQuestions(store, access, paths);
        reads = new Reads(store, access, watches, paths, ordered.keeper);
        local = new LocalRequests(store, access, watches, reads, ordered.membership);
        reapCandidates = new ReapCandidates(store);
        migration = ordered.migration;
        membership = ordered.membership;
        Opening opening = new Opening(base, store, options);
        opening.run();
        configureAccess();
        migration.restore(opening.migration());
        membership.restore(opening.membership());
        ordered.lastZxid = opening.lastZxid();
        journal.restore(opening.journal(), options.get().journalBytes(), ordered.lastZxid);
        frozenZxid = ordered.lastZxid;
        mark = opening.mark();
    }

    /**
     * What clients read in {@code /zookeeper/config} of this server, until a request gives that node data. It is this server's
     * own word, as in ZooKeeper, and no part of the replicated state: servers may spell their configurations differently.
     *
     * @param text the server lines and the version; kept, so not to be changed afterwards
     * @param version shown as the zxid of the node's last change
     * @param hidesStored whether it is shown even if the node has data
     */
    public void showMembership(byte[] text, long version, boolean hidesStored) {
        reads.showMembership(text, version, hidesStored);
    }

    /** Bounds multiReads in ZooKeeper's form. {@link #read} throws a {@code MultiReadLimitException} for one above the limits. */
    public void limitMultiReads(MultiReadLimits limits) {
        reads.limitMultiReads(limits);
    }

    /** Bounds the heap that the watches of this server's connections take; what is above is refused with BADARGUMENTS. */
    public void limitWatches(HeapShare limits) {
        watches.setLimits(limits, store::keptBytes);
    }

    /** The cache shrinks by as much as watches and ephemerals together exceed {@code bytes}. */
    public void lendCacheAbove(long bytes) {
        lendsCacheAboveBytes = bytes;
    }

    private void lendCache() {
        overlay.lendCache(Math.max(0, watchBytes() + ephemeralBytes() - lendsCacheAboveBytes));
    }

    /** The paths whose writes are answered only after a barrier; none at first. */
    public BarrierPaths barrierPaths() {
        return barrierPaths;
    }

    /** Whether ClickHouse Keeper's protocol extensions are served. */
    public KeeperExtensions keeperExtensions() {
        return ordered.keeper;
    }

    /** Bounds what requests may cost that are yet to be ordered; see there. */
    public RequestLimits requestLimits(int aclEntriesMax, HeapShare keptPaths) {
        return new RequestLimits(aclEntriesMax, keptPaths, store, watches::bytes);
    }

    /** The mark given with the last checkpoint that {@code base} holds; null for a fresh one. */
    public byte[] mark() {
        return mark;
    }

    /**
     * A view begins: zxids go on from {@link #baseOf}, unless they are there already.
     *
     * @param membershipVersion of the membership that the view was made for
     */
    public void beginView(long viewId, long membershipVersion) {
        ordered.lastZxid = Math.max(ordered.lastZxid, baseOf(viewId));
        membership.viewBegan(membershipVersion);
    }

    /**
     * The requests that follow are applied at this feature level.
     *
     * @param replicated the options of the whole ensemble; null at level 1, where those that this state was opened with apply
     */
    public void useOptions(int featureLevel, StateOptions replicated) {
        options.set(featureLevel, replicated);
        journal.setLimit(options.get().journalBytes(), ordered.lastZxid);
        configureAccess();
    }

    private void configureAccess() {
        access.configure(options.get().skipAcl(), schemes(options.get().digestAuth()));
    }

    /** The feature level at the applied position. */
    public int featureLevel() {
        return options.featureLevel();
    }

    /** Who belongs to the ensemble, as far as requests have changed it. Another object after each change. */
    public Membership membership() {
        return membership.membership();
    }

    /** For a new ensemble that is made from this state, offline: its servers are those of the configuration. */
    public void forgetMembership() {
        membership.forget();
    }

    /** What the zxids of a view lie above. Their high half is the view's number, and more after a running ZooKeeper was taken over. */
    public long baseOf(long viewId) {
        return viewId + migration.viewOffset() << Integer.SIZE;
    }

    /** How far the takeover of a running ZooKeeper is. */
    public MigrationStatus migration() {
        return migration.status();
    }

    /** Whether another ensemble has the say, and this one only follows: clients may read. */
    public boolean isFollower() {
        return migration.isFollower();
    }

    /** Whether the session belongs to the ensemble that this one follows, which also keeps its time. */
    public boolean isForeign(long sessionId) {
        return migration.keepsTimeOf(sessionId);
    }

    /** The zxid of the last ordered request that is applied whole; what lastProcessedZxid is to ZooKeeper. */
    public long lastZxid() {
        return ordered.isHalfApplied() ? ordered.lastZxid - 1 : ordered.lastZxid;
    }

    /** Applies one ordered request. Watches fire from within. */
    public void apply(long timeMillis, Command command, Reply reply) {
        apply(timeMillis, command, reply, Turn.ENDLESS);
    }

    /**
     * Applies one ordered request as far as {@code turn} goes.
     *
     * @return false when it is half applied. Until {@link #goOn} has finished it, {@code command} and {@code reply} are to stay as they
     *     are, nothing else may be applied or frozen, and nothing be read that it {@link #isInTheWayOf}
     */
    public boolean apply(long timeMillis, Command command, Reply reply, Turn turn) {
        journal.beginRequest(timeMillis, command);
        return ordered.apply(timeMillis, command, reply, turn);
    }

    /** Gives the request that is half applied another turn; true when it is finished. */
    public boolean goOn(Command command, Reply reply, Turn turn) {
        return ordered.goOn(command, reply, turn);
    }

    /** Whether the request that is half applied has succeeded, and some of its watchers were told. */
    public boolean isFiring() {
        return ordered.isFiring();
    }

    /** Whether a request waits for {@link #goOn}. */
    public boolean isHalfApplied() {
        return ordered.isHalfApplied();
    }

    /**
     * Whether this local request has to wait for one that is half applied. One that need not is answered as of the moment before: what
     * it looks at has not changed yet, and a watch that it sets fires if that still does.
     */
    public boolean isInTheWayOf(int opcode, byte[] record, int offset, int length) {
        return ordered.isHalfApplied() && reads.mayShow(ordered.lastZxid, opcode, peeked.wrap(record, offset, length));
    }

    /** False only if the answer to this read stays the same when the sessions end whose ids pass {@code mayEnd}. */
    public boolean hangsOnSessions(int opcode, byte[] record, int offset, int length, LongPredicate mayEnd) {
        return reads.hangsOnSessions(opcode, peeked.wrap(record, offset, length), mayEnd);
    }

    /** Whether this local request would take long now, and would not after {@link #prepare}. */
    public boolean needsPreparation(int opcode, Identities identities, byte[] record, int offset, int length) {
        return Preparation.concerns(opcode)
                && new Preparation(reads, overlay, opcode, identities, peeked.wrap(record, offset, length)).isNeeded();
    }

    /** @param record of a read; kept */
    public Preparation prepare(int opcode, Identities identities, byte[] record) {
        return new Preparation(reads, overlay, opcode, identities, new JuteReader(record));
    }

    /**
     * What a plugged-in provider is to be asked before a write is submitted, as far as that can be seen from here. Never what the
     * sender's decisions have an answer to; so nothing is left when all was asked.
     *
     * @param in the request record
     */
    public List<AclQuestion> questions(int opcode, Identities sender, JuteReader in) {
        overlay.settleDebt();
        return writeQuestions.of(opcode, sender, in);
    }

    /** What is to be asked before a read that came to {@link #UNDECIDED} is tried again; to be taken at once. */
    public List<AclQuestion> openQuestions() {
        return plugged.take();
    }

    /** In place of {@link #apply} for a request that no server survives: it fails, and nothing of it is looked at. */
    public void leaveOut(Command command, Reply reply) {
        ordered.leaveOut(command, reply);
    }

    /**
     * Answers one local request (reads and watch registrations) from the applied state.
     *
     * @param body the request record
     * @param watcher the connection that asks, to which watches are tied
     * @param out where the reply record goes; nothing is left in it when the answer is an error
     * @return the error code for the reply header, or {@link #UNDECIDED}
     * @throws MalformedRecordException when the record cannot be decoded; then too, nothing is left in {@code out}
     */
    public int read(int opcode, long sessionId, Identities identities, JuteReader body, Watcher watcher, JuteWriter out)
            throws MalformedRecordException {
        return read(opcode, sessionId, identities, body, watcher, out, neverStreamed);
    }

    /** As the other, but leaves parts that are too large out of {@code out}, to be taken from {@code large}. */
    public int read(int opcode, long sessionId, Identities identities, JuteReader body, Watcher watcher, JuteWriter out,
            LargeReplies large) throws MalformedRecordException {
        overlay.settleDebt();
        lendCache();
        int start = out.length();
        plugged.begin(false);
        int err = ErrorCode.MARSHALLING_ERROR;
        try {
            err = switch (RequestType.of(opcode)) {
                case CHECK_WATCHES -> local.checkWatches(body, watcher);
                case REMOVE_WATCHES -> local.removeWatches(body, watcher);
                case ADD_WATCH -> local.addWatch(body, watcher, out);
                case SET_WATCHES -> local.setWatches(body, false, watcher);
                case SET_WATCHES2 -> local.setWatches(body, true, watcher);
                case GET_EPHEMERALS -> local.getEphemerals(sessionId, body, out);
                case WHO_AM_I -> local.whoAmI(identities, out);
                default -> reads.execute(opcode, identities, body, watcher, out, large);
            };
            err = plugged.isOpen() ? UNDECIDED : err;
            return err;
        } finally {
            if (err != ErrorCode.OK) {
                out.truncate(start);
                large.discard();
            }
        }
    }

    /**
     * Begins to plan a read for {@link #readInSlices}.
     *
     * @param opcode that of a filtered list, or of a multiRead in either form
     * @param record kept
     */
    public ReadPlan plan(int opcode, byte[] record) {
        return reads.plan(opcode, record);
    }

    /**
     * Answers a read of any size as of now, and sets its watches. No half-applied request may be
     * {@linkplain #isInTheWayOf in its way}, and the identities must need no authentication provider.
     * Keeper's forms need its extensions to be active.
     */
    public StreamedReply readInSlices(ReadPlan plan, Identities identities, Watcher watcher, LargeReplies large)
            throws MalformedRecordException {
        return reads.readInSlices(plan, identities, watcher, large);
    }

    /** False while no request is likely to wait for the disk, so that a {@link FetchPlan} would be wasted. */
    public boolean mayNeedFetches() {
        return overlay.base().fetches().mayBeNeeded();
    }

    public FetchPlan newFetchPlan() {
        return new FetchPlan(store, paths);
    }

    /** A plan for the znodes that the next call of {@link #reapCandidates} may look at. */
    public FetchPlan planReaping() {
        return newFetchPlan().ofZnodes(reapCandidates.next());
    }

    /** Whether so many znodes have been in use that {@link #prefetch} pays. */
    public boolean wantsPrefetch() {
        return overlay.hasSpilled();
    }

    /**
     * Loads the cached znodes and watches of some paths into the processor's cache, and changes nothing. Java has no prefetch
     * instruction, so this reads them in short loops, in which the processor overlaps the cache misses.
     *
     * @param pathHashes the {@link String#hashCode} of each path; a wrong one does no harm
     */
    public void prefetch(int[] pathHashes, int count) {
        prefetchSink += overlay.prefetch(pathHashes, count) + watches.prefetch(pathHashes, count);
    }

    /** Whether a holder of {@code identities} has one of {@code perms} for the node at {@code path}, which must exist for that. */
    public boolean allows(String path, int perms, Identities identities) {
        return reads.allows(path, perms, identities);
    }

    /** The recent changes. Only the state machine may change it. */
    public Journal journal() {
        return journal;
    }

    /** Whether a holder of {@code identities} may read a znode with this ACL. No authentication provider is asked. */
    public boolean mayRead(AclList acl, String path, Identities identities) {
        plugged.begin(false);
        boolean allowed = access.allows(acl, Perms.READ, identities, path, null);
        plugged.begin(false); // forgets the open questions
        return allowed;
    }

    /** Prepares the replay for a {@code setWatches} request, whose record is kept. Advance it only if the journal is on. */
    public EventReplay replay(byte[] record, Watcher watcher, EventReplay.Scope scope) throws MalformedRecordException {
        return new EventReplay(watches, journal, lastZxid(), record, watcher, scope);
    }

    /** The zxid up to which a session needs no watch events replayed; the last zxid for a session that is not in the state. */
    public long eventPosition(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? lastZxid() : session.eventPosition;
    }

    /** The options in force at the applied position. */
    public StateOptions options() {
        return options.get();
    }

    /** A setWatches2 record that restores a connection's watches as of now; empty if it has none. No slot may be half applied. */
    public byte[] watchesOf(Watcher watcher) {
        return WatchRecord.of(watches, watcher, lastZxid(), reads::isVisible);
    }

    /** Ends all watches of a connection that is gone; false when they are so many that {@link #dropEndedWatches} is to follow. */
    public boolean removeWatcher(Watcher watcher) {
        return watches.removeAll(watcher);
    }

    /** Lets go of the watches of connections that are gone; true when none is left. */
    public boolean dropEndedWatches(Turn turn) {
        return watches.dropLeft(turn);
    }

    /**
     * Ends the current overlay generation and hands out what changed in it; null when nothing did, the mark included. One at a
     * time.
     */
    public Checkpoint freeze(byte[] newMark) {
        if (outstanding != null) {
            throw new IllegalStateException("a checkpoint is already in progress");
        }
        if (ordered.isHalfApplied()) {
            throw new IllegalStateException("a request is half applied");
        }
        lendCache();
        overlay.trim(TRIM_STEPS_PER_FREEZE);
        if (!store.isChanged() && !journal.isChanged() && ordered.lastZxid == frozenZxid && Arrays.equals(newMark, mark)) {
            return null;
        }
        int generation = overlay.freeze();
        frozenZxid = ordered.lastZxid;
        Meta meta = new Meta(ordered.lastZxid, store.nodeCount, store.dataBytes, store.digest.value(), migration.status(),
                membership.membership(), options.encode());
        TableChanges tables = store.takeChanges();
        tables.journal(journal.takeChanges());
        outstanding = new OverlayCheckpoint(generation, overlay.frozen(), tables, meta, overlay.content, newMark);
        return outstanding;
    }

    /** The base now holds {@code checkpoint}: its generation need not stay in the heap. */
    public void checkpointDone(Checkpoint checkpoint) {
        if (checkpoint != outstanding || checkpoint == null) {
            throw new IllegalArgumentException("not the checkpoint that is in progress");
        }
        outstanding = null;
        mark = checkpoint.mark();
        overlay.done();
    }

    /** A guess of the heap taken by changes that the base does not hold yet: it can be many times what the requests took. */
    public long changedBytes() {
        return overlay.changedBytes() + journal.unwrittenBytes();
    }

    /** How many znodes have changed since the last checkpoint began. */
    public int changedNodes() {
        return overlay.changedNodes();
    }

    /**
     * The total of written data that is quick to replay and does not make a checkpoint's commit larger: large values, and values of
     * a few kB that overwrite another one before it was checkpointed.
     */
    public long bulkBytes() {
        return overlay.bulkBytes();
    }

    public boolean hasSession(long sessionId) {
        return store.sessions.get(sessionId) != null;
    }

    /** See {@link Session#passwordHash}. Null also if there is no such session. */
    public PasswordHash passwordHash(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? null : session.passwordHash;
    }

    /** See {@link Session#wasEndingInSnapshot}. Such a session may have lost ephemerals, and must not be resumed. */
    public boolean wasEndingInSnapshot(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session != null && session.wasEndingInSnapshot();
    }

    /** The session's timeout as last negotiated, in milliseconds; -1 when there is no such session. */
    public int sessionTimeoutMillis(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? -1 : session.timeoutMillis;
    }

    /** The session's attach counter; -1 when there is no such session. */
    public int attach(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? -1 : session.attach;
    }

    /** The server process that the session's client was last connected to; null when there is no such session. */
    public SessionOwner sessionOwner(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? null : session.owner;
    }

    /** As {@link Session#clientHost}; also null when there is no such session. */
    public String clientHost(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? null : session.clientHost;
    }

    /** The clients of these processes can see no later write until they attach their sessions again. */
    public void noteDisconnected(Predicate<SessionOwner> hasEnded) {
        store.forEachSession(sessionId -> {
            Session session = store.sessions.get(sessionId);
            if (hasEnded.test(session.owner)) {
                store.limitVisibleZxid(session, ordered.lastZxid);
            }
        });
    }

    /**
     * Writes may have been lost. A client can have seen one as an event, whose zxid it does not report, so none of these sessions may be
     * attached again. Those that do not return keep their ephemerals until they time out.
     */
    public void condemnSessions(Predicate<SessionOwner> owners) {
        store.forEachSession(sessionId -> {
            Session session = store.sessions.get(sessionId);
            if (owners.test(session.owner)) {
                store.limitVisibleZxid(session, 0);
            }
        });
    }

    /** For an offline replay that has skipped log entries: makes this session exist, with this attach counter. */
    public void presumeSession(long sessionId, int attach) {
        ordered.sessionWrites.presume(sessionId, attach);
    }

    /** See {@link #condemnSessions}. */
    public boolean isCondemned(long sessionId) {
        return highestVisibleZxid(sessionId) == 0;
    }

    /** A client of this session that reports a higher zxid has seen it in another history, although this one may have reused it. */
    public long highestVisibleZxid(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? Long.MAX_VALUE : session.highestVisibleZxid;
    }

    /** Null if there is no such session. The caller must not change it. */
    public Session session(long sessionId) {
        return store.sessions.get(sessionId);
    }

    /** Every session's id, in any order. */
    public long[] sessionIds() {
        return store.sessions.keys();
    }

    /** What {@code whoAmI} reports for one of a client's ids. */
    public String userName(Identities identities, Id id) {
        return local.userName(identities, id);
    }

    public long watchCountOf(Watcher watcher) {
        return watches.countOf(watcher);
    }

    /** Hands out every session's id, in ascending order. */
    public void forEachSession(LongConsumer visitor) {
        store.forEachSession(visitor);
    }

    /** A view of the paths of a session's ephemerals, valid until the next write; empty for an unknown session. */
    public Set<String> ephemeralsOf(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? Set.of() : Collections.unmodifiableSet(session.ephemerals());
    }

    /** The sessions whose end began before that of this one, and is not finished. This looks at every session. */
    public List<Long> sessionsEndingBefore(long sessionId) {
        Session session = store.sessions.get(sessionId);
        List<Long> earlier = new ArrayList<>();
        store.forEachSession(id -> {
            if (session != null && store.sessions.get(id).beganEndingBefore(session)) {
                earlier.add(id);
            }
        });
        return earlier;
    }

    /** The ephemerals that a session has now, for ending it in steps. */
    public EphemeralsByAge ephemeralsByAge(long sessionId) {
        return new EphemeralsByAge(overlay, ephemeralsOf(sessionId));
    }

    /** Sets who hears of sessions that move and end; one listener at a time. */
    public void setSessionListener(SessionListener listener) {
        ordered.sessionWrites.setListener(listener);
    }

    /**
     * Finds container and TTL nodes that are due, for {@link OpCode#REAP_NODE} commands; each is looked at in turn, call by call.
     *
     * @param nowMillis the caller's wall clock
     * @param maxNeverUsedMillis age at which a container that never had a child is due; 0 for never
     * @param limit how many to hand out at most
     * @param visitor receives path and guard, the two fields of a REAP_NODE body
     */
    public void reapCandidates(long nowMillis, long maxNeverUsedMillis, int limit, ReapVisitor visitor) {
        if (isFollower()) {
            return;
        }
        reapCandidates.find(nowMillis, maxNeverUsedMillis, limit, visitor);
    }

    /** Receives a node that is due. */
    @FunctionalInterface
    public interface ReapVisitor {
        /** {@code guard} is the node's pzxid: should a child come or go before the command is applied, the node stays. */
        void due(String path, long guard);
    }

    /** The number of znodes as ZooKeeper reports it, which counts the root twice. */
    public long nodeCount() {
        return store.nodeCount + 1;
    }

    /** Length of all paths (in characters) and all data (in bytes). */
    public long approximateDataSize() {
        return store.dataBytes;
    }

    public TtlCounts ttlCounts() {
        return store.ttlCounts;
    }

    public int ephemeralCount() {
        return store.ephemeralCount;
    }

    public int sessionCount() {
        return store.sessions.size();
    }

    /** Watches in the data and the child table together. */
    public long watchCount() {
        return watches.watchCount();
    }

    /** Watches that were refused since the start, as there was no room for them. */
    public long refusedWatchCount() {
        return watches.refusedCount();
    }

    /** Watches in the data table, which is what the four-letter words report. */
    public long dataWatchCount() {
        return watches.dataWatchCount();
    }

    /** Paths with a watch in the data table. */
    public int dataWatchPathCount() {
        return watches.dataPathCount();
    }

    /** Connections with a watch in the data table. */
    public int dataWatcherCount() {
        return watches.dataWatcherCount();
    }

    /** The watches of the data table, grouped by path. */
    public WatchCursor dataWatchesByPath() {
        return watches.dataByPath();
    }

    /** The watches of the data table, grouped by session. */
    public WatchCursor dataWatchesBySession() {
        return watches.dataByWatcher();
    }

    /** The heap that all watches take. */
    public long watchBytes() {
        return watches.bytes();
    }

    /** As {@link Watches#bytesOf}. */
    public long watchBytesOf(Watcher watcher) {
        return watches.bytesOf(watcher);
    }

    /** As {@link Watches#excessBytes}. */
    public long excessWatchBytes() {
        return watches.excessBytes();
    }

    /** The heap that the paths of ephemerals, containers, TTL nodes and quotas take. */
    public long ephemeralBytes() {
        return store.keptBytes();
    }

    /** As {@link Session#ephemeralBytes}; 0 for an unknown session. */
    public long ephemeralBytesOf(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session == null ? 0 : session.ephemeralBytes();
    }

    /** The heap that cached znodes take. */
    public long cacheBytes() {
        return overlay.cacheBytes();
    }

    /** A digest of all that was applied since the tree was fresh: equal on members that applied the same. */
    public long digest() {
        return store.digest.value();
    }

    /** A digest of the znodes and sessions: equal on servers that hold the same, whatever their history. */
    public long contentDigest() {
        return overlay.content.value();
    }

    /** The part of the {@link #contentDigest} that covers the znodes. */
    public long znodeDigest() {
        return overlay.content.nodeSum();
    }

    /** False if the base had no content digest, until {@link #calibrateContentDigest}. The digest means nothing then. */
    public boolean isContentDigestKnown() {
        return overlay.content.isKnown();
    }

    /** Makes the content digest known, given the result of a {@link ContentCheck} of any checkpoint since the opening. */
    public void calibrateContentDigest(long correction) {
        overlay.content.calibrate(correction);
    }

    /** Nodes that the heap holds now, changed or cached; for metrics. */
    public int heapNodeCount() {
        return overlay.entryCount();
    }

    /** Nodes that the cache keeps, or will let go soon; for tests. */
    int cachedCount() {
        return overlay.queuedCount();
    }

    /** Names of children that the heap keeps for listings, of all nodes; for tests. */
    long keptNames() {
        return overlay.keptNames();
    }
}
