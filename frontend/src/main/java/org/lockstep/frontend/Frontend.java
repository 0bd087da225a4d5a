package org.lockstep.frontend;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.admission.Admission;
import org.lockstep.frontend.admission.ConnectionLimits;
import org.lockstep.frontend.admission.FullDisks;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.frontend.auth.AuthProviders;
import org.lockstep.frontend.auth.Authenticator;
import org.lockstep.frontend.auth.ProviderAuth;
import org.lockstep.frontend.auth.ProviderWrites;
import org.lockstep.frontend.auth.SaslServers;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Flushes;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.LargeReplyQueue;
import org.lockstep.frontend.connection.QueueBudget;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.UnreadOutput;
import org.lockstep.frontend.handover.ConnectionExport;
import org.lockstep.frontend.handover.ConnectionImport;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.HandshakeQueue;
import org.lockstep.frontend.session.Handshakes;
import org.lockstep.frontend.session.ReadOnlySessions;
import org.lockstep.frontend.session.SessionIds;
import org.lockstep.frontend.session.Sessions;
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
import org.lockstep.state.TimedTurns;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.wire.MemoryShare;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RequestType;
import org.lockstep.wire.door.ClientConnection;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ConnectRequest;
import org.lockstep.wire.door.InputBudget;
import org.lockstep.wire.door.Reception;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.Refusals;
import org.lockstep.wire.door.WordAnswer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves clients. It accepts connections, passes handshakes to {@link Handshakes} and requests to the {@link Pipeline},
 * and flushes the replies once per burst of input. Before its first view, and while it is cut off or excluded, it grants
 * at most {@link ReadOnlySessions}. All methods run on the main event loop.
 */
@NullMarked
public final class Frontend implements Reception, ViewListener {
    private static final int SET_WATCHES_XID = -8;
    private static final Logger LOG = LoggerFactory.getLogger(Frontend.class);
    /** As in ZooKeeper, or a tick if that is longer: an ensemble that is only starting grants no read-only sessions. */
    private static final int READ_ONLY_AFTER_MILLIS_MIN = 2_000;
    /** The length prefix, xid and opcode. */
    private static final int REQUEST_FRAMING_BYTES = 3 * Integer.BYTES;

    private static final int STEPS_PER_CLOSE = 20;

    /** Answers four-letter words. */
    public interface AdminWords {
        /** Returns null for an unknown word. */
        @Nullable WordAnswer answer(String word);
    }

    private final EventLoop loop;
    private final RequestOrder order;
    private final StateMachine state;
    private final FrontendClock clock;
    private final BackgroundTasks tasks;
    private final BackgroundTasks.Task dropEndedWatches;
    private final List<Future<?>> timers;

    private final Set<Connection> connections = new LinkedHashSet<>();
    private final Connection.Host host = new ConnectionHost();
    private final ConnectionLimits limits;
    private final InputBudget inputBudget;
    private final QueueBudget queueBudget;
    private final Backpressure backpressure;
    private final UnreadOutput unreadOutput;
    private final LargeReplyQueue largeReplyQueue;
    private final Flushes flushes;

    private final Sessions sessions;
    private final Handshakes handshakes;
    private final HandshakeQueue handshakeQueue;
    private final ReadOnlySessions readOnlySessions;

    private final Authenticator authenticator;
    private final FullDisks fullDisks;
    private final Admission admission;
    private final Replies replies;
    private final EventPositions positions;
    private final Pipeline pipeline;

    private final Audit audit = new Audit();
    private final ServerStats stats = new ServerStats();
    private final Refusals refusals = new Refusals();
    private final ClientActivity activity;
    private final Traffic traffic;
    private final SlowRequests slow;
    private final Timer decodeTime;

    private FrontendOptions options;
    private AdminWords adminWords = word -> null;
    private Supplier<DiskLevel> diskLevel = () -> DiskLevel.NORMAL;
    private @Nullable ProviderAuth providers;
    private @Nullable Reconfigurations reconfigurations;
    private @Nullable Drain drain;
    private long unservedSinceMillis;
    private boolean inBurst;
    private boolean burstHasWrites;

    public Frontend(EventLoop loop, RequestOrder order, FrontendOptions options, LostWrites lostWrites, MetricRegistry metrics) {
        this(loop, order, options, lostWrites, metrics, new FrontendClock(System::nanoTime), UnreadOutput.bytesMaxOfThisJvm(), MemoryShare.QUEUED_REQUESTS.ofHeap());
    }

