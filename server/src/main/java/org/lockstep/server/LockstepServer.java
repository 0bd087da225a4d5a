package org.lockstep.server;

import com.codahale.metrics.MetricFilter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.lockstep.ensemble.core.LogDamagedException;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.tcp.PeerSecurity;
import org.lockstep.frontend.Frontend;
import org.lockstep.frontend.Reaper;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.log.DataDirectory;
import org.lockstep.log.files.DataDirectoryException;
import org.lockstep.log.files.DirectoryFormat;
import org.lockstep.log.files.StorageOptions;
import org.lockstep.log.znodes.LmdbState;
import org.lockstep.log.znodes.StateImport;
import org.lockstep.metrics.Meters;
import org.lockstep.rdma.transport.PollingSelect;
import org.lockstep.replica.EnsembleView;
import org.lockstep.replica.Replica;
import org.lockstep.replica.StateDiffersException;
import org.lockstep.replica.ViewListener;
import org.lockstep.replica.catchup.LogFit;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.server.admin.FourLetterWords;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ConfigChange;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.PeerSaslConfig;
import org.lockstep.server.config.PeerTlsConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.Setting;
import org.lockstep.server.membership.MembershipKeeper;
import org.lockstep.server.membership.MembershipReporter;
import org.lockstep.server.provider.Providers;
import org.lockstep.server.sasl.PeerSasl;
import org.lockstep.server.sasl.SaslLogin;
import org.lockstep.server.tls.PeerTls;
import org.lockstep.state.Identities;
import org.lockstep.state.MigrationStatus;
import org.lockstep.state.StateMachine;
import org.lockstep.state.StateOptions;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ClientDoor;
import org.lockstep.wire.door.SpinBeforeSleep;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server: opens the data directory, replays the log's end, begins a view, and opens the door.
 *
 * <p>May be embedded: {@link #start} returns when clients are served, {@link #close} when everything is on the medium. In a
 * process of its own it is run by {@link Main}. Who asks for its view or about its state while it starts over waits for that.
 */
public final class LockstepServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LockstepServer.class);
    private static final int ANSWER_SECONDS_MAX = 5;

    private final MetricRegistry metrics = new MetricRegistry();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final SpinBeforeSleep idling;
    private final PollingSelect select;
    private final FatalHandler fatal;
    private final Object configLock = new Object();
    private final EnsembleConfig configured;
    private final RememberedMembers remembered;
    private volatile MembershipWatch membershipWatch;
    private final MembershipReporter reporter;
    private volatile MembershipKeeper keeper;
    private volatile ViewRecord decidedBefore;
    private volatile ServerConfig config;
    private volatile EventLoop loop;
    private volatile Pulse pulse;
    private volatile StateMachine state;
    private volatile Replica replica;
    private volatile Frontend desk;
    private volatile DiskRoom room;
    private volatile ClientPorts ports;
    private volatile PeerTls peerTls;
    private SaslLogin sasl;
    private Providers providers;
    private volatile ServerFacts facts;
    private volatile BiConsumer<Integer, byte[]> noteListener = (serverId, note) -> { };
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private long startMillis;
    private boolean closed;
    /** What has stopped an embedded server, or null. */
    private volatile Throwable stoppedBy;
    private volatile int startOverCount;

    private LockstepServer(ServerConfig config, FatalHandler fatal) {
        this.config = config;
        this.configured = config.ensemble();
        this.remembered = new RememberedMembers(configured);
        this.reporter = new MembershipReporter(config, configured.membersFile() == null ? null : configured.membersFile().zooCfg());
        this.idling = new SpinBeforeSleep(TimeUnit.MICROSECONDS.toNanos(config.loneClientSpinMicros()));
        this.select = new PollingSelect(idling);
        this.fatal = fatal;
    }

    /** Starts an embedded server; when its storage fails it logs why and stops serving, so that clients go elsewhere. */
    public static LockstepServer start(ServerConfig config) throws StartException {
        JdkAccess.open();
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        LockstepServer server = start(config, (what, cause) -> {
            LOG.error("Stopped serving: {}", what, cause);
            failed.complete(failure(what, cause));
        });
        failed.thenAccept(failure -> {
            server.stoppedBy = failure;
            new Thread(server::close, "lockstep-failed").start();
        });
        return server;
    }

    /** Starts a server. {@code fatal} must end the process, or at least never let this server be used again. */
    public static LockstepServer start(ServerConfig config, FatalHandler fatal) throws StartException {
        LockstepServer server = new LockstepServer(config, fatal);
        try {
            server.openUsable(0);
            return server;
        } catch (RuntimeException | StartException e) {
            server.close();
            throw startException(e);
        }
    }

    private static StartException startException(Exception e) {
        if (e instanceof PeerPort.CannotOpenException && e.getCause() instanceof StartException why) {
            return why;
        }
        return e instanceof StartException known ? known : new StartException(exitCodeOf(e), e.getMessage(), e);
    }

    /** The exit code that tells what {@code cause} was. */
    static ExitCode exitCodeOf(Throwable cause) {
        if (cause instanceof DataDirectoryException e) {
            return switch (e.kind()) {
                case UNUSABLE, IN_USE, FOREIGN_FORMAT, FOREIGN_FILE -> ExitCode.UNABLE_TO_ACCESS_DATADIR;
                case DAMAGED -> ExitCode.DATA_DAMAGED;
                case DISK_FULL -> ExitCode.STORAGE_FAILED;
            };
        }
        if (cause instanceof LogDamagedException || cause instanceof StateDiffersException
                || cause instanceof ServerResources.SetAsideException) {
            return ExitCode.DATA_DAMAGED;
        }
        return cause instanceof LogFailedException ? ExitCode.STORAGE_FAILED : ExitCode.UNEXPECTED_ERROR;
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    /**
     * Whoever would start over meanwhile waits for the end of this.
     *
     * @param exclusions what the core before has left to the next
     */
    private synchronized void openUsable(int exclusions) throws StartException {
        try {
            open(exclusions);
        } catch (ServerResources.SetAsideException e) {
            closeAll();
            open(exclusions); // without what is damaged
        }
    }

    private void open(int exclusions) throws StartException {
        requireDataDir();
        sasl = openSasl();
        providers = openProviders();
        ZooKeeperTakeover.run(config);
        EventLoopGroup group = ClientDoor.newEventLoop("lockstep-main", select, (thread, e) -> loopFailed(e));
        keep(() -> group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly());
        loop = group.next();
        pulse = new Pulse(loop);
        DataDirectory directory = keep(ServerResources.openDirectory(config, configured));
        PeerSecurity security = openPeerSecurity();
        Transports transports = new Transports(configured.transport(), configured.failureTimeoutMillis(), loop, select, metrics);
        PeerPort port = keep(new PeerPort(transports, security, configured, config.peerPortAttempts()));
        ServerMembership membership = new ServerMembership(config, configured, port, remembered, this::ensembleChanged);
        ServerResources resources = new ServerResources(config, membership, port, directory, metrics, exclusions, this::startOver);
        membershipWatch = new MembershipWatch(loop, membership, resources::core, () -> started.complete(null), () -> startOver(0),
                this::failed);
        DiskOwnership ownership = new DiskOwnership(config, configured, directory);
        Timer.Context opening = Meters.timer(metrics, "storage.open").time();
        MemberLog log = resources.openOwnLog(ownership);
        LostWrites lostWrites = LostWrites.decode(log.record(LostWrites.RECORD));
        Recovered found;
        LmdbState store;
        int formerId;
        try {
            takeImport(directory, log);
            Timer.Context openingState = Meters.timer(metrics, "state.open").time();
            store = keep(resources.openState());
            state = newStateMachine(store);
            room = keep(new DiskRoom(directory, () -> config.diskReserveBytes(), store::freeBytes, sessionEndBytes(store, state), metrics));
            resources.setState(store, room);
            openingState.stop();
            membership.restore(state.membership(), newestOf(log.recovered().decided(), decidedBefore));
            Position applied = Positions.ofMark(state.mark());
            resources.requireStart(log.recovered(), applied);
            ownership.claim(log.recovered());
            formerId = resources.formerServerId(log);
            resources.lookAtLastDeath(log);
            found = resources.fitted(log, applied);
            replica = new Replica(new NettyLoop(loop, idling), state, log, new StoredCheckpoints(store), applied, resources, lostWrites,
                    ConfiguredOptions.replica(config, membership.options().slotBytesMax()), metrics,
                    new StateMending(resources, store, () -> startOver(0), this::failed));
        } catch (RuntimeException | StartException e) {
            log.close();
            if (resources.noteDamage(e)) {
                throw new ServerResources.SetAsideException(e.getMessage());
            }
            throw e;
        }
        opening.stop();
        Consumer<Throwable> stateFailed = failing(replica, loop, "the state cannot be read");
        room.setFlushWatch(replica.flushWatch());
        store.onDamage(stateFailed::accept);
        begin(directory, store, found, lostWrites, membership, formerId);
        if (config.auditEnabled()) {
            AuditLog audit = keep(new AuditLog());
            onLoop(() -> {
                desk.setAudit(audit);
                return null;
            });
        }
        openDoor();
        keep(new ScrubbedStateFile(store, replica, loop, config.scrubIntervalMillis(), resources::scrubGrowthBytesMax, metrics));
        keep(this::stopGracefully);
        startMillis = System.currentTimeMillis() - ManagementFactory.getRuntimeMXBean().getStartTime();
    }

    /** A server that has failed, or that starts over, can answer nothing more. */
    private void stopGracefully() {
        if (closed && stoppedBy == null) {
            PlannedStop.run(loop, replica, desk);
        }
    }

    /** For the disk's watcher, which reads the count without synchronization: an outdated one is good enough. */
    private static LongSupplier sessionEndBytes(LmdbState stored, StateMachine machine) {
        return () -> stored.copiedBytes(machine.ephemeralCount());
    }

    private StateMachine newStateMachine(LmdbState store) {
        try {
            return new StateMachine(store, new StateOptions(config.skipAcl(), config.extendedTypesEnabled(),
                    config.enforceQuota(), config.reconfigEnabled(), config.digestAuthEnabled(), config.cacheBytes()));
        } catch (RuntimeException e) {
            store.check(); // tables that do not fit together may have lost entries to a damaged page, which can be mended
            if (e.getCause() instanceof MalformedRecordException unreadable) { // its checksum was right
                throw DirectoryFormat.otherVersion(config.dataDir(), unreadable.getMessage());
            }
            throw e;
        }
    }

    /** By a task of its own: who has come upon the cause may be in the middle of anything. */
    private static Consumer<Throwable> failing(Replica replica, EventLoop loop, String what) {
        return cause -> loop.execute(() -> replica.fail(what, cause));
    }

    boolean isDiskLow() {
        return room.isLow();
    }

    private static ViewRecord newestOf(ViewRecord onDisk, ViewRecord heardOf) {
        return onDisk == null || heardOf != null && heardOf.viewId() > onDisk.viewId() ? heardOf : onDisk;
    }

    /** A reconfig has changed who belongs to the ensemble. On the main event loop, or before it has anything to do. */
    private void ensembleChanged(EnsembleConfig ensemble) {
        synchronized (configLock) {
            config = config.with(ensemble);
        }
    }

    /**
     * Puts a state that was copied from another server in the place of the own, if the log goes on from where it stands: it was
     * whole when this server, or the process before, came to its end.
     */
    private static void takeImport(DataDirectory directory, MemberLog log) {
        StateImport copied = StateImport.whole(directory, StorageOptions.DEFAULT);
        if (copied != null) {
            Position at = Positions.ofMark(copied.mark());
            if (LogFit.takesState(log, at)) {
                copied.activate();
                LOG.info("Now using the state copied from another server, as of {}", at);
            } else {
                copied.close();
                StateImport.discard(directory);
            }
        }
    }

    /** Null when there is no JAAS file for it. */
    private SaslLogin openSasl() throws StartException {
        try {
            SaslLogin login = SaslLogin.open(config.sasl());
            return login == null ? null : keep(login);
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        }
    }

    /** Null when the user has none of his own. */
    private Providers openProviders() throws StartException {
        try {
            Providers own = Providers.open(config.authProviders(), config.authProviderPath(), this::ask);
            if (own != null) {
                keep(own);
            }
            String scheme = config.certificateRules().pluggedScheme();
            if (scheme != null && (own == null || own.of(scheme) == null)) {
                throw new ConfigException("ssl.authProvider=" + scheme + ": no provider offers that scheme; name its class with"
                        + " authProvider.N");
            }
            return own;
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        }
    }

    /** Null when the servers neither hide from others what they say nor prove who they are, or there is only one. */
    private PeerSecurity openPeerSecurity() throws StartException {
        PeerTlsConfig tls = config.peerTls();
        PeerSaslConfig proofs = config.peerSasl();
        try {
            peerTls = tls == null ? null : openPeerTls(tls);
            return PeerSecurity.of(peerTls, proofs == null ? null : keep(new PeerSasl(proofs)));
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        }
    }

    /** Null when the stores cannot be loaded and only {@code portUnification} needs them: that allows plain text anyway. */
    private PeerTls openPeerTls(PeerTlsConfig tls) throws ConfigException {
        try {
            PeerTls opened = keep(new PeerTls(tls));
            if (config.ensemble().servers().size() > 1) {
                opened.requireUsable();
            }
            return opened;
        } catch (ConfigException e) {
            if (tls.dials()) {
                throw e;
            }
            LOG.warn("{}. The peer port accepts only plain text", e.getMessage());
            return null;
        }
    }

    /** Closes everything and opens it again, on a thread of its own. */
    private void startOver(int exclusions) {
        decidedBefore = replica.decided(); // of a view without this server its disk knows nothing
        new Thread(() -> {
            try {
                reopen(exclusions);
            } catch (RuntimeException | StartException e) {
                fatal.onFatal("the server could not be reopened", e);
            }
        }, "lockstep-start-over").start();
    }

    private synchronized void reopen(int exclusions) throws StartException {
        if (!closed) {
            closeAll();
            startOverCount++;
            metrics.removeMatching(MetricFilter.ALL);
            openUsable(exclusions);
        }
    }

    private void requireDataDir() throws StartException {
        if (!config.dataDirAutocreate() && !Files.isDirectory(config.dataDir())) {
            throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, "dataDir " + config.dataDir() + " does not exist and "
                    + "datadir.autocreate=false; create or mount the directory, or remove datadir.autocreate", null);
        }
    }

    private static BooleanSupplier tasksOf(EventLoop loop) {
        return loop instanceof SingleThreadEventExecutor known ? () -> known.pendingTasks() > 0 : () -> false;
    }

    /**
     * Starts everything behind the door. A server that is alone needs nobody for its first view, so that is waited for; one of
     * several opens its door at once, and serves when there is a view.
     */
    private void begin(DataDirectory directory, LmdbState store, Recovered found, LostWrites lostWrites, ServerMembership membership,
            int formerId) {
        Future<?> reaping = onLoop(() -> {
            desk = new Frontend(loop, replica.requests(), ConfiguredOptions.desk(config), lostWrites, metrics);
            keeper = new MembershipKeeper(replica, desk, reporter, formerId);
            if (sasl != null) {
                desk.offerSasl(sasl, sasl.helpers(), loop);
            }
            if (providers != null) {
                desk.offerProviders(providers, loop);
            }
            if (config.reconfigEnabled() && !config.ensemble().standalone()) {
                desk.offerReconfig(new Reconfig(keeper::current, replica, config.standaloneEnabled() ? 2 : 1));
            }
            ServerFacts seen = new LiveServerFacts(() -> keeper.shownIn(config), directory, room, store, replica, desk, metrics,
                    this::clientPort);
            if (Runtime.getRuntime().availableProcessors() > 1) {
                idling.setWorthwhile(() -> desk.hasSoleClient() || replica.hasLoneRequests(), tasksOf(loop));
            }
            desk.setDiskLow(room::isLow);
            replica.setRoomIsScarce(room::isScarce);
            replica.setAnyDiskIsLow(desk::isDiskLow);
            desk.setAdminWords(word -> FourLetterWords.answer(seen, word));
            facts = seen;
            replica.setViewListener(new Views(keeper));
            replica.setNoteListener((serverId, note) -> noteListener.accept(serverId, note));
            return new Reaper(loop, replica.requests(), desk::isInCharge, config.containerCheckIntervalMillis(), config.containerMaxPerMinute(),
                    config.containerMaxNeverUsedIntervalMillis()).start();
        });
        SettingsWatch settings = new SettingsWatch(() -> config, replica, startNanos, directory::markFeatureLevel);
        keep(replica::stop);
        replica.start(found);
        Future<?> watching = loop.scheduleWithFixedDelay(settings::check, SettingsWatch.INTERVAL_MILLIS,
                SettingsWatch.INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        keep(membershipWatch).start();
        Future<?> keeping = loop.scheduleWithFixedDelay(keeper::check, MembershipKeeper.INTERVAL_MILLIS,
                MembershipKeeper.INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        keep(() -> onLoop(() -> {
            reaping.cancel(false);
            keeping.cancel(false);
            watching.cancel(false);
            desk.close();
            return null;
        }));
        if (!membership.isAlone()) {
            started.complete(null);
        }
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Tells the desk of views, and who waits for the start of the first. */
    private final class Views implements ViewListener {
        private final ViewListener served;
        private final ViewMetrics measured = new ViewMetrics(metrics, config.ensemble().standalone(), System::nanoTime,
                replica.status()::role);

        Views(ViewListener served) {
            this.served = served;
        }

        @Override
        public void viewBegan(EnsembleView view) {
            membershipWatch.checkView();
            served.viewBegan(view);
            measured.viewBegan(view);
            started.complete(null);
        }

        @Override
        public void cutOff(boolean value) {
            measured.cutOff(value);
            served.cutOff(value);
        }

        @Override
        public void excluded() {
            measured.excluded();
            served.excluded();
        }
    }

    private void loopFailed(Throwable cause) {
        Replica current = replica;
        if (current == null) {
            failed("the main event loop failed", cause);
        } else {
            current.fail("the main event loop failed", cause);
        }
    }

    /** Until the start is over, who starts is told what went wrong; afterwards the handler. */
    private void failed(String what, Throwable cause) {
        if (started.isDone() || !started.completeExceptionally(
                cause instanceof RuntimeException ? cause : failure(what, cause))) {
            fatal.onFatal(what, cause);
        }
    }

    private static IllegalStateException failure(String what, Throwable cause) {
        return new IllegalStateException(what + ": " + cause, cause);
    }

    private void openDoor() throws StartException {
        Thread.UncaughtExceptionHandler broken = (thread, e) -> loopFailed(e);
        if (config.clientPortUntilTakeover() == 0) {
            ports = keep(ClientPorts.open(config, loop, desk, broken));
        } else {
            ports = keep(ClientPorts.openUntilTakeover(config, loop, desk, broken));
            keep(new TakeoverPorts(() -> config, loop, desk, broken,
                    () -> onLoop(() -> state.migration().phase() == MigrationStatus.Phase.TAKEN_OVER), taken -> ports = taken));
        }
    }

    /**
     * Lets settings take effect that may change while the server runs, and logs a line for each that differs.
     *
     * @param read what the file says by now
     * @throws ConfigException when its keys for TLS cannot be used; nothing has changed then
     */
    public synchronized void reload(ServerConfig read) throws ConfigException {
        ConfigChange change = config.changeTo(read);
        if (peerTls != null) {
            peerTls.checkRenewal(change.config().peerTls());
        }
        ports.renew(change.config());
        if (peerTls != null) {
            peerTls.renew(change.config().peerTls());
        }
        adopt(change);
        LOG.info("Configuration read again: {}", change.lines().isEmpty() ? "nothing has changed" : "see above");
    }

    /** Gives a setting that takes effect at once another number, until zoo.cfg is read again. */
    synchronized void change(Setting setting, int value) {
        adopt(config.changeTo(config.with(setting, value)));
        ClientPorts open = ports;
        if (open != null) {
            open.adopt(config);
        }
    }

    private void adopt(ConfigChange change) {
        synchronized (configLock) {
            config = change.config().with(config.ensemble());
        }
        if (!closed) {
            onLoop(() -> {
                desk.setOptions(ConfiguredOptions.desk(config));
                return null;
            });
        }
        change.lines().forEach(LOG::info);
    }

    /** Runs {@code task} on the main event loop, where everything lives, and waits for what it returns. */
    public <T> T onLoop(Callable<T> task) {
        try {
            return loop.submit(task).syncUninterruptibly().getNow();
        } catch (RejectedExecutionException e) {
            throw stoppedBy == null ? e : new RejectedExecutionException("the server has stopped: " + stoppedBy.getMessage(), stoppedBy);
        }
    }

    /** As {@link org.lockstep.server.admin.Facts#ask}: null while this server starts, starts over, or does not come to answer. */
    <T> T ask(Function<ServerFacts, T> question) {
        ServerFacts seen = facts;
        if (seen == null) {
            return null;
        }
        try {
            FutureTask<T> answer = new FutureTask<>(() -> question.apply(seen));
            loop.execute(() -> replica.whenWhole(answer));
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

    /** As {@link org.lockstep.server.admin.Facts#standsStillMillis}. */
    long standsStillMillis() {
        Pulse current = pulse;
        return current == null ? 0 : current.standsStillMillis();
    }

    /** As {@link org.lockstep.server.admin.Facts#onNote}. */
    void setNoteListener(BiConsumer<Integer, byte[]> listener) {
        noteListener = listener;
    }

    public InetSocketAddress clientAddress() {
        return ports.address();
    }

    public int clientPort() {
        return ports.plainPort();
    }

    public MetricRegistry metrics() {
        return metrics;
    }

    /** The view that this server is a live member of; 0 without one. */
    public synchronized long viewId() {
        return onLoop(() -> {
            ViewRecord view = replica.view();
            return view == null ? 0L : view.viewId();
        });
    }

    /** The servers of that view by their ids, in rank order; empty without one. */
    public synchronized List<Integer> memberIds() {
        return onLoop(() -> {
            ViewRecord view = replica.view();
            return view == null ? List.<Integer>of() : view.members().stream().map(MemberId::serverId).toList();
        });
    }

    /** A digest of all that was applied: equal on servers that have applied the same. */
    public synchronized long digest() {
        return onLoop(state::digest);
    }

    public synchronized long lastZxid() {
        return onLoop(state::lastZxid);
    }

    /** Who may do what with {@code /}; empty when that may not be asked by everybody. */
    synchronized List<Acl> aclOfRoot() {
        return onLoop(() -> {
            JuteWriter answer = new JuteWriter();
            byte[] root = new JuteWriter().writeString("/").toByteArray();
            int err = state.read(OpCode.GET_ACL, 0, Identities.NONE, new JuteReader().wrap(root, 0, root.length), null, answer);
            return err == ErrorCode.OK ? new JuteReader().wrap(answer.array(), 0, answer.length()).readAcls() : List.of();
        });
    }

    public synchronized long nodeCount() {
        return onLoop(state::nodeCount);
    }

    /** How often this server has begun again with the state of another. */
    public int startOverCount() {
        return startOverCount;
    }

    /** Milliseconds from the start of the JVM until clients were served. */
    long startMillis() {
        return startMillis;
    }

    /** Leaves the view, answers the requests in flight, puts everything on disk and releases the data directory. Sessions stay. */
    @Override
    public synchronized void close() {
        closed = true;
        closeAll();
        reporter.close();
        remembered.close();
    }

    private void closeAll() {
        facts = null;
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                LOG.warn("Error during shutdown", e);
            }
        }
    }
}
