package org.lockstep.server.membership;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.log.files.DurableFiles;
import org.lockstep.server.config.DynamicConfigFile;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.IoErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator about the membership, in the log and in the dynamic configuration file. It reports each fact once,
 * even if the server reinitializes. Called on the main event loop; files are written on another thread.
 */
@NullMarked
public final class MembershipReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipReporter.class);
    private static final int CLOSE_SECONDS_MAX = 5;

    private final EnsembleConfig configured;
    private final boolean reconfigEnabled;
    private final @Nullable DynamicConfigFile file;
    /** Only the newest version is worth writing. */
    private final ExecutorService writer = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(1),
            task -> new Thread(task, "lockstep-config-files"),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    private long loggedVersion;
    private long writtenVersion;
    private String loggedObstacle = "";
    private volatile boolean warnedOfFile;

    /**
     * @param config as the operator wrote it
     * @param zooCfg the file that it was read from, if any
     */
    public MembershipReporter(ServerConfig config, @Nullable Path zooCfg) {
        configured = config.ensemble();
        reconfigEnabled = config.reconfigEnabled();
        file = DynamicConfigFile.of(config, zooCfg, DurableFiles::syncDirectory);
    }

    boolean reconfigEnabled() {
        return reconfigEnabled;
    }

    EnsembleConfig configured() {
        return configured;
    }

    /**
     * @param membership the servers in force, and their version
     * @param keepFile whether this server's file holds an edit that may still be adopted
     */
    void inForce(ConfiguredList membership, boolean keepFile) {
        long version = membership.fileVersion();
        boolean listed = membership.server(configured.myId()).isPresent();
        if (version != loggedVersion) {
            loggedVersion = version;
            LOG.info("Membership version {} is in force: {}", Long.toHexString(version), membership.describe());
            if (!listed) {
                LOG.warn(
                        "Membership version {} does not include server {}. It serves clients without a vote."
                                + " Unless it is about to be added, it can be stopped",
                        Long.toHexString(version),
                        configured.myId());
            }
        }
        // A server cannot start with a file that lacks its own line.
        DynamicConfigFile target = file;
        if (target != null && listed && !keepFile && version != writtenVersion) {
            writtenVersion = version;
            writer.execute(() -> write(target, membership));
        }
    }

    private void write(DynamicConfigFile target, ConfiguredList membership) {
        try {
            target.update(membership.servers(), membership.fileVersion())
                    .ifPresent(written -> LOG.info("Wrote the membership to {}", written));
        } catch (IOException e) {
            if (!warnedOfFile) {
                warnedOfFile = true;
                LOG.warn(
                        "Cannot update dynamicConfigFile ({}). The membership is stored with the data, so the server does not"
                                + " need the file; make the configuration directory writable if your tools do",
                        IoErrors.reason(e));
            }
        }
    }

    void listAgrees() {
        loggedObstacle = "";
    }

    /** This server is configured with another list than {@code membership}. */
    void listNotAdopted(ConfiguredList membership, String obstacle) {
        if (!obstacle.equals(loggedObstacle)) {
            loggedObstacle = obstacle;
            LOG.warn(
                    "The server list of server {} differs from the membership {}, and is not adopted: {}",
                    configured.myId(),
                    membership.describe(),
                    obstacle);
        }
    }

    /** Finishes writing the files. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            writer.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
