package org.lockstep.frontend;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.frontend.auth.AuthProviders;
import org.lockstep.frontend.auth.SaslServers;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.frontend.stats.SlowRequests;
import org.lockstep.frontend.stats.Traffic;
import org.lockstep.frontend.stats.TrafficCounts;
import org.lockstep.metrics.Meters;
import org.lockstep.replica.EnsembleView;
import org.lockstep.replica.RequestOrder;
import org.lockstep.replica.ViewListener;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.StateMachine;
import org.lockstep.state.TimedTurns;
import org.lockstep.wire.door.ClientConnection;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ConnectRequest;
import org.lockstep.wire.door.Reception;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.Refusals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives clients: counts connections, passes handshakes to {@link Handshakes} and requests to {@link Requests}, and flushes
 * what they answered once per burst. Serves nobody before its first view, when cut off, and when excluded; then only {@link
 * ReadOnlySessions} are had, if at all.
 */
public final class Frontend implements Reception, ViewListener {
    private static final Logger LOG = LoggerFactory.getLogger(Frontend.class);
    /** A connection with this many requests waiting is not read until half of them are answered. */
    private static final int WAITING_PER_CONNECTION_MAX = 1024;
    /** The same in bytes; the request that reaches it was still taken in. */
    private static final long WAITING_BYTES_PER_CONNECTION_MAX = 4 << 20;
    /**
     * Of reads that may take long: all that wait behind a write are answered as of one moment, and nobody is served meanwhile.
     */
    private static final int WAITING_BROAD_PER_CONNECTION_MAX = 4;
    /** Of reads that wait only for the writes of others: their answers come at once, however slowly their client takes them. */
    private static final int WAITING_WITHOUT_WRITE_MAX = 16;
    /** ZooKeeper's patience, or a tick if that is longer: an ensemble that is only starting hands out no read-only sessions. */
    private static final int READ_ONLY_AFTER_MILLIS_MIN = 2_000;

    /** Answers four-letter words; null for a word it does not know. */
    public interface AdminWords {
        String answer(String word);
    }

    private FrontendOptions options;
    private final RequestOrder order;
    private final StateMachine state;
    private final ServerStats stats = new ServerStats();
    private final Refusals refusals = new Refusals();
    private final Traffic traffic;
    private final SlowRequests slow;
    private final Sessions sessions;
    private final Handshakes handshakes;
    private final HandshakeLine handshakeLine;
    private final ReadOnlySessions readOnlySessions;
    private final Requests requests;
    private final Set<DeskConnection> connections = new LinkedHashSet<>();
    private final ConnectionLimits limits;
    private final Chores chores;
    private final Chores.Chore endedWatches;
    private final Flushes flushes;
    private final List<DeskConnection> paused = new ArrayList<>();
    private final UnreadOutput unread;
    private final WaitingReads waitingReads;
    private AdminWords adminWords = word -> null;
    private BooleanSupplier diskLow = () -> false;
    private final FullDisks fullDisks;
    private final DeskClock clock;
    private final Attention attention;
    private final List<Future<?>> timers;
    private final EventLoop loop;
    private final Timer decodeTime;
    private boolean inBurst;
    private boolean burstWrites;
    private EnsembleView view;
    private boolean cutOff;
    private long unservedSinceMillis;

    public Frontend(EventLoop loop, RequestOrder order, FrontendOptions options, LostWrites lostWrites, MetricRegistry metrics) {
        this(loop, order, options, lostWrites, metrics, new DeskClock(System::nanoTime),
                UnreadOutput.bytesMaxOfThisJvm(), WaitingReads.bytesMaxOfThisJvm());
    }

