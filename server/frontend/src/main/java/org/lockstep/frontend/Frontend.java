package org.lockstep.frontend;

import com.codahale.metrics.MetricRegistry;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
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
import org.lockstep.frontend.auth.SuperUsers;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Flushes;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.LargeReplyQueue;
import org.lockstep.frontend.connection.QueueBudget;
import org.lockstep.frontend.connection.UnreadOutput;
import org.lockstep.frontend.handover.ConnectionImport;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.SessionUpdates;
import org.lockstep.frontend.session.Sessions;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.frontend.stats.SlowRequests;
import org.lockstep.frontend.stats.TrafficCounts;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.Outages;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.state.TimedTurns;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.wire.MemoryShare;
import org.lockstep.wire.door.ClientConnection;
import org.lockstep.wire.door.InputBudget;
import org.lockstep.wire.door.Reception;
import org.lockstep.wire.door.Refusals;
import org.lockstep.wire.door.WordAnswer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the parts that serve clients, and is the server's interface to them: settings, view changes, stops and admin
 * queries. To follow a request, start at {@link Connections}. All methods run on the main event loop.
 */
@NullMarked
public final class Frontend implements ViewListener {
    private static final Logger LOG = LoggerFactory.getLogger(Frontend.class);

    /** Answers four-letter words. */
    public interface AdminWords {
        /** Returns null for an unknown word. */
        @Nullable WordAnswer answer(String word);
    }

    private final RequestOrder order;
    private final FrontendClock clock;
    private final Timers timers;

    private final Connections connections;
    private final SessionService service;
    private final RequestHandler requests;
    private final Drain drain;

    // The parts that the server configures or queries.
    private final Sessions sessions;
    private final SessionUpdates sessionUpdates;
    private final Authenticator authenticator;
    private final Pipeline pipeline;
    private final Replies replies;
    private final EventPositions positions;
    private final Bursts bursts;
    private final SlowRequests slow;
    private final FullDisks fullDisks;
    private final QueueBudget queueBudget;
    private final ClientMemory clientMemory;
    private final Audit audit = new Audit();
    private final ServerStats stats = new ServerStats();

    private FrontendOptions options;
    private Supplier<DiskLevel> diskLevel = () -> DiskLevel.NORMAL;
    private Runnable deliveryListener = () -> {};
    private @Nullable ProviderAuth providers;
    private @Nullable Reconfigurations reconfigurations;

    public Frontend(EventLoop loop, RequestOrder order, FrontendOptions options, LostWrites lostWrites, MetricRegistry metrics) {
        this(loop, order, options, lostWrites, metrics, new FrontendClock(System::nanoTime), UnreadOutput.bytesMaxOfThisJvm(), MemoryShare.QUEUED_REQUESTS.ofHeap());
    }

