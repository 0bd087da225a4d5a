package org.lockstep.server;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.tcp.ReleaseProbe;
import org.lockstep.ensemble.tcp.ReleaseProbe.Finding;
import org.lockstep.ensemble.tcp.TcpOptions;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.node.host.Closer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a rolling upgrade that cannot work, while the data still suits the release that wrote it. A server that misses
 * such a peer here is still safe: it connects to no older release, and lives in no view of a lower level.
 */
@NullMarked
final class UpgradeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeCheck.class);

    private UpgradeCheck() {}

    /** Why this server must not start now, with the remedy. Changes nothing. */
    static Optional<String> refusal(ServerConfig config) throws ConfigException {
        int level = FeatureLevelMark.read(config.dataDir());
        EnsembleConfig ensemble = config.ensemble();
        // No release before 0.9.0 knows level 8.
        if (level >= SharedSettings.LEVEL_APPLIED_SLOTS
                || ensemble.standalone()
                || !DataDirectory.exists(config.dataDir())) {
            return Optional.empty();
        }
        List<Finding> findings = probe(config);
        for (int i = 0; i < findings.size(); i++) {
            String server = "server " + ensemble.peers().get(i).serverId();
            if (findings.get(i) == Finding.OLDER_RELEASE) {
                return explain(server + " runs a release before 0.9.0");
            }
            // Beside newer data, such a peer is merely behind.
            if (findings.get(i) == Finding.LOWER_LEVEL && level < SharedSettings.LEVEL_OLDEST_SERVED) {
                return explain(server + " runs below feature level " + SharedSettings.LEVEL_OLDEST_SERVED);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> explain(String problem) {
        return Optional.of(problem + ", so this release cannot join it. No data was changed, and you can start the"
                + " previous release again. " + SharedSettings.UPGRADE_ADVICE);
    }

    private static List<Finding> probe(ServerConfig config) throws ConfigException {
        Closer closer = new Closer();
        try {
            EnsembleConfig ensemble = config.ensemble();
            return ReleaseProbe.ask(TcpOptions.of(ensemble.self().peerAddress(), ensemble.peers())
                    .withSecurity(new Credentials(config, new Surfaces()::ask, closer).openPeerSecurity()));
        } finally {
            closer.closeAll(e -> LOG.debug("Cannot release the credentials of the upgrade check", e));
        }
    }

    /** @throws StartException with the {@link #refusal} */
    static void require(ServerConfig config) {
        try {
            refusal(config).ifPresent(reason -> {
                throw new StartException(ExitCode.UNABLE_TO_ACCESS_DATADIR, reason, null);
            });
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        }
    }
}