    /**
     * @param unreadBytesMax how much may wait for all clients together
     * @param waitingReadBytesMax how much they may have waiting here
     */
    Frontend(EventLoop loop, RequestOrder order, FrontendOptions options, LostWrites lostWrites, MetricRegistry metrics,
            DeskClock clock, long unreadBytesMax, long waitingReadBytesMax) {
        this.loop = loop;
        this.waitingReads = new WaitingReads(waitingReadBytesMax);
        this.unread = new UnreadOutput(connections, unreadBytesMax);
        this.options = options;
        this.limits = new ConnectionLimits(this::options, refusals, clock);
        this.clock = clock;
        this.traffic = new Traffic(options.topSamplesPerSecond(), clock.nanos());
        this.slow = new SlowRequests(options.slowRequestMillis(), clock::exactNanos, metrics);
        this.unservedSinceMillis = clock.nowMillis();
        this.decodeTime = Meters.timer(metrics, "write.decode");
        this.order = order;
        this.state = order.state();
        this.chores = new Chores(this::afterOthers, new TimedTurns(clock::exactNanos));
        this.endedWatches = state::dropEndedWatches;
        this.flushes = new Flushes(unread, chores);
        SessionIds ids = new SessionIds(options.serverId(), clock.wallMillis());
        this.fullDisks = new FullDisks(order, options.serverId(), clock);
        this.sessions = new Sessions(order, this::options, clock, fullDisks);
        this.handshakeLine = new HandshakeLine(chores);
        this.handshakes = new Handshakes(order, this::options, clock, ids, sessions, lostWrites, handshakeLine);
        this.readOnlySessions = new ReadOnlySessions(state, this::options, clock, ids);
        this.requests = new Requests(this, order, sessions, waitingReads, chores, this::options);
        attention = new Attention(clock.nanos());
        order.setQuiet(() -> attention.isQuiet(clock.exactNanos()));
        order.setRoomMade(this::resumePaused);
        order.setAroundDelivery(clock::refresh, this::afterDelivery);
        state.setSessionListener(sessions);
        timers = List.of(every(options.handshakeTimeoutMillis(), loop, this::closeSilent),
                every(sessions.lookMillis(), loop, this::look));
    }

    private FrontendOptions options() {
        return options;
    }

    /** From here on {@code newOptions} hold, as far as they can change while clients are there: see {@code Setting.live}. */
    public void setOptions(FrontendOptions newOptions) {
        options = newOptions;
        traffic.setSamplesPerSecond(newOptions.topSamplesPerSecond());
        slow.setLimit(newOptions.slowRequestMillis());
    }

    /**
     * Lets clients prove by SASL who they are.
     *
     * @param helpers threads that may wait
     * @param loop the main event loop
     */
    public void offerSasl(SaslServers servers, Executor helpers, Executor loop) {
        requests.offerSasl(servers, helpers, loop);
    }

    /**
     * Lets clients prove to a user's own providers who they are, and ACLs have their schemes.
     *
     * @param loop the main event loop
     */
    public void offerProviders(AuthProviders providers, Executor loop) {
        requests.offerProviders(new ProviderTalks(this, order, providers, loop));
    }

    /** Lets clients change who belongs to the ensemble. */
    public void offerReconfig(ServerLists servers) {
        requests.offerReconfig(servers);
    }

    ProviderTalks providerTalks() {
        return requests.providerTalks();
    }

    /** From here on {@code log} is told what clients change. On the event loop. */
    public void setAudit(AuditLog log) {
        requests.setAudit(log);
        sessions.setAudit(log);
    }

    private static Future<?> every(long millis, EventLoop loop, Runnable task) {
        return loop.scheduleAtFixedRate(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("A timer task of the request handler failed; continuing", e); // the loop would end the timer without a word
            }
        }, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Has {@code task} done when everybody whose socket is ready has been served. */
    void afterOthers(Runnable task) {
        loop.schedule(task, 0, TimeUnit.NANOSECONDS); // a plain task could run before the loop looks at its sockets
    }

    void look() {
        sessions.look();
        readOnlySessions.look();
        requests.look();
        fullDisks.look(diskLow.getAsBoolean(), isServing());
    }

    /** Ends the desk: closes every connection, and stops the timers. Sessions stay in the state. */
    public void close() {
        timers.forEach(timer -> timer.cancel(false));
        closeConnections();
    }

    // ---- the ensemble

    /** To be called before the first view: as an observer, this server serves nobody until it hears that it is not cut off. */
    public void beginCutOff() {
        cutOff = true;
    }

    @Override
    public void viewBegan(EnsembleView newView) {
        boolean served = isServing();
        view = newView;
        sessions.viewBegan(newView);
        requests.viewBegan();
        if (!served && isServing()) {
            closeConnections(); // those that could only read
        }
    }

    @Override
    public void cutOff(boolean value) {
        if (value == cutOff) {
            return;
        }
        cutOff = value;
        if (value) {
            LOG.warn("Lost contact with a majority of the servers: closed {} connections, clients must reconnect to another server",
                    connections.size());
            unservedSinceMillis = clock.nowMillis();
            sessions.suspend();
        } else {
            sessions.resume();
        }
        closeConnections();
    }

    @Override
    public void excluded() {
        LOG.warn("No longer in the view: closed {} connections, clients must reconnect to another server", connections.size());
        view = null;
        cutOff = false;
        unservedSinceMillis = clock.nowMillis();
        sessions.leaveView();
        closeConnections();
    }

    /** Whether clients can have sessions that write. */
    public boolean isServing() {
        return view != null && !cutOff;
    }

