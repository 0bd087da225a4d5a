package org.lockstep.server;

import com.codahale.metrics.MetricRegistry;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.node.Node;
import org.lockstep.replica.Replica;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.view.JoinWarmUp;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ConfigChange;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.Setting;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.server.handover.Message;
import org.lockstep.server.process.Failures;
import org.lockstep.server.process.JdkAccess;
import org.lockstep.server.storage.DataCustody;
import org.lockstep.server.tls.CertificateExpiry;
import org.lockstep.server.warmup.JoinRehearsal;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.InheritedListeners;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running server, as the code that embeds it sees it. {@link Main} runs one in a process of its own.
 *
 * <p>{@link #start} returns when clients are served, and {@link #close} when everything is on disk. Queries about the
 * view or the state wait while the server reopens.
 */
public final class LockstepServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LockstepServer.class);

    private final ServerHost host;
    private final Node node;
    private final AtomicBoolean isGivingWay = new AtomicBoolean();
    private final AtomicBoolean isRescuing = new AtomicBoolean();
    private volatile boolean isStopRequested;
    private long startMillis;
    /** What has stopped an embedded server, or null. */
    private volatile Throwable stoppedBy;

    private LockstepServer(ServerConfig config, FatalHandler fatal, InheritedListeners listeners) {
        host = new ServerHost(config, (what, cause) -> fail(what, cause, fatal), listeners, this);
        node = new Node(host);
    }

    /** If other data has taken the place of the server's, that is the failure, whichever thread has run into it. */
    private void fail(String what, Throwable cause, FatalHandler fatal) {
        if (host.custody().isReplaced(cause)) {
            if (isGivingWay.compareAndSet(false, true)) {
                stoppedBy = host.custody().replacement();
                new Thread(() -> giveWay(fatal), "lockstep-replaced").start();
            }
        } else if (!isRescuing.get() && !host.custody().mustOutlive(cause) && !DataCustody.mayComeFromCopy(cause)) {
            fatal.onFatal(what, cause);
        } else if (isRescuing.compareAndSet(false, true)) {
            stoppedBy = cause;
            new Thread(() -> rescueFiles(what, cause, fatal), "lockstep-rescue").start();
        }
    }

    /** Attends to deleted or overwritten files before the exit. The lock keeps the failed node from being reopened meanwhile. */
    private void rescueFiles(String what, Throwable cause, FatalHandler fatal) {
        try {
            synchronized (this) {
                if (DataCustody.mayComeFromCopy(cause)) {
                    LOG.warn("Stopped serving: {}: {}", what, cause.getMessage());
                    host.custody().noteDamage();
                    node.close(false);
                    host.custody().watchForCopy();
                } else {
                    host.custody().rescueFiles(cause, () -> node.close(false));
                    closeNow();
                }
            }
        } catch (RuntimeException e) {
            LOG.error("Cannot restore deleted files: {}", e.getMessage());
        } finally {
            if (host.custody().isReplaced(cause)) {
                fail(what, cause, fatal);
            } else if (!isStopRequested) {
                fatal.onFatal(what, cause);
            }
        }
    }

    private void giveWay(FatalHandler fatal) {
        try {
            host.custody().markLeftovers();
            synchronized (this) {
                node.close(false);
            }
            host.custody().awaitEndOfCopy();
            closeNow();
        } finally {
            if (!isStopRequested) {
                fatal.onFatal("the data was replaced", stoppedBy);
            }
        }
    }

    /** Starts an embedded server; when its storage fails it logs why and stops serving, so that clients go elsewhere. */
    public static LockstepServer start(ServerConfig config) throws StartException {
        JdkAccess.open();
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        LockstepServer server = start(config, (what, cause) -> {
            LOG.error("Stopped serving: {}", what, cause);
            failed.complete(Failures.describe(what, cause));
        });
        failed.thenAccept(failure -> {
            server.stoppedBy = failure;
            new Thread(server::close, "lockstep-failed").start();
        });
        return server;
    }

    /** Starts a server. {@code fatal} must end the process, or at least never let this server be used again. */
    public static LockstepServer start(ServerConfig config, FatalHandler fatal) throws StartException {
        UpgradeCheck.require(config);
        return start(config, fatal, new InheritedListeners());
    }

    /** Starts a server that uses the listeners of an earlier process, where their addresses are still configured. */
    static LockstepServer start(ServerConfig config, FatalHandler fatal, InheritedListeners listeners) throws StartException {
        return start(config, fatal, listeners, JoinWarmUp.Rehearsal.NONE);
    }

    /** Starts the server of a new process, whose code is still cold. */
    static LockstepServer startCold(ServerConfig config, FatalHandler fatal) throws StartException {
        UpgradeCheck.require(config);
        return start(config, fatal, new InheritedListeners(), new JoinRehearsal(EmbeddedScratchServer::start, config));
    }

    private static LockstepServer start(ServerConfig config, FatalHandler fatal, InheritedListeners listeners,
            JoinWarmUp.Rehearsal rehearsal) throws StartException {
        LockstepServer server = new LockstepServer(config, fatal, listeners);
        server.host.setJoinRehearsal(rehearsal);
        try {
            server.open();
            return server;
        } catch (RuntimeException e) {
            RuntimeException failure = server.host.custody().isReplaced(e) ? server.host.custody().replacement() : e;
            server.close();
            throw Failures.atStart(failure, config);
        }
    }

    private synchronized void open() {
        node.start();
        startMillis = System.currentTimeMillis() - ManagementFactory.getRuntimeMXBean().getStartTime();
    }

    /**
     * Lets settings take effect that may change while the server runs, and logs a line for each that differs.
     *
     * @param read what the file says by now
     * @throws ConfigException when its keys for TLS cannot be used; nothing has changed then
     */
    public synchronized void reload(ServerConfig read) throws ConfigException {
        ConfigChange change = host.config().changeTo(read);
        KeeperReload.check(host, change.config());
        host.platform().credentials().renew(change.config(), host.ports());
        host.adopt(change);
        LOG.info("Configuration read again: {}", change.lines().isEmpty() ? "nothing has changed" : "see above");
    }

    /** Gives a setting that takes effect at once another number, until zoo.cfg is read again. */
    synchronized void change(Setting setting, int value) {
        ServerConfig config = host.config();
        host.adopt(config.changeTo(config.with(setting, value)));
        host.ports().adopt(host.config());
    }

    /** Runs {@code task} on the main event loop, where everything lives, and waits for what it returns. */
    public <T> T onLoop(Callable<T> task) {
        try {
            return host.platform().main().call(task);
        } catch (RejectedExecutionException e) {
            throw stoppedBy == null ? e : new RejectedExecutionException("the server has stopped: " + stoppedBy.getMessage(), stoppedBy);
        }
    }

    /** As {@link org.lockstep.server.admin.Facts#ask}: null while this server starts, starts over, or does not come to answer. */
    <T> T ask(Function<ServerFacts, T> question) {
        return host.ask(question);
    }

    /** As {@link org.lockstep.server.admin.Facts#standsStillMillis}. */
    long standsStillMillis() {
        return host.platform().main().standsStillMillis();
    }

    /** As {@link org.lockstep.server.admin.Facts#onNote}. */
    void setNoteListener(BiConsumer<Integer, byte[]> listener) {
        host.setNoteListener(listener);
    }

    /** Adds the admin and metrics ports, which outlive this server, to its metrics on certificates. */
    void setHttpCertificates(Supplier<List<CertificateExpiry>> certificates) {
        host.setHttpCertificates(certificates);
    }

    /** As {@link ServerFacts#adminPort}. */
    void setAdminPort(int port) {
        host.setAdminPort(port);
    }

    boolean isDiskLow() {
        return host.platform().isDiskLow();
    }

    public InetSocketAddress clientAddress() {
        return host.ports().address();
    }

    public int clientPort() {
        return host.ports().plainPort();
    }

    public MetricRegistry metrics() {
        return host.metrics();
    }

    private Replica replica() {
        return host.platform().clients().replica();
    }

    /** The view that this server is a live member of; 0 without one. */
    public synchronized long viewId() {
        return onLoop(() -> {
            ViewRecord view = replica().status().view();
            return view == null ? 0L : view.viewId();
        });
    }

    /** The servers of that view by their ids, in rank order; empty without one. */
    public synchronized List<Integer> memberIds() {
        return onLoop(() -> {
            ViewRecord view = replica().status().view();
            return view == null ? List.<Integer>of() : view.members().stream().map(MemberId::serverId).toList();
        });
    }

    /** A digest of all that was applied: equal on servers that have applied the same. */
    public synchronized long digest() {
        return onLoop(replica().state()::digest);
    }

    public synchronized long lastZxid() {
        return onLoop(replica().state()::lastZxid);
    }

    /** Who may do what with {@code /}; empty when that may not be asked by everybody. */
    synchronized List<Acl> aclOfRoot() {
        return onLoop(() -> {
            JuteWriter answer = new JuteWriter();
            byte[] root = new JuteWriter().writeString("/").toByteArray();
            int err = replica().state().read(OpCode.GET_ACL, 0, Identities.NONE, new JuteReader().wrap(root, 0, root.length), null, answer);
            return err == ErrorCode.OK ? new JuteReader().wrap(answer.array(), 0, answer.length()).readAcls() : List.of();
        });
    }

    public synchronized long nodeCount() {
        return onLoop(replica().state()::nodeCount);
    }

    /** How often this server has begun again with the state of another. */
    public int startOverCount() {
        return node.reopenCount();
    }

    /** Milliseconds from the start of the JVM until clients were served. */
    long startMillis() {
        return startMillis;
    }

    /** What a process that wants to take over must know. */
    synchronized Message.Offer offer(int version) {
        ServerConfig config = host.config();
        EnsembleConfig ensemble = config.ensemble();
        List<Integer> ports = new ArrayList<>();
        Inheritance.clientAddresses(config).forEach(address -> ports.add(address.getPort()));
        for (EnsembleConfig servers : List.of(ensemble, host.options().configured())) {
            if (servers.isListed() && !servers.self().addresses().isEmpty()) {
                ports.add(servers.self().address().quorumPort());
            }
        }
        return new Message.Offer(version, ProcessHandle.current().pid(), ensemble.standalone() ? 0 : ensemble.myId(),
                config.dataLogDir().toAbsolutePath().toString(), ports, host.platform().clients().connectionCount());
    }

    /** As {@link #close}, but the listeners and the plain connections go to {@code sink}. */
    synchronized void handOver(HandoverSink sink) {
        host.setHandoverSink(sink);
        closeForRestart();
    }

    /** Takes the connections of an earlier process. */
    Inheritance.Server heir() {
        return new ServerHeir(host, this);
    }

    /** Leaves the view, answers the requests in flight, puts everything on disk and releases the data directory. Sessions stay. */
    @Override
    public void close() {
        host.setStoppingForGood();
        closeForRestart();
    }

    /** As {@link #close}, but without a snapshot in {@code version-2}. */
    void closeForRestart() {
        isStopRequested = true;
        host.custody().stopWaiting();
        closeNow();
    }

    private synchronized void closeNow() {
        try (host) {
            node.close(stoppedBy == null);
        }
    }
}