    /**
     * @param unreadBytesMax the limit on the unsent output of all connections together
     * @param queuedBytesMax the limit on the unanswered requests of all connections together
     */
    Frontend(EventLoop loop, RequestOrder order, FrontendOptions options, LostWrites lostWrites, MetricRegistry metrics, FrontendClock clock, long unreadBytesMax, long queuedBytesMax) {
        this.order = order;
        this.options = options;
        this.clock = clock;
        StateMachine state = order.state();
        // A plain task could run before the loop polls its sockets.
        Executor afterSockets = task -> loop.schedule(task, 0, TimeUnit.NANOSECONDS);
        BackgroundTasks tasks = new BackgroundTasks(afterSockets, new TimedTurns(clock::exactNanos));
        Set<Connection> open = new LinkedHashSet<>();

        InputBudget inputBudget = new InputBudget(loop, InputBudget.bytesMaxOfThisJvm());
        queueBudget = new QueueBudget(queuedBytesMax);
        UnreadOutput unreadOutput = new UnreadOutput(open, unreadBytesMax, order::outputLeaves);
        LargeReplyQueue largeReplyQueue = new LargeReplyQueue(loop, unreadOutput);
        MemoryGauges gauges = new MemoryGauges(metrics)
                .add("input.bytes", inputBudget::usedBytes)
                .add("input.limit.bytes", inputBudget::bytesMax)
                .add("input.waiting", inputBudget::waitingCount)
                .add("queued.bytes", queueBudget::usedBytes)
                .add("queued.limit.bytes", () -> queuedBytesMax)
                .add("output.bytes", unreadOutput::usedBytes)
                .add("output.limit.bytes", () -> unreadBytesMax)
                .add("output.waiting", largeReplyQueue::size);

        Refusals refusals = new Refusals();
        ConnectionLimits limits = new ConnectionLimits(this::options, refusals, clock);
        fullDisks = new FullDisks(order, options.serverId(), clock);
        sessions = new Sessions(order, this::options, clock);
        sessionUpdates = new SessionUpdates(sessions, fullDisks::reported);
        authenticator = new Authenticator(this::options, stats);
        service = new SessionService(order, sessions, limits, authenticator, this::options, clock, lostWrites, tasks, loop);

        slow = new SlowRequests(options.slowRequestMillis(), clock::exactNanos, metrics);
        Flushes flushes = new Flushes(unreadOutput, tasks);
        Admission admission = new Admission(order, options, clock, tasks, this::worstDiskLevel, audit::refused);
        replies = new Replies(order, admission, flushes, unreadOutput, stats, slow, clock);
        ReplayGaps gaps = new ReplayGaps(() -> options().limits().expireOnEventGap(),
                sessionId -> service.endSession(sessionId, "it may have missed watch events (expireOnEventGap)"), metrics);
        BooleanSupplier replaysEvents = () -> options().limits().eventReplay();
        positions = new EventPositions(order, clock, new PositionReports(order, clock, loop, service::isServing), replaysEvents);
        ReplayStage replays = new ReplayStage(loop, state, tasks, clock, replaysEvents, gaps, unreadBytesMax, metrics);
        pipeline = new Pipeline(order, authenticator, sessions.expiryGuard(), admission, replies, largeReplyQueue, replays, audit, tasks, clock,
                unreadBytesMax);
        bursts = new Bursts(clock, stats, slow, options, metrics);
        requests = new RequestHandler(pipeline, bursts, positions, new Backpressure(order, queueBudget), queueBudget,
                unreadOutput, flushes, open, stats, clock, afterSockets);

        drain = new Drain(loop, order, sessions, open, pipeline, positions);
        connections = new Connections(open, service, requests, drain, limits, refusals, inputBudget, state, stats, tasks, clock);

        gauges.add("streamed.bytes", pipeline::streamedBytes).add("streamed.limit.bytes", MemoryShare.STREAMED_REPLIES::ofHeap);
        gauges.add("audit.percent", audit::usedPercent);
        clientMemory = new ClientMemory(state, options.limits(), open, gauges);
        state.limitMultiReads(options.limits().multiReads());
        state.setSessionListener(sessionUpdates);
        order.setQuiet(() -> bursts.activity().isQuiet(clock.exactNanos()));
        order.setRoomMade(requests::roomMade);
        order.setAroundDelivery(clock::refresh, this::afterDelivery);
        timers = new Timers(loop, this::tick, sessions.tickMillis(), sessions.idleTickMillis());
        timers.repeat(this::checkConnections, options.handshakeTimeoutMillis());
        clock.setTickRequests(timers::requestTick);
    }

    // ---- setup

    /** What the client listeners are to call. */
    public Reception reception() {
        return connections;
    }

    private FrontendOptions options() {
        return options;
    }

    /** Applies the options that can change while the server runs. */
    public void setOptions(FrontendOptions newOptions) {
        FrontendOptions before = options;
        options = newOptions;
        bursts.setOptions(newOptions);
        int closed = connections.closeIf(connection -> SuperUsers.isWithdrawn(connection.identities(), before, newOptions));
        if (closed > 0) {
            LOG.info("Closed {} connections whose clients are no longer super users", closed);
        }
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
        providers = new ProviderAuth(order.state(), clock, loaded, mainLoop);
        pipeline.enableProviders(providers, new ProviderWrites(providers, order, mainLoop, () -> sessions.view() != null, replies::abandoned));
    }

    /** Enables the reconfig request. */
    public void offerReconfig(ServerLists servers) {
        reconfigurations = new Reconfigurations(order, servers, replies);
        pipeline.enableReconfig(reconfigurations);
    }

    public void setAudit(AuditLog log) {
        audit.setLog(log);
        sessionUpdates.setAudit(log);
    }

    public void setOutages(Outages outages) {
        sessions.setOutages(outages);
        slow.setOutages(outages);
    }

    public void setAdminWords(AdminWords words) {
        connections.setAdminWords(words);
    }

    /** @param value which writes all servers must refuse because of this server's disk; asked before each write */
    public void setDiskLevel(Supplier<DiskLevel> value) {
        diskLevel = value;
    }

    /** This server's disk has another level, or a new process does not know it yet. The others must learn it before their next writes. */
    public void diskLevelChanged() {
        fullDisks.repeatNow();
        fullDisks.tick(diskLevel.get(), isServing());
    }

    /** @param listener runs whenever a run of slots has been applied */
    public void setDeliveryListener(Runnable listener) {
        deliveryListener = listener;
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
        closeHeld();
        drain.closeAll(timeoutMillis, done);
    }

    /**
     * As {@link #drain}, but gives the connections that can move to another process to {@code receiver}.
     *
     * @param done is told how many sessions have lost their connection
     */
    public void handOver(long timeoutMillis, Consumer<KeptConnection> receiver, IntConsumer done) {
        closeHeld();
        drain.handOver(timeoutMillis, receiver, done);
    }