    /** Whether clients that ask for no more can read, and none can write. */
    public boolean isReadOnly() {
        return options.readOnlyMode() && !isServing()
                && clock.nowMillis() - unservedSinceMillis >= Math.max(READ_ONLY_AFTER_MILLIS_MIN, options.tickTimeMillis());
    }

    /** Whether this server is the one that does what must be done once in the ensemble. */
    public boolean isInCharge() {
        return isServing() && view.rank() == 0;
    }

    /** Whether requests came of late, all of them from one client. */
    public boolean hasSoleClient() {
        return attention.isSole(clock.exactNanos());
    }

    public void setAdminWords(AdminWords words) {
        adminWords = words;
    }

    /** @param value whether there is no room for more data; asked before each write */
    public void setDiskLow(BooleanSupplier value) {
        diskLow = value;
    }

    /** Whether what adds to the data is refused, as the disk of this server or of another is nearly full. */
    public boolean isDiskLow() {
        return diskLow.getAsBoolean() || fullDisks.isAnyOtherLow();
    }

    public ServerStats stats() {
        return stats;
    }

    /** Who has asked for what of late. */
    public TrafficCounts traffic() {
        clock.refresh();
        return traffic.counts(clock.nanos());
    }

    /** Hands out the open connections, in the order in which they came; on the event loop. */
    public void forEachConnection(Consumer<ConnectionFacts> consumer) {
        connections.forEach(connection -> consumer.accept(shown(connection)));
    }

    /** The connection that a session has here; null for none. */
    public ConnectionFacts connectionOf(long sessionId) {
        DeskConnection connection = sessions.connectionOf(sessionId);
        return connection == null ? null : shown(connection);
    }

    private ConnectionFacts shown(DeskConnection connection) {
        LocalSession session = connection.session;
        connection.channel.stats().queuedCount = connection.waitingCount;
        return new ConnectionFacts(connection.channel.remoteAddress(), connection.sessionId(),
                session == null ? 0 : session.timeoutMillis,
                clock.wallOf(session == null ? connection.acceptedMillis + options.handshakeTimeoutMillis()
                        : sessions.dueMillis(session)),
                connection.channel.isReading(), connection.channel.isSecure(), connection.channel.stats());
    }

    /** Closes the connection that a session has here, if any; its client may come back. */
    public void endConnection(long sessionId) {
        sessions.dismiss(sessionId);
    }

    /** Has a session expire now, whatever its client says. */
    public void endSession(long sessionId) {
        if (isServing() && state.hasSession(sessionId)) {
            sessions.expire(sessionId, state.attach(sessionId));
        }
    }

    public int connectionCount() {
        return connections.size();
    }

    @Override
    public Refusals refusals() {
        return refusals;
    }

    public Sessions sessions() {
        return sessions;
    }

    // ---- Reception

    @Override
    public boolean onAccept(ClientConnection channel) {
        InetAddress address = channel.remoteAddress().getAddress();
        if (!limits.admit(channel.remoteAddress(), connections.size())) {
            return false;
        }
        DeskConnection connection = new DeskConnection(this, channel, address, clock.nowMillis());
        connection.hasSparePlace = limits.isFull(connections.size());
        channel.attach(connection);
        connections.add(connection);
        return true;
    }

    @Override
    public void onConnect(ClientConnection channel, ConnectRequest request) {
        stats.received();
        requests.afterCertificate(of(channel), () -> connect(channel, request));
    }

    private void connect(ClientConnection channel, ConnectRequest request) {
        boolean returns = handshakes.returns(request);
        if (!isServing() && !isReadOnly()) {
            of(channel).cutOff(Refusal.NOT_SERVING, "this server is not currently serving");
        } else if (!limits.admitSession(of(channel), returns)) {
            channel.close();
        } else if (isServing()) {
            handshakeLine.enter(of(channel), returns, () -> handshakes.connect(of(channel), request));
        } else {
            readOnlySessions.connect(of(channel), request);
        }
    }

    @Override
    public void onRequest(ClientConnection channel, int xid, int opcode, byte[] frame, int offset, int length) {
        stats.received();
        DeskConnection connection = of(channel);
        if (!inBurst) {
            beginBurst(connection);
        }
        traffic.heard(connection.address, connection.sessionId(), opcode, frame, offset, length, clock.nanos());
        slow.begins(opcode, frame, offset, length);
        requests.receive(connection, xid, opcode, frame, offset, length);
        if (isOverLimit(connection)) {
            channel.pauseReading(Pause.OUTSTANDING_LIMIT);
            paused.add(connection);
        }
    }

    private void beginBurst(DeskConnection connection) {
        inBurst = true;
        clock.refresh();
        attention.heard(connection, clock.nanos());
    }

