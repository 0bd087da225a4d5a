package org.lockstep.server;

import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.LmdbLibrary;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.HandoverException;
import org.lockstep.server.handover.HandoverSink;
import org.lockstep.server.handover.Message;
import org.lockstep.server.handover.Predecessor;
import org.lockstep.server.handover.StatusFile;
import org.lockstep.server.natives.FilterProbe;
import org.lockstep.server.natives.NativeLibraries;
import org.lockstep.server.process.Failures;
import org.lockstep.server.process.Hangup;
import org.lockstep.server.process.JdkAccess;
import org.lockstep.server.process.LimitWatch;
import org.lockstep.server.process.LogDefaults;
import org.lockstep.server.process.QueuedLogging;
import org.lockstep.server.process.ResourceLimits;
import org.lockstep.server.process.ServiceManager;
import org.lockstep.server.process.ShutdownHook;
import org.lockstep.server.restart.RestartMark;
import org.lockstep.server.storage.DirectoryHazards;
import org.lockstep.wire.door.ClientDoor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process: {@code Main zoo.cfg}, or ZooKeeper's {@code Main clientPort dataDir [tickTime [maxClientCnxns]]}. */
public final class Main {
    private static final Logger LOG;
    private static final QueuedLogging LOGGING;
    /** Null unless this process is to take over from a running one. */
    private static final StatusFile STATUS;

    static {
        // Netty takes a stack trace for one buffer in 128, and wraps it, which slows the code for all of them. Tests look for leaks.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        // Netty's events for the flight recorder would load and start that recorder's classes in every server.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // As in ZooKeeper, and with BoringSSL: handshakes on a connection that is in would pass by all limits.
        System.getProperties().putIfAbsent("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        load(LmdbLibrary::load); // beside the logging, which takes as long
        LogDefaults.apply();
        LOG = LoggerFactory.getLogger(Main.class);
        LOGGING = new QueuedLogging(LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME));
        String status = System.getProperty("lockstep.handover.status");
        STATUS = status == null ? null : new StatusFile(Path.of(status));
    }

    private Main() {}

    public static void main(String[] arguments) {
        ExitCode code = run(arguments);
        if (code != ExitCode.OK) {
            Runtime.getRuntime().halt(code.value());
        }
    }

