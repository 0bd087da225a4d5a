package org.lockstep.server;

import com.codahale.metrics.MetricFilter;
import com.codahale.metrics.MetricRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.node.host.Closer;
import org.lockstep.node.host.Host;
import org.lockstep.node.host.MembershipFiles;
import org.lockstep.node.host.NodeOptions;
import org.lockstep.node.host.Platform;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.view.JoinWarmUp;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ConfigChange;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.process.Failures;
import org.lockstep.server.storage.DataCustody;
import org.lockstep.server.tls.CertificateExpiry;
import org.lockstep.wire.door.InheritedListeners;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a real server keeps across the reopenings of its node: configuration, metrics and the current platform. */
@NullMarked
final class ServerHost implements Host, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerHost.class);

    private final Object lifecycleLock;
    private final FatalHandler fatal;
    private final InheritedListeners inheritedListeners;
    private final EnsembleConfig configured;
    private final Object configLock = new Object();
    private final ConfigDirectory files;
    private final DataCustody custody = new DataCustody();
    private final MetricRegistry metrics = new MetricRegistry();
    private final CompletableFuture<@Nullable Void> started = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();
    private volatile ServerConfig config;
    private volatile @Nullable ServerPlatform platform;
    private volatile @Nullable ClientPorts ports;
    private volatile int adminPort;
    private volatile BiConsumer<Integer, byte[]> noteListener = (serverId, note) -> {};
    private volatile Supplier<List<CertificateExpiry>> httpCertificates = List::of;
    private @Nullable HandoverSink handoverSink;
    private volatile JoinWarmUp.Rehearsal joinRehearsal = JoinWarmUp.Rehearsal.NONE;
    private volatile boolean isStoppingForGood;
    private boolean closed;

    /** @param lifecycleLock held while the node starts, reopens or closes, and while the configuration is reloaded */
    ServerHost(ServerConfig config, FatalHandler fatal, InheritedListeners inheritedListeners, Object lifecycleLock) {
        this.inheritedListeners = inheritedListeners;
        this.lifecycleLock = lifecycleLock;
        this.fatal = fatal;
        this.configured = config.ensemble();
        this.config = config;
        this.adminPort = config.admin().port();
        this.files = new ConfigDirectory(config);
    }

    ServerConfig config() {
        return config;
    }

    DataCustody custody() {
        return custody;
    }

    MetricRegistry metrics() {
        return metrics;
    }

    JoinWarmUp.Rehearsal joinRehearsal() {
        return joinRehearsal;
    }

    void setJoinRehearsal(JoinWarmUp.Rehearsal rehearsal) {
        joinRehearsal = rehearsal;
    }

    long startNanos() {
        return startNanos;
    }

    /** Of the latest opening, which may be incomplete or closed unless the caller has the lifecycle lock. */
    ServerPlatform platform() {
        return Objects.requireNonNull(platform);
    }

    /** The ports that were opened last. */
    ClientPorts ports() {
        return Objects.requireNonNull(ports);
    }

    void setPorts(ClientPorts opened) {
        ports = opened;
    }

    /** As {@link ServerFacts#adminPort}. */
    int adminPort() {
        return adminPort;
    }

    void setAdminPort(int port) {
        adminPort = port;
    }

    InheritedListeners inheritedListeners() {
        return inheritedListeners;
    }

    /** Where the sockets go when the node closes; null if they are closed. Requires the lifecycle lock. */
    @Nullable
    HandoverSink handoverSink() {
        return handoverSink;
    }

    /** Whether the server is stopping, and no restart follows. ZooKeeper may be the next to start on its data. */
    boolean isStoppingForGood() {
        return isStoppingForGood;
    }

    void setStoppingForGood() {
        isStoppingForGood = true;
    }

    void setHandoverSink(HandoverSink sink) {
        handoverSink = sink;
    }

    /** Requires the lifecycle lock. */
    boolean isClosed() {
        return closed;
    }

    void setNoteListener(BiConsumer<Integer, byte[]> listener) {
        noteListener = listener;
    }

    void onNote(int serverId, byte[] note) {
        noteListener.accept(serverId, note);
    }

    void setHttpCertificates(Supplier<List<CertificateExpiry>> certificates) {
        httpCertificates = certificates;
    }

    private List<CertificateExpiry> certificatesInUse() {
        List<CertificateExpiry> all = new ArrayList<>(httpCertificates.get());
        ServerPlatform opening = platform;
        if (opening != null) {
            all.addAll(opening.credentials().peerCertificates());
        }
        ClientPorts clientPorts = ports;
        if (clientPorts != null) {
            all.addAll(clientPorts.certificates());
        }
        return all;
    }

    /** As {@link Facts#ask}. */
    <T> @Nullable T ask(Function<ServerFacts, T> question) {
        ServerPlatform current = platform;
        return current == null ? null : current.ask(question);
    }

    /** Lets changed settings take effect, except those of the ports. */
    void adopt(ConfigChange change) {
        synchronized (configLock) {
            config = change.config().with(config.ensemble());
        }
        if (!closed) {
            platform().configChanged();
        }
        change.lines().forEach(line -> Events.info(LOG, EventTag.SETTINGS, line));
    }

    /** Waits for {@link #ready}, or throws the failure that has come first. */
    void awaitReady() {
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public NodeOptions options() {
        ServerConfig now = config();
        return new NodeOptions(
                configured, now.dataDir(), now.clientPort(), now.reconfigEnabled(), now.standaloneEnabled());
    }

    @Override
    public MembershipFiles files() {
        return files;
    }

    @Override
    public void beforeReopening() {
        custody.beginReopening();
    }

    @Override
    public boolean hasFilesToRestore() {
        return custody.hasFilesToRestore();
    }

    @Override
    public Platform open(Closer closer) {
        custody.restoreFiles();
        metrics.removeMatching(MetricFilter.ALL);
        CertificateMetrics.register(metrics, this::certificatesInUse);
        try {
            ServerPlatform opened = new ServerPlatform(this, closer, platform == null);
            platform = opened;
            return opened;
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        }
    }

    @Override
    public void ensembleChanged(EnsembleConfig ensemble) {
        synchronized (configLock) {
            config = config.with(ensemble);
        }
    }

    @Override
    public void ready() {
        started.complete(null);
    }

    /** Until the start is over, a failure goes to the caller of the start. */
    @Override
    public void onFatal(String what, Throwable cause) {
        if (started.isDone()
                || !started.completeExceptionally(
                        cause instanceof RuntimeException ? cause : Failures.describe(what, cause))) {
            fatal.onFatal(what, cause);
        }
    }

    @Override
    public void runExclusively(Runnable reopen) {
        Runnable locked = () -> {
            synchronized (lifecycleLock) {
                reopen.run();
            }
        };
        new Thread(locked, "lockstep-start-over").start();
    }

    @Override
    public void closeFailed(Exception cause) {
        LOG.warn("Error during shutdown", cause);
    }

    /** After the node has closed. */
    @Override
    public void close() {
        closed = true;
        try (custody) {
            files.close();
        }
    }
}