    private static boolean hasManyReadsWaiting(DeskConnection connection) {
        return connection.waitingBroadCount >= WAITING_BROAD_PER_CONNECTION_MAX
                || connection.waitingCount >= WAITING_WITHOUT_WRITE_MAX && connection.waitingCount == connection.waitingReads.size();
    }

    private boolean isOverLimit(DeskConnection connection) {
        return connection.waitingCount >= WAITING_PER_CONNECTION_MAX
                || connection.waitingBytes >= WAITING_BYTES_PER_CONNECTION_MAX
                || hasManyReadsWaiting(connection)
                || (connection.waitingCount > 0 && (order.isFull() || waitingReads.isFull()));
    }

    @Override
    public void onReadComplete(ClientConnection channel) {
        if (burstWrites) {
            decodeTime.update(clock.exactNanos() - clock.nanos(), TimeUnit.NANOSECONDS);
        }
        DeskConnection connection = of(channel);
        if (inBurst) {
            slow.burstEnds(channel.remoteAddress(), connection.sessionId(), clock.nanos());
        }
        inBurst = false;
        burstWrites = false;
        channel.flush();
        if (connections.contains(connection)) { // maybe about to be closed, but not before its last answers have left
            unread.look(connection);
        }
    }

    @Override
    public String onFourLetterWord(ClientConnection channel, String word) {
        String answer = adminWords.answer(word);
        if (answer != null) {
            stats.received();
            stats.sent();
        }
        return answer;
    }

    @Override
    public void onWritabilityChanged(ClientConnection channel) {
        if (channel.isWritable()) {
            channel.resumeReading(Pause.SLOW_READER);
            channel.flush();
        } else {
            channel.pauseReading(Pause.SLOW_READER);
        }
    }

    @Override
    public void onClosed(ClientConnection channel) {
        DeskConnection connection = of(channel);
        connections.remove(connection);
        handshakeLine.gone(connection);
        unread.gone(connection);
        waitingReads.gone(connection);
        attention.gone(connection);
        limits.closed(channel.remoteAddress().getAddress());
        requests.gone(connection);
        if (!state.removeWatcher(connection)) {
            chores.add(endedWatches);
        }
        if (connection.session != null && connection.session.connection == connection) {
            connection.session.connection = null;
        }
    }

    private static DeskConnection of(ClientConnection channel) {
        return (DeskConnection) channel.attachment();
    }

    // ---- bursts

    /** The current burst holds a request that will be ordered. */
    void burstWrites() {
        burstWrites = true;
    }

    SlowRequests slow() {
        return slow;
    }

    DeskClock clock() {
        return clock;
    }

    /** A reply was written to {@code connection}, perhaps outside of its own read burst; it is flushed after the delivery. */
    void wrote(DeskConnection connection) {
        flushes.replied(connection);
    }

    /** The same for an event. */
    void notified(DeskConnection connection) {
        flushes.notified(connection);
    }

    /** Ends connections, this or others, when too much waits for clients that do not read. */
    void lookAtOutput(DeskConnection connection) {
        unread.look(connection);
    }

    /** Events may have gone to any connection: flush those, then let paused ones read on. */
    private void afterDelivery() {
        flushes.afterDelivery();
        resumePaused();
    }

    private void resumePaused() {
        if (paused.isEmpty() || order.isFull()) {
            return;
        }
        List<DeskConnection> waiting = List.copyOf(paused);
        paused.clear();
        for (DeskConnection connection : waiting) {
            if (connection.channel.isOpen() && (connection.waitingCount > WAITING_PER_CONNECTION_MAX / 2
                    || connection.waitingBytes > WAITING_BYTES_PER_CONNECTION_MAX / 2
                    || hasManyReadsWaiting(connection)
                    || (connection.waitingCount > 0 && waitingReads.isFull()))) {
                paused.add(connection);
            } else {
                connection.channel.resumeReading(Pause.OUTSTANDING_LIMIT);
                connection.channel.flush();
            }
        }
    }

    /** Closes connections that have not shaken hands in time. */
    private void closeSilent() {
        long deadline = clock.nowMillis() - options.handshakeTimeoutMillis();
        for (DeskConnection connection : List.copyOf(connections)) {
            if (connection.session == null && connection.acceptedMillis < deadline) {
                connection.cutOff(Refusal.SILENT, "no session within nio.sessionlessCnxnTimeout");
            }
        }
    }

    /** Closes every connection; sessions stay. */
    public void closeConnections() {
        requests.drop();
        handshakeLine.drop();
        for (DeskConnection connection : List.copyOf(connections)) {
            connection.channel.close();
        }
    }
}