    private static ExitCode run(String[] arguments) {
        CountDownLatch stopped = new CountDownLatch(1);
        CompletableFuture<LockstepServer> running = new CompletableFuture<>();
        // Before anybody can know that there is a server: without a handler the signal ends the process.
        Hangup.handle(() -> reload(running.join(), arguments));
        try {
            ServerConfig config = readConfiguration(arguments);
            config.notices().forEach(LOG::info);
            config.warnings().forEach(LOG::warn);
            DirectoryHazards.of(config).forEach(LOG::warn);
            ResourceLimits limits = ResourceLimits.ofThisProcess();
            limits.summary().ifPresent(summary -> LOG.info("Limited to {}", summary));
            limits.heapWarning().ifPresent(LOG::warn);
            LimitWatch.start(LOG::warn);
            FilterProbe.run();
            NativeLibraries.loadFromDataDirectory(config).ifPresent(LOG::info);
            FatalHandler halt = haltOnFailure();
            Thread.setDefaultUncaughtExceptionHandler((thread, e) -> halt.onFatal(thread.getName(), e));
            KeepClientsStart takeover = STATUS == null ? null : KeepClientsStart.takeOver(config, STATUS);
            ShutdownHook hook = new ShutdownHook(config.dataDir(), LOGGING);
            hook.install();
            Surfaces surfaces = new Surfaces();
            CompletableFuture<OptionalInt> shown = surfaces.openLater(config,
                    takeover == null ? () -> { } : takeover::awaitAdminPorts);
            LockstepServer server = takeover == null ? LockstepServer.startCold(config, halt) : takeover.start(halt);
            Predecessor predecessor = new Predecessor(config.dataDir(), handingOver(server));
            if (takeover == null) {
                predecessor.listen();
            } else {
                takeover.finish(server, () -> {
                    shown.join();
                    predecessor.listen();
                });
                ServiceManager.setMainProcess(ProcessHandle.current().pid());
            }
            surfaces.show(server);
            running.complete(server);
            Banner.print(config, server);
            shown.thenAccept(port -> {
                server.setAdminPort(port.orElse(0));
                port.ifPresent(open -> Banner.printAdminPort(config.admin(), open));
            });
            ServiceManager.ready((config.ensemble().standalone() ? "serves" : "listens for") + " ZooKeeper clients on "
                    + server.clientAddress());
            hook.started(() -> stop(server, config.dataDir(), predecessor, stopped));
            stopped.await();
            return ExitCode.OK;
        } catch (ConfigException e) {
            return refuse(ExitCode.INVALID_INVOCATION, e.getMessage());
        } catch (HandoverException e) {
            STATUS.notBegun(e);
            return refuse(ExitCode.INVALID_INVOCATION, e.getMessage());
        } catch (StartException e) {
            return refuse(e.exitCode(), e.getMessage());
        } catch (DataDirectoryException e) {
            return refuse(Failures.exitCodeOf(e), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.UNEXPECTED_ERROR;
        } catch (RuntimeException | Error e) {
            LOG.error("The server cannot start", e);
            return refuse(ExitCode.UNEXPECTED_ERROR, "the server cannot start: " + e);
        }
    }

    /** The first steps of a start, which {@link StartCheck} takes too. */
    static ServerConfig readConfiguration(String[] arguments) throws ConfigException {
        JdkAccess.open();
        load(() -> NativeLibraries.ifNoDirectoryIsNeeded(ClientDoor::load));
        ServerConfig config = ServerConfig.ofArguments(arguments);
        DirectoryHazards.refuseTemporary(config, System.getenv());
        return config;
    }

    /** What a first start waits for most is classes: some are loaded on another processor meanwhile. */
    private static void load(Runnable classes) {
        Thread loader = new Thread(classes, "lockstep-load");
        loader.setDaemon(true);
        loader.start();
    }

    private static void reload(LockstepServer server, String[] arguments) {
        try {
            server.reload(ServerConfig.ofArguments(arguments));
        } catch (ConfigException e) {
            e.getMessage().lines().forEach(line -> LOG.error("{}", line));
            Events.error(LOG, EventTag.SETTINGS, "Configuration refused: nothing has changed");
        } catch (RuntimeException e) {
            Events.error(LOG, EventTag.SETTINGS, "Configuration refused: it could not be reloaded", e);
        }
    }

    private static ExitCode refuse(ExitCode code, String message) {
        message.lines().forEach(line -> LOG.error("{} (exit code {})", line, code.value()));
        LOGGING.endWith(String.join("\n", message.lines().map(line -> "lockstep: " + line).toList()));
        if (STATUS != null) {
            STATUS.failed(message);
        }
        return code;
    }

    /**
     * A process that cannot trust its medium ends at once, without tidying up: what is on the disk is consistent at all times. A
     * full disk fails every thread that writes: the first says why, the others must neither add to it nor go on. Where there is
     * no memory left anything fails that needs some, the loading of a class included: nothing of that kind may stand before the
     * end.
     */
    private static FatalHandler haltOnFailure() {
        AtomicBoolean stopping = new AtomicBoolean();
        int unexpected = Failures.UNEXPECTED.value(); // also loads the class that is needed below
        return (what, cause) -> {
            while (!stopping.compareAndSet(false, true)) {
                LockSupport.park();
            }
            int exitCode = unexpected;
            try {
                ExitCode code = Failures.exitCodeOf(cause);
                exitCode = code.value();
                sayWhy(code, what, cause);
            } finally {
                Runtime.getRuntime().halt(exitCode);
            }
        };
    }

    private static void sayWhy(ExitCode code, String what, Throwable cause) {
        String why = cause == null ? what : what + ": " + cause.getMessage();
        if (code == ExitCode.UNEXPECTED_ERROR) {
            LOG.error("Stopping (exit code {}): {}", code.value(), why, cause);
        } else {
            LOG.error("Stopping (exit code {}): {}", code.value(), why);
        }
        LOGGING.endWith("lockstep: stopping: " + why);
    }

    private static Predecessor.Server handingOver(LockstepServer server) {
        return new Predecessor.Server() {
            @Override
            public Message.Offer offer(int version) {
                return server.offer(version);
            }

            @Override
            public void handOver(long successorPid, HandoverSink sink) {
                ServiceManager.setMainProcess(successorPid);
                server.handOver(sink);
            }

            /** Without a successor the exit is a failure, so that a service manager starts the server again. */
            @Override
            public void exit(boolean complete) {
                LOG.info("Stopped");
                LOGGING.awaitWritten();
                Runtime.getRuntime().halt((complete ? ExitCode.OK : ExitCode.UNEXPECTED_ERROR).value());
            }
        };
    }

    private static void stop(LockstepServer server, Path dataDir, Predecessor predecessor, CountDownLatch stopped) {
        while (!predecessor.tryStop()) {
            LockSupport.park(); // a handover has begun, and will end the process
        }
        Events.info(LOG, EventTag.PROCESS, "Stopping");
        ServiceManager.stopping();
        if (RestartMark.take(dataDir)) {
            server.closeForRestart();
        } else {
            server.close();
        }
        stopped.countDown();
    }
}