    /** As {@link ConnectionImport#resume}, for a socket that the listener has just adopted. Restores its watches too. */
    public void resume(ClientConnection channel, KeptClient client, Runnable resumed) {
        Connection connection = Connections.connectionOf(channel);
        service.resume(connection, client, () -> {
            KeeperClients.applyLimits(connection);
            requests.restoreWatches(connection, client.watches());
            resumed.run();
        });
    }

    /** Closes every connection at once, and stops the timers. Sessions stay in the state. */
    public void close() {
        timers.close();
        closeConnections();
        if (drain.hasBegun()) {
            drain.timeOut();
        }
    }

    /** Closes every connection. Sessions stay in the state. */
    public void closeConnections() {
        pipeline.reset();
        service.reset();
        if (reconfigurations != null) {
            reconfigurations.reset();
        }
        if (providers != null) {
            providers.reset();
        }
        connections.closeAll();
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
            service.stoppedServing();
            sessions.suspend();
            clock.requestTick();
            if (drain.hasBegun()) {
                closeConnections();
            }
        } else {
            sessions.resume();
            closeSessions(true);
        }
    }

    /** Closes the connections with read-only sessions, or those with ordinary ones. */
    private void closeSessions(boolean readOnly) {
        connections.closeIf(connection -> connection.hasSession() && connection.session().isReadOnly() == readOnly);
    }

    /** A stop must not wait for the requests that a cut-off server holds. */
    private void closeHeld() {
        if (!isServing()) {
            closeSessions(false);
        }
    }

    @Override
    public void refusing(@Nullable String cause) {
        service.setRefusal(cause);
        if (cause != null) {
            closeSessions(true);
        }
    }

    @Override
    public void excluded() {
        EnsembleView view = sessions.view();
        String reason = view == null || view.isMember() ? "No longer in the view" : "No longer following the log closely enough to serve";
        long count = connections.sessionCount();
        if (count > 0 && service.refusal() == null) {
            Events.warn(LOG, EventTag.CLIENTS, "{}: disconnected {} sessions, whose clients must reconnect to another server", reason, count);
        } else if (count > 0) {
            Events.warn(LOG, EventTag.CLIENTS, "This server has disconnected {} sessions: {}", count, service.refusal());
        }
        service.stoppedServing();
        sessions.leaveView();
        closeConnections();
    }

    /** Whether clients can have sessions that write. */
    public boolean isServing() {
        return service.isServing();
    }

    /** Whether only read-only clients are served. */
    public boolean isReadOnly() {
        return service.isReadOnly();
    }

    /** Whether this server runs the tasks that must be done once in the ensemble. */
    public boolean isInCharge() {
        return isServing() && sessions.view().rank() == 0;
    }

    /** Whether requests that add data are refused, because this server's disk or another's is nearly full. */
    public boolean isDiskLow() {
        return worstDiskLevel().isLow();
    }

    /** Whether they are refused because of another server's disk. */
    public boolean isOtherDiskLow() {
        return fullDisks.worstOfOthers().isLow();
    }

    private DiskLevel worstDiskLevel() {
        return diskLevel.get().worse(fullDisks.worstOfOthers());
    }

    // ---- for the admin interfaces

    /** Whether requests have arrived recently, all from one client. */
    public boolean hasSoleClient() {
        return bursts.activity().isSole(clock.exactNanos());
    }

    public ServerStats stats() {
        return stats;
    }

    /** The recent requests, by client, type and path. */
    public TrafficCounts traffic() {
        return bursts.traffic();
    }

    public Sessions sessions() {
        return sessions;
    }

    public Refusals refusals() {
        return connections.refusals();
    }

    public int connectionCount() {
        return connections.count();
    }

    /** The probability that the connection throttle refuses a handshake at random. */
    public double connectionDropChance() {
        return connections.dropChance();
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
        return connections.shed(chosen);
    }

    /** Expires a session now, even if its client is alive. */
    public void endSession(long sessionId) {
        service.endSession(sessionId, "an operator ended it through JMX");
    }

    // ---- timers and deliveries

    FrontendClock clock() {
        return clock;
    }

    void tick() {
        service.tick();
        requests.tick();
        if (reconfigurations != null) {
            reconfigurations.tick();
        }
        if (providers != null) {
            providers.tick();
        }
        fullDisks.tick(diskLevel.get(), isServing());
        requests.roomMade();
        if (queueBudget.usedBytes() > 0) {
            clock.requestTick(); // a request may be waiting for a deadline
        }
    }

    private void checkConnections() {
        connections.closeSilent(options.handshakeTimeoutMillis());
        clientMemory.measureClients();
    }

    private void afterDelivery() {
        requests.afterDelivery();
        clientMemory.shedExcessWatches();
        sessions.requestTick();
        deliveryListener.run();
        if (drain.hasBegun()) {
            drain.closeAnswered();
        }
    }
}
