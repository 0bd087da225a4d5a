package org.lockstep.server;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.handover.DeferredJmx;
import org.lockstep.server.handover.HandoverException;
import org.lockstep.server.handover.Inheritance;
import org.lockstep.server.handover.OutOfDescriptorsException;
import org.lockstep.server.handover.StatusFile;
import org.lockstep.server.handover.Step;
import org.lockstep.server.handover.Successor;
import org.lockstep.server.restart.TurnCheck;
import org.lockstep.server.warmup.WarmUp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The start of a process that takes over from a running one: {@code zkServer.sh restart --keep-clients}. */
@NullMarked
final class KeepClientsStart {
    private static final Logger LOG = LoggerFactory.getLogger(KeepClientsStart.class);
    /** The admin server takes processor time to start, so it waits this long for the clients to be served first. */
    private static final int ADMIN_DELAY_SECONDS = 2;
    /** A view change suspends a turn for a moment, which is not worth another warm-up. */
    private static final Duration TURN_PATIENCE = Duration.ofSeconds(2);

    private final ServerConfig config;
    private final StatusFile status;
    private final Successor successor;
    private final Inheritance inheritance;
    private final CompletableFuture<Boolean> clientsServed = new CompletableFuture<>();
    private final long begunNanos = System.nanoTime();

    private KeepClientsStart(ServerConfig config, StatusFile status, Successor successor) {
        this.config = config;
        this.status = status;
        this.successor = successor;
        this.inheritance = new Inheritance(config);
    }

    /**
     * Returns when the old process has released the data directory.
     *
     * @throws StartException if an ordinary restart must follow. With other exceptions, the old process keeps serving.
     */
    static KeepClientsStart takeOver(ServerConfig config, StatusFile status)
            throws ConfigException, HandoverException, StartException {
        long expectedPid = Long.getLong("lockstep.handover.pid", 0);
        HandoverChecks.checkConfiguration(config);
        Successor successor;
        try {
            successor = Successor.connect(config.dataDir());
        } catch (HandoverException e) {
            if (e.isUnsupported()) {
                HandoverChecks.checkSameDirectory(config, expectedPid);
            }
            throw e;
        }
        HandoverChecks.checkOffer(config, successor.offer(), expectedPid);
        if (WarmUp.isPossible(config)) {
            WarmUp.rehearseHandover(
                    EmbeddedScratchServer::start, config.ensemble().standalone());
        }
        Step.CHECKED.reached();
        checkTurn(config, successor.offer().pid());
        LOG.info("Taking the clients over from process {}", successor.offer().pid());
        KeepClientsStart start = new KeepClientsStart(config, status, successor);
        try {
            successor.takeOver(status, start.inheritance);
        } catch (OutOfDescriptorsException e) {
            throw new StartException(
                    ExitCode.UNEXPECTED_ERROR,
                    "the new process has reached its limit of open files; raise the limit (ulimit -n)",
                    e);
        }
        return start;
    }

    /** With {@code --when-safe}, the script names the request that was granted before this process started. */
    private static void checkTurn(ServerConfig config, long oldPid) throws HandoverException {
        Long requestId = Long.getLong("lockstep.handover.turn");
        try {
            if (requestId != null
                    && !TurnCheck.awaitGranted(config.dataDir(), requestId, TURN_PATIENCE)
                    && Successor.isRunning(oldPid)) {
                throw HandoverException.postponed("it is no longer safe to restart this server");
            }
        } catch (IOException e) {
            throw HandoverException.failed("the running server's answer to --when-safe cannot be read: " + e);
        }
    }

    /** Waits until the admin, metrics and JMX ports are free, and opens the last of them. */
    void awaitAdminPorts() {
        clientsServed
                .completeOnTimeout(false, ADMIN_DELAY_SECONDS, TimeUnit.SECONDS)
                .join();
        successor.awaitExit();
        DeferredJmx.start();
    }

    LockstepServer start(FatalHandler fatal) throws StartException {
        return LockstepServer.start(config, fatal, inheritance.listeners());
    }

    /** Resumes the sessions, on a thread of its own, and then reports the outcome after {@code beforeReport}. */
    void finish(LockstepServer server, Runnable beforeReport) {
        Thread thread = new Thread(() -> resumeAndReport(server, beforeReport), "lockstep-handover");
        thread.setDaemon(true);
        thread.start();
    }

    private void resumeAndReport(LockstepServer server, Runnable beforeReport) {
        Step.OPENED.reached();
        Inheritance.Outcome outcome = inheritance.passTo(server.heir());
        clientsServed.complete(true);
        LOG.info(
                "Took over {} clients in {} ms; {} have to reconnect",
                outcome.kept(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos),
                outcome.reconnecting());
        beforeReport.run();
        successor.close();
        outcome.writeTo(status);
    }
}