    /**
     * @param unreadBytesMax the limit on the unsent output of all connections together
     * @param queuedBytesMax the limit on the unanswered requests of all connections together
     */
    Frontend(EventLoop loop, RequestOrder order, FrontendOptions options, LostWrites lostWrites, MetricRegistry metrics, FrontendClock clock, long unreadBytesMax, long queuedBytesMax) {
        this.loop = loop;
        this.order = order;
        this.options = options;
        this.clock = clock;
        state = order.state();
        tasks = new BackgroundTasks(host::runLater, new TimedTurns(clock::exactNanos));
        dropEndedWatches = this::dropEndedWatches;
        unservedSinceMillis = clock.nowMillis();

        activity = new ClientActivity(clock.nanos());
        traffic = new Traffic(options.topSamplesPerSecond(), clock.nanos());
        slow = new SlowRequests(options.slowRequestMillis(), clock::exactNanos, metrics);
        decodeTime = Meters.timer(metrics, "write.decode");

        limits = new ConnectionLimits(this::options, refusals, clock);
        inputBudget = new InputBudget(loop, InputBudget.bytesMaxOfThisJvm());
        queueBudget = new QueueBudget(queuedBytesMax);
        backpressure = new Backpressure(order, queueBudget);
        unreadOutput = new UnreadOutput(connections, unreadBytesMax);
        largeReplyQueue = new LargeReplyQueue(loop, unreadOutput);
        new MemoryGauges(metrics)
                .add("input.bytes", inputBudget::usedBytes)
                .add("input.limit.bytes", inputBudget::bytesMax)
                .add("input.waiting", inputBudget::waitingCount)
                .add("queued.bytes", queueBudget::usedBytes)
                .add("queued.limit.bytes", () -> queuedBytesMax)
                .add("output.bytes", unreadOutput::usedBytes)
                .add("output.limit.bytes", () -> unreadBytesMax)
                .add("output.waiting", largeReplyQueue::size);
        flushes = new Flushes(unreadOutput, tasks);
        fullDisks = new FullDisks(order, options.serverId(), clock);

        SessionIds ids = new SessionIds(options.serverId(), clock.wallMillis());
        sessions = new Sessions(order, this::options, clock, fullDisks::reported);
        handshakeQueue = new HandshakeQueue(tasks);
        handshakes = new Handshakes(order, this::options, clock, ids, sessions, lostWrites, handshakeQueue);
        readOnlySessions = new ReadOnlySessions(state, this::options, clock, ids);

        authenticator = new Authenticator(this::options, stats);
        admission = new Admission(order, options, clock, tasks, this::worstDiskLevel, audit::refused);
        replies = new Replies(order, admission, flushes, unreadOutput, stats, slow, clock);
        ReplayGaps gaps = new ReplayGaps(() -> options().limits().expireOnEventGap(), this::endSession, metrics);
        BooleanSupplier replaysEvents = () -> options().limits().eventReplay();
        positions = new EventPositions(order, clock, new PositionReports(order, clock, loop, this::isServing), replaysEvents);
        ReplayStage replays = new ReplayStage(loop, state, tasks, clock, replaysEvents, gaps, unreadBytesMax, metrics);
        pipeline = new Pipeline(order, authenticator, sessions.expiryGuard(), admission, replies, largeReplyQueue, replays, audit, tasks, clock);

        state.limitWatches(options.limits().watches());
        state.setSessionListener(sessions);
        order.setQuiet(() -> activity.isQuiet(clock.exactNanos()));
        order.setRoomMade(this::roomMade);
        order.setAroundDelivery(clock::refresh, this::afterDelivery);
        timers = List.of(every(options.handshakeTimeoutMillis(), this::closeSilentConnections), every(sessions.tickMillis(), this::tick));
    }

