package org.lockstep.node.membership;

import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.node.host.MembershipFiles;
import org.lockstep.node.host.NodeOptions;
import org.lockstep.server.config.EnsembleConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator about the membership, in the log and in the dynamic configuration file. It reports each fact once,
 * even if the node reopens. On the main event loop.
 */
@NullMarked
public final class MembershipReporter {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipReporter.class);

    private final EnsembleConfig configured;
    private final boolean reconfigEnabled;
    private final MembershipFiles files;
    private long loggedVersion;
    private long writtenVersion;
    private boolean loggedMove;
    private String loggedObstacle = "";

    public MembershipReporter(NodeOptions options, MembershipFiles files) {
        configured = options.configured();
        reconfigEnabled = options.reconfigEnabled();
        this.files = files;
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
            Events.info(
                    LOG,
                    EventTag.MEMBERSHIP.withKey(version),
                    "Membership version {} is in force: {}",
                    Long.toHexString(version),
                    membership.describe());
            if (!listed) {
                LOG.warn(
                        "Membership version {} does not include server {}. It serves clients without a vote."
                                + " Unless it is about to be added, it can be stopped",
                        Long.toHexString(version),
                        configured.myId());
            }
        }
        // A server cannot start with a file that lacks its own line.
        if (listed && !keepFile && version != writtenVersion) {
            writtenVersion = version;
            files.writeServerList(membership.servers(), version);
        }
    }

    /** This server does not use the addresses in {@code membership}. */
    void moved(ConfiguredList membership) {
        if (!loggedMove) {
            loggedMove = true;
            LOG.info(
                    "The stored membership {} has no peer in common with this server's configuration, as after a move"
                            + " or on a copied disk. Using only the configured addresses",
                    membership.describe());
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
}