    private Future<?> every(long millis, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                // The event loop would cancel the timer silently.
                LOG.error("A timer task of the request handler failed; continuing", e);
            }
        };
        return loop.scheduleAtFixedRate(guarded, millis, millis, TimeUnit.MILLISECONDS);
    }

    // ---- setup

    private FrontendOptions options() {
        return options;
    }

    /** Applies the options that can change while the server runs. */
    public void setOptions(FrontendOptions newOptions) {
        options = newOptions;
        traffic.setSamplesPerSecond(newOptions.topSamplesPerSecond());
        slow.setLimit(newOptions.slowRequestMillis());
    }

    /**
     * Enables SASL authentication.
     *
     * @param helpers threads that may block
     */
    public void offerSasl(SaslServers servers, Executor helpers, Executor mainLoop) {
        authenticator.enableSasl(servers, helpers, mainLoop);
    }

    /** Enables users' own authentication providers. To be called before the first client connects. */
    public void offerProviders(AuthProviders loaded, Executor mainLoop) {
        providers = new ProviderAuth(state, clock, loaded, mainLoop);
        pipeline.enableProviders(providers, new ProviderWrites(providers, order, mainLoop, this::isServing, replies::abandoned));
    }

    /** Enables the reconfig request. */
    public void offerReconfig(ServerLists servers) {
        reconfigurations = new Reconfigurations(order, servers, replies);
        pipeline.enableReconfig(reconfigurations);
    }

    public void setAudit(AuditLog log) {
        audit.setLog(log);
        sessions.setAudit(log);
    }

    public void setAdminWords(AdminWords words) {
        adminWords = words;
    }

    /** @param value how full this server's disk is; asked before each write */
    public void setDiskLevel(Supplier<DiskLevel> value) {
        diskLevel = value;
    }

    /** @param value how many bytes a socket has taken that its peer has not acknowledged, or an upper bound */
    public void setSendQueue(ToLongFunction<Channel> value) {
        positions.setSendQueue(value);
    }

    // ---- stopping

    /**
     * Begins a planned stop. No more connections are accepted and no more requests are read. The requests that were
     * submitted to the replica are answered, with the reads before them, and the others are dropped with their connection.
     *
     * @param done runs once, on the event loop, when all connections are closed, and after {@code timeoutMillis} at the
     *     latest. The replica must keep running until then.
     */
    public void drain(long timeoutMillis, Runnable done) {
        Drain begun = beginDrain(timeoutMillis, done);
        List.copyOf(connections).forEach(begun::add);
        begun.endIfAllClosed();
    }

    /**
     * As {@link #drain}, but gives the connections that can move to another process to {@code receiver}.
     *
     * @param done is told how many sessions have lost their connection
     */
    public void handOver(long timeoutMillis, Consumer<KeptConnection> receiver, IntConsumer done) {
        int sessionCount = (int) connections.stream().filter(Connection::hasSession).count();
        ConnectionExport export = new ConnectionExport(
                loop, order, sessions, connection -> requireNonNull(drain).add(connection), receiver);
        Drain begun =
                beginDrain(timeoutMillis, () -> export.finish(kept -> done.accept(Math.max(0, sessionCount - kept))));
        export.begin(List.copyOf(connections));
        begun.endIfAllClosed();
    }

    private Drain beginDrain(long timeoutMillis, Runnable done) {
        if (drain != null) {
            throw new IllegalStateException("the front end is already draining");
        }
        drain = new Drain(connections, pipeline, positions, done);
        loop.schedule(drain::timeOut, timeoutMillis, TimeUnit.MILLISECONDS);
        return drain;
    }

    /** As {@link ConnectionImport#resume}, for a socket that the listener has just adopted. Restores its watches too. */
    public void resume(ClientConnection channel, KeptClient client, Runnable resumed) {
        new ConnectionImport(loop, state, clock, handshakes, readOnlySessions, this::isServing)
                .resume(connectionOf(channel), client, () -> {
                    KeeperClients.applyLimits(connectionOf(channel));
                    restoreWatches(channel, client.watches());
                    resumed.run();
                });
    }

    /** Handles the setWatches2 that the client would have sent after reconnecting, without a reply. */
    private void restoreWatches(ClientConnection channel, byte[] watches) {
        if (watches.length == 0) {
            return;
        }
        Connection connection = connectionOf(channel);
        connection.restoringWatches = true;
        try {
            onRequest(channel, SET_WATCHES_XID, OpCode.SET_WATCHES2, watches, 0, watches.length);
        } catch (RuntimeException e) {
            channel.closeAfterError(e);
        }
        connection.restoringWatches = false;
        onReadComplete(channel);
    }

    /** Closes every connection at once, and stops the timers. Sessions stay in the state. */
    public void close() {
        timers.forEach(timer -> timer.cancel(false));
        closeConnections();
        if (drain != null) {
            drain.timeOut();
        }
    }

    /** Closes every connection. Sessions stay in the state. */
    public void closeConnections() {
        admission.reset();
        handshakeQueue.reset();
        if (reconfigurations != null) {
            reconfigurations.reset();
        }
        if (providers != null) {
            providers.reset();
        }
        if (drain != null) {
            drain.abort();
        } else {
            List.copyOf(connections).forEach(connection -> connection.channel.close());
        }
    }

    // ---- the ensemble

    @Override
    public void viewBegan(EnsembleView newView) {
        boolean wasServing = isServing();
        sessions.viewBegan(newView);
        if (reconfigurations != null) {
            reconfigurations.tick();
        }
        if (!wasServing && isServing()) {
            closeConnections(); // those of read-only sessions
        }
    }

    @Override
    public void cutOff(boolean value) {
        if (value) {
            warnOfClosing("Lost contact with a majority of the servers");
            unservedSinceMillis = clock.nowMillis();
            sessions.suspend();
        } else {
            sessions.resume();
        }
        closeConnections();
    }

    @Override
    public void excluded() {
        warnOfClosing("No longer in the view");
        unservedSinceMillis = clock.nowMillis();
        sessions.leaveView();
        closeConnections();
    }

    private void warnOfClosing(String memberReason) {
        EnsembleView view = sessions.view();
        String reason = view == null || view.isMember() ? memberReason : "No longer following the log closely enough to serve";
        LOG.warn("{}: closed {} connections, clients must reconnect to another server", reason, connections.size());
    }

    /** Whether clients can have sessions that write. */
    public boolean isServing() {
        return sessions.view() != null && order.role().servesClients();
    }

    /** Whether only read-only clients are served. */
    public boolean isReadOnly() {
        return options.readOnlyMode() && !isServing()
                && clock.nowMillis() - unservedSinceMillis >= Math.max(READ_ONLY_AFTER_MILLIS_MIN, options.tickTimeMillis());
    }

    /** Whether this server runs the tasks that must be done once in the ensemble. */
    public boolean isInCharge() {
        return isServing() && sessions.view().rank() == 0;
    }

    /** Whether requests that add data are refused, because this server's disk or another's is nearly full. */
    public boolean isDiskLow() {
        return worstDiskLevel().isLow();
    }

    private DiskLevel worstDiskLevel() {
        return diskLevel.get().worse(fullDisks.worstOfOthers());
    }

    // ---- for the admin interfaces

    /** Whether requests have arrived recently, all from one client. */
    public boolean hasSoleClient() {
        return activity.isSole(clock.exactNanos());
    }

    public ServerStats stats() {
        return stats;
    }

    /** The recent requests, by client, type and path. */
    public TrafficCounts traffic() {
        clock.refresh();
        return traffic.counts(clock.nanos());
    }

    public Sessions sessions() {
        return sessions;
    }

    public int connectionCount() {
        return connections.size();
    }

    /** The probability that the connection throttle refuses a handshake at random. */
    public double connectionDropChance() {
        return limits.dropChance();
    }

    /** Describes the open connections, oldest first. */
    public void forEachConnection(Consumer<ConnectionFacts> consumer) {
        connections.forEach(connection -> consumer.accept(describe(connection)));
    }

    /** Describes the connection that a session has to this server, if any. */
    public @Nullable ConnectionFacts connectionOf(long sessionId) {
        Connection connection = sessions.connectionOf(sessionId);
        return connection == null ? null : describe(connection);
    }

    private ConnectionFacts describe(Connection connection) {
        ClientConnection channel = connection.channel;
        boolean hasSession = connection.hasSession();
        long dueMillis = hasSession ? connection.session().dueMillis(options.tickTimeMillis()) : connection.acceptedMillis + options.handshakeTimeoutMillis();
        channel.stats().queuedCount = connection.queue.size();
        return new ConnectionFacts(channel.remoteAddress(), connection.sessionId(), hasSession ? connection.session().timeoutMillis() : 0, clock.wallOf(dueMillis), channel.isReading(), channel.isSecure(), channel.stats());
    }

    /** Closes the connection that a session has to this server, if any. Its client may reconnect. */
    public void endConnection(long sessionId) {
        sessions.dismiss(sessionId);
    }

    /** Closes the connections that {@code chosen} picks, in time slices, and returns their number. Sessions stay. */
    public int shedConnections(BooleanSupplier chosen) {
        List<Connection> shed = connections.stream().filter(connection -> chosen.getAsBoolean()).toList();
        Iterator<Connection> left = shed.iterator();
        tasks.add(turn -> {
            while (left.hasNext()) {
                left.next().channel.close();
                if (turn.isOver(STEPS_PER_CLOSE)) {
                    break;
                }
            }
            return !left.hasNext();
        });
        return shed.size();
    }

    /** Expires a session now, even if its client is alive. */
    public void endSession(long sessionId) {
        if (isServing() && state.hasSession(sessionId)) {
            sessions.expire(sessionId, state.attach(sessionId));
        }
    }

    // ---- the listener

    @Override
    public Refusals refusals() {
        return refusals;
    }

    @Override
    public InputBudget inputBudget() {
        return inputBudget;
    }

    @Override
    public boolean onAccept(ClientConnection channel) {
        if (drain != null || !limits.admit(channel.remoteAddress(), connections.size())) {
            return false;
        }
        Connection connection = new Connection(host, channel, queueBudget, clock.nowMillis(), limits.isFull(connections.size()));
        channel.attach(connection);
        connections.add(connection);
        return true;
    }

    @Override
    public void onConnect(ClientConnection channel, ConnectRequest request) {
        stats.received();
        stats.pipeline().receivedBytes += request.frameBytes();
        stats.pipeline().handshakes++;
        stats.pipeline().resumeAttempts += request.sessionId() == 0 ? 0 : 1;
        Connection connection = connectionOf(channel);
        authenticator.checkCertificate(connection, () -> connect(connection, request));
    }

    private void connect(Connection connection, ConnectRequest request) {
        boolean resumes = handshakes.returns(request);
        if (!isServing() && !isReadOnly()) {
            connection.close(Refusal.NOT_SERVING, "this server is not currently serving");
        } else if (!limits.admitSession(connection, resumes)) {
            connection.channel.close();
        } else if (isServing()) {
            handshakeQueue.enter(connection, resumes, () -> handshakes.connect(connection, request));
        } else {
            readOnlySessions.connect(connection, request);
        }
    }

    @Override
    public void onRequest(ClientConnection channel, int xid, int opcode, byte[] frame, int offset, int length) {
        stats.received();
        stats.pipeline().receivedBytes += REQUEST_FRAMING_BYTES + length;
        Connection connection = connectionOf(channel);
        if (!inBurst) {
            inBurst = true;
            clock.refresh();
            activity.heard(connection, clock.nanos());
        }
        connection.session().heard(clock.burstMillis());
        traffic.heard(connection.address, connection.sessionId(), opcode, frame, offset, length, clock.nanos());
        slow.begins(opcode, frame, offset, length);
        burstHasWrites |= RequestType.of(opcode).isOrdered();
        positions.onRequest(connection, opcode);
        pipeline.receive(connection, xid, opcode, frame, offset, length, clock.nanos());
        backpressure.pauseIfOverLimit(connection);
    }

    @Override
    public boolean wantsPrefetch() {
        return order.state().wantsPrefetch();
    }

    @Override
    public void prefetch(int[] pathHashes, int count) {
        order.state().prefetch(pathHashes, count);
    }

    @Override
    public void onReadComplete(ClientConnection channel) {
        if (channel.attachment() == null) {
            return; // it was refused after its first bytes had been read
        }
        Connection connection = connectionOf(channel);
        if (burstHasWrites) {
            decodeTime.update(clock.exactNanos() - clock.nanos(), TimeUnit.NANOSECONDS);
        } else if (inBurst) {
            stats.pipeline().readBurstNanos.update(clock.exactNanos() - clock.nanos());
        }
        stats.pipeline().burstEnded(connection.queue.size(), connection.queue.bytes());
        if (inBurst) {
            slow.burstEnds(channel.remoteAddress(), connection.sessionId(), clock.nanos());
        }
        inBurst = false;
        burstHasWrites = false;
        channel.flush();
        if (connections.contains(connection)) { // it may be closing, but still have replies to send
            unreadOutput.check(connection);
        }
    }

    @Override
    public @Nullable WordAnswer onFourLetterWord(ClientConnection channel, String word) {
        stats.received(); // first, because ZooKeeper's answer counts the word that asks for it
        stats.pipeline().receivedBytes += word.length();
        WordAnswer answer = adminWords.answer(word);
        if (answer != null) {
            stats.sent();
        }
        return answer;
    }

    @Override
    public void onWritabilityChanged(ClientConnection channel) {
        if (channel.isWritable()) {
            if (channel.attachment() instanceof Connection connection) {
                connection.resumeLater();
            }
            channel.resumeReading(Pause.SLOW_READER);
            channel.flush();
        } else {
            channel.pauseReading(Pause.SLOW_READER);
        }
    }

    @Override
    public void onMemoryReserved(ClientConnection channel) {
        connectionOf(channel).resumeReading(Pause.MEMORY);
    }

    @Override
    public void onClosed(ClientConnection channel) {
        Connection connection = connectionOf(channel);
        connections.remove(connection);
        limits.closed(channel.remoteAddress().getAddress());
        handshakeQueue.closed(connection);
        unreadOutput.closed(connection);
        largeReplyQueue.closed(connection);
        backpressure.closed(connection);
        activity.closed(connection);
        pipeline.closed(connection);
        positions.closed(connection);
        if (!state.removeWatcher(connection)) {
            stats.pipeline().watches.cleanupQueued(clock.exactNanos());
            tasks.add(dropEndedWatches);
        }
        if (connection.hasSession()) {
            connection.session().disconnected(connection);
        }
        if (drain != null) {
            drain.closed(connection);
        }
    }

    private boolean dropEndedWatches(Turn turn) {
        boolean finished = state.dropEndedWatches(turn);
        if (finished) {
            stats.pipeline().watches.cleanupFinished(clock.exactNanos());
        }
        return finished;
    }

    private static Connection connectionOf(ClientConnection channel) {
        return (Connection) channel.attachment();
    }

    // ---- timers and deliveries

    FrontendClock clock() {
        return clock;
    }

    void tick() {
        sessions.tick();
        readOnlySessions.tick();
        admission.tick();
        pipeline.tick();
        positions.tick();
        if (unreadOutput.usedBytes() > 0) {
            unreadOutput.refresh();
        }
        if (reconfigurations != null) {
            reconfigurations.tick();
        }
        if (providers != null) {
            providers.tick();
        }
        fullDisks.tick(diskLevel.get(), isServing());
        roomMade();
    }

    private void roomMade() {
        backpressure.resumeAll();
        admission.roomMade();
    }

    private void closeSilentConnections() {
        long deadline = clock.nowMillis() - options.handshakeTimeoutMillis();
        for (Connection connection : List.copyOf(connections)) {
            if (!connection.hasSession() && connection.acceptedMillis < deadline && !connection.channel.isAnsweringWord()) {
                connection.close(Refusal.SILENT, "no session within nio.sessionlessCnxnTimeout");
            }
        }
    }

    private void afterDelivery() {
        int answered = flushes.afterDelivery();
        if (answered > 0) {
            stats.pipeline().connectionsPerDelivery.update(answered);
        }
        roomMade();
        sessions.expiryGuard().retry();
        if (drain != null) {
            drain.closeAnswered();
        }
    }

    private final class ConnectionHost implements Connection.Host {
        @Override
        public ServerStats stats() {
            return stats;
        }

        @Override
        public long nowMillis() {
            return clock.nowMillis();
        }

        @Override
        public Flushes flushes() {
            return flushes;
        }

        @Override
        public UnreadOutput unreadOutput() {
            return unreadOutput;
        }

        @Override
        public void runLater(Runnable task) {
            loop.schedule(task, 0, TimeUnit.NANOSECONDS); // a plain task could run before the loop polls its sockets
        }

        @Override
        public void resume(Connection connection) {
            if (!connection.isOpen()) {
                return;
            }
            clock.refresh();
            try {
                pipeline.advance(connection);
            } catch (RuntimeException e) {
                connection.channel.closeAfterError(e); // as for a request that did not have to wait
            }
            backpressure.resumeIfUnderLimit(connection);
            onReadComplete(connection.channel);
        }

        @Override
        public void applied(Request request, Reply reply) {
            pipeline.applied(request, reply);
        }

        @Override
        public void checkEvent(Connection connection, List<AclQuestion> questions, Consumer<Boolean> allowed) {
            requireNonNull(providers).decideEvent(connection, questions, allowed);
        }
    }
}
